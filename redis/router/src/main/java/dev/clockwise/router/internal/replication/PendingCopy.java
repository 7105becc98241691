package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A key that must be copied from its primary to its replicas after a command. Confined to one event loop. */
final class PendingCopy {

    /** Approximate memory per instance, excluding the key. */
    private static final int OVERHEAD_BYTES = 160;

    final byte[] key;

    /**
     * The command's RESP version, which identifies the connection that it was sent on. The key is read on the same one,
     * so that the read cannot overtake the command.
     */
    final RedisProtocol protocol;

    /** Completes when the primary has recorded the topology version. Fails if the command may have run before that. */
    final CompletableFuture<?> versionRecorded;

    /** The deadline after which the callback receives a timeout error. */
    long deadlineNanos;

    /** How often the deadline has passed while the servers were answering, and was renewed. */
    int renewals;

    /** The membership under which the key is copied. The key's primary has not changed since the command ran. */
    Membership membership;

    Holder primary;

    /**
     * Receives the result. Null once it has been called, after which the copy continues only to keep the replicas
     * consistent.
     */
    Replicator.@Nullable Callback callback;

    /** The highest topology version that a server has reported. Attempts under a lower version would be rejected. */
    long requiredVersion;

    /**
     * The number of rejected attempts. After a rejection, the key is retried alone, because another key in its batch
     * may have been the cause.
     */
    int rejections;

    /** The earliest time of the next attempt after a rejection. */
    long notBeforeNanos;

    String lastError = "the key's replicas did not reply";

    /** The next pending copy request for this key in the same batch. */
    @Nullable
    PendingCopy next;

    PendingCopy(byte[] key, Replicator.WriteContext context, Replicator.Callback callback, long deadlineNanos) {
        this.key = key;
        this.protocol = context.protocol();
        this.versionRecorded = context.versionRecorded();
        this.membership = context.membership();
        this.primary = context.primary();
        this.callback = callback;
        this.deadlineNanos = deadlineNanos;
    }

    int bytes() {
        return key.length + OVERHEAD_BYTES;
    }
}
