package dev.clockwise.router.internal.connection;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.ConnectionRole;
import dev.clockwise.router.internal.node.ConnectionStatus;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeClient;
import io.netty.util.concurrent.Future;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A pipelined connection to one node. Calls are sent and answered in order. The connection is opened on first use, and
 * a shared connection reconnects until it is closed.
 *
 * <p>An unsent call waits for the connection until it times out. A call that may have been sent fails if the connection
 * breaks, unless it {@linkplain Call#mayRepeat() may be repeated}.
 *
 * <p>The {@link CallQueue} holds the calls, and the {@link Connector} manages the channel. Confined to one event loop.
 */
public final class NodeConnection {

    private final Node node;
    private final RedisProtocol protocol;
    private final Dialer dialer;
    private final ConnectionName name;
    private final Connector connector;
    private final CallQueue queue;
    private final PendingCalls calls;
    private CompletableFuture<?> maintenance = CompletableFuture.completedFuture(null);

    private NodeConnection(
            Node node,
            RedisProtocol protocol,
            Dialer dialer,
            RoutingVersions versions,
            NodeObserver observer,
            @Nullable Consumer<ConnectionId> killer) {
        this.node = node;
        this.protocol = protocol;
        this.dialer = dialer;
        this.name =
                new ConnectionName(dialer.options().name(), () -> versions.current(node), this::announceVersionLater);
        this.connector = new Connector(node, protocol, dialer, name, versions, observer, killer);
        this.queue = connector.queue();
        this.calls = queue.calls();
    }

    /**
     * Creates a connection for many clients, without connecting yet. The observer is notified of reachability changes.
     */
    public static NodeConnection shared(
            Node node, RedisProtocol protocol, Dialer dialer, RoutingVersions versions, NodeObserver observer) {
        return new NodeConnection(node, protocol, dialer, versions, observer, null);
    }

    /**
     * Creates a connection for a single user. It does not reconnect, because its server-side state would be lost.
     *
     * @param killer kills the server side of the connection if it breaks with unanswered calls
     */
    public static NodeConnection exclusive(
            Node node, RedisProtocol protocol, Dialer dialer, RoutingVersions versions, Consumer<ConnectionId> killer) {
        return new NodeConnection(node, protocol, dialer, versions, new NodeObserver() {}, killer);
    }

    /**
     * Creates an exclusive connection for a mover. It fails if the node's fence (its minimum topology version) is above
     * the mover's version.
     */
    public static NodeConnection forMover(Node node, RedisProtocol protocol, Dialer dialer, LongSupplier ownVersion) {
        NodeConnection connection = exclusive(node, protocol, dialer, unused -> ownVersion.getAsLong(), id -> {});
        connection.name.role = ConnectionRole.MOVER;
        return connection;
    }

    public RedisProtocol protocol() {
        return protocol;
    }

    /**
     * Returns the server-side identity of this connection, or null if it is disconnected or the server does not report
     * one.
     */
    public @Nullable ConnectionId id() {
        ChannelHandshake handshake = connector.handshake();
        return handshake == null ? null : handshake.id();
    }

    /**
     * Returns the server's run id, or {@link Handshake#UNKNOWN_RUN_ID} if disconnected or the server does not report
     * one.
     */
    public String runId() {
        ChannelHandshake handshake = connector.handshake();
        return handshake == null ? Handshake.UNKNOWN_RUN_ID : handshake.runId();
    }

    /** Returns a client for this connection's event loop. Results fail with {@link NodeClient.CommandFailure}. */
    public NodeClient client() {
        return CallClient.over(this::send);
    }

    /** Registers a listener for push messages. */
    public void setPushListener(PushListener listener) {
        connector.setPushListener(listener);
    }

    /** Exempts this new connection from fencing. It must never write a key or read one for a client. */
    public NodeConnection asObserver() {
        name.role = ConnectionRole.OBSERVER;
        return this;
    }

    /** Makes this new connection a read-only connection to a Redis replica. */
    public NodeConnection asReplicaReader() {
        name.role = ConnectionRole.REPLICA_READER;
        return this;
    }

    /** Counts this new connection toward the clients' {@code DescriptorBudget}. */
    public NodeConnection forClient() {
        connector.countAsClient();
        return this;
    }

    /** Makes this new connection select a database at the end of each handshake. */
    public NodeConnection inDatabase(int database) {
        connector.setDatabase(database);
        return this;
    }

    public int database() {
        return connector.database();
    }

    public Node node() {
        return node;
    }

    /** Returns whether the connection is established and has completed its handshake. */
    public boolean isReady() {
        return connector.state() == Connector.State.READY;
    }

    /** Returns whether the last connection attempt failed, in which case calls fail immediately. */
    public boolean isDown() {
        return queue.isDown();
    }

    /** Returns the failure that a call would get immediately, or null if it would be sent or queued. */
    public @Nullable Failure immediateFailure() {
        return isDown() || isClosed() ? queue.notSent() : null;
    }

    /** Returns whether the connection is closed or closing. */
    public boolean isClosed() {
        return queue.isClosed();
    }

    /** Returns whether the connection is leaving its IP address, which unblocks its command. */
    public boolean isDraining() {
        return queue.isDraining();
    }

    /** Returns whether a blocking command is in flight. */
    public boolean isBlocked() {
        return calls.hasBlockingCall();
    }

    /** Returns whether the node has sent data since the given time. */
    public boolean hasProgressedSince(long nanos) {
        return queue.hasProgressedSince(nanos);
    }

    /** Returns the number of queued and in-flight calls. */
    public int pendingCount() {
        return calls.size();
    }

    public ConnectionStatus status() {
        return new ConnectionStatus(
                node.id(),
                protocol.version(),
                connector.state().name().toLowerCase(Locale.ROOT),
                disconnectReason().text(),
                calls.waitingCount(),
                calls.unansweredCount());
    }

    /** Starts connecting if the connection is idle. */
    public void connect() {
        connector.connect();
    }

    /** Connects without waiting for the reconnect delay. The future completes when the attempt succeeds or fails. */
    public CompletableFuture<Void> connectNow() {
        return connector.connectNow();
    }

    /**
     * Returns whether the connection can accept more calls. If not, senders should wait until {@link #whenWritable}
     * fires.
     */
    public boolean isWritable() {
        return queue.isWritable();
    }

    /** Runs a callback when the connection becomes writable or is lost. */
    public void whenWritable(Runnable resume) {
        queue.whenWritable(resume);
    }

    /** Returns the scripts of the channel that the next call will use, or null if that channel is not known yet. */
    public @Nullable LoadedScripts loadedScripts() {
        NodeLink channel = queue.readyChannel();
        return channel == null ? null : channel.loadedScripts();
    }

    /** Sends a call. It is queued while connecting, and fails immediately if the node is down. */
    public void send(Call call) {
        connector.send(call);
    }

    /**
     * Updates the client name with the current topology version, after all earlier calls.
     */
    public void announceVersion() {
        queue.scheduleRename();
        queue.renameIfDue();
    }

    private void announceVersionLater() {
        if (!connector.isExclusive()) {
            Future<?> unused = dialer.loop().schedule(this::announceVersion, 1, TimeUnit.SECONDS);
        }
    }

    /** Runs the {@linkplain Handshake.Step#maintain periodic maintenance} of the final handshake step. */
    public void maintain() {
        ChannelHandshake handshake = connector.handshake();
        if (isReady() && handshake != null && database() == 0 && maintenance.isDone()) {
            maintenance = dialer.lastStep().maintain(handshake);
        }
    }

    /** Returns the final handshake step. */
    public Handshake.Step lastStep() {
        return dialer.lastStep();
    }

    DisconnectReason disconnectReason() {
        return queue.cause();
    }

    /** Declares that the connection has no server-side state, so that it may switch servers after a failover. */
    public void markStateless() {
        queue.clearStateful();
    }

    /**
     * Kills a broken channel on the server, without waiting. If the server does not reply, that channel is added to the
     * {@link InDoubtConnections}.
     */
    public void kill(ConnectionId id) {
        send(ConnectionKiller.killCall(id, dead -> {
            if (!dead && !isReady()) {
                dialer.inDoubtConnections(NodeAddress.of(node), id.runId()).add(id);
            }
        }));
    }

    /** Closes the current channel if it is ready. A shared connection then reconnects. */
    public void reconnect(String reason) {
        if (isReady()) {
            drop(DisconnectReason.of(reason));
        }
    }

    /** Like {@link #reconnect}, but also interrupts a handshake. An exclusive connection stays closed. */
    public void drop(DisconnectReason reason) {
        connector.drop(reason);
    }

    /** Rejects further calls, and closes once the pending ones have been answered. */
    public void close() {
        connector.close(false);
    }

    /** Like {@link #close}, but a shared connection first finishes its handshake, instead of failing the calls that wait. */
    public void closeAfterHandshake() {
        connector.close(true);
    }

    /** Closes immediately and fails all pending calls. */
    public void abort() {
        connector.abort();
    }

    @Override
    public String toString() {
        return connector.toString();
    }
}
