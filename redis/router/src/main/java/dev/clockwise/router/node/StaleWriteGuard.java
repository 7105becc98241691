package dev.clockwise.router.node;

import dev.clockwise.Node;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets the calls of a connection wait until the {@link DoubtfulConnections} of its server are dead. Used in one event loop. */
final class StaleWriteGuard {
    private final Node node;
    private final Dialer dialer;
    private final RedisProtocol protocol;
    private final boolean exclusive;
    /** Those of the server that the last channel has reached. */
    private DoubtfulConnections doubtful;
    /** Of the present channel. */
    private @Nullable ConnectionId id;
    /** The channel that waits for a round of the killer. */
    private @Nullable NodeLink waiting;

    StaleWriteGuard(Node node, Dialer dialer, RedisProtocol protocol, boolean exclusive) {
        this.node = node;
        this.dialer = dialer;
        this.protocol = protocol;
        this.exclusive = exclusive;
        this.doubtful = dialer.doubtful(NodeAddress.of(node), Handshake.UNKNOWN_RUN);
    }

    void accepted(Handshake handshake) {
        doubtful = dialer.doubtful(handshake.address(), handshake.runId());
        id = handshake.id();
    }

    void channelEnded() {
        id = null;
    }

    /** A write may still arrive over the present channel, though its client hears of a failure. */
    void doubt() {
        doubtful.add(id);
    }

    /** All late replies of the present channel have arrived. */
    void caughtUp() {
        if (id != null) {
            doubtful.remove(id);
        }
    }

    boolean isWaiting() {
        return waiting != null && !waiting.isOver();
    }

    boolean mustWait() {
        return isWaiting() || (doubtful.holdUp(id) && protocol != RedisProtocol.CONTROL);
    }

    /** Ends the doubtful connections, unless that has begun. If the channel still lives then, {@code then} gets the problem or null. */
    void killOthers(NodeLink link, Consumer<Call> sendAhead, Consumer<@Nullable Cause> then) {
        if (!isWaiting()) {
            waiting = link;
            CompletableFuture<?> unused = dialer.killer()
                    .round(node, doubtful)
                    .thenAccept(problem -> afterRound(link, sendAhead, then, problem));
        }
    }

    /** A node at its maxclients takes no fresh connection. Then a shared connection sends the kills itself, one by one. */
    private void afterRound(
            NodeLink link, Consumer<Call> sendAhead, Consumer<@Nullable Cause> then, @Nullable Cause problem) {
        ConnectionId other = doubtful.first(2).stream()
                .filter(each -> !each.equals(id))
                .findFirst()
                .orElse(null);
        if (problem == null
                || problem.kind() == Cause.Kind.SILENT
                || problem.kind() == Cause.Kind.BUSY
                || exclusive
                || link.isOver()) {
            finish(link, then, problem);
        } else if (other == null) {
            finish(link, then, null);
        } else {
            sendAhead.accept(Killer.call(other, dead -> {
                if (dead) {
                    doubtful.remove(other);
                    afterRound(link, sendAhead, then, problem);
                } else {
                    finish(link, then, problem);
                }
            }));
        }
    }

    private void finish(NodeLink link, Consumer<@Nullable Cause> then, @Nullable Cause problem) {
        if (!link.isOver()) {
            waiting = null;
            then.accept(problem);
        }
    }
}
