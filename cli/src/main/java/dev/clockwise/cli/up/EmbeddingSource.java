package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentBackup;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.identity.OwnerCheck;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.RouterSources;
import dev.clockwise.server.admin.status.EmbeddedNodes;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.EditCheck;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.NoActiveNode;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.TopologyFeed;
import dev.clockwise.topology.internal.VersionConflictException;
import dev.clockwise.topology.internal.file.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file-based topology source that supports the placeholder address {@code embedded}. It starts a Redis server for
 * each such node and writes the real addresses to the file as the next version, so listeners never see the placeholder.
 *
 * <p>A move obtains new servers through the {@link ProvisioningSocket} instead. On close, the placeholders are written
 * back so that the file can be served again, which also cancels any move in progress.
 *
 * <p>If all nodes are embedded, replication is reinitialized for the new servers. In a replicated topology, a server
 * that dies is restarted and then resynced by the routers. Thread-safe.
 */
final class EmbeddingSource implements TopologySource, EmbeddedNodes, ProvisioningSocket.Provider {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddingSource.class);

    /** Delay before a dead server is restarted, which gives the user time to observe the failover. */
    private static final long RESTART_DELAY_SECONDS = 3;

    private final Path path;
    private final StoreSource fileSource;
    private final TopologyFeed feed;
    private final EmbeddedServers servers = new EmbeddedServers(this::restartLater);
    private @Nullable ProvisioningSocket provisioningSocket;
    private @Nullable Subscription editCheck;
    private boolean closed;

    private EmbeddingSource(Path path) {
        this.path = path;
        fileSource = TopologySource.open(path);
        feed = new TopologyFeed(path.toString(), fileSource.current());
    }

    /**
     * Reads the file, starts its embedded servers, and watches it for changes.
     *
     * @param replicas enables replication, unless it is null
     * @param nodes the credentials of the nodes that are not embedded
     * @throws DocumentException if this fails, in which case no servers are left running
     */
    static EmbeddingSource open(Path path, @Nullable ReplicasOption replicas, NodeOptions nodes) {
        EmbeddingSource source = new EmbeddingSource(path);
        try {
            source.checkBeforeRepublishing(new OwnerCheck(source.name(), nodes));
            source.feed.adopt(source.startServers(true, replicas));
            var unused = source.fileSource.watch(source::onFileChanged);
            return source;
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /**
     * Opens a file, store or Redis Cluster. Only files support embedded nodes, because stores are shared with other
     * machines.
     */
    static TopologySource openByName(String name, NodeOptions nodes) {
        if (ClusterAddress.isClusterUri(name)) {
            return ClusterSource.open(name);
        }
        return Stores.isFile(name)
                ? open(Path.of(name), null, nodes)
                : RouterSources.builder(name, nodes)
                        .check(EmbeddingSource::requireValidForSharedStore)
                        .open();
    }

    /** Routers adopt whatever this source publishes, so it must not publish an edit that they would refuse. */
    private void checkBeforeRepublishing(EditCheck check) {
        editCheck = fileSource.checkEdits(check).orElseThrow();
        Revision first = fileSource.current();
        if (EmbeddedServers.hasPlaceholders(first.topology())) {
            check.check(null, first, version -> fileSource.history(version, first.version()));
        }
    }

    private static void requireValidForSharedStore(Revision revision) {
        if (EmbeddedServers.hasPlaceholders(revision.topology())) {
            throw new IllegalArgumentException(
                    "the address \"embedded\" is supported only in a topology file: set each node's"
                            + " address to redis://HOST:PORT");
        }
        Fleet.requireServable(revision);
    }

    /** Returns the process id of the node's server, if this source started it. */
    OptionalLong pid(Node node) {
        return servers.pid(node);
    }

    @Override
    public boolean isEmbedded(Node node) {
        return servers.manages(node);
    }

    /** Returns whether the source started a server for any of its nodes. */
    static boolean hasServers(TopologySource source) {
        return source instanceof EmbeddingSource embedding
                && source.current().topology().nodes().stream().anyMatch(embedding.servers::manages);
    }

    private void onFileChanged(Revision revision) {
        servers.retainReferenced(revision);
        if (EmbeddedServers.hasPlaceholders(revision.topology())) {
            // This runs on the file watcher's thread, which must not block on a write to the file.
            new Thread(this::startServersOrReportError, "clockwise-embedded").start();
        } else {
            feed.adopt(revision);
            feed.tell();
        }
    }

    private void startServersOrReportError() {
        try {
            var unused = startServers(false, null); // The file watcher delivers the resulting revision.
        } catch (RuntimeException e) {
            feed.fail(e);
            feed.tell();
        }
    }

    /**
     * Starts a server for each placeholder, writes the addresses to the file, and returns the resulting revision.
     *
     * @param isStartup whether this is the first call, when all embedded servers are still empty
     */
    private synchronized Revision startServers(boolean isStartup, @Nullable ReplicasOption replicas) {
        Topology running = feed.current().topology();
        Revision current = fileSource.current();
        try {
            if (replicas != null) {
                replicas.validate(current.topology());
            }
            while (!closed && EmbeddedServers.hasPlaceholders(current.topology())) {
                running = servers.withAddresses(current.topology(), running);
                openProvisioningSocket();
                replace(current, isStartup ? firstRevision(current, running, replicas) : current.then(running));
                current = fileSource.current();
            }
            return current;
        } catch (IOException e) {
            throw new DocumentException(path.toString(), "could not start the embedded servers: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while starting the servers for " + path, e);
        }
    }

    /**
     * Returns the revision to serve at startup. An existing replication section refers to servers of an earlier run; it
     * is reset only if all nodes are new and therefore empty.
     */
    private Revision firstRevision(Revision stored, Topology running, @Nullable ReplicasOption replicas)
            throws IOException {
        Topology target = replicas == null ? running : running.withReplicas(replicas.count());
        boolean wasReplicated = stored.storedReplicas() > 1;
        boolean allEmpty =
                stored.topology().nodes().stream().filter(Node::isActive).allMatch(EmbeddedServers::isPlaceholder);
        if (!allEmpty || target.replicas() == 1 || (replicas == null && !wasReplicated)) {
            return stored.then(running);
        }
        if (wasReplicated) {
            LOG.info("{} is replicated and all its embedded servers are new: replication restarts with no keys", path);
        }
        if (target.databases() > 1) {
            LOG.warn(
                    "{} now has 1 database instead of {}, because replication supports only database 0",
                    path,
                    target.databases());
        }
        return ReplicationBootstrap.initialize(stored.then(target.withDatabases(1)));
    }

    private void restartLater(String address) {
        CompletableFuture.delayedExecutor(RESTART_DELAY_SECONDS, TimeUnit.SECONDS)
                .execute(() -> restart(address));
    }

    /**
     * Restarts a dead server if the topology is replicated. Without replication, an empty replacement would hide the
     * data loss.
     */
    private synchronized void restart(String address) {
        Revision current = feed.current();
        Node node = current.topology().nodes().stream()
                .filter(candidate -> address.equals(candidate.address()))
                .findFirst()
                .orElse(null);
        if (closed || node == null || current.storedReplicas() == 1) {
            return;
        }
        try {
            if (servers.restart(address)) {
                LOG.info(
                        "restarted the embedded server of node {}: process {}",
                        node.quotedId(),
                        servers.pid(node).orElseThrow());
            }
        } catch (IOException e) {
            LOG.warn(
                    "could not restart the embedded server of node {} ({}): retrying; to use another"
                            + " port, set the node's address to \"embedded\"",
                    node.quotedId(),
                    e.getMessage());
            restartLater(address);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openProvisioningSocket() {
        try {
            if (provisioningSocket == null) {
                provisioningSocket = new ProvisioningSocket(path, this);
            }
        } catch (IOException e) {
            LOG.warn(
                    "clockwise move cannot add embedded nodes ({}): set java.io.tmpdir to a short path",
                    e.getMessage());
        }
    }

    @Override
    public synchronized String reserve() throws IOException, InterruptedException {
        if (closed) {
            throw new IOException("clockwise up has stopped");
        }
        return servers.reserve(fileSource.current());
    }

    @Override
    public synchronized void release(String address) {
        if (fileSource.refresh()) { // if the file cannot be read, keep the server running
            servers.release(address, fileSource.current());
        }
    }

    /**
     * Writes a revision using compare-and-set. On a conflict, returns normally, and {@code fileSource} holds the
     * competing revision.
     */
    private void replace(Revision before, Revision next) throws IOException {
        FileStore.refuseConfigMap(path);
        if (!Files.isRegularFile(path) || !Files.isWritable(path) || !Files.isWritable(path.resolveSibling("."))) {
            throw new IOException("the server addresses must be written to the topology file: make the file and its"
                    + " directory writable, or start the router with a writable copy");
        }
        Path backup = CommentBackup.create(path, before.version());
        try {
            fileSource
                    .propose(before.version(), next, "clockwise up (embedded nodes)", NoActiveNode.ALLOWED)
                    .toCompletableFuture()
                    .join();
            if (backup != null) {
                LOG.info(
                        "wrote the embedded node addresses to {}, which removed its comments; the"
                                + " previous file is saved as {}",
                        path,
                        backup);
            }
        } catch (CompletionException e) {
            if (backup != null) {
                Files.delete(backup);
            }
            if (!(e.getCause() instanceof VersionConflictException)) {
                throw new IOException(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
            }
        }
    }

    @Override
    public CompletionStage<Boolean> mayPublish() {
        return fileSource.mayPublish();
    }

    @Override
    public CompletionStage<Optional<String>> publishProblem() {
        return fileSource.publishProblem();
    }

    @Override
    public Optional<Subscription> checkEdits(EditCheck check) {
        return fileSource.checkEdits(check);
    }

    @Override
    public boolean isRemote() {
        return fileSource.isRemote();
    }

    @Override
    public String name() {
        return fileSource.name();
    }

    @Override
    public CompletionStage<Revision> read() {
        return fileSource.read();
    }

    @Override
    public List<HistoryEntry> history(long first, long last) {
        return fileSource.history(first, last);
    }

    @Override
    public Revision current() {
        return feed.current();
    }

    @Override
    public CompletionStage<Revision> readNewest() {
        return fileSource.readNewest();
    }

    @Override
    public Subscription watch(Listener listener) {
        Subscription revisionSubscription = feed.watch(listener);
        Subscription errorSubscription = fileSource.watch(new ErrorForwarder(listener));
        return () -> {
            revisionSubscription.close();
            errorSubscription.close();
        };
    }

    private record ErrorForwarder(Listener listener) implements Listener {
        @Override
        public void onRevision(Revision revision) {}

        @Override
        public void onError(RuntimeException problem) {
            listener.onError(problem);
        }

        @Override
        public void onRecovery() {
            listener.onRecovery();
        }
    }

    @Override
    public CompletionStage<Revision> propose(
            long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        return fileSource.propose(expectedVersion, next, command, noActiveNode);
    }

    @Override
    @SuppressWarnings("try") // the socket is listed in try-with-resources only to close it
    public synchronized void close() {
        closed = true;
        feed.close();
        if (editCheck != null && feed.current().topology().nodes().stream().allMatch(servers::manages)) {
            editCheck.close(); // all keys are about to be lost, so a refused edit can no longer hide any
        }
        try (servers;
                fileSource;
                ProvisioningSocket unused = provisioningSocket) {
            for (Revision current = fileSource.current();
                    servers.isAnyReferencedBy(current);
                    current = fileSource.current()) {
                replace(current, current.then(servers.withPlaceholders(current.topology())));
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} still refers to stopped servers ({}): set their addresses back to \"embedded\"",
                    path,
                    e.getMessage());
        }
    }
}
