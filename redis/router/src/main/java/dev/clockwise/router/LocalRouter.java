package dev.clockwise.router;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.internal.client.ClientChannel;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.monitor.HealthMonitor;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.router.internal.spool.SpoolOptions;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.internal.transport.NettyVersion;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.internal.Limits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A router embedded in an application. It listens on a loopback port, so any Redis client can use it.
 *
 * <pre>{@code
 * try (LocalRouter router = LocalRouter.start("topology.yaml");
 *         Jedis jedis = new Jedis(router.uri())) {
 *     jedis.set("user:42", "Ada");
 * }
 * }</pre>
 *
 * <p>Like {@code clockwise up}, the router follows topology changes and takes part in resharding. Its URI contains a
 * random password, which keeps other users of the machine from using the port. The router runs one thread and does not
 * limit the number of clients. Replies that do not fit in memory wait in an encrypted file in {@code java.io.tmpdir}.
 * Thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class LocalRouter implements AutoCloseable {

    /**
     * Options that some applications and frameworks need. Each option corresponds to a field of the server document (the
     * configuration file of the router).
     */
    public enum Option {
        /** {@code together: same-node}: allows a multi-key command whenever its keys happen to be on the same node. */
        SAME_NODE,
        /**
         * {@code transactions: split}: splits a transaction without WATCH by node. It is then atomic only within each
         * node.
         */
        SPLIT_TRANSACTIONS,
        /**
         * {@code subscribers: exact}, which is the default: gives each subscriber its own node connections, so that
         * subscriber counts are exact. It takes precedence over {@link #SHARED_SUBSCRIBERS}.
         */
        EXACT_SUBSCRIBERS,

        /** {@code mget: partial}: MGET returns an error in place of each value of a failed node, instead of one error. */
        PARTIAL_MGET,

        /**
         * {@code spool: off}: writes no replies to a temporary file. A client whose replies do not fit in memory is
         * disconnected instead.
         */
        NO_SPOOL,
        /** {@code subscribers: shared}: subscribers share node connections, so PUBLISH and PUBSUB NUMSUB count too few. */
        SHARED_SUBSCRIBERS,
        /** {@code scriptGuard: record}: a script may use keys that can be on another node, and the router logs that. */
        RECORD_SCRIPTS,
        /** {@code scriptGuard: off}: the keys that scripts use are not checked. */
        NO_SCRIPT_GUARD
    }

    private static final WriteBufferWaterMark WRITE_BUFFER_WATER_MARK = new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 1024;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final @Nullable TopologySource ownedSource;
    private final EventLoops loops;
    private final RedisRouter router;
    private final HealthMonitor monitor;
    private final Channel channel;
    private final String password;
    private final URI uri;
    private final AtomicBoolean closed = new AtomicBoolean();

    private LocalRouter(TopologySource source, boolean ownsSource, FleetOptions fleetOptions, List<Option> options) {
        NettyVersion.requireSupported();
        byte[] random = new byte[16];
        RANDOM.nextBytes(random);
        password = HexFormat.of().formatHex(random);
        ClientPolicy clientPolicy = new ClientPolicy(
                new DefaultUser(password),
                0,
                new Compatibility(
                        options.contains(Option.SAME_NODE) ? MultiKeyRule.SAME_NODE : MultiKeyRule.SAME_TAG,
                        options.contains(Option.NO_SCRIPT_GUARD)
                                ? GuardMode.OFF
                                : options.contains(Option.RECORD_SCRIPTS) ? GuardMode.RECORD : GuardMode.ENFORCE,
                        options.contains(Option.SPLIT_TRANSACTIONS),
                        options.contains(Option.EXACT_SUBSCRIBERS) || !options.contains(Option.SHARED_SUBSCRIBERS),
                        options.contains(Option.PARTIAL_MGET),
                        Set.of()),
                List.of());
        ownedSource = ownsSource ? source : null;
        Spool spool = options.contains(Option.NO_SPOOL)
                ? Spool.OFF
                : Spool.open(SpoolOptions.of(Path.of(System.getProperty("java.io.tmpdir"))));
        loops = EventLoops.start("clockwise-local", 1, DescriptorBudget.unlimited(), MemoryBudget.PROCESS, spool);
        RedisRouter startedRouter = null;
        try {
            startedRouter = new RedisRouter(source, loops, fleetOptions, FailurePolicy.STAND_IN_LIFE);
            router = startedRouter;
            channel = listen(loops, startedRouter, clientPolicy);
        } catch (RuntimeException e) {
            if (startedRouter != null) {
                startedRouter.close();
            }
            loops.close();
            throw e;
        }
        monitor = HealthMonitor.startFor(router, source);
        router.rehearsal().start();
        uri = URI.create(
                "redis://default:" + password + "@127.0.0.1:" + ((InetSocketAddress) channel.localAddress()).getPort());
    }

    /**
     * Starts a router. The port accepts connections when this method returns.
     *
     * @param topology a file, {@code classpath:…}, {@code zk://…}, {@code etcd://…} or {@code cluster://…}
     * @throws RuntimeException if the topology cannot be read; see {@link TopologySource#open(String)}
     * @throws IllegalArgumentException if a node has no address
     * @throws IllegalStateException if the application's Netty is older than 4.2, or no loopback port can be opened
     */
    public static LocalRouter start(String topology, Option... options) {
        return start(topology, ReadPolicy.PRIMARY, options);
    }

    /** Like {@link #start(String, Option...)}, but with a policy that can send reads to replicas. */
    public static LocalRouter start(String topology, ReadPolicy readPolicy, Option... options) {
        NodeOptions nodes =
                NodeOptions.of("clockwise-local-" + ProcessHandle.current().pid());
        return start(topology, FleetOptions.of(nodes).withReadPolicy(readPolicy), options);
    }

    /** Like {@link #start(String, Option...)}, but with custom timeout, TLS or replication options. */
    public static LocalRouter start(String topology, FleetOptions fleetOptions, Option... options) {
        TopologySource source = ClusterAddress.isClusterUri(topology)
                ? ClusterSource.open(topology, defaults -> fleetOptions.nodes())
                : TopologySource.open(topology);
        try {
            return new LocalRouter(source, true, fleetOptions, List.of(options));
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /**
     * Like {@link #start(String, FleetOptions, Option...)}, but follows a source that is already open. The caller remains
     * responsible for closing the source.
     */
    public static LocalRouter start(TopologySource source, FleetOptions fleetOptions, Option... options) {
        return new LocalRouter(source, false, fleetOptions, List.of(options));
    }

    private static Channel listen(EventLoops loops, RedisRouter router, ClientPolicy clientPolicy) {
        FleetLoop loop = router.fleet().controlLoop();
        RedisCommands commands = router.newCommandHandler(loop, clientPolicy);
        ServerBootstrap bootstrap = new ServerBootstrap();
        loops.limitUnsentOutput(bootstrap);
        ChannelFuture bound = bootstrap
                .group(loops.group())
                .channelFactory(() -> loops.newServerChannel(NetUtil.LOCALHOST4))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER_WATER_MARK)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        client.pipeline()
                                .addLast(new ClientChannel(client, loop, sink -> commands.open(Limits.DEFAULT, sink)));
                    }
                })
                .bind(NetUtil.LOCALHOST4, 0)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException(
                    "cannot listen on 127.0.0.1 (" + bound.cause() + "): nothing was started", bound.cause());
        }
        return bound.channel();
    }

    /**
     * Returns the URI for clients, {@code redis://default:PASSWORD@127.0.0.1:PORT}. The password and port change on
     * every start.
     */
    public URI uri() {
        return uri;
    }

    /** Returns the password in {@link #uri()}, for clients that take it separately. */
    public String password() {
        return password;
    }

    /**
     * Returns the router's view of its nodes, including the current routing table.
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

    /** Closes all connections and waits for the router to stop. Close the clients first. This method is idempotent. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        Future<?> unused = channel.close().awaitUninterruptibly();
        monitor.stop();
        router.close();
        loops.close();
        if (ownedSource != null) {
            ownedSource.close();
        }
    }

    /** Authenticates only the user {@code default}. */
    private static final class DefaultUser implements Authenticator {
        private final byte[] expectedPassword;

        DefaultUser(String password) {
            expectedPassword = password.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public boolean isAuthRequired() {
            return true;
        }

        @Override
        public void authenticate(String user, byte[] password, String address, Consumer<Result> callback) {
            callback.accept(
                    user.equals("default") && MessageDigest.isEqual(expectedPassword, password)
                            ? Result.ACCEPTED
                            : Result.REJECTED);
        }
    }
}
