package dev.clockwise.router;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.monitor.HealthMonitor;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.route.Databases;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.internal.transport.NettyVersion;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.resp.Value;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous Redis client that sends each command to the node that owns its key. It follows the topology of a
 * {@link TopologySource}, and all callers share its connections.
 *
 * <pre>{@code
 * try (TopologySource source = TopologySource.open(Path.of("topology.yaml"));
 *         Router router = Router.connect(source)) {
 *     router.set("user:42", "hello").thenCompose(done -> router.get("user:42")).thenAccept(System.out::println);
 * }
 * }</pre>
 *
 * <p>A key is written only to its owner unless replication was enabled with {@code clockwise move --replicas}. With
 * replication, the router needs write access to the topology store in order to fail nodes over.
 *
 * <p>Commands do not block. Each returns a future that is completed on the router's I/O thread, so dependent actions
 * must not block; pass longer work to an executor. A future fails with a {@link CommandException}. Canceling it drops
 * the command if it has not been sent, and discards the reply otherwise. Commands that one thread sends for the same
 * key are executed in order.
 *
 * <p>Thread-safe. At most 65,536 commands can be pending; further commands fail immediately with {@code OVERLOADED}. A
 * router has one thread, which handles a few hundred thousand commands per second. Use several routers for more
 * throughput.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class Router implements AutoCloseable {

    private final EventLoops loops;
    private final RedisRouter router;
    private final HealthMonitor monitor;
    private final FleetLoop loop;
    private final RedisCommands commands;

    private final InProcessClient sharedClient;

    private Router(TopologySource source, FleetOptions options) {
        NettyVersion.requireSupported();
        loops = EventLoops.start("clockwise-client", 1);
        try {
            router = new RedisRouter(source, loops, options, FailurePolicy.STAND_IN_LIFE);
            loop = router.fleet().controlLoop();

            commands = router.newCommandHandler(loop, ClientPolicy.JAVA_API);
            sharedClient = new InProcessClient(loop, commands, Limits.DEFAULT);
            monitor = HealthMonitor.startFor(router, source);
            router.rehearsal().start();
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    /**
     * Creates a router with default options: commands for a node that is down fail fast, and each node is
     * health-checked once per second. The caller remains responsible for closing the source.
     *
     * @throws IllegalArgumentException if a node of the topology has no address
     * @throws IllegalStateException if the application's Netty is older than 4.2
     */
    public static Router connect(TopologySource source) {
        return connect(source, FleetOptions.of(NodeOptions.of("clockwise-client")));
    }

    /**
     * Creates a router with the given options.
     *
     * @throws IllegalArgumentException if a node of the topology has no address
     * @throws IllegalStateException if the application's Netty is older than 4.2
     */
    public static Router connect(TopologySource source, FleetOptions options) {
        return new Router(source, options);
    }

    /**
     * Returns the router's view of its nodes: the current topology and the status of each node.
     *
     * @hidden internal
     */
    public Fleet fleet() {
        return router.fleet();
    }

    /**
     * Returns the shares of the key space that this router can read and write, and the causes of any shortfall, as
     * {@code clockwise status} reports them. This method does not wait for any node, so a node counts as available
     * until a connection to it has failed. While the fleet is degraded, the method may route sample keys on the calling
     * thread, and caches the result for a few seconds.
     */
    public Health health() {
        return monitor.health();
    }

    /** Opens a dedicated connection for stateful or blocking commands. */
    public Connection connection() {
        return new Connection(new InProcessClient(loop, commands, Limits.DEFAULT));
    }

    /** Sends a command whose arguments are encoded as UTF-8. See {@link #send(byte[]...)}. */
    public CompletableFuture<Value> send(String... arguments) {
        return send(utf8(arguments));
    }

    /**
     * Sends a command on the shared connection.
     *
     * @param arguments the command name, followed by its arguments
     * @return the RESP3 reply. The future fails with a {@link CommandException} if the reply is an error, or if the
     *     command is stateful or blocking and therefore needs a {@link #connection}.
     * @throws IllegalArgumentException if {@code arguments} is empty
     */
    public CompletableFuture<Value> send(byte[]... arguments) {
        return sharedClient.send(this::checkShareable, requireCommandName(arguments));
    }

    /** Returns the error for a request that cannot use the shared connection, or null if it can. */
    private @Nullable String checkShareable(Request request) {
        CommandSpec spec = router.knownCommands().find(request);
        boolean changesDatabase = spec != null && Databases.selectsAnother(spec, request, 0);
        if (changesDatabase) {
            // The session must see a rejected SELECT too, so that it refuses a FLUSHDB that follows.
            CompletableFuture<Value> unused = sharedClient.send(utf8("SELECT", "-1"));
        }
        return spec != null
                        && (changesDatabase
                                || NEEDS_CONNECTION.contains(spec.routingMode(request))
                                || spec.has(CommandTrait.CHANGES_CONNECTION))
                ? "ERR '" + spec.name() + "' needs a dedicated connection: use connection(); nothing was sent"
                : null;
    }

    private static final Set<RoutingMode> NEEDS_CONNECTION =
            Set.of(RoutingMode.TRANSACTION, RoutingMode.BLOCKING, RoutingMode.SUBSCRIBE);

    static byte[][] requireCommandName(byte[][] arguments) {
        if (arguments.length == 0) {
            throw new IllegalArgumentException("the command is empty: pass the command name as the first argument");
        }
        return arguments;
    }

    static byte[][] utf8(String... arguments) {
        byte[][] bytes = new byte[arguments.length][];
        for (int i = 0; i < arguments.length; i++) {
            bytes[i] = utf8(arguments[i]);
        }
        return bytes;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private CompletableFuture<Value> execute(String command, byte[]... arguments) {
        byte[][] request = new byte[arguments.length + 1][];
        request[0] = utf8(command);
        System.arraycopy(arguments, 0, request, 1, arguments.length);
        return sharedClient.send(request);
    }

    /** Maps a reply, and propagates cancellation of the result back to the command. */
    private static <T> CompletableFuture<T> mapReply(CompletableFuture<Value> reply, Function<Value, T> mapper) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Value> unused = reply.whenComplete((value, cause) -> {
            try {
                if (cause == null) {
                    result.complete(mapper.apply(value));
                } else {
                    result.completeExceptionally(cause);
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        CompletableFuture<T> unusedCancellation = result.whenComplete((value, cause) -> {
            if (result.isCancelled()) {
                reply.cancel(false);
            }
        });
        return result;
    }

    private static byte @Nullable [] bytesOrNull(Value value) {
        return value instanceof Value.Text text ? text.bytes() : null;
    }

    private static long asLong(Value value) {
        if (value instanceof Value.Number number) {
            return number.number();
        }
        throw new CommandException("ERR expected an integer reply from the node, but received " + value);
    }

    /** Returns the value of a key, or empty if the key does not exist. */
    public CompletableFuture<Optional<byte[]>> get(byte[] key) {
        return mapReply(execute("GET", key), value -> Optional.ofNullable(bytesOrNull(value)));
    }

    /** Returns the value of a key decoded as UTF-8, or empty if the key does not exist. */
    public CompletableFuture<Optional<String>> get(String key) {
        return mapReply(
                execute("GET", utf8(key)),
                value -> Optional.ofNullable(bytesOrNull(value))
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8)));
    }

    /**
     * Returns the values of the given keys in order, with an empty element for each missing key. The keys may be on
     * different nodes.
     */
    public CompletableFuture<List<Optional<byte[]>>> getAll(Collection<byte[]> keys) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return mapReply(execute("MGET", keys.toArray(new byte[0][])), value -> {
            List<Optional<byte[]>> values = new ArrayList<>();
            for (Value element : ((Value.Values) value).values()) {
                if (element instanceof Value.Error error) {
                    throw new CommandException(error.text());
                }
                values.add(Optional.ofNullable(bytesOrNull(element)));
            }
            return values;
        });
    }

    /** Sets the value of a key and removes any expiration. */
    public CompletableFuture<Void> set(byte[] key, byte[] value) {
        return mapReply(execute("SET", key, value), done -> null);
    }

    /** Sets a key to a UTF-8 string and removes any expiration. */
    public CompletableFuture<Void> set(String key, String value) {
        return set(utf8(key), utf8(value));
    }

    /**
     * Sets the value of a key with a time to live.
     *
     * @param ttl at least one millisecond; truncated to whole milliseconds
     */
    public CompletableFuture<Void> set(byte[] key, byte[] value, Duration ttl) {
        return mapReply(execute("SET", key, value, utf8("PX"), utf8(Long.toString(ttl.toMillis()))), done -> null);
    }

    /** Sets a key if it does not exist, and returns whether it was set. */
    public CompletableFuture<Boolean> setIfAbsent(byte[] key, byte[] value) {
        return mapReply(execute("SET", key, value, utf8("NX")), reply -> reply instanceof Value.Text);
    }

    /**
     * Sets several keys, which may be on different nodes. The update is atomic within each node, but not across nodes.
     */
    public CompletableFuture<Void> setAll(Map<byte[], byte[]> values) {
        if (values.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<byte[]> arguments = new ArrayList<>();
        values.forEach((key, value) -> arguments.addAll(List.of(key, value)));
        return mapReply(execute("MSET", arguments.toArray(new byte[0][])), done -> null);
    }

    /** Deletes a key, and returns whether it existed. */
    public CompletableFuture<Boolean> delete(byte[] key) {
        return mapReply(execute("DEL", key), reply -> asLong(reply) > 0);
    }

    /** Deletes a key, and returns whether it existed. */
    public CompletableFuture<Boolean> delete(String key) {
        return delete(utf8(key));
    }

    /** Returns whether a key exists. */
    public CompletableFuture<Boolean> exists(byte[] key) {
        return mapReply(execute("EXISTS", key), reply -> asLong(reply) > 0);
    }

    /** Sets the time to live of a key, and returns whether the key exists. */
    public CompletableFuture<Boolean> expire(byte[] key, Duration ttl) {
        return mapReply(execute("PEXPIRE", key, utf8(Long.toString(ttl.toMillis()))), reply -> asLong(reply) > 0);
    }

    /** Increments a key by {@code delta} and returns the new value. A missing key counts as 0. */
    public CompletableFuture<Long> add(byte[] key, long delta) {
        return mapReply(execute("INCRBY", key, utf8(Long.toString(delta))), Router::asLong);
    }

    /**
     * Closes all connections and waits for the router to stop. Pending commands fail. This method is idempotent, and
     * must not be called from a callback of one of this router's futures.
     */
    @Override
    public void close() {
        sharedClient.close();
        monitor.stop();
        router.close();
        loops.close();
    }
}
