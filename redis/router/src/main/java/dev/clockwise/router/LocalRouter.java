package dev.clockwise.router;

import dev.clockwise.router.client.ClientChannel;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.command.Admission;
import dev.clockwise.router.command.Compatibility;
import dev.clockwise.router.command.RedisCommands;
import dev.clockwise.router.command.session.Users;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.Descriptors;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.router.route.MultiKeyRule;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.Limits;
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
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The router inside an application, on a loopback port, for any Redis client.
 *
 * <pre>{@code
 * try (LocalRouter router = LocalRouter.start("topology.yaml");
 *         Jedis jedis = new Jedis(router.uri())) {
 *     jedis.set("user:42", "Ada");
 * }
 * }</pre>
 *
 * <p>It follows its topology and takes part in moves, as {@code clockwise up} does. The URI has a random password, so
 * other users of the machine cannot use the port. It has one thread, and no limit on the number of clients. Thread-safe.
 */
public final class LocalRouter implements AutoCloseable {

    /** The settings that some frameworks need. Each is a field of the server document too. */
    public enum Option {
        /** {@code together: same-node}: a command may have keys that are at one node by chance. */
        SAME_NODE,
        /** {@code transactions: split}: a transaction without WATCH is split by node, and is atomic at each node only. */
        SPLIT_TRANSACTIONS,
        /** {@code subscribers: exact}: each subscriber has its own connections to the nodes, which then count it. */
        EXACT_SUBSCRIBERS
    }

    private static final WriteBufferWaterMark UNREAD_REPLIES = new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 1024;
    private static final SecureRandom PASSWORDS = new SecureRandom();

    private final @Nullable TopologySource owned;
    private final EventLoops loops;
    private final RedisRouter router;
    private final Channel channel;
    private final URI uri;
    private final AtomicBoolean closed = new AtomicBoolean();

    private LocalRouter(TopologySource source, boolean owns, FleetOptions fleet, List<Option> options) {
        byte[] random = new byte[16];
        PASSWORDS.nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        Admission admission = new Admission(
                new OneUser(password),
                0,
                new Compatibility(
                        options.contains(Option.SAME_NODE) ? MultiKeyRule.SAME_NODE : MultiKeyRule.SAME_TAG,
                        options.contains(Option.SPLIT_TRANSACTIONS),
                        options.contains(Option.EXACT_SUBSCRIBERS)),
                List.of());
        owned = owns ? source : null;
        loops = EventLoops.start("clockwise-local", 1, Descriptors.unlimited(), Memory.PROCESS);
        RedisRouter started = null;
        try {
            started = new RedisRouter(source, loops, fleet, FailurePolicy.STAND_IN_LIFE);
            router = started;
            channel = listen(loops, started, admission);
        } catch (RuntimeException e) {
            if (started != null) {
                started.close();
            }
            loops.close();
            throw e;
        }
        uri = URI.create(
                "redis://default:" + password + "@127.0.0.1:" + ((InetSocketAddress) channel.localAddress()).getPort());
    }

    /**
     * Starts a router. It listens when this returns.
     *
     * @param topology a file, {@code zk://…}, {@code etcd://…} or {@code cluster://…}
     * @throws RuntimeException if the topology cannot be read, as {@link TopologySource#open(String)} says
     * @throws IllegalArgumentException if a node has no address
     * @throws IllegalStateException if no loopback port can be opened
     */
    public static LocalRouter start(String topology, Option... options) {
        TopologySource source =
                ClusterAddress.isName(topology) ? ClusterSource.open(topology) : TopologySource.open(topology);
        try {
            return new LocalRouter(
                    source,
                    true,
                    FleetOptions.of(NodeOptions.of(
                            "clockwise-local-" + ProcessHandle.current().pid())),
                    List.of(options));
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /** The same with other timeouts, TLS or replication options. The source stays the caller's. */
    public static LocalRouter start(TopologySource source, FleetOptions fleet, Option... options) {
        return new LocalRouter(source, false, fleet, List.of(options));
    }

    private static Channel listen(EventLoops loops, RedisRouter router, Admission admission) {
        FleetLoop loop = router.fleet().controlLoop();
        RedisCommands commands = router.commands(loop, admission);
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> loops.listener(NetUtil.LOCALHOST4))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNREAD_REPLIES)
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

    /** Where clients connect: {@code redis://default:PASSWORD@127.0.0.1:PORT}. Both change with each start. */
    public URI uri() {
        return uri;
    }

    /** The router's nodes and tables. */
    public Fleet fleet() {
        return router.fleet();
    }

    /** Ends all connections, and waits for that. Close the clients first. Does nothing the second time. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        Future<?> unused = channel.close().awaitUninterruptibly();
        router.close();
        loops.close();
        if (owned != null) {
            owned.close();
        }
    }

    /** The user {@code default}. */
    private static final class OneUser implements Users {
        private final byte[] right;

        OneUser(String password) {
            right = password.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public boolean areRequired() {
            return true;
        }

        @Override
        public void check(String user, byte[] password, String address, Consumer<Verdict> callback) {
            callback.accept(
                    user.equals("default") && MessageDigest.isEqual(right, password) ? Verdict.RIGHT : Verdict.WRONG);
        }
    }
}
