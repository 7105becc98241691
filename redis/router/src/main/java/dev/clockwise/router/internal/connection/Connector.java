package dev.clockwise.router.internal.connection;

import dev.clockwise.Node;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.node.ConnectionRole;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine behind a {@link NodeConnection}: it opens a channel, and replaces it after a failure or a failover.
 * A new channel completes the {@link Handshake}, waits for the {@link StaleWriteGuard}, and then sends the calls in the
 * {@link CallQueue}. Confined to one event loop.
 */
final class Connector implements NodeLink.Listener, PrimaryTracker.FailoverListener {

    enum State {
        /** Not connected; may connect at any time. */
        IDLE,
        /** Connecting, or in the handshake. */
        CONNECTING,
        /** Connected and sending calls. */
        READY,
        /** Unreachable, and waiting for the reconnect delay. */
        DOWN,
        /** Permanently closed. */
        CLOSED
    }

    private final Node node;
    private final RedisProtocol protocol;
    private final Dialer dialer;
    private final RoutingVersions versions;
    private final NodeObserver observer;

    /** Kills the server side of a channel that broke with unanswered calls. Null for shared connections. */
    private final @Nullable Consumer<ConnectionId> killer;

    private final CallQueue queue;
    private final PendingCalls calls;
    private final NodeErrors errors;
    private final StaleWriteGuard guard;
    private final ConnectionName name;
    private final List<Runnable> onSettled = new ArrayList<>();

    private final @Nullable PrimaryTracker tracker;
    private final HostBinding host;
    private final Keepalive keepalive;

    /** The IP address to dial instead of the one that the host name's other connections use, or null. */
    private @Nullable String fixedIp;

    private @Nullable ChannelHandshake lastHandshake;
    private State state = State.IDLE;
    private @Nullable NodeLink latestLink;

    private @Nullable PushListener pushListener;
    private @Nullable NodeLink link;
    private @Nullable ChannelHandshake handshake;
    private @Nullable Future<?> reconnect;
    private int failures;
    private int database;
    private boolean forClient;

    Connector(
            Node node,
            RedisProtocol protocol,
            Dialer dialer,
            ConnectionName name,
            RoutingVersions versions,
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
        MemoryBudget.Account account = dialer.memory().openAccount(dialer.loop(), killer != null ? this::abort : null);
        this.queue = new CallQueue(errors, dialer, name, guard, account, killer != null, this::closeIfDrained);
        this.calls = queue.calls();
        this.tracker = dialer.tracker(errors.address());
        this.host = new HostBinding(this, dialer);
        this.keepalive = new Keepalive(dialer.loop(), queue);
    }

    /** Returns an exclusive connection to one IP address of the host, with this handshake or only authentication. */
    Connector copyFor(String ip, boolean control) {
        ConnectionName copiedName = new ConnectionName(dialer.options().name(), name::currentVersion, () -> {});
        copiedName.role = name.role;
        copiedName.addressProbe = true;
        Connector copy = new Connector(
                node,
                control ? RedisProtocol.CONTROL : protocol,
                dialer,
                copiedName,
                versions,
                new NodeObserver() {},
                id -> {});
        copy.fixedIp = ip;
        return copy;
    }

    /** Returns whether the connection may write, and so must pass all checks of the handshake. */
    boolean isFenced() {
        return name.role.isFenced() && protocol != RedisProtocol.CONTROL;
    }

    Node node() {
        return node;
    }

    CallQueue queue() {
        return queue;
    }

    State state() {
        return state;
    }

    /** Returns the handshake of the current channel; null if there is no channel. */
    @Nullable
    ChannelHandshake handshake() {
        return handshake;
    }

    /** Returns the most recent handshake, even if its channel is closed; null if no channel was opened. */
    @Nullable
    ChannelHandshake lastHandshake() {
        return lastHandshake;
    }

    void setPushListener(PushListener listener) {
        pushListener = listener;
    }

    int database() {
        return database;
    }

    void setDatabase(int index) {
        database = index;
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

    void send(Call call) {
        if (queue.add(call)) {
            sendWaiting();
        }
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
            queue.setQuiesced(tracker.register(this, dialer.loop()));
        }
        latestLink = dialer.dial(errors.address(), protocol, this, forClient);
    }

    @Override
    public void setQuiesced(boolean quiesced) {
        queue.setQuiesced(quiesced);
        if (!quiesced && state == State.READY && link != null) {
            serveWhenSafe(link);
        }
    }

    @Override
    public void onPrimaryChanged() {
        switchServer(DisconnectReason.of("the Sentinels have chosen another primary"));
    }

