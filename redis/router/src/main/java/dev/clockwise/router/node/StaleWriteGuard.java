package dev.clockwise.router.node;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lets the calls of a connection wait until the {@link DoubtfulConnections} of its node are dead. Used in one event loop. */
final class StaleWriteGuard {
    private final NodeConnection connection;
    private final CallQueue queue;
    private final Killer killer;
    private final NodeProtocol protocol;

    /** The channel that waits for a round of the killer. */
    private @Nullable NodeLink waiting;

    StaleWriteGuard(NodeConnection connection, CallQueue queue, Dialer dialer) {
        this.connection = connection;
        this.queue = queue;
        this.killer = dialer.killer();
        this.protocol = connection.protocol();
    }

    boolean isWaiting() {
        return waiting != null && !waiting.isOver();
    }

    boolean mustWait() {
        return isWaiting() || (queue.doubtful().holdUp(connection.id()) && protocol != protocol.control());
    }

    /** Sends the calls that wait, as soon as no late write of another connection can follow them. */
    void serveWhenSafe(NodeLink link) {
        if (!mustWait()) {
            connection.serve(link);
        } else if (!isWaiting()) {
            waiting = link;
            CompletableFuture<?> unused = killer.round(connection.node(), protocol, queue.doubtful())
                    .thenAccept(problem -> afterRound(link, problem));
        }
    }

    /** A node at its maxclients takes no fresh connection. Then a shared connection sends the kills itself, one by one. */
    private void afterRound(NodeLink link, @Nullable String problem) {
        ConnectionId other = queue.doubtful().first(2).stream()
                .filter(id -> !id.equals(connection.id()))
                .findFirst()
                .orElse(null);
        boolean refused =
                problem != null && !problem.equals(NodeErrors.SILENT) && !problem.equals(NodeProtocol.RUNS_SCRIPT);
        if (!refused || connection.isExclusive() || link.isOver()) {
            afterKills(link, problem);
        } else if (other == null) {
            afterKills(link, null);
        } else {
            queue.sendAhead(link, protocol.kill(other, dead -> {
                if (dead) {
                    queue.doubtful().remove(other);
                    afterRound(link, problem);
                } else {
                    afterKills(link, problem);
                }
            }));
        }
    }

    private void afterKills(NodeLink link, @Nullable String problem) {
        if (link.isOver()) {
            return;
        }
        waiting = null;
        if (problem == null || !mustWait()) {
            serveWhenSafe(link);
        } else if (connection.isExclusive() || queue.calls().unanswered() == 0) {
            link.lose(problem);
        } else {
            // The channel stays for the replies that are still to come.
            Failure failure = queue.errors().notSent(problem);
            queue.calls().takeWaiting(call -> true).forEach(call -> call.fail(failure));
            connection.renameIfDue();
            connection.resume();
        }
    }
}
