package dev.clockwise.router.replication.routing;

import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.ReplyGate;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.replication.Replicator;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Withholds the reply to one command until its keys are copied to their replicas. Used in one event loop. */
final class PendingCopies implements Replicator.Waiter {
    private static final int KEYS_PER_PAGE = 1024;

    /** A key that is copied after the primary has replied. */
    record DeferredKey(
            Replicator.Run run,
            @SuppressWarnings("ArrayRecordComponent") byte[] key) {}

    private final Replicator replicator;
    private final AckTracker acks;
    private final @Nullable ReplyGate gate;
    private final boolean read;
    private int open;
    private int replicas = Integer.MAX_VALUE;
    private @Nullable String error;
    private Iterator<DeferredKey> remaining = Collections.emptyIterator();

    /** {@code expected} is the number of results that the caller arranges itself, without {@link #copyInPages}. */
    PendingCopies(Replicator replicator, Command command, long version, int expected, boolean read) {
        this.replicator = replicator;
        this.acks = AckTracker.of(command.client());
        this.read = read;
        this.open = expected;
        ReplicationOptions options = command.session().loop().options().replication();
        // Backpressure: a router that falls behind makes its clients wait, whatever the acknowledgement mode is.
        boolean waits =
                read || options.acknowledge() == ReplicationOptions.Acknowledge.ALL || !replicator.hasSpareRoom();
        this.gate = waits ? command.pending().gate() : null;
        if (!read) {
            acks.opened(version);
        }
    }

    /** Adds keys. A script can write any number, so only one page of them is copied at a time. */
    void copyInPages(Iterator<DeferredKey> keys) {
        remaining = keys;
        for (int i = 0; i < KEYS_PER_PAGE && keys.hasNext(); i++) {
            DeferredKey next = keys.next();
            open++;
            replicator.copyAfter(next.run(), next.key(), this);
        }
    }

    @Override
    public void copied(int inSync) {
        replicas = Math.min(replicas, inSync);
        if (--open == 0) {
            copyInPages(remaining);
        }
        if (open > 0) {
            return;
        }
        if (!read) {
            acks.closed(error == null ? replicas : -1, error != null && gate == null);
        }
        if (gate != null) {
            gate.open(error);
        }
    }

    @Override
    public void failed(String why) {
        error = read
                ? "TRYAGAIN the replicas did not confirm this read (" + why + "): read again"
                : Failure.Kind.UNKNOWN.code()
                        + " the command may have been done, but the replicas did not confirm it (" + why
                        + "): read the key before you send it again";
        copied(0);
    }
}
