package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.RedisProtocol;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The duty to copy one key that a command has used. It lasts until the replicas have the key. Used in one event loop. */
final class Copy {

    /** About what one costs beside its key. */
    private static final int OVERHEAD = 160;

    final byte[] key;

    /** Of the connection that has carried the command. Each take goes there too, so that it cannot overtake the command. */
    final RedisProtocol protocol;

    /** Fails if the command may have run before its version was entered. */
    final CompletableFuture<?> entry;

    /** When the waiter gets an error, in nanoseconds. */
    final long deadline;

    /** The version under which the key is taken. Its primary has been {@link #primary} since the command ran. */
    Membership under;

    Holder primary;

    /** Null once it has its answer. Then the copy only makes the replicas agree. */
    Replicator.@Nullable Waiter waiter;

    /** A server has seen this version, so no take under a lower one can succeed. */
    long needs;

    /** So often a server has refused it. Then it is taken alone, because another key of its batch may be the cause. */
    int refusals;

    /** It is not tried before this time, in nanoseconds. It counts only after a refusal. */
    long notBefore;

    /** Why the last attempt failed. */
    String problem = "its replicas did not answer";

    /** The next copy of the same key in one batch. */
    @Nullable
    Copy twin;

    Copy(byte[] key, Replicator.Run run, Replicator.Waiter waiter, long deadline) {
        this.key = key;
        this.protocol = run.protocol();
        this.entry = run.entry();
        this.under = run.under();
        this.primary = run.primary();
        this.waiter = waiter;
        this.deadline = deadline;
    }

    int bytes() {
        return key.length + OVERHEAD;
    }
}
