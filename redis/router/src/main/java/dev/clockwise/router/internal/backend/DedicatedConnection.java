package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.RelayedCall;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.ConnectionId;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.PushListener;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A node connection that is reserved for a transaction, a blocking command or Pub/Sub subscriptions. It may outlive a
 * routing table. Callers can manage the state of the connection, but can write keys only through a {@link Backend}.
 * Confined to one event loop.
 */
public final class DedicatedConnection {
    private static final Pattern CONTROL_COMMANDS = Pattern.compile("(?i)[ps]?(un)?subscribe|ping|info|xrevrange");

    private final FleetLoop loop;
    private final NodeConnection connection;
    private boolean reusable = true;
    private boolean watchConfirmed;

    /** Completes when no CLIENT UNBLOCK for this connection is in flight. */
    private CompletableFuture<?> pendingUnblock = CompletableFuture.completedFuture(null);

    private DedicatedConnection(FleetLoop loop, NodeConnection connection) {
        this.loop = loop;
        this.connection = connection;
    }

    /** Borrows a connection from the pool. The caller must release, close or abort it. */
    public static DedicatedConnection borrow(ClientSession session, Node node) {
        FleetLoop loop = session.loop();
        return new DedicatedConnection(
                loop, loop.connections().pool().borrow(node, session.protocol(), session.database()));
    }

    /** Opens a connection for subscriptions. */
    public static DedicatedConnection forSubscriptions(
            FleetLoop loop, Node node, boolean singleClient, PushListener listener) {
        NodeConnection connection =
                loop.connections().openExclusive(node, RedisProtocol.RESP3).asObserver();
        connection.setPushListener(listener);
        return new DedicatedConnection(loop, singleClient ? connection.forClient() : connection);
    }

    NodeConnection transport() {
        return connection;
    }

    public Node node() {
        return connection.node();
    }

    public boolean isClosed() {
        return connection.isClosed();
    }

    /** Returns whether the connection is leaving its IP address, which unblocks its command. */
    public boolean isDraining() {
        return connection.isDraining();
    }

    /** Returns a future that completes when the connection is ready or has failed. */
    public CompletableFuture<Void> connectNow() {
        return connection.connectNow();
    }

    /**
     * Reports the current topology version in the connection's client name. During resharding, the mover waits until
     * all connections report the new version.
     */
    public void announceVersion() {
        connection.announceVersion();
    }

    /** Sends a subscription command, PING, INFO or XREVRANGE. */
    public CompletableFuture<Value> sendControl(String command, Object... arguments) {
        if (!CONTROL_COMMANDS.matcher(command).matches()) {
            throw new IllegalArgumentException(command + " must be sent through the backend");
        }
        return connection.client().execute(command, List.of(RespConversions.command(arguments)));
    }

    /** Sends a client's WATCH. The client receives the result, unless an interceptor returns true. */
    public void watch(Command watch, Predicate<ByteBuf> interceptReply, Predicate<Failure> interceptFailure) {
        if (watch.spec().id() != CommandId.WATCH) {
            throw new IllegalArgumentException(watch.spec().name() + " must be sent through the backend");
        }
        Call call = new RelayedCall(watch.pending(), watch.request().frame().retainedDuplicate(), false) {
            @Override
            protected void onReply(ByteBuf reply) {
                watchConfirmed = !RedisProtocol.isError(reply);
                if (interceptReply.test(reply)) {
                    reply.release();
                } else {
                    super.onReply(reply);
                }
            }

            @Override
            protected void onFailure(Failure failure) {
                watchConfirmed = false;
                abort(); // EXEC must not run without the watch
                if (!interceptFailure.test(failure)) {
                    super.onFailure(failure);
                }
            }
        };
        watch.session().send(connection, call.countedAs(CommandKind.KEYLESS));
    }

    /** Returns whether the connection has closed after a successful WATCH. */
    public boolean hasLostWatch() {
        return watchConfirmed && isClosed();
    }

    /** Sends UNWATCH, releases the connection, and then runs the callback. */
    public void unwatch(Runnable callback) {
        connection.send(new InternalCall(
                InternalCall.encode("UNWATCH"),
                reply -> {
                    releaseAfter(reply);
                    callback.run();
                },
                failure -> {
                    abort();
                    callback.run();
                }));
        announceVersion();
    }

    /** Changes the RESP version. The connection does not return to the pool afterwards. */
    public void switchProtocol(int version) {
        reusable = false;
        connection.send(new InternalCall(
                InternalCall.encode("HELLO", Integer.toString(version)), reply -> {}, failure -> abort()));
    }

    /** Sends CLIENT UNBLOCK for connections to one node, and aborts those that cannot be unblocked. */
    public static CompletableFuture<Void> unblock(FleetLoop loop, List<DedicatedConnection> blocked) {
        Node node = blocked.get(0).node();
        boolean nodeHasLeft = loop.connections().existingShared(node).isEmpty();
        NodeConnection control = nodeHasLeft
                ? loop.connections().openExclusive(node, RedisProtocol.CONTROL)
                : loop.connections().shared(node);
        blocked.forEach(dedicated -> dedicated.unblockThrough(control));
        if (nodeHasLeft) {
            control.close();
        }
        return Futures.allOf(
                blocked.stream().map(dedicated -> dedicated.pendingUnblock).toList());
    }

    private void unblockThrough(NodeConnection control) {
        ConnectionId id = connection.id();
        if (id != null) {
            pendingUnblock = control.client()
                    .execute("CLIENT", "UNBLOCK", Long.toString(id.id()), "ERROR")
                    .whenComplete((done, error) -> {
                        if (error != null
                                && !NodeClient.CommandFailure.of(error).error().startsWith("BUSY ")) {
                            abort(); // an error is better than waiting forever
                        }
                    });
        } else if (connection.isReady()) {
            abort();
        }
    }

    /**
     * Returns the connection to the pool. First waits for any pending CLIENT UNBLOCK, which could otherwise unblock the
     * next borrower's command.
     */
    public CompletableFuture<?> release() {
        return pendingUnblock.whenComplete(
                (done, error) -> loop.connections().pool().release(connection));
    }

    /** Returns the connection to the pool, or closes it if the last reply leaves its state unknown. */
    public void releaseAfter(ByteBuf lastReply) {
        if (reusable && !RedisProtocol.isError(lastReply)) {
            loop.connections().pool().release(connection);
        } else {
            close();
        }
    }

    /** Closes the connection after all pending replies have arrived. */
    public void close() {
        connection.close();
    }

    /** Closes the connection immediately and fails its pending calls. */
    public void abort() {
        connection.abort();
    }
}
