package dev.clockwise.router.node;

import dev.clockwise.Node;
import io.netty.util.concurrent.Future;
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
 * <p>Calls go straight to the {@link CallQueue}. The {@link Connector} keeps a channel open for it. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class NodeConnection {

    private final Node node;
    private final RedisProtocol protocol;
    private final Dialer dialer;
    private final ConnectionName name;
    private final Connector connector;
    private final CallQueue queue;
    private final PendingCalls calls;
    private CompletableFuture<?> maintaining = CompletableFuture.completedFuture(null);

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
        this.name = new ConnectionName(dialer.options().name(), () -> versions.present(node), this::renameLater);
        this.connector = new Connector(node, protocol, dialer, name, versions, observer, killer);
        this.queue = connector.queue();
        this.calls = queue.calls();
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
        Handshake handshake = connector.handshake();
        return handshake == null ? null : handshake.id();
    }

    /** The run id of the server; {@link Handshake#UNKNOWN_RUN} while it is not connected, or if the server does not report. */
    public String runId() {
        Handshake handshake = connector.handshake();
        return handshake == null ? Handshake.UNKNOWN_RUN : handshake.runId();
    }

    /** From now on somebody hears what the node sends that is no reply; before, that was passed over. */
    public void listen(PushListener listener) {
        connector.listen(listener);
        name.role = name.role == Role.MOVER ? Role.MOVER : Role.ONLOOKER;
    }

    /** Like {@link #listen}, for a connection that reads keys for clients. It obeys the fence. */
    public void listenUnderFence(PushListener listener) {
        connector.listen(listener);
    }

    /** Lets this new connection pass every fence. It must never write a key, or read one for a client. */
    public NodeConnection onlooker() {
        name.role = Role.ONLOOKER;
        return this;
    }

    /** Counts this new connection among the {@link Descriptors} of clients. */
    public NodeConnection forClient() {
        connector.countAsClient();
        return this;
    }

    /** The node at the other end. */
    public Node node() {
        return node;
    }

    /** Whether calls are sent as they come. */
    public boolean isReady() {
        return connector.state() == Connector.State.READY;
    }

    /** Whether the node could not be reached when it was tried last, so that calls fail at once. */
    public boolean isDown() {
        return queue.isDown();
    }

    /** Whether it is closed, or about to be, and takes no more calls. */
    public boolean isClosed() {
        return queue.isClosed();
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
                connector.state().name().toLowerCase(Locale.ROOT),
                cause().text(),
                calls.waiting(),
                calls.unanswered());
    }

    /** Connects, if it is not connected or about to be. */
    public void connect() {
        connector.connect();
    }

    /** Connects now, even if the next try is not due yet. The result is done when this try has succeeded or failed. */
    public CompletableFuture<Void> connectNow() {
        return connector.connectNow();
    }

    /**
     * Whether more calls should wait until {@link #whenWritable} says so, for the node does not take what was sent, or much
     * waits for the connection.
     */
    public boolean isWritable() {
        return queue.isWritable();
    }

    /** Runs something once the node takes calls again, or the connection is gone. */
    public void whenWritable(Runnable resume) {
        queue.whenWritable(resume);
    }

    /** Sends a call, or lets it wait for the connection, or lets it fail where the node is down. */
    public void send(Call call) {
        if (queue.add(call)) {
            connector.sendWaiting();
        }
    }

    /** Puts the present version into the connection's name, behind all calls so far, sent or not. Not within a transaction. */
    public void rename() {
        queue.renameNext();
        queue.renameIfDue();
    }

    private void renameLater() {
        if (!connector.isExclusive()) {
            Future<?> unused = dialer.loop().schedule(this::rename, 1, TimeUnit.SECONDS);
        }
    }

    /** Lets the last step of the handshake {@linkplain Handshake.Step#maintain maintain} what it keeps at the node. */
    public void maintain() {
        Handshake handshake = connector.handshake();
        if (isReady() && handshake != null && maintaining.isDone()) {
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

    /** Its user has left nothing at the server. So it may go on at another one after a failover. */
    public void forgetUser() {
        queue.clearStateful();
    }

    /** Ends a broken channel at the node now. Nothing waits for the answer. If none comes, that channel is doubtful. */
    public void kill(ConnectionId id) {
        send(Killer.call(id, dead -> {
            if (!dead && (!isReady() || calls.hasLate())) {
                dialer.doubtful(NodeAddress.of(node), id.runId()).add(id);
            }
        }));
    }

    /** Ends the present channel. A shared connection opens another, which must pass the handshake. */
    public void reconnect(String why) {
        if (isReady()) {
            drop(why);
        }
    }

    /** Like {@link #reconnect}, also during a handshake. An exclusive connection ends. */
    public void drop(String why) {
        connector.drop(why);
    }

    /** Takes no more calls, and closes when all have their replies. */
    public void close() {
        connector.close();
    }

    /** Closes at once: calls without a reply get none. */
    public void abort() {
        connector.abort();
    }

    @Override
    public String toString() {
        return connector.toString();
    }
}
