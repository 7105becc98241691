package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;

/** What becomes of the calls of one connection: each is sent and answered, or fails with the right error. Used in one event loop. */
final class CallQueue implements PendingCalls.Listener {
    /** After so many times the patience for a reply a node that still sends, but not that reply, is given up too. */
    private static final int STUCK = 3;

    private final NodeConnection connection;
    private final Dialer dialer;
    private final NodeOptions options;
    private final Versions versions;
    private final NodeErrors errors;
    private final NodeMeter meter;
    private final PendingCalls calls;

    /** Those of the server that the last channel has reached. */
    private DoubtfulConnections doubtful;

    /** Counts the large calls without a reply. A shared connection is never evicted. */
    private final Memory.Account account;

    private long heldBytes;

    CallQueue(NodeConnection connection, Dialer dialer, Versions versions) {
        this.connection = connection;
        this.dialer = dialer;
        this.options = dialer.options();
        this.versions = versions;
        this.errors = new NodeErrors(connection.node(), NodeAddress.of(connection.node()));
        this.meter = dialer.meters().of(connection.node().id());
        this.calls = new PendingCalls(dialer.loop(), this);
        this.doubtful = dialer.doubtful(errors.address(), HandshakeContext.UNKNOWN_RUN);
        this.account = dialer.memory().open(dialer.loop(), connection.isExclusive() ? connection::abort : null);
    }

    PendingCalls calls() {
        return calls;
    }

    NodeErrors errors() {
        return errors;
    }

    DoubtfulConnections doubtful() {
        return doubtful;
    }

    /** A new channel has reached the server of this run id. */
    void reached(String runId) {
        doubtful = dialer.doubtful(errors.address(), runId);
    }

    /** Notes when a call came, and under which version it was routed. */
    void begin(Call call) {
        long now = dialer.loop().ticker().nanoTime();
        call.begin(meter, now);
        call.deadline(now + options.replyTimeout().toNanos());
        call.routedUnder(connection.version());
    }

    /** Counts the bytes of a large call until it ends. Returns false if there is no room. */
    boolean findRoom(Call call) {
        int size = call.size();
        if (size < Memory.STEP) {
            return true;
        }
        if (!account.tryHold(heldBytes + size)) {
            return false;
        }
        heldBytes += size;
        call.whenOver(() -> {
            heldBytes -= size;
            account.hold(heldBytes);
        });
        return true;
    }

    void send(NodeLink link, Call call) {
        calls.sent(call);
        link.send(call);
    }

    /** Sends a call of the router before the calls that wait. */
    void sendAhead(NodeLink link, Call call) {
        if (link.isOver()) {
            call.fail(connection.notSent());
            return;
        }
        long patience = (connection.isReady() ? options.replyTimeout() : options.connectTimeout()).toNanos();
        call.deadline(dialer.loop().ticker().nanoTime() + patience);
        send(link, call);
        calls.watchAnew();
    }

    void sendWaiting(NodeLink link, ConnectionName name) {
        while (calls.waiting() > 0 && !link.isOver()) {
            Call call = Objects.requireNonNull(calls.nextWaiting());
            if (call.isAbandoned()) {
                call.fail(connection.notSent());
                continue;
            }
            if (name.isBelow(call.nameBefore())) {
                sendAhead(link, name.change(call.nameBefore()));
            }
            send(link, call);
        }
        calls.watch();
    }

    /** The highest version that a name may have before the calls that wait. */
    long oldestRoute() {
        long present = connection.version();
        long oldest = present;
        for (Call call : calls.allWaiting()) {
            if (call.routedUnder() < present && versions.stillGoesTo(connection.node(), call.frame())) {
                call.routedUnder(present);
            }
            oldest = Math.min(oldest, call.routedUnder());
        }
        return oldest;
    }

    /** Fails the waiting calls that may not pass a fence. Those of an exclusive connection belong together, so all fail. */
    void dropRoutedBefore(long fence) {
        if (oldestRoute() < fence) {
            List<Call> stale = calls.takeWaiting(call -> connection.isExclusive() || call.routedUnder() < fence);
            if (connection.isExclusive()) {
                connection.abort();
            }
            stale.forEach(call -> call.fail(errors.stale()));
        }
    }

    /** Gives a reply to the oldest call. */
    void received(NodeLink from, ByteBuf reply) {
        Call call = calls.nextSent();
        if (call == null) {
            reply.release();
            from.lose("it sent a reply that nobody asked for");
        } else if (call.isOver()) {
            reply.release();
            ConnectionId id = connection.id();
            if (id != null && !calls.hasLate()) {
                doubtful.remove(id);
            }
        } else {
            if (call.blocksNanos() > 0) {
                calls.watchAnew(); // its timer would come too late for the next call
            }
            call.answer(reply, connection.protocol().isError(reply), from.readAt());
        }
    }

    /** A write may still arrive over the present channel, though its client hears of a failure. */
    void doubt() {
        if (connection.mayWrite()) {
            doubtful.add(connection.id());
        }
    }

    /** Decides about all calls after the channel broke. With a second chance, reads and unsent calls wait for the next one. */
    void settle(boolean secondChance, String cause) {
        Failure unanswered = errors.unknown("was lost (" + cause + ") before it replied");
        if (secondChance) {
            calls.keep(call -> call.fail(unanswered));
        } else {
            calls.drop(call -> call.fail(unanswered), call -> call.fail(connection.notSent()));
        }
    }

    @Override
    public void notSentInTime(Call call) {
        call.fail(call.isSent() ? errors.unknown(NodeErrors.SILENT) : errors.unreached());
        connection.endIfDone();
    }

    @Override
    public void notAnsweredInTime(Call call) {
        if (!call.isRead()) {
            doubt();
        }
        call.fail(errors.unknown(NodeErrors.SILENT));
    }

    @Override
    public long late(long now, long since, int count) {
        long patience = options.replyTimeout().toNanos();
        NodeLink link = connection.link();
        if (link == null) {
            return now + patience;
        }
        boolean silent = now - link.readAt() >= patience;
        boolean stuck = now - since >= STUCK * patience || count > options.waiting();
        if (silent || stuck || !connection.isReady()) {
            link.lose(NodeErrors.SILENT);
        }
        return Math.max(link.readAt() + patience, now + 1);
    }
}
