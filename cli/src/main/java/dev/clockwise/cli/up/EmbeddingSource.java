package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentedCopy;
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
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topology file whose nodes may have the address {@code embedded}. Listeners never see that word. This source starts the
 * servers, writes their addresses to the file as the next version, and reports that version.
 *
 * <p>A move gets its servers at the {@link ServerDesk}, so this source publishes nothing for it. At its end it writes the word
 * back, so the file can be served again. That cancels a move, because its servers end. Thread-safe.
 */
final class EmbeddingSource implements TopologySource, ServerDesk.Supply {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddingSource.class);

    private final Path path;
    private final StoreSource file;
    private final TopologyFeed served;
    private final EmbeddedServers servers = new EmbeddedServers();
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
        EmbeddingSource source = new EmbeddingSource(path);
        try {
            source.served.adopt(source.embed());
            var unused = source.file.watch(source::found);
            return source;
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /** The source of any name. Only a file may have embedded nodes, because other machines read a store. */
    static TopologySource named(String name) {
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

    /** Whether this source started the node's server. */
    boolean started(Node node) {
        return servers.has(node);
    }

    /** Whether a source has started the server of any of its nodes. */
    static boolean hasServers(TopologySource source) {
        return source instanceof EmbeddingSource own
                && source.current().topology().nodes().stream().anyMatch(own::started);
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
            var unused = embed(); // The file reports the result, as it reports any change.
        } catch (RuntimeException e) {
            served.fail(e);
            served.tell();
        }
    }

    /** Replaces each word in the file by an address, and gives the topology that has no word left. */
    private synchronized Revision embed() {
        Topology running = served.current().topology();
        Revision now = file.current();
        try {
            while (!closed && EmbeddedServers.areWantedBy(now.topology())) {
                running = servers.withAddresses(now.topology(), running);
                openDesk();
                replace(now, running);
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
    private void replace(Revision before, Topology after) throws IOException {
        FileStore.refuseConfigMap(path);
        Revision next = before.then(after);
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
                replace(now, servers.withWords(now.topology()));
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} still names servers that have ended ({}): set their addresses to embedded again",
                    path,
                    e.getMessage());
        }
    }
}
