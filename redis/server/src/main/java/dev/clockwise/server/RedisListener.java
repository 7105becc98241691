package dev.clockwise.server;

import dev.clockwise.inspect.PresenceAnnouncer;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.command.session.ClientRegistry;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLog;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.router.internal.spool.SpoolOptions;
import dev.clockwise.server.document.StateDirectory;
import dev.clockwise.server.front.ClientAcceptor;
import dev.clockwise.server.front.ClientFilter;
import dev.clockwise.server.front.RejectionCounters;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.front.User;
import dev.clockwise.server.hot.HotKeyDetector;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.secret.Reloadable;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts Redis clients on one port and routes each command to the node that owns its key. Thread-safe. */
public final class RedisListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RedisListener.class);

    private static final WriteBufferWaterMark REPLY_WATER_MARK = new WriteBufferWaterMark(128 << 10, 256 << 10);
    private static final int BACKLOG = 1024;

    /**
     * How long a drain keeps the connections that do not pop. A worker can record its job on another connection, and Celery
     * discards a pop in flight when it loses a subscription.
     */
    private static final Duration WORKER_GRACE_PERIOD = Duration.ofSeconds(1);

    private final ServerThreads threads;
    private final boolean ownsThreads;
    private final StaleValueMonitor staleValueMonitor;
    private final PresenceAnnouncer presenceAnnouncer;
    private final TopologySource source;
    private final RedisRouter router;
    private final HotKeyDetector hotKeys;
    private final HotKeyOptions hotKeyOptions;
    private final String clusterName;
    private final int maxClients;
    private final Compatibility compatibility;
    private final ClientAcceptor acceptor;
    private final ClientFilter filter;
    private final Channel channel;
    private final List<Reloadable<?>> secretFiles = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean draining;

    private RedisListener(
            ServerThreads threads,
            boolean ownsThreads,
            TopologySource source,
            RedisRouter router,
            HotKeyDetector hotKeys,
            RedisListenerOptions options)
            throws IOException {
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        staleValueMonitor = StaleValueMonitor.start(router.fleet());
        presenceAnnouncer = new PresenceAnnouncer(router.fleet(), options.rerouteTtl());
        this.source = source;
        this.router = router;
        this.hotKeys = hotKeys;
        hotKeyOptions = options.hotKeys();
        clusterName = options.clusterName();
        compatibility = options.clients().compatibility();
        presenceAnnouncer.setSplitsTransactions(compatibility.splitTransactions());
        maxClients = options.clients().limits().maxClients();
        acceptor = new ClientAcceptor(router, options.clients(), threads.passwordExecutor());
        DescriptorBudget descriptors = threads.loops().descriptors();
        int loops = router.fleet().loops().size();
        descriptors.reserve(() -> OpenFileLimits.descriptorsForNodes(
                router.fleet().table().topology().nodes().size(), loops));
        filter = new ClientFilter(options.clients(), descriptors, acceptor.rejections());
        ServerBootstrap bootstrap = new ServerBootstrap();
        threads.loops().enableKeepAlive(bootstrap);
        threads.loops().limitUnsentOutput(bootstrap);
        ChannelFuture bound = bootstrap
                .group(threads.loops().group())
                .channelFactory(
                        () -> threads.loops().newServerChannel(options.address().getAddress()))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, REPLY_WATER_MARK)
                .handler(filter)
                .childHandler(acceptor)
                .bind(options.address())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(new BindFailure(options.address(), bound.cause()).toString(), bound.cause());
        }
        channel = bound.channel();
        TlsFiles tls = options.clients().tls();
        if (tls != null) {
            secretFiles.add(tls.files());
        }
        options.fleet().nodes().credentials().files().forEach(secretFiles::add);
        secretFiles.addAll(source.secretFiles());
        var logTimer = BackgroundTasks.repeat(
                channel.eventLoop(), Duration.ofSeconds(1), () -> secretFiles.forEach(Reloadable::logChanges));
        Future<?> unused = channel.closeFuture().addListener(done -> logTimer.cancel(false));
    }

    /**
     * Starts a listener for a topology, with the default spool. The port is bound when this method returns.
     *
     * @throws IOException if the address cannot be bound
     * @throws IllegalArgumentException if a node has no address
     */
    public static RedisListener start(TopologySource source, RedisListenerOptions options) throws IOException {
        ServerThreads threads = ServerThreads.start(options.threads(), SpoolOptions.of(StateDirectory.path()));
        try {
            return start(threads, true, source, options);
        } catch (IOException | RuntimeException e) {
            threads.close();
            throw e;
        }
    }

    /**
     * Starts a listener on existing threads. Unless {@code ownsThreads} is set, the caller must close them after
     * closing the listener.
     */
    static RedisListener start(
            ServerThreads threads, boolean ownsThreads, TopologySource source, RedisListenerOptions options)
            throws IOException {
        HotKeyDetector hotKeys = new HotKeyDetector(System::nanoTime);
        boolean detect = options.hotKeys().detect();
        RedisRouter router = new RedisRouter(
                source,
                threads.loops(),
                options.fleet(),
                options.rerouteTtl(),
                detect ? hotKeys : KeySampleSink.NONE,
                options.hotKeys().nearCache());
        try {
            if (detect) {
                hotKeys.startReviewing(router);
            }
            router.rehearsal().start();
            FleetLog.warnAboutLikelyMistakes(
                    "cluster " + options.clusterName(), router.fleet().table().revision());
            return new RedisListener(threads, ownsThreads, source, router, hotKeys, options);
        } catch (IOException | RuntimeException e) {
            router.close();
            throw e;
        }
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    /** Returns the name of this listener's entry under {@code clusters} in the configuration. */
    public String clusterName() {
        return clusterName;
    }

    /** Returns the maximum number of concurrent clients. */
    public int maxClients() {
        return maxClients;
    }

    public Compatibility compatibility() {
        return compatibility;
    }

    public TopologySource source() {
        return source;
    }

    public RedisRouter router() {
        return router;
    }

    /** Returns the hot key statistics, which are empty if detection is disabled. */
    public HotKeyDetector hotKeys() {
        return hotKeys;
    }

    public HotKeyOptions hotKeyOptions() {
        return hotKeyOptions;
    }

    /** Returns the Redis nodes behind this listener. */
    public Fleet fleet() {
        return router.fleet();
    }

    /**
     * Starts advertising this router's topology version on each node. An audit checks these versions before it deletes
     * keys from nodes that do not own them. Does nothing if the source is a cluster URI. Call at most once.
     */
    public void startAnnouncingPresence() {
        if (!(source instanceof ClusterSource)) {
            presenceAnnouncer.start();
        }
    }

    /**
     * Returns the report on stale values: outdated copies of keys that became readable again after the last placement
     * change.
     */
    public StaleValues staleValues() {
        return staleValueMonitor.latest();
    }

    /** Returns the reloaded files of this listener, its node connections and its topology source. */
    public List<Reloadable<?>> secretFiles() {
        return List.copyOf(secretFiles);
    }

    /** Replaces the users, and disconnects the clients of removed ones. Does nothing if authentication is disabled. */
    public void setUsers(List<User> users) {
        acceptor.setUsers(users, clients());
    }

    /** Returns the connected clients. */
    public ClientRegistry clients() {
        return router.clients();
    }

    /** Returns the spool, which all listeners of a server share. */
    public Spool spool() {
        return threads.loops().spool();
    }

    /** Returns whether the listener has stopped accepting clients. */
    public boolean isDraining() {
        return draining;
    }

    /** Returns the counts of rejected and disconnected clients. */
    public RejectionCounters rejections() {
        return acceptor.rejections();
    }

    /** Shuts down gracefully: stops accepting clients, waits up to {@code timeout} for pending replies, and closes. */
    public void drain(Duration timeout) {
        startDraining(timeout);
        threads.await(timeout, this::isDrained);
        close();
    }

    /** Stops accepting clients and popping, and closes each existing connection after its pending replies are sent. */
    void startDraining(Duration timeout) {
        draining = true;
        LOG.info("cluster {} is draining: accepting no new clients and finishing pending replies", clusterName);
        await(channel.close());
        // A client that was just accepted has no session until its event loop has run.
        if (!closed.get()) {
            router.fleet().loops().forEach(loop -> await(loop.eventLoop().submit(() -> {})));
        }
        Duration delay = clients().servesWorkers()
                ? Collections.min(List.of(WORKER_GRACE_PERIOD, timeout.dividedBy(2)))
                : Duration.ZERO;
        clients().all().forEach(client -> client.session().drain(delay));
    }

    /** Returns whether all clients are gone. A socket outlives its session while the client reads its last replies. */
    boolean isDrained() {
        return clients().all().isEmpty() && filter.connectedClients() == 0;
    }

    /** Closes immediately, dropping pending replies. Idempotent. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        await(channel.close());
        if (draining) {
            recordUnreadReplies();
        }
        presenceAnnouncer.close();
        router.close();
        if (ownsThreads) {
            threads.close();
        }
    }

    private void recordUnreadReplies() {
        List<Future<?>> recorded = new ArrayList<>();
        for (RedisClient client : clients().all()) {
            ClientSession session = client.session();
            recorded.add(session.loop()
                    .eventLoop()
                    .submit(() ->
                            session.recordUnreadReplies("the router stopped before it had read them; raise drain")));
        }
        recorded.forEach(RedisListener::await);
    }

    private static void await(Future<?> future) {
        Future<?> unused = future.awaitUninterruptibly();
    }
}
