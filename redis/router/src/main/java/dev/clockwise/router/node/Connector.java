package dev.clockwise.router.node;

import dev.clockwise.Node;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind a {@link NodeConnection}: it opens a channel, and replaces it after a failure or a failover. A new
 * channel passes the {@link Handshake}, then the {@link StaleWriteGuard}, and then carries the {@link CallQueue}. Used in
 * one event loop.
 */
final class Connector implements NodeLink.Listener, PrimaryTracker.Follower {

    /** Where the connection is on its way. */
    enum State {
        /** Not connected, and free to connect. */
        IDLE,
        /** Connecting, or in the handshake. */
        CONNECTING,
        /** Calls are sent as they come. */
        READY,
        /** The node could not be reached; the next connect is not due yet. */
        DOWN,
        /** Closed for good. */
        CLOSED
    }

    private final Node node;
    private final RedisProtocol protocol;
    private final Dialer dialer;
    private final Versions versions;
    private final NodeObserver observer;

    /** Ends a channel at the node that broke with calls unanswered. Only an exclusive connection has it. */
    private final @Nullable Consumer<ConnectionId> killer;

    private final CallQueue queue;
    private final PendingCalls calls;
    private final NodeErrors errors;
    private final StaleWriteGuard guard;
    private final ConnectionName name;
    private final List<Runnable> onSettled = new ArrayList<>();

    private final @Nullable PrimaryTracker tracker;
    private State state = State.IDLE;
    private @Nullable NodeLink dialed;

    private @Nullable PushListener pushes;
    private @Nullable NodeLink link;
    private @Nullable Handshake handshake;
    private @Nullable Future<?> reconnect;
    private int failures;
    private boolean forClient;

    Connector(
            Node node,
            RedisProtocol protocol,
            Dialer dialer,
            ConnectionName name,
            Versions versions,
            NodeObserver observer,
            @Nullable Consumer<ConnectionId> killer) {
        this.node = node;
        this.protocol = protocol;
        this.dialer = dialer;
        this.versions = versions;
        this.observer = observer;
        this.killer = killer;
        this.errors = new NodeErrors(node, NodeAddress.of(node));
        this.name = name;
        this.guard = new StaleWriteGuard(node, dialer, protocol, killer != null);
        // A shared connection is never evicted.
        Memory.Account account = dialer.memory().open(dialer.loop(), killer != null ? this::abort : null);
        this.queue = new CallQueue(errors, dialer, name, guard, account, this::endIfDone);
        this.calls = queue.calls();
        this.tracker = dialer.tracker(errors.address());
    }

    CallQueue queue() {
        return queue;
    }

    State state() {
        return state;
    }

    /** Returns the handshake of the current channel; null if there is no channel. */
    @Nullable
    Handshake handshake() {
        return handshake;
    }

    void listen(PushListener listener) {
        pushes = listener;
    }

    void countAsClient() {
        forClient = true;
    }

    void connect() {
        if (state == State.IDLE) {
            open();
        }
    }

    CompletableFuture<Void> connectNow() {
        if (state == State.IDLE || state == State.DOWN) {
            open();
        }
        CompletableFuture<Void> settled = new CompletableFuture<>();
        if (state == State.CONNECTING) {
            onSettled.add(() -> settled.complete(null));
        } else {
            settled.complete(null);
        }
        return settled;
    }

    /** Sends the waiting calls as soon as that is safe, and connects first if necessary. */
    void sendWaiting() {
        if (state == State.READY && link != null) {
            serveWhenSafe(link);
        } else {
            connect();
        }
    }

    boolean isExclusive() {
        return killer != null;
    }

    private void open() {
        if (reconnect != null) {
            reconnect.cancel(false);
            reconnect = null;
        }
        state = State.CONNECTING;
        if (tracker != null) {
            queue.hold(tracker.join(this, dialer.loop()));
        }
        dialed = dialer.dial(errors.address(), protocol, this, forClient);
    }

    @Override
    public void hold(boolean held) {
        queue.hold(held);
        if (!held && state == State.READY && link != null) {
            serveWhenSafe(link);
        }
    }

    @Override
    public void switched() {
        Cause why = Cause.of("the Sentinels have chosen another primary");
        NodeLink old = dialed;
        if (old == null || state == State.CLOSED) {
            return;
        }
        failures = 0;
        if (isExclusive() && queue.isStateful()) {
            old.lose(why);
        } else {
            beginAgain(old, why);
            calls.watchAnew();
            endIfDone();
        }
    }

    @Override
    public void connected(NodeLink opened) {
        if (state != State.CONNECTING) {
            opened.close();
            return;
        }
        link = opened;
        queue.attach(opened);
        Handshake begun = new Handshake(errors.address(), name, call -> queue.sendAhead(opened, call));
        handshake = begun;
        CompletableFuture<?> unused = begun.run(protocol, queue.oldestRoute(versions), dialer.lastStep())
                .thenAccept(result -> afterHandshake(opened, begun, result))
                .exceptionally(opened::failed);
    }

    @Override
    public void received(NodeLink from, ByteBuf reply) {
        boolean readOnly = RedisProtocol.isReadOnly(reply);
        queue.received(from, reply);
        endIfDone();
        if (readOnly) {
            observer.readOnly(node);
        }
    }

    @Override
    public void pushed(NodeLink from, ByteBuf message) {
        if (pushes == null) {
            message.release();
        } else if (pushes.pushed(message)) {
            received(from, message);
        }
    }

    @Override
    public void writable() {
        queue.resumeSenders();
    }

