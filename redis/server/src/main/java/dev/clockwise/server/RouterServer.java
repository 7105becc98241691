package dev.clockwise.server;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.PemFiles;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.ClientOptions;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/**
 * Runs one {@link RedisListener} for each entry under {@code clusters} in a server document (the router's configuration
 * file). All listeners share the same threads. Thread-safe.
 */
public final class RouterServer implements AutoCloseable {

    private final ServerThreads threads;
    private final List<RunningCluster> clusters = new CopyOnWriteArrayList<>();

    /**
     * One entry under {@code clusters}, after it has been started.
     *
     * @param settings the entry's configuration
     * @param source the source of its topology
     * @param listener the listener for its clients
     */
    public record RunningCluster(ClusterSettings settings, TopologySource source, RedisListener listener) {}

    private RouterServer(ServerThreads threads) {
        this.threads = threads;
    }

    /**
     * Starts all listeners. If any fails to start, the others are closed.
     *
     * @throws IOException if an address cannot be bound or a TLS file cannot be read
     * @throws IllegalArgumentException if a topology cannot be read or a node has no address
     */
    public static RouterServer start(ServerDocument document) throws IOException {
        return start(
                document, (name, nodes) -> RouterSources.builder(name, nodes).open());
    }

    /**
     * Like {@link #start(ServerDocument)}, but uses {@code sourceOpener} to open every topology other than a Redis
     * Cluster. The server closes the sources.
     */
    public static RouterServer start(
            ServerDocument document, BiFunction<String, NodeOptions, TopologySource> sourceOpener) throws IOException {
        RouterServer server = new RouterServer(ServerThreads.start(document.threads(), document.spool()));
        try {
            for (ClusterSettings settings : document.clusters()) {
                NodeOptions nodes = nodeOptions(settings);
                server.startListener(settings, nodes, openSource(settings, nodes, sourceOpener));
            }
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Opens a topology source. A Redis Cluster topology is read from the nodes themselves, so it needs their
     * credentials.
     */
    private static TopologySource openSource(
            ClusterSettings settings, NodeOptions nodes, BiFunction<String, NodeOptions, TopologySource> sourceOpener) {
        if (!ClusterAddress.isClusterUri(settings.topology())) {
            return sourceOpener.apply(settings.topology(), nodes);
        }
        return ClusterSource.open(settings.topology(), defaults -> nodes);
    }

    private void startListener(ClusterSettings settings, NodeOptions nodes, TopologySource source) throws IOException {
        try {
            RedisListener listener = RedisListener.start(threads, false, source, listenerOptions(settings, nodes));
            clusters.add(new RunningCluster(settings, source, listener));
            listener.startAnnouncingPresence();
        } catch (IOException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private static RedisListenerOptions listenerOptions(ClusterSettings settings, NodeOptions nodes)
            throws IOException {
        PemFiles tls = settings.tls();
        ClientOptions clientOptions = new ClientOptions(
                settings.limits(),
                settings.users(),
                settings.allowedNetworks(),
                tls == null ? null : TlsFiles.open(tls.certificate(), tls.key()),
                new Compatibility(
                        settings.multiKeyRule(),
                        settings.scriptGuard(),
                        settings.splitTransactions(),
                        settings.exactSubscribers(),
                        settings.partialMget(),
                        settings.deniedCommands()),
                settings.slowlogUsers());
        return new RedisListenerOptions(
                settings.name(),
                settings.listenAddress(),
                1,
                FleetOptions.of(nodes)
                        .withPolicy(settings.policy())
                        .withChecks(settings.healthChecks())
                        .withReplication(settings.replication())
                        .withReadPolicy(settings.readPolicy()),
                settings.rerouteTtl(),
                clientOptions,
                settings.hotKeys());
    }

    private static NodeOptions nodeOptions(ClusterSettings settings) throws IOException {
        NodeOptions options = NodeOptions.of("clockwise-" + settings.name() + "-"
                        + ProcessHandle.current().pid())
                .withConnectTimeout(settings.timeouts().connect())
                .withReplyTimeout(settings.timeouts().reply());
        return settings.nodes().applyTo(options);
    }

    /** Returns the started {@code clusters} entries, in configuration order. */
    public List<RunningCluster> clusters() {
        return List.copyOf(clusters);
    }

    /** Shuts down gracefully: stops accepting clients, waits up to {@code timeout} for pending replies, and closes. */
    public void drain(Duration timeout) {
        clusters.forEach(running -> running.listener().startDraining(timeout));
        threads.await(
                timeout,
                () -> clusters.stream().allMatch(running -> running.listener().isDrained()));
        close();
    }

    /** Closes immediately, dropping pending replies. */
    @Override
    public void close() {
        clusters.forEach(running -> running.listener().close());
        clusters.forEach(running -> running.source().close());
        clusters.clear();
        threads.close();
    }
}
