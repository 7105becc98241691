package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentedCopy;
import dev.clockwise.inspect.EmptyServers;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.server.RouterSources;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.NoActiveNode;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologyFeed;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.file.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topology file whose nodes may have the address {@code embedded}. Listeners never see that word. This source starts the
 * servers, writes their addresses to the file as the next version, and reports that version.
 *
 * <p>A move gets its servers at the {@link ServerDesk}, so this source publishes nothing for it. At its end it writes the word
 * back, so the file can be served again. That cancels a move, because its servers end.
 *
 * <p>If all nodes are embedded, replication begins anew with their addresses. A server of a replicated topology that dies is
 * started again, and routers refill it. Thread-safe.
 */
final class EmbeddingSource implements TopologySource, ServerDesk.Supply {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddingSource.class);

    /** So long a dead server stays dead. One can watch the failover meanwhile. */
    private static final long RESTART_SECONDS = 3;

    private final Path path;
    private final StoreSource file;
    private final TopologyFeed served;
    private final EmbeddedServers servers = new EmbeddedServers(this::restartLater);
    private @Nullable ServerDesk desk;
    private boolean closed;

    private EmbeddingSource(Path path) {
        this.path = path;
        file = TopologySource.open(path);
        served = new TopologyFeed(path.toString(), file.current());
    }

    /**
     * Reads the file, starts the servers that it wants, and watches it.
     *
     * @throws DocumentException if that fails; then nothing is left running
     */
    static EmbeddingSource open(Path path) {
        return open(path, null);
    }

    /** The same, and it begins replication if {@code replicas} is given. */
    static EmbeddingSource open(Path path, @Nullable ReplicasOption replicas) {
        EmbeddingSource source = new EmbeddingSource(path);
        try {
            source.served.adopt(source.embed(true, replicas));
            var unused = source.file.watch(source::found);
            return source;
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /** The source of any name. Only a file may have embedded nodes, because other machines read a store. */
    static TopologySource named(String name) {
        if (ClusterAddress.isName(name)) {
            return ClusterSource.open(name);
        }
        return Stores.isFile(name)
                ? open(Path.of(name))
                : RouterSources.builder(name)
                        .check(EmbeddingSource::requireShared)
                        .open();
    }

    private static void requireShared(Revision revision) {
        if (EmbeddedServers.areWantedBy(revision.topology())) {
            throw new IllegalArgumentException(
                    "the address embedded works only in a file: give each node a redis://HOST:PORT");
        }
        Fleet.requireServable(revision);
    }

    /** The process id of the node's server, if this source started it. */
    OptionalLong pid(Node node) {
        return servers.pid(node);
    }

    /** Whether a source has started the server of any of its nodes. */
    static boolean hasServers(TopologySource source) {
        return source instanceof EmbeddingSource own
                && source.current().topology().nodes().stream().anyMatch(own.servers::has);
    }

    private void found(Revision revision) {
        servers.keep(revision);
        if (EmbeddedServers.areWantedBy(revision.topology())) {
            // The file's thread calls this, and it must not wait for a proposal.
            new Thread(this::embedOrReport, "clockwise-embedded").start();
        } else {
            served.adopt(revision);
            served.tell();
        }
    }

    private void embedOrReport() {
        try {
            var unused = embed(false, null); // The file reports the result, as it reports any change.
        } catch (RuntimeException e) {
            served.fail(e);
            served.tell();
        }
    }

    /**
     * Replaces each word in the file by an address, and gives the topology that has no word left.
     *
     * @param first whether nothing was served yet, so that all embedded servers are empty
     */
    private synchronized Revision embed(boolean first, @Nullable ReplicasOption asked) {
        Topology running = served.current().topology();
        Revision now = file.current();
        try {
            if (asked != null) {
                asked.requireFits(now.topology());
            }
            while (!closed && EmbeddedServers.areWantedBy(now.topology())) {
                running = servers.withAddresses(now.topology(), running);
                openDesk();
                replace(now, first ? firstRevision(now, running, asked) : now.then(running));
                now = file.current();
            }
            return now;
        } catch (IOException e) {
            throw new DocumentException(path.toString(), "embedded nodes got no server: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while servers for " + path + " were started", e);
        }
    }

    /** A section in the file describes servers that have ended. It is replaced only if no node can have kept a key. */
    private Revision firstRevision(Revision found, Topology running, @Nullable ReplicasOption asked)
            throws IOException {
        Topology wanted = asked == null ? running : running.withReplicas(asked.count());
        boolean wasReplicated = found.storedReplicas() > 1;
        boolean allEmpty =
                found.topology().nodes().stream().filter(Node::isActive).allMatch(EmbeddedServers::wants);
        if (!allEmpty || wanted.replicas() == 1 || (asked == null && !wasReplicated)) {
            return found.then(running);
        }
        if (wasReplicated) {
            LOG.info("{} is replicated, and its embedded servers are new: replication begins anew, without keys", path);
        }
        return EmptyServers.replicated(found.then(wanted));
    }

    private void restartLater(String address) {
        CompletableFuture.delayedExecutor(RESTART_SECONDS, TimeUnit.SECONDS).execute(() -> restart(address));
    }

    /** Without replication an empty server would hide the loss of its keys, so it stays dead. */
    private synchronized void restart(String address) {
        Revision now = served.current();
        Node node = now.topology().nodes().stream()
                .filter(each -> address.equals(each.address()))
                .findFirst()
                .orElse(null);
        if (closed || node == null || now.storedReplicas() == 1) {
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
                    "the embedded server of node {} did not restart ({}): up keeps trying; for another port, set its address to embedded",
                    node.quotedId(),
                    e.getMessage());
            restartLater(address);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openDesk() {
        try {
            if (desk == null) {
                desk = new ServerDesk(path, this);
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
            throw new IOException("up has ended");
        }
        return servers.reserve(file.current());
    }

    @Override
    public synchronized void release(String address) {
        if (file.refresh()) { // in doubt the server runs on
            servers.release(address, file.current());
        }
    }

    /** Compare-and-set. If somebody else was faster, {@code file} has their topology afterwards. */
    private void replace(Revision before, Revision next) throws IOException {
        FileStore.refuseConfigMap(path);
        if (!Files.isRegularFile(path) || !Files.isWritable(path) || !Files.isWritable(path.resolveSibling("."))) {
            throw new IOException(
                    "up must write their addresses to the file: make it and its folder writable, or serve a copy");
        }
        Path copy = CommentedCopy.of(path, before.version());
        try {
            file.propose(before.version(), next, "clockwise up (embedded nodes)", NoActiveNode.ALLOWED)
                    .toCompletableFuture()
                    .join();
            if (copy != null) {
                LOG.info(
                        "{} was rewritten for its embedded nodes, without comments; the old text is in {}", path, copy);
            }
        } catch (CompletionException e) {
            if (copy != null) {
                Files.delete(copy);
            }
            if (!(e.getCause() instanceof VersionConflictException)) {
                throw new IOException(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
            }
        }
    }

    @Override
    public CompletionStage<Boolean> mayPublish() {
        return file.mayPublish();
    }

    @Override
    public boolean isRemote() {
        return file.isRemote();
    }

    @Override
    public String name() {
        return file.name();
    }

    @Override
    public CompletionStage<Revision> read() {
        return file.read();
    }

    @Override
    public List<HistoryEntry> history(long first, long last) {
        return file.history(first, last);
    }

    @Override
    public Revision current() {
        return served.current();
    }

    @Override
    public CompletionStage<Revision> readNewest() {
        return file.readNewest();
    }

    @Override
    public Subscription watch(Listener listener) {
        Subscription topologies = served.watch(listener);
        Subscription problems = file.watch(new ProblemsOnly(listener));
        return () -> {
            topologies.close();
            problems.close();
        };
    }

    private record ProblemsOnly(Listener listener) implements Listener {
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
        return file.propose(expectedVersion, next, command, noActiveNode);
    }

    @Override
    @SuppressWarnings("try") // the desk is only to be closed
    public synchronized void close() {
        closed = true;
        served.close();
        try (servers;
                file;
                ServerDesk unused = desk) {
            for (Revision now = file.current(); servers.areNamedBy(now); now = file.current()) {
                replace(now, now.then(servers.withWords(now.topology())));
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} still names servers that have ended ({}): set their addresses to embedded again",
                    path,
                    e.getMessage());
        }
    }
}