    private void afterHandshake(NodeLink opened, Handshake done, Handshake.Result result) {
        if (opened.isOver()) {
            return;
        }
        if (result instanceof Handshake.Refused refused) {
            opened.lose(refused.cause());
        } else if (result instanceof Handshake.Outdated outdated) {
            failRoutedBefore(outdated.least());
            if (!opened.isOver()) {
                beginAgain(opened, queue.cause()); // a mover may be about to kill this channel for its old name
            }
        } else {
            guard.accepted(done);
            serveWhenSafe(opened);
        }
    }

    /** The waiting calls of an exclusive connection belong together, so all fail if one does. */
    private void failRoutedBefore(long version) {
        if (queue.oldestRoute(versions) < version) {
            List<Call> stale = calls.takeWaiting(call -> isExclusive() || call.routedUnder < version);
            if (isExclusive()) {
                abort();
            }
            stale.forEach(call -> call.fail(errors.stale()));
        }
    }

    /** Replaces a channel without a report to the observer. Only writes that have left over it fail. */
    private void beginAgain(NodeLink old, Cause why) {
        old.close();
        detach(why);
        queue.settle(true);
        open();
    }

    private void detach(Cause why) {
        queue.detach(why);
        link = null;
        if (handshake != null) {
            handshake.refuse(why.text());
            handshake = null;
        }
    }

    /** Sends the calls that wait, as soon as no late write of another connection can follow them. */
    private void serveWhenSafe(NodeLink opened) {
        if (!guard.mustWait()) {
            serve(opened);
            return;
        }
        guard.killOthers(opened, call -> queue.sendAhead(opened, call), problem -> {
            if (problem == null || !guard.mustWait()) {
                serveWhenSafe(opened);
            } else if (isExclusive() || calls.unanswered() == 0) {
                opened.lose(problem);
            } else {
                // The channel stays for the replies that are still to come.
                calls.takeWaiting(call -> true).forEach(call -> call.fail(errors.notSent(problem)));
                queue.renameIfDue();
                queue.resumeSenders();
            }
        });
    }

    private void serve(NodeLink opened) {
        if (state != State.READY) {
            state = State.READY;
            queue.markDown(false);
            failures = 0;
            queue.beginServing(name.role != Role.ONLOOKER && protocol != RedisProtocol.CONTROL);
            if (!isExclusive()) {
                queue.renameNext();
            }
            observer.connected(node);
        }
        queue.sendWaiting(opened);
        queue.renameIfDue();
        queue.resumeSenders();
        CallQueue.runAll(onSettled);
        endIfDone();
    }

    @Override
    public void lost(NodeLink gone, Cause why) {
        if (state == State.CONNECTING
                && why.kind() == Cause.Kind.CUT
                && name.role == Role.ROUTER
                && name.mayBeSealedOut()) {
            beginAgain(gone, queue.cause());
            return;
        }
        if (isExclusive()) {
            queue.close();
        }
        boolean served = state == State.READY;
        ConnectionId unsure = served && calls.unanswered() > 0 && handshake != null ? handshake.id() : null;
        detach(why);
        state = queue.isClosed() ? State.CLOSED : served ? State.IDLE : State.DOWN;
        queue.markDown(state == State.DOWN);
        if (unsure != null && killer != null) {
            killer.accept(unsure);
        }
        if (!queue.isClosed()) {
            recordFailure(why, served);
        }
        queue.settle(served && !queue.isClosed());
        queue.resumeSenders();
        CallQueue.runAll(onSettled);
        switch (state) {
            case IDLE -> open();
            case DOWN ->
                reconnect =
                        dialer.loop().schedule(this::reopenIfDown, dialer.backoffNanos(failures), TimeUnit.NANOSECONDS);
            default -> {}
        }
        calls.watchAnew();
        leaveTrackerIfClosed();
        if (state == State.CLOSED && pushes != null) {
            pushes.over(why.text());
        }
    }

    /** Counts a failure for the reconnect delay, and reports it to the observer. */
    private void recordFailure(Cause why, boolean served) {
        boolean busy = why.kind() == Cause.Kind.BUSY;
        // Each attempt asks the Sentinels, so a missed switch is found soon.
        failures = busy || tracker != null ? 1 : failures + 1;
        if (busy) {
            observer.busy(node);
        } else if (served) {
            observer.broke(node, why.text());
            if (why.kind() == Cause.Kind.SILENT) {
                observer.silent(node);
            }
        } else {
            observer.refused(node, why.text());
        }
    }

    private void leaveTrackerIfClosed() {
        if (tracker != null && state == State.CLOSED) {
            tracker.leave(this);
        }
    }

    private void endIfDone() {
        if (queue.isClosed() && state != State.CLOSED && calls.size() == 0) {
            end();
        }
    }

    private void reopenIfDown() {
        if (state == State.DOWN) {
            open();
        }
    }

    void drop(String why) {
        if (link != null) {
            link.lose(Cause.of(why));
        }
    }

    void close() {
        if (queue.isClosed()) {
            return;
        }
        queue.close();
        if (calls.size() == 0 || (!isExclusive() && state != State.READY)) {
            end();
        }
    }

    void abort() {
        queue.close();
        end();
    }

    private void end() {
        if (link != null) {
            link.lose(Cause.of("the router ended the connection"));
        } else {
            state = State.CLOSED;
            leaveTrackerIfClosed();
            queue.settle(false);
            queue.resumeSenders();
            CallQueue.runAll(onSettled);
            calls.watchAnew();
        }
    }

    @Override
    public String toString() {
        return errors + ", " + state;
    }
}
