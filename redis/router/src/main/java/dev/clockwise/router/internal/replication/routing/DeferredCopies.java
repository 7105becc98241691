package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.CallAttempt;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.Replicator;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replicates the keys of a transaction or a blocking command on dedicated connections. Copying starts when all of the command's calls have
 * completed, just before the last call receives its result. Confined to one event loop.
 */
final class DeferredCopies {
    private final Replicator replicator;
    private final Membership membership;
    private final Command command;
    private final List<PendingCopies.DeferredKey> copies = new ArrayList<>();
    private int pendingCalls;
    private boolean mayHaveRun;

    DeferredCopies(Replicator replicator, Membership membership, Command command) {
        this.replicator = replicator;
        this.membership = membership;
        this.command = command;
    }

    /**
     * Wraps a call so that its keys are replicated, and returns the wrapper to send. All calls must be tracked before
     * the first one is sent.
     *
     * @param hasRun determines from the reply whether the keys must be copied
     * @param undeclaredKeys returns, once the reply has arrived, the further keys that scripts have written
     */
    Call track(
            NodeConnection connection,
            Call call,
            List<byte[]> keys,
            Predicate<ByteBuf> hasRun,
            Supplier<List<byte[]>> undeclaredKeys) {
        Replicator.WriteContext context = replicator.recordVersion(connection, membership);
        Consumer<byte[]> addKey = key -> copies.add(new PendingCopies.DeferredKey(context, key));
        keys.forEach(addKey);
        pendingCalls++;
        return new CallAttempt(call) {
            @Override
            protected void onReply(ByteBuf reply) {
                undeclaredKeys.get().forEach(addKey);
                onCallEnded(hasRun.test(reply));
                finish(reply);
            }

            @Override
            protected void onFailure(Failure failure) {
                onCallEnded(failure.kind() == Failure.Kind.UNKNOWN);
                finish(failure);
            }
        };
    }

    private void onCallEnded(boolean callMayHaveRun) {
        mayHaveRun |= callMayHaveRun;
        if (--pendingCalls == 0 && mayHaveRun && !copies.isEmpty()) {
            new PendingCopies(replicator, command, membership.version(), 0, false).copyInPages(copies.iterator());
        }
    }
}
