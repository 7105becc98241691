package dev.clockwise.router.node;

import dev.clockwise.Node;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node that many clients share: calls leave in the order in which they come, and their replies come
 * back in that order. It connects when it is first needed and then whenever it can, for as long as it is open.
 *
 * <p>A call that was not sent waits for the connection until its time is over. One that may have left gets no second
 * chance when the connection breaks, unless it {@linkplain Call#mayRepeat() may be repeated}.
 *
 * <p>Calls also wait while the node has {@link DoubtfulConnections}. Used in one event loop.
 */
public final class NodeConnection {

    static final String SILENT = "did not reply in time";
    private static final String BUSY = NodeProtocol.RUNS_SCRIPT;

    /** After so many times the patience for a reply a node that still sends, but not that reply, is given up too. */
    private static final int STUCK = 3;

    /** So many bytes may wait for the connection before no more calls should. */
    private static final long MUCH_WAITING = 1 << 20;

    /** Where the connection is on its way. */
    private enum State {
        /** Not connected, and free to connect. */
        IDLE,
        /** On the way to the node, or greeting it. */
        CONNECTING,
        /** Calls are sent as they come. */
        READY,
        /** The node could not be reached; the next connect is not due yet. */
        DOWN,
        /** Closed for good. */
        CLOSED
    }

    private final Node node;
    private final NodeAddress address;
    private final NodeErrors errors;
    private final NodeMeter meter;
    private final NodeProtocol protocol;
    private final Dialer dialer;
    private final NodeOptions options;
    private final EventLoop loop;
    private final LongSupplier topology;
    private final NodeObserver observer;
    /** Whether it ends when it breaks, because what the node remembers of it is lost. */
    private final boolean once;
    /** Ends a channel at the node that broke with calls unanswered. */
    private final Consumer<ConnectionId> killer;

    /** Counts the large calls without a reply. A shared connection is never evicted. */
    private final Memory.Account account;

    private long heldBytes;

    private final PendingCalls calls;
    private final List<Runnable> onWritable = new ArrayList<>();
    private final List<Runnable> onSettled = new ArrayList<>();
    private final DoubtfulConnections doubtful;

    private final Events events = new Events();

    private State state = State.IDLE;
    private @Nullable PushListener pushes;
    private @Nullable NodeLink link;
    private @Nullable ConnectionId identity;
    /** Whether the last connect failed, so that calls fail at once. */
    private boolean down;

    /** Whether it failed because the node runs a script. */
    private boolean busy;

    private @Nullable Future<?> reconnect;

    private int failures;

    /** The name that the node was told last. */
    private String named = "";

    private String cause = "not connected yet";
    private boolean closing;

    /** Whether calls wait for a round of the {@link Killer}. */
    private boolean held;

    private boolean forClient;

    private NodeConnection(
            Node node,
            NodeProtocol protocol,
            Dialer dialer,
            LongSupplier topology,
            NodeObserver observer,
            @Nullable Consumer<ConnectionId> killer) {
        this.node = node;
        this.address = NodeAddress.of(node);
        this.errors = new NodeErrors(node, address);
        this.meter = dialer.meters().of(node.id());
        this.protocol = protocol;
        this.dialer = dialer;
        this.options = dialer.options();
        this.loop = dialer.loop();
        this.calls = new PendingCalls(loop, new Late());
        this.topology = topology;
        this.observer = observer;
        this.once = killer != null;
        this.account = dialer.memory().open(loop, once ? this::abort : null);
        this.killer = killer == null ? id -> {} : killer;
        this.doubtful = dialer.doubtful(address);
    }

    /**
     * A connection for many clients, which is not there yet.
     *
     * @param topology the version of the topology that the router serves by
     * @param observer hears whether the node can be reached
     */
    public static NodeConnection shared(
            Node node, NodeProtocol protocol, Dialer dialer, LongSupplier topology, NodeObserver observer) {
        return new NodeConnection(node, protocol, dialer, topology, observer, null);
    }

    /**
     * A connection for one user. It ends when it breaks, because the node forgets its state.
     *
     * @param killer ends it at the node, if it breaks with calls unanswered
     */
    public static NodeConnection exclusive(
            Node node, NodeProtocol protocol, Dialer dialer, LongSupplier topology, Consumer<ConnectionId> killer) {
        return new NodeConnection(node, protocol, dialer, topology, new NodeObserver() {}, killer);
    }

    /** The protocol that it was opened with. */
    public NodeProtocol protocol() {
        return protocol;
    }

    /** How the node knows it; null while it is not connected, or if the node does not tell. */
    public @Nullable ConnectionId id() {
        return identity;
    }

    /** From now on somebody hears what the node sends that is no reply; before, that was passed over. */
    public void listen(PushListener listener) {
        pushes = listener;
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
        if (state == State.CONNECTING || held) {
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
        long now = loop.ticker().nanoTime();
        call.begin(meter, now);
        call.deadline(now + options.replyTimeout().toNanos());
        if (closing || down) {
            call.fail(notSent());
        } else if (call.size() >= Memory.STEP && !hold(call)) {
            call.fail(errors.noRoom(call.size()));
        } else if (state == State.READY && link != null && !mustWait()) {
            calls.sent(call);
            link.send(call);
        } else if (calls.waiting() >= options.waiting()) {
            call.fail(errors.overloaded(calls.waiting()));
        } else {
            calls.wait(call);
            if (state == State.READY && link != null) {
                serveWhenSafe(link);
            } else {
                connect();
            }
        }
    }

    private boolean mustWait() {
        return held || (doubtful.holdUp(identity) && protocol != protocol.control());
    }

    /** Sends the calls that wait, as soon as no late write of another connection can follow them. */
    private void serveWhenSafe(NodeLink opened) {
        if (!mustWait()) {
            serve(opened);
        } else if (!held) {
            held = true;
            CompletableFuture<?> unused =
                    dialer.killer().round(node, protocol, doubtful).thenAccept(problem -> afterRound(opened, problem));
        }
    }

    /** A node at its maxclients takes no fresh connection. Then a shared connection sends the kills itself, one by one. */
    private void afterRound(NodeLink opened, @Nullable String problem) {
        ConnectionId other = doubtful.first(2).stream()
                .filter(id -> !id.equals(identity))
                .findFirst()
                .orElse(null);
        if (problem == null || problem.equals(SILENT) || problem.equals(BUSY) || once || opened != link) {
            afterKills(opened, problem);
        } else if (other == null) {
            afterKills(opened, null);
        } else {
            sendAhead(opened, protocol.kill(other, dead -> {
                if (dead) {
                    doubtful.remove(other);
                    afterRound(opened, problem);
                } else {
                    afterKills(opened, problem);
                }
            }));
        }
    }

    /** Sends a call of the router before the calls that wait. */
    private void sendAhead(NodeLink opened, Call call) {
        call.deadline(loop.ticker().nanoTime() + options.connectTimeout().toNanos());
        calls.sent(call);
        opened.send(call);
        calls.watchAnew();
    }

    private void afterKills(NodeLink opened, @Nullable String problem) {
        if (opened != link) {
            return;
        }
        held = false;
        if (problem == null || !mustWait()) {
            serveWhenSafe(opened);
        } else if (once || calls.unanswered() == 0) {
            opened.lose(problem);
        } else {
            // The channel stays for the replies that are still to come.
            List<Call> unsent = Stream.generate(() -> Objects.requireNonNull(calls.nextWaiting()))
                    .limit(calls.waiting())
                    .toList();
            unsent.forEach(call -> call.fail(problem.equals(BUSY) ? errors.busy() : errors.down(problem)));
            resume();
        }
    }

    /** A write may still arrive over the present channel, though its client hears of a failure. */
    private void doubt() {
        if (state == State.READY && pushes == null && protocol != protocol.control()) {
            doubtful.add(identity);
        }
    }

    /** Counts the bytes of a call until it ends. Returns false if there is no room. */
    private boolean hold(Call call) {
        int size = call.size();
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

    /** Puts the present version into the connection's name, behind all that was sent. Not within a transaction. */
    public void rename() {
        if (state == State.READY && !closing && !named.isEmpty() && !named.equals(presentName())) {
            send(protocol.rename(nextName(), () -> {
                named = options.name();
                Future<?> unused = loop.schedule(this::renameShared, 1, TimeUnit.SECONDS);
            }));
        }
    }

    private void renameShared() {
        if (!once) {
            rename();
        }
    }

    /** A connection for subscriptions touches no key, so it tells no version. */
    private String presentName() {
        return pushes == null ? options.name() + ",version:" + topology.getAsLong() : options.name();
    }

    private String nextName() {
        named = presentName();
        return named;
    }

    private Failure notSent() {
        return busy ? errors.busy() : errors.down(cause);
    }

    private void open() {
        if (reconnect != null) {
            reconnect.cancel(false);
            reconnect = null;
        }
        state = State.CONNECTING;
        dialer.dial(address, protocol, events, forClient);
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
            identity = null;
            Greeted greeting = new Greeted(opened);
            protocol.greet(greeting).forEach(greeting::send);
        }

        @Override
        public void received(NodeLink from, ByteBuf reply) {
            Call call = calls.nextSent();
            if (call == null) {
                reply.release();
                from.lose("it sent a reply that nobody asked for");
            } else if (call.isOver()) {
                reply.release();
                if (identity != null && !calls.hasLate()) {
                    doubtful.remove(identity);
                }
            } else {
                if (call.blocksNanos() > 0) {
                    calls.watchAnew(); // its timer would come too late for the next call
                }
                call.answer(reply, protocol.isError(reply), from.readAt());
            }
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

    /** What the node says to the greeting on one channel. */
    private final class Greeted implements NodeProtocol.Greeting {
        private final NodeLink opened;

        Greeted(NodeLink opened) {
            this.opened = opened;
        }

        @Override
        public NodeAddress address() {
            return address;
        }

        @Override
        public String name() {
            return nextName();
        }

        @Override
        public long topologyVersion() {
            return topology.getAsLong();
        }

        @Override
        public CompletableFuture<Long> storedVersion() {
            return dialer.storedVersion();
        }

        @Override
        public void send(Call call) {
            if (opened != link) {
                call.fail(notSent());
                return;
            }
            sendAhead(opened, call);
        }

        @Override
        public void busy() {
            opened.lose(BUSY);
        }

        @Override
        public void identified(ConnectionId known) {
            if (opened == link) {
                identity = known;
            }
        }

        @Override
        public void accepted() {
            if (opened == link && state == State.CONNECTING) {
                serveWhenSafe(opened);
            }
        }

        @Override
        public void refused(String why) {
            opened.lose(why);
        }
    }

    private void serve(NodeLink opened) {
        if (state != State.READY) {
            state = State.READY;
            down = false;
            busy = false;
            failures = 0;
            observer.connected(node);
            rename();
        }
        while (calls.waiting() > 0 && opened == link) {
            Call call = Objects.requireNonNull(calls.nextWaiting());
            if (call.isAbandoned()) {
                call.fail(notSent());
            } else {
                calls.sent(call);
                opened.send(call);
            }
        }
        calls.watch();
        resume();
        run(onSettled);
        endIfDone();
    }

    /** The channel broke, or was not to be had. */
    private void lost(NodeLink gone, String why) {
        closing |= once;
        if (link == gone) {
            link = null;
        }
        held = false;
        if (calls.awaitsWrite()) {
            doubt();
        }
        boolean served = state == State.READY;
        ConnectionId unsure = served && calls.unanswered() > 0 ? identity : null;
        identity = null;
        state = closing ? State.CLOSED : served ? State.IDLE : State.DOWN;
        down = state == State.DOWN;
        cause = why;
        busy = why.equals(BUSY);
        if (unsure != null) {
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
        settle(served);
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

    /** Ends a broken channel at the node now, if that is possible. Nothing waits for the answer. */
    public void kill(ConnectionId id) {
        if (state == State.READY) {
            send(protocol.kill(id, dead -> {}));
        }
    }

    private void endIfDone() {
        if (closing && state != State.CLOSED && pending() == 0) {
            end();
        }
    }

    /** Decides about all calls after the channel broke: while the node served until now, it gets a second chance. */
    private void settle(boolean served) {
        Failure unanswered = errors.unknown("was lost (" + cause + ") before it replied");
        if (served && !closing) {
            calls.keep(call -> call.fail(unanswered));
        } else {
            calls.drop(call -> call.fail(unanswered), call -> call.fail(notSent()));
        }
    }

    private void reconnectLater() {
        reconnect = loop.schedule(
                () -> {
                    if (state == State.DOWN) {
                        open();
                    }
                },
                dialer.backoffNanos(failures),
                TimeUnit.NANOSECONDS);
    }

    /** What becomes of calls whose time is over. */
    private final class Late implements PendingCalls.Listener {

        @Override
        public void notSentInTime(Call call) {
            call.fail(call.isSent() ? errors.unknown(SILENT) : errors.unreached());
            endIfDone();
        }

        @Override
        public void notAnsweredInTime(Call call) {
            if (!call.isRead()) {
                doubt();
            }
            call.fail(errors.unknown(SILENT));
        }

        @Override
        public long late(long now, long since, int count) {
            long patience = options.replyTimeout().toNanos();
            NodeLink present = link;
            if (present == null) {
                return now + patience;
            }
            boolean silent = now - present.readAt() >= patience;
            boolean stuck = now - since >= STUCK * patience || count > options.waiting();
            if (silent || stuck || state != State.READY) {
                present.lose(SILENT);
            }
            return Math.max(present.readAt() + patience, now + 1);
        }
    }

    private void resume() {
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
        if (pending() == 0 || (!once && state != State.READY)) {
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
            settle(false);
            resume();
            run(onSettled);
            calls.watchAnew();
        }
    }

    @Override
    public String toString() {
        return errors + ", " + state;
    }
}
