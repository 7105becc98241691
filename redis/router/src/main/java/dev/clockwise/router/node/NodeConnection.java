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
 * <p>This class is the lifecycle. A new channel passes the {@link Handshake}, then the {@link StaleWriteGuard}, and then
 * carries the {@link CallQueue}. Used in one event loop.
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
    private final List<Runnable> onWritable = new ArrayList<>();
    private final List<Runnable> onSettled = new ArrayList<>();

    private final @Nullable PrimaryTracker tracker;
    private final Failovers failovers = new Failovers();
    private State state = State.IDLE;
    private @Nullable NodeLink dialed;

    private @Nullable PushListener pushes;
    private @Nullable NodeLink link;
    private @Nullable Handshake handshake;
    private @Nullable Future<?> reconnect;
    private CompletableFuture<?> maintaining = CompletableFuture.completedFuture(null);
    private int failures;
    private boolean down;
    private boolean closing;
    private boolean forClient;

    private NodeConnection(
            Node node,
            RedisProtocol protocol,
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
        this.errors = new NodeErrors(node, NodeAddress.of(node));
        this.name = new ConnectionName(dialer.options().name(), () -> versions.present(node), this::renameLater);
        this.guard = new StaleWriteGuard(node, dialer, protocol, killer != null);
        // A shared connection is never evicted.
        Memory.Account account = dialer.memory().open(dialer.loop(), killer != null ? this::abort : null);
        this.queue = new CallQueue(errors, dialer, name, guard, account, this::endIfDone);
        this.calls = queue.calls;
        this.tracker = dialer.tracker(errors.address());
    }

    /** A connection for many clients, which is not there yet. The observer hears whether the node can be reached. */
    public static NodeConnection shared(
            Node node, RedisProtocol protocol, Dialer dialer, Versions versions, NodeObserver observer) {
        return new NodeConnection(node, protocol, dialer, versions, observer, null);
    }

    /**
     * A connection for one user. It ends when it breaks, because the node forgets its state.
     *
     * @param killer ends it at the node, if it breaks with calls unanswered
     */
    public static NodeConnection exclusive(
            Node node, RedisProtocol protocol, Dialer dialer, Versions versions, Consumer<ConnectionId> killer) {
        return new NodeConnection(node, protocol, dialer, versions, new NodeObserver() {}, killer);
    }

    /** An exclusive connection that is refused if the node's fence is above the mover's own version. */
    public static NodeConnection mover(Node node, RedisProtocol protocol, Dialer dialer, LongSupplier ownVersion) {
        NodeConnection connection = exclusive(node, protocol, dialer, any -> ownVersion.getAsLong(), id -> {});
        connection.name.role = Role.MOVER;
        return connection;
    }

    /** The protocol that it was opened with. */
    public RedisProtocol protocol() {
        return protocol;
    }

    /** How the node knows it; null while it is not connected, or if the node does not report. */
    public @Nullable ConnectionId id() {
        return handshake == null ? null : handshake.id();
    }

    /** The run id of the server; {@link Handshake#UNKNOWN_RUN} while it is not connected, or if the server does not report. */
    public String runId() {
        return handshake == null ? Handshake.UNKNOWN_RUN : handshake.runId();
    }

    /** From now on somebody hears what the node sends that is no reply; before, that was passed over. */
    public void listen(PushListener listener) {
        pushes = listener;
        name.role = name.role == Role.MOVER ? Role.MOVER : Role.ONLOOKER;
    }

    /** Like {@link #listen}, for a connection that reads keys for clients. It obeys the fence. */
    public void listenUnderFence(PushListener listener) {
        pushes = listener;
    }

    /** Lets this new connection pass every fence. It must never write a key, or read one for a client. */
    public NodeConnection onlooker() {
        name.role = Role.ONLOOKER;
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

    /** Whether one of its calls waits at the node for an element. */
    public boolean isBlocked() {
        return calls.hasBlocked();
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
                cause().text(),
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
        if (state == State.CONNECTING || queue.held || guard.isWaiting()) {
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
        if (queue.add(call, closing || down)) {
            if (state == State.READY && link != null) {
                serveWhenSafe(link);
            } else {
                connect();
            }
        }
    }

    /** Puts the present version into the connection's name, behind all calls so far, sent or not. Not within a transaction. */
    public void rename() {
        queue.renameNext();
        renameIfDue();
    }

    private void renameIfDue() {
        if (!closing) {
            queue.renameIfDue();
        }
    }

    private void renameLater() {
        if (!isExclusive()) {
            Future<?> unused = dialer.loop().schedule(this::rename, 1, TimeUnit.SECONDS);
        }
    }

    /** Lets the last step of the handshake {@linkplain Handshake.Step#maintain maintain} what it keeps at the node. */
    public void maintain() {
        if (state == State.READY && handshake != null && maintaining.isDone()) {
            maintaining = dialer.lastStep().maintain(handshake);
        }
    }

    /** The step that ends its handshakes. */
    public Handshake.Step lastStep() {
        return dialer.lastStep();
    }

    Cause cause() {
        return queue.cause();
    }

    private boolean isExclusive() {
        return killer != null;
    }

    private void open() {
        if (reconnect != null) {
            reconnect.cancel(false);
            reconnect = null;
        }
        state = State.CONNECTING;
        if (tracker != null) {
            queue.held = tracker.join(failovers, dialer.loop());
        }
        dialed = dialer.dial(errors.address(), protocol, new Events(), forClient);
    }

    /** What the node's Sentinels report. */
    private final class Failovers implements PrimaryTracker.Follower {
        @Override
        public void hold(boolean held) {
            queue.held = held;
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
            if (isExclusive() && queue.stateful) {
                old.lose(why);
            } else {
                beginAgain(old, why);
                calls.watchAnew();
                endIfDone();
            }
        }
    }

    /** Its user has left nothing at the server. So it may go on at another one after a failover. */
    public void forgetUser() {
        queue.stateful = false;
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
            run(onWritable);
        }

        @Override
        public void lost(NodeLink gone, Cause why) {
            NodeConnection.this.lost(gone, why);
        }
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
                beginAgain(opened, cause()); // a mover may be about to kill this channel for its old name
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
                renameIfDue();
                run(onWritable);
            }
        });
    }

    private void serve(NodeLink opened) {
        if (state != State.READY) {
            state = State.READY;
            down = false;
            failures = 0;
            queue.beginServing(name.role != Role.ONLOOKER && protocol != RedisProtocol.CONTROL);
            if (!isExclusive()) {
                queue.renameNext();
            }
            observer.connected(node);
        }
        queue.sendWaiting(opened);
        renameIfDue();
        run(onWritable);
        run(onSettled);
        endIfDone();
    }

    /** The channel broke, or could not be opened. */
    private void lost(NodeLink gone, Cause why) {
        if (state == State.CONNECTING
                && why.kind() == Cause.Kind.CUT
                && name.role == Role.ROUTER
                && name.mayBeSealedOut()) {
            beginAgain(gone, cause());
            return;
        }
        closing |= isExclusive();
        boolean served = state == State.READY;
        ConnectionId unsure = served && calls.unanswered() > 0 ? id() : null;
        detach(why);
        state = closing ? State.CLOSED : served ? State.IDLE : State.DOWN;
        down = state == State.DOWN;
        if (unsure != null && killer != null) {
            killer.accept(unsure);
        }
        if (!closing) {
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
        queue.settle(served && !closing);
        run(onWritable);
        run(onSettled);
        switch (state) {
            case IDLE -> open();
            case DOWN ->
                reconnect =
                        dialer.loop().schedule(this::reopenIfDown, dialer.backoffNanos(failures), TimeUnit.NANOSECONDS);
            default -> {}
        }
        calls.watchAnew();
        leaveGroupIfClosed();
        if (state == State.CLOSED && pushes != null) {
            pushes.over(why.text());
        }
    }

    /** Ends a broken channel at the node now. Nothing waits for the answer. If none comes, that channel is doubtful. */
    public void kill(ConnectionId id) {
        send(Killer.call(id, dead -> {
            if (!dead && (state != State.READY || calls.hasLate())) {
                dialer.doubtful(errors.address(), id.runId()).add(id);
            }
        }));
    }

    private void leaveGroupIfClosed() {
        if (tracker != null && state == State.CLOSED) {
            tracker.leave(failovers);
        }
    }

    private void endIfDone() {
        if (closing && state != State.CLOSED && pending() == 0) {
            end();
        }
    }

    private void reopenIfDown() {
        if (state == State.DOWN) {
            open();
        }
    }

    private static void run(List<Runnable> waiting) {
        if (!waiting.isEmpty()) {
            List<Runnable> ready = new ArrayList<>(waiting);
            waiting.clear();
            ready.forEach(Runnable::run);
        }
    }

    /** Ends the present channel. A shared connection opens another, which must pass the handshake. */
    public void reconnect(String why) {
        if (state == State.READY && link != null) {
            link.lose(Cause.of(why));
        }
    }

    /** Like {@link #reconnect}, also during a handshake. An exclusive connection ends. */
    public void drop(String why) {
        if (link != null) {
            link.lose(Cause.of(why));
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
            link.lose(Cause.of("the router ended the connection"));
        } else {
            state = State.CLOSED;
            leaveGroupIfClosed();
            queue.settle(false);
            run(onWritable);
            run(onSettled);
            calls.watchAnew();
        }
    }

    @Override
    public String toString() {
        return errors + ", " + state;
    }
}