    /** Replaces the channel, or closes the connection if its server-side state would be lost. */
    void switchServer(DisconnectReason reason) {
        NodeLink old = latestLink;
        if (old == null || state == State.CLOSED) {
            return;
        }
        failures = 0;
        if (isExclusive() && queue.isStateful()) {
            old.fail(reason);
        } else {
            replaceChannel(old, reason);
            calls.rescheduleTimer();
            closeIfDrained();
        }
    }

    @Override
    public void resolve(NodeLink opening, NodeAddress server, Consumer<NodeAddress> connect) {
        if (fixedIp != null) {
            connect.accept(server.withServer(fixedIp, server.port()));
        } else if (!opening.isClosed()) {
            host.resolve(opening, server, connect);
        }
    }

    @Override
    public void onConnected(NodeLink opened) {
        if (state != State.CONNECTING) {
            opened.close();
            return;
        }
        link = opened;
        queue.attach(opened);
        ChannelHandshake started =
                dialer.newHandshake(node, errors.address(), name, call -> queue.sendAhead(opened, call));
        handshake = started;
        lastHandshake = started;
        CompletableFuture<?> unused = started.run(
                        protocol, database, queue.oldestRoutingVersion(versions), dialer.lastStep())
                .thenAccept(result -> afterHandshake(opened, started, result))
                .exceptionally(opened::failWithException);
    }

    @Override
    public void onReply(NodeLink from, ByteBuf reply) {
        if (pushListener != null
                && name.role == ConnectionRole.MOVER
                && RedisProtocol.isMonitorLine(reply)
                && !pushListener.onPush(reply)) {
            return;
        }
        boolean readOnly = RedisProtocol.isReadOnlyError(reply);
        queue.onReply(from, reply);
        closeIfDrained();
        if (readOnly) {
            observer.onReadOnly(node);
        }
    }

    @Override
    public void onPush(NodeLink from, ByteBuf message) {
        if (pushListener == null) {
            message.release();
        } else if (pushListener.onPush(message)) {
            onReply(from, message);
        }
    }

    @Override
    public boolean isReplyAbandoned() {
        return queue.isOldestReadAbandoned();
    }

    @Override
    public boolean isReplyForClient() {
        return queue.isOldestCallForClient();
    }

    @Override
    public void onWritable() {
        queue.resumeSendersIfWritable();
    }

    private void afterHandshake(NodeLink opened, ChannelHandshake completed, ChannelHandshake.Result result) {
        if (opened.isClosed()) {
            return;
        }
        if (result instanceof ChannelHandshake.Rejected rejected) {
            opened.fail(rejected.cause());
        } else if (result instanceof ChannelHandshake.Outdated outdated) {
            failRoutedBefore(outdated.minVersion());
            if (!opened.isClosed()) {
                replaceChannel(opened, queue.cause()); // a mover may kill a channel with an outdated name
            }
        } else if (fixedIp != null) {
            serve(opened); // a probe sends no writes, and would deadlock with the StaleWriteGuard
        } else {
            host.onAccepted(completed);
            guard.onHandshakeAccepted(completed);
            serveWhenSafe(opened);
        }
    }

    /**
     * Fails the waiting calls that were routed with an older version. On an exclusive connection, calls depend on each
     * other, so all fail.
     */
    private void failRoutedBefore(long version) {
        if (queue.oldestRoutingVersion(versions) < version) {
            List<Call> stale = calls.takeWaiting(call -> isExclusive() || call.routingVersion < version);
            if (isExclusive()) {
                abort();
            }
            stale.forEach(call -> call.fail(errors.stale()));
        }
    }

    /** Replaces a channel without notifying the observer. Only writes that were already sent fail. */
    private void replaceChannel(NodeLink old, DisconnectReason reason) {
        old.close();
        detach(reason);
        queue.retryOrFailCalls(true);
        open();
    }

    private void detach(DisconnectReason reason) {
        keepalive.stop();
        host.onDetached();
        queue.detach(reason);
        link = null;
        if (handshake != null) {
            handshake.reject(DisconnectReason.Kind.OTHER, reason.text());
            handshake = null;
        }
    }

    /** Sends the waiting calls once no delayed write from another connection can overwrite them. */
    private void serveWhenSafe(NodeLink opened) {
        if (!guard.mustWait()) {
            serve(opened);
            return;
        }
        guard.killOthers(opened, call -> queue.sendAhead(opened, call), error -> {
            if (error == null || !guard.mustWait()) {
                serveWhenSafe(opened);
            } else if (isExclusive() || calls.unansweredCount() == 0) {
                opened.fail(error);
            } else {
                // Keep the channel open for the outstanding replies.
                calls.takeWaiting(call -> true).forEach(call -> call.fail(errors.notSent(error)));
                queue.renameIfDue();
                queue.resumeSenders();
            }
        });
    }

