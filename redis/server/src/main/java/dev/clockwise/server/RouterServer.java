package dev.clockwise.server;

import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.command.Compatibility;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.PemFiles;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.ClientOptions;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Runs one {@link RedisListener} for each entry under {@code clusters} in a server document (the router's configuration
 * file). All listeners share the same threads. Thread-safe.
 */
public final class RouterServer implements AutoCloseable {

    private final ServerThreads threads;
    private final List<RunningCluster> clusters = new CopyOnWriteArrayList<>();

    /**
     * A running entry of the server document.
     *
     * @param cluster its configuration
     * @param source its topology source
     * @param listener its client listener
     */
    public record RunningCluster(ClusterSettings cluster, TopologySource source, RedisListener listener) {}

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
        return start(document, name -> RouterSources.builder(name).open());
    }

    /**
     * Like {@link #start(ServerDocument)}, but uses {@code sources} to open every topology other than a Redis Cluster.
     * The server closes the sources.
     */
    public static RouterServer start(ServerDocument document, Function<String, TopologySource> sources)
            throws IOException {
        RouterServer server = new RouterServer(ServerThreads.start(document.threads()));
        try {
            for (ClusterSettings cluster : document.clusters()) {
                server.startListener(cluster, openSource(cluster, sources));
            }
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Opens a topology source. A Redis Cluster topology is read from the nodes themselves, so it needs their TLS
     * settings.
     */
    private static TopologySource openSource(ClusterSettings cluster, Function<String, TopologySource> sources)
            throws IOException {
        if (!ClusterAddress.isClusterUri(cluster.topology())) {
            return sources.apply(cluster.topology());
        }
        NodeOptions nodes = nodeOptions(cluster);
        return ClusterSource.open(cluster.topology(), defaults -> nodes);
    }

    private void startListener(ClusterSettings cluster, TopologySource source) throws IOException {
        try {
            RedisListener listener = RedisListener.start(threads, false, source, listenerOptions(cluster));
            clusters.add(new RunningCluster(cluster, source, listener));
            listener.startPresence();
        } catch (IOException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private static RedisListenerOptions listenerOptions(ClusterSettings cluster) throws IOException {
        PemFiles tls = cluster.tls();
        ClientOptions clientOptions = new ClientOptions(
                cluster.limits(),
                cluster.users(),
                cluster.allow(),
                tls == null ? null : TlsFiles.open(tls.certificate(), tls.key()),
                new Compatibility(cluster.multiKeyRule(), cluster.splitTransactions(), cluster.exactSubscribers()),
                cluster.slowlogUsers());
        return new RedisListenerOptions(
                cluster.name(),
                cluster.listen(),
                1,
                FleetOptions.of(nodeOptions(cluster))
                        .withPolicy(cluster.policy())
                        .withChecks(cluster.checks())
                        .withReplication(cluster.replication()),
                cluster.rerouteTtl(),
                clientOptions,
                cluster.hotKeys());
    }

    private static NodeOptions nodeOptions(ClusterSettings cluster) throws IOException {
        NodeOptions options = NodeOptions.of("clockwise-" + cluster.name() + "-"
                        + ProcessHandle.current().pid())
                .withConnectTimeout(cluster.timeouts().connect())
                .withReplyTimeout(cluster.timeouts().reply());
        Path ca = cluster.nodesCa();
        PemFiles clientIdentity = cluster.nodesCertificate();
        return ca == null && clientIdentity == null
                ? options
                : options.withTls(NodeTlsContexts.create(ca, clientIdentity));
    }

    /** Returns the running entries in document order. */
    public List<RunningCluster> clusters() {
        return List.copyOf(clusters);
    }

    /** Shuts down gracefully: stops accepting clients, waits up to {@code timeout} for pending replies, and closes. */
    public void drain(Duration timeout) {
        clusters.forEach(running -> running.listener().startDraining());
        threads.await(
                timeout,
                () -> clusters.stream()
                        .allMatch(running -> running.listener().clients().all().isEmpty()));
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
