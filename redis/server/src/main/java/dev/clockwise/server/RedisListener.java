package dev.clockwise.server;

import dev.clockwise.inspect.OldValueWatch;
import dev.clockwise.inspect.OldValues;
import dev.clockwise.inspect.RouterPresence;
import dev.clockwise.router.command.session.Clients;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLog;
import dev.clockwise.router.hot.KeySamples;
import dev.clockwise.router.node.Descriptors;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.server.front.ClientAcceptor;
import dev.clockwise.server.front.ClientFilter;
import dev.clockwise.server.front.Refusals;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.server.hot.HotKeys;
import dev.clockwise.topology.TopologySource;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens for clients that speak RESP, and sends each of their commands to the node that owns its key. Thread-safe.
 */
public final class RedisListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RedisListener.class);

    private static final WriteBufferWaterMark UNREAD_REPLIES = new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 1024;

    private final Threads threads;
    private final boolean ownsThreads;
    private final OldValueWatch oldValues;
    private final RouterPresence presence;
    private final TopologySource source;
    private final RedisRouter router;
    private final HotKeys hotKeys;
    private final HotKeyOptions hotKeyOptions;
    private final String cluster;
    private final int mostClients;
    private final ClientAcceptor acceptor;
    private final Channel channel;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean draining;

    private RedisListener(
            Threads threads,
            boolean ownsThreads,
            TopologySource source,
            RedisRouter router,
            HotKeys hotKeys,
            RedisListenerOptions options)
            throws IOException {
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        oldValues = OldValueWatch.of(router.fleet());
        presence = new RouterPresence(router.fleet(), options.standInLife());
        this.source = source;
        this.router = router;
        this.hotKeys = hotKeys;
        hotKeyOptions = options.hotKeys();
        cluster = options.cluster();
        mostClients = options.front().limits().clients();
        acceptor = new ClientAcceptor(router, options.front(), threads.passwords());
        Descriptors descriptors = threads.loops().descriptors();
        int loops = router.fleet().loops().size();
        descriptors.keep(() ->
                OpenFiles.forNodes(router.fleet().table().topology().nodes().size(), loops));
        ServerBootstrap bootstrap = new ServerBootstrap();
        threads.loops().keepAlive(bootstrap);
        ChannelFuture bound = bootstrap
                .group(threads.loops().group())
                .channelFactory(() -> threads.loops().listener(options.address().getAddress()))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNREAD_REPLIES)
                .handler(new ClientFilter(options.front(), descriptors, acceptor.refusals()))
                .childHandler(acceptor)
                .bind(options.address())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(new ListenRefusal(options.address(), bound.cause()).toString(), bound.cause());
        }
        channel = bound.channel();
        TlsFiles tls = options.front().tls();
        if (tls != null) {
            tls.watch(threads.files());
        }
    }

    /**
     * Starts in front of the nodes of a topology; it listens when this returns.
     *
     * @throws IOException if it cannot listen where it should
     * @throws IllegalArgumentException if a node of the topology has no address
     */
    public static RedisListener start(TopologySource source, RedisListenerOptions options) throws IOException {
        Threads threads = Threads.start(options.threads());
        try {
            return start(threads, true, source, options);
        } catch (IOException | RuntimeException e) {
            threads.close();
            throw e;
        }
    }

    /** Starts on the given threads. Unless the listener {@code owns} them, the caller closes them after it. */
    static RedisListener start(Threads threads, boolean owns, TopologySource source, RedisListenerOptions options)
            throws IOException {
        HotKeys hotKeys = new HotKeys(System::nanoTime);
        boolean detect = options.hotKeys().detect();
        RedisRouter router = new RedisRouter(
                source,
                threads.loops(),
                options.fleet(),
                options.standInLife(),
                detect ? hotKeys : KeySamples.NONE,
                options.hotKeys().nearCache());
        try {
            if (detect) {
                hotKeys.follow(router);
            }
            FleetLog.warnOfSlips("cluster " + options.cluster(), source.current());
            return new RedisListener(threads, owns, source, router, hotKeys, options);
        } catch (IOException | RuntimeException e) {
            router.close();
            throw e;
        }
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    /** What the cluster is called that it serves. */
    public String cluster() {
        return cluster;
    }

    /** So many clients may be there at a time. */
    public int mostClients() {
        return mostClients;
    }

    /** Where its topology comes from. */
    public TopologySource source() {
        return source;
    }

    /** The router behind it. */
    public RedisRouter router() {
        return router;
    }

    /** Its busiest keys; none without detection. */
    public HotKeys hotKeys() {
        return hotKeys;
    }

    /** What it does about hot keys. */
    public HotKeyOptions hotKeyOptions() {
        return hotKeyOptions;
    }

    /** Its nodes. */
    public Fleet fleet() {
        return router.fleet();
    }

    /** From now on each node shows what is served there, so that an audit may remove stray keys. Call it once. */
    public void startPresence() {
        if (!fleet().table().isCluster()) {
            presence.start();
        }
    }

    /** The old values that the last change of the placement brought back. */
    public OldValues oldValues() {
        return oldValues.latest();
    }

    /** Its clients. */
    public Clients clients() {
        return router.clients();
    }

    /** Whether it accepts no more clients. */
    public boolean isDraining() {
        return draining;
    }

    /** How many clients it refused or closed. */
    public Refusals refusals() {
        return acceptor.refusals();
    }

    /**
     * Accepts no more clients, lets those that are there get the replies that they wait for, for so long at most, and
     * closes.
     */
    public void drain(Duration patience) {
        leave();
        threads.await(patience, clients().all()::isEmpty);
        close();
    }

    /** Accepts no more clients, and lets go of those that are there once they have their replies. */
    void leave() {
        draining = true;
        LOG.info("cluster {} takes no more clients; those that are there get their replies", cluster);
        await(channel.close());
        clients().all().forEach(client -> client.session().drain());
    }

    /** Closes at once: clients without a reply get none. Does nothing the second time, or after {@link #drain}. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        await(channel.close());
        presence.close();
        router.close();
        if (ownsThreads) {
            threads.close();
        }
    }

    private static void await(Future<?> future) {
        Future<?> unused = future.awaitUninterruptibly();
    }
}
