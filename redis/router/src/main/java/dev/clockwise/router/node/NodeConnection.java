package dev.clockwise.router.node;

import dev.clockwise.Node;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node that many clients share: calls leave in the order in which they come, and their replies come
 * back in that order. It connects when it is first needed and then whenever it can, for as long as it is open.
 *
 * <p>A call that was not sent waits for the connection until its time is over. One that may have left gets no second
 * chance when the connection breaks, unless it {@linkplain Call#mayRepeat() may be repeated}.
 *
 * <p>This class keeps the state. A new channel passes the {@link Handshake}, then the {@link StaleWriteGuard}, and then carries the
 * {@link CallQueue}. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class NodeConnection {

    /** So many bytes may wait for the connection before no more calls should. */
    private static final long MUCH_WAITING = 1 << 20;

    /** Where the connection is on its way. */
    private enum State {
        /** Not connected, and free to connect. */
        IDLE,
        /** On the way to the node, or handshake it. */
        CONNECTING,
        /** Calls are sent as they come. */
        READY,
        /** The node could not be reached; the next connect is not due yet. */
        DOWN,
        /** Closed for good. */
        CLOSED
    }

    private final Node node;
    private final NodeProtocol protocol;
    private final Dialer dialer;
    private final Versions versions;
    private final NodeObserver observer;

    /** Ends a channel at the node that broke with calls unanswered. Only an exclusive connection has it. */
    private final @Nullable Consumer<ConnectionId> killer;

    private final CallQueue queue;
    private final PendingCalls calls;
    private final StaleWriteGuard kills;
    private final ConnectionName name;
    private final List<Runnable> onWritable = new ArrayList<>();
    private final List<Runnable> onSettled = new ArrayList<>();

    private State state = State.IDLE;
    private Role role = Role.ROUTER;
    private @Nullable PushListener pushes;
    private @Nullable NodeLink link;
    private @Nullable Handshake handshake;
    private @Nullable Future<?> reconnect;
    private String cause = "not connected yet";
    private int failures;
    private boolean down;
    private boolean closing;
    private boolean forClient;

    /** The version that the name gets behind the calls that wait. */
    private long nextName;

    private NodeConnection(
            Node node,
            NodeProtocol protocol,
            Dialer dialer,
            Versions versions,
            NodeObserver observer,
            @Nullable Consumer<ConnectionId> killer) {
        this.node = node;
        this.protocol = protocol;
        this.dialer = dialer;
        this.versions = versions;
        this.observer = observer;
        this.killer = killer;
        this.queue = new CallQueue(this, dialer, versions);
        this.calls = queue.calls();
        this.kills = new StaleWriteGuard(this, queue, dialer);
        this.name = new ConnectionName(this, dialer);
    }

    /** A connection for many clients, which is not there yet. The observer hears whether the node can be reached. */
    public static NodeConnection shared(
            Node node, NodeProtocol protocol, Dialer dialer, Versions versions, NodeObserver observer) {
        return new NodeConnection(node, protocol, dialer, versions, observer, null);
    }

    /**
     * A connection for one user. It ends when it breaks, because the node forgets its state.
     *
     * @param killer ends it at the node, if it breaks with calls unanswered
     */
    public static NodeConnection exclusive(
            Node node, NodeProtocol protocol, Dialer dialer, Versions versions, Consumer<ConnectionId> killer) {
        return new NodeConnection(node, protocol, dialer, versions, new NodeObserver() {}, killer);
    }

    /** An exclusive connection that is refused if the node's fence is above the mover's own version. */
    public static NodeConnection mover(Node node, NodeProtocol protocol, Dialer dialer, LongSupplier ownVersion) {
        NodeConnection connection = exclusive(node, protocol, dialer, any -> ownVersion.getAsLong(), id -> {});
        connection.role = Role.MOVER;
        return connection;
    }

    /** The protocol that it was opened with. */
    public NodeProtocol protocol() {
        return protocol;
    }

    /** How the node knows it; null while it is not connected, or if the node does not report. */
    public @Nullable ConnectionId id() {
        return handshake == null ? null : handshake.id();
    }

    /** The run id of the server; {@link HandshakeContext#UNKNOWN_RUN} while it is not connected, or if the server does not report. */
    public String runId() {
        return handshake == null ? HandshakeContext.UNKNOWN_RUN : handshake.runId();
    }

    /** Reads the version from the store itself, now. It completes in this event loop. */
    public CompletableFuture<Long> storedVersion() {
        return dialer.storedVersion();
    }

    /** From now on somebody hears what the node sends that is no reply; before, that was passed over. */
    public void listen(PushListener listener) {
        pushes = listener;
        role = role == Role.MOVER ? role : Role.ONLOOKER;
    }

    /** Lets this new connection pass every fence. It must never write a key, or read one for a client. */
    public NodeConnection onlooker() {
        role = Role.ONLOOKER;
        return this;
    }

    /** Counts this new connection among the {@link Descriptors} of clients. */
    public NodeConnection forClient() {
        forClient = true;
        return this;
    }

    /** The node at the other end. */
    public Node node() {
        return node;
    }

    /** Whether calls are sent as they come. */
    public boolean isReady() {
        return state == State.READY;
    }

    /** Whether the node could not be reached when it was tried last, so that calls fail at once. */
    public boolean isDown() {
        return down;
    }

    /** Whether it is closed, or about to be, and takes no more calls. */
    public boolean isClosed() {
        return closing;
    }

    /** How many calls have no reply yet, sent or not. */
    public int pending() {
        return calls.size();
    }

    /** How it stands now. */
    public ConnectionStatus status() {
        return new ConnectionStatus(
                node.id(),
                protocol.version(),
                state.name().toLowerCase(Locale.ROOT),
                cause,
                calls.waiting(),
                calls.unanswered());
    }

    /** Connects, if it is not connected or about to be. */
    public void connect() {
        if (state == State.IDLE) {
            open();
        }
    }

    /** Connects now, even if the next try is not due yet. The result is done when this try has succeeded or failed. */
    public CompletableFuture<Void> connectNow() {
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

    /**
     * Whether more calls should wait until {@link #whenWritable} says so, for the node does not take what was sent, or much
     * waits for the connection.
     */
    public boolean isWritable() {
        if (state == State.CONNECTING || kills.isWaiting()) {
            return calls.waitingBytes() < MUCH_WAITING;
        }
        return link == null || link.isWritable();
    }

    /** Runs something once the node takes calls again, or the connection is gone. */
    public void whenWritable(Runnable resume) {
        onWritable.add(resume);
    }

    /** Sends a call, or lets it wait for the connection, or lets it fail where the node is down. */
    public void send(Call call) {
        queue.begin(call);
        if (closing || down) {
            call.fail(notSent());
        } else if (!queue.findRoom(call)) {
            call.fail(queue.errors().noRoom(call.size()));
        } else if (state == State.READY && link != null && !kills.mustWait()) {
            queue.send(link, call);
        } else if (calls.waiting() >= dialer.options().waiting()) {
            call.fail(queue.errors().overloaded(calls.waiting()));
        } else {
            call.nameBefore(nextName);
            calls.wait(call);
            if (state == State.READY && link != null) {
                kills.serveWhenSafe(link);
            } else {
                connect();
            }
        }
    }

    /** Puts the present version into the connection's name, behind all calls so far, sent or not. Not within a transaction. */
    public void rename() {
        nextName = version();
        renameIfDue();
    }

    void renameIfDue() {
        if (state == State.READY && link != null && !closing && calls.waiting() == 0 && name.isBelow(nextName)) {
            queue.sendAhead(link, name.change(nextName));
        }
    }

    /** Writes the node's fence again if it is lost, so that new connections need no store. */
    public void keepFence() {
        if (state == State.READY && handshake != null) {
            handshake.keepFence();
        }
    }

    long version() {
        return versions.present(node);
    }

    Role role() {
        return role;
    }

    boolean isExclusive() {
        return killer != null;
    }

    boolean mayWrite() {
        return state == State.READY && role != Role.ONLOOKER && protocol != protocol.control();
    }

    @Nullable
    NodeLink link() {
        return link;
    }

    Failure notSent() {
        return queue.errors().notSent(cause);
    }

    private void open() {
        if (reconnect != null) {
            reconnect.cancel(false);
            reconnect = null;
        }
        state = State.CONNECTING;
        dialer.dial(queue.errors().address(), protocol, new Events(), forClient);
    }

    /** What happens to the channel to the node. */
    private final class Events implements NodeLink.Listener {

        @Override
        public void connected(NodeLink opened) {
            if (state != State.CONNECTING) {
                opened.close();
                return;
            }
            link = opened;
            handshake = new Handshake(NodeConnection.this, queue, opened, name, dialer);
            protocol.startHandshake(handshake);
        }

        @Override
        public void received(NodeLink from, ByteBuf reply) {
            queue.received(from, reply);
            endIfDone();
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
            resume();
        }

        @Override
        public void lost(NodeLink gone, String why) {
            NodeConnection.this.lost(gone, why);
        }
    }

    /** Replaces a channel that is still handshake. No call has left over it, so nobody hears of that. */
    void beginAgain(NodeLink old) {
        old.close();
        link = null;
        handshake = null;
        queue.settle(true, cause);
        open();
    }

    /** The channel has passed the fence. */
    void accepted(NodeLink opened) {
        queue.reached(runId());
        kills.serveWhenSafe(opened);
    }

    /** Nothing holds the channel up any more. */
    void serve(NodeLink opened) {
        if (state != State.READY) {
            state = State.READY;
            down = false;
            cause = cause.equals(NodeProtocol.RUNS_SCRIPT) ? "it was busy" : cause;
            failures = 0;
            nextName = isExclusive() ? nextName : version();
            observer.connected(node);
        }
        queue.sendWaiting(opened, name);
        renameIfDue();
        resume();
        run(onSettled);
        endIfDone();
    }

    /** The channel broke, or was not to be had. */
    private void lost(NodeLink gone, String why) {
        if (state == State.CONNECTING && gone.isCut() && role == Role.ROUTER && name.mayBeSealedOut()) {
            beginAgain(gone);
            return;
        }
        closing |= isExclusive();
        if (link == gone) {
            link = null;
        }
        if (calls.awaitsWrite()) {
            queue.doubt();
        }
        boolean served = state == State.READY;
        ConnectionId unsure = served && calls.unanswered() > 0 ? id() : null;
        handshake = null;
        state = closing ? State.CLOSED : served ? State.IDLE : State.DOWN;
        down = state == State.DOWN;
        cause = why;
        boolean busy = why.equals(NodeProtocol.RUNS_SCRIPT);
        if (unsure != null && killer != null) {
            killer.accept(unsure);
        }
        if (!closing) {
            failures = busy ? 1 : failures + 1;
            if (busy) {
                observer.busy(node);
            } else if (served) {
                observer.broke(node, why);
            } else {
                observer.refused(node, why);
            }
        }
        queue.settle(served && !closing, cause);
        resume();
        run(onSettled);
        switch (state) {
            case IDLE -> open();
            case DOWN -> reconnectLater();
            default -> {}
        }
        calls.watchAnew();
        if (state == State.CLOSED && pushes != null) {
            pushes.over(why);
        }
    }

    /** Ends a broken channel at the node now. Nothing waits for the answer. If none comes, that channel is doubtful. */
    public void kill(ConnectionId id) {
        send(protocol.kill(id, dead -> {
            if (!dead && (state != State.READY || calls.hasLate())) {
                dialer.doubtful(NodeAddress.of(node), id.runId()).add(id);
            }
        }));
    }

    void endIfDone() {
        if (closing && state != State.CLOSED && pending() == 0) {
            end();
        }
    }

    private void reconnectLater() {
        reconnect = dialer.loop()
                .schedule(
                        () -> {
                            if (state == State.DOWN) {
                                open();
                            }
                        },
                        dialer.backoffNanos(failures),
                        TimeUnit.NANOSECONDS);
    }

    void resume() {
        run(onWritable);
    }

    private static void run(List<Runnable> waiting) {
        if (!waiting.isEmpty()) {
            List<Runnable> ready = new ArrayList<>(waiting);
            waiting.clear();
            ready.forEach(Runnable::run);
        }
    }

    /** Takes no more calls, and closes when all have their replies. */
    public void close() {
        if (closing) {
            return;
        }
        closing = true;
        if (pending() == 0 || (!isExclusive() && state != State.READY)) {
            end();
        }
    }

    /** Closes at once: calls without a reply get none. */
    public void abort() {
        closing = true;
        end();
    }

    private void end() {
        if (link != null) {
            link.lose("the router ended the connection");
        } else {
            state = State.CLOSED;
            queue.settle(false, cause);
            resume();
            run(onSettled);
            calls.watchAnew();
        }
    }

    @Override
    public String toString() {
        return queue.errors() + ", " + state;
    }
}
