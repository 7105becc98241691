package dev.clockwise.server;

import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.command.Compatibility;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.document.Cluster;
import dev.clockwise.server.document.Pem;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.FrontOptions;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Serves the clusters of a server document, each by a listener and a router of its own, all by the same threads. Thread-safe.
 */
public final class Server implements AutoCloseable {

    private final Threads threads;
    private final List<RunningCluster> served = new CopyOnWriteArrayList<>();

    /**
     * A cluster that is served.
     *
     * @param cluster as the document has it
     * @param source its topology
     * @param listener where its clients come
     */
    public record RunningCluster(Cluster cluster, TopologySource source, RedisListener listener) {}

    private Server(Threads threads) {
        this.threads = threads;
    }

    /**
     * Starts all clusters, or none; they listen when this returns.
     *
     * @throws IOException if one of them cannot listen where it should, or files of TLS cannot be read
     * @throws IllegalArgumentException if a topology cannot be read, or a node of it has no address
     */
    public static Server start(ServerDocument document) throws IOException {
        return start(document, name -> RouterSources.builder(name).open());
    }

    /** Like {@link #start(ServerDocument)}, but {@code sources} opens each topology that is no Redis Cluster. The server closes them. */
    public static Server start(ServerDocument document, Function<String, TopologySource> sources) throws IOException {
        Server server = new Server(Threads.start(document.threads()));
        try {
            for (Cluster cluster : document.clusters()) {
                server.add(cluster, open(cluster, sources));
            }
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /** A Redis Cluster is read from its nodes, so it needs their TLS files. */
    private static TopologySource open(Cluster cluster, Function<String, TopologySource> sources) throws IOException {
        if (!ClusterAddress.isName(cluster.topology())) {
            return sources.apply(cluster.topology());
        }
        NodeOptions nodes = nodes(cluster);
        return ClusterSource.open(cluster.topology(), given -> nodes);
    }

    private void add(Cluster cluster, TopologySource source) throws IOException {
        try {
            RedisListener listener = RedisListener.start(threads, false, source, options(cluster));
            served.add(new RunningCluster(cluster, source, listener));
            listener.startPresence();
        } catch (IOException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private static RedisListenerOptions options(Cluster cluster) throws IOException {
        Pem tls = cluster.tls();
        FrontOptions front = new FrontOptions(
                cluster.limits(),
                cluster.users(),
                cluster.allow(),
                tls == null ? null : TlsFiles.open(tls.certificate(), tls.key()),
                new Compatibility(cluster.together(), cluster.splitTransactions(), cluster.exactSubscribers()),
                cluster.slowlogUsers());
        return new RedisListenerOptions(
                cluster.name(),
                cluster.listen(),
                1,
                FleetOptions.of(nodes(cluster))
                        .withPolicy(cluster.policy())
                        .withChecks(cluster.checks())
                        .withReplication(cluster.replication()),
                cluster.rerouteTtl(),
                front,
                cluster.hotKeys());
    }

    private static NodeOptions nodes(Cluster cluster) throws IOException {
        NodeOptions options = NodeOptions.of("clockwise-" + cluster.name() + "-"
                        + ProcessHandle.current().pid())
                .withConnectTimeout(cluster.timeouts().connect())
                .withReplyTimeout(cluster.timeouts().reply());
        Path ca = cluster.nodesCa();
        Pem own = cluster.nodesCertificate();
        return ca == null && own == null ? options : options.withTls(NodeTrust.of(ca, own));
    }

    /** What is served, in the order of the document. */
    public List<RunningCluster> clusters() {
        return List.copyOf(served);
    }

    /** Accepts no more clients, lets those that are there get their replies, for so long at most, and closes. */
    public void drain(Duration patience) {
        served.forEach(each -> each.listener().leave());
        threads.await(
                patience,
                () -> served.stream()
                        .allMatch(each -> each.listener().clients().all().isEmpty()));
        close();
    }

    /** Closes at once: clients without a reply get none. */
    @Override
    public void close() {
        served.forEach(each -> each.listener().close());
        served.forEach(each -> each.source().close());
        served.clear();
        threads.close();
    }
}