    private void serve(NodeLink opened) {
        if (state != State.READY) {
            state = State.READY;
            queue.setDown(false);
            failures = 0;
            queue.startServing(isFenced());
            if (!isExclusive()) {
                queue.scheduleRename();
            }
            if (pushListener == null || name.role != ConnectionRole.OBSERVER) { // subscribers never time out
                keepalive.start(opened);
            }
            observer.onConnected(node);
        }
        queue.sendWaiting(opened, this::sendWaiting);
        queue.renameIfDue();
        queue.resumeSendersIfWritable();
        CallQueue.runAll(onSettled);
        closeIfDrained();
    }

    @Override
    public void onLost(NodeLink closedLink, DisconnectReason reason) {
        if (state == State.CONNECTING
                && reason.kind() == DisconnectReason.Kind.CLOSED_BY_PEER
                && name.role == ConnectionRole.ROUTER
                && name.mayHaveBeenFenced()) {
            replaceChannel(closedLink, queue.cause());
            return;
        }
        if (!queue.isClosed()) {
            host.onFailure();
        }
        if (isExclusive()) {
            queue.close();
        }
        boolean wasReady = state == State.READY;
        ConnectionId inDoubt = wasReady && calls.unansweredCount() > 0 && handshake != null ? handshake.id() : null;
        detach(reason);
        state = queue.isClosed() ? State.CLOSED : wasReady ? State.IDLE : State.DOWN;
        queue.setDown(state == State.DOWN);
        if (inDoubt != null && killer != null) {
            killer.accept(inDoubt);
        }
        // If the server has failed rather than closed an idle channel, the next connection attempt reports that.
        boolean idleTimeout = wasReady
                && reason.kind() == DisconnectReason.Kind.CLOSED_BY_PEER
                && keepalive.mayHaveTimedOut(closedLink);
        if (!queue.isClosed() && !idleTimeout) {
            recordFailure(reason, wasReady);
        }
        queue.retryOrFailCalls(wasReady && !queue.isClosed());
        queue.resumeSenders();
        CallQueue.runAll(onSettled);
        switch (state) {
            case IDLE -> open();
            case DOWN ->
                reconnect =
                        dialer.loop().schedule(this::reopenIfDown, dialer.backoffNanos(failures), TimeUnit.NANOSECONDS);
            default -> {}
        }
        calls.rescheduleTimer();
        leaveTrackerIfClosed();
        if (state == State.CLOSED && pushListener != null) {
            pushListener.onClosed(reason.text());
        }
    }

    /** Counts a failure for the reconnect delay, and reports it to the observer. */
    private void recordFailure(DisconnectReason reason, boolean wasReady) {
        boolean busy = reason.kind() == DisconnectReason.Kind.BUSY;
        // With Sentinel, keep the delay short: each attempt queries the Sentinels and so detects a missed failover.
        failures = busy || tracker != null ? 1 : failures + 1;
        if (busy) {
            observer.onBusy(node);
        } else if (wasReady) {
            observer.onConnectionLost(node, reason);
        } else {
            observer.onConnectFailed(node, reason);
        }
    }

    private void leaveTrackerIfClosed() {
        if (state == State.CLOSED) {
            host.close();
            if (tracker != null) {
                tracker.unregister(this);
            }
        }
    }

    private void closeIfDrained() {
        if (queue.isClosed() && state != State.CLOSED && calls.size() == 0) {
            closeNow();
        }
    }

    private void reopenIfDown() {
        if (state == State.DOWN) {
            open();
        }
    }

    void drop(DisconnectReason reason) {
        if (link != null) {
            link.fail(reason);
        }
    }

    /** Closes after the pending calls. A shared connection in its handshake fails them, unless {@code finishHandshake} is set. */
    void close(boolean finishHandshake) {
        if (queue.isClosed()) {
            return;
        }
        queue.close();
        boolean canServe = state == State.READY || (finishHandshake && state == State.CONNECTING && !queue.isDown());
        if (calls.size() == 0 || !(isExclusive() || canServe)) {
            closeNow();
        }
    }

    void abort() {
        queue.close();
        closeNow();
    }

    private void closeNow() {
        if (link != null) {
            link.fail(DisconnectReason.of("the router closed the connection"));
        } else {
            state = State.CLOSED;
            leaveTrackerIfClosed();
            queue.retryOrFailCalls(false);
            queue.resumeSenders();
            CallQueue.runAll(onSettled);
            calls.rescheduleTimer();
        }
    }

    @Override
    public String toString() {
        return errors + ", " + state;
    }
}
