package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentedCopy;
import dev.clockwise.topology.EpochConflictException;
import dev.clockwise.topology.NoActiveNode;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologyFeed;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.file.FileTopologySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topology file whose nodes may have the address {@code embedded}. Listeners never see that word. This source starts the
 * servers, writes their addresses to the file as the next epoch, and tells that epoch.
 *
 * <p>At its end it writes the word back, so the file can be served again. Safe for any thread.
 */
final class EmbeddingSource implements TopologySource {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddingSource.class);

    /** How often the file is looked at. */
    private static final Duration LOOK = Duration.ofMillis(250);

    private final Path path;
    private final TopologySource file;
    private final TopologyFeed served;
    private final EmbeddedServers servers = new EmbeddedServers();
    private boolean closed;

    private EmbeddingSource(Path path) {
        this.path = path;
        file = FileTopologySource.builder(path).interval(LOOK).open();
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

    /** Whether this source started the node's server. */
    boolean started(Node node) {
        return servers.has(node);
    }

    private void found(Topology topology) {
        if (EmbeddedServers.areWantedBy(topology)) {
            // The file's thread calls this, and it must not wait for a proposal.
            new Thread(this::embedOrTell, "clockwise-embedded").start();
        } else {
            served.adopt(topology);
            served.tell();
        }
    }

    private void embedOrTell() {
        try {
            var unused = embed(); // The file tells the result, as it tells any change.
        } catch (RuntimeException e) {
            served.fail(e);
            served.tell();
        }
    }

    /** Replaces each word in the file by an address, and gives the topology that has no word left. */
    private synchronized Topology embed() {
        Topology running = served.current();
        Topology now = file.current();
        try {
            while (!closed && EmbeddedServers.areWantedBy(now)) {
                running = servers.withAddresses(now, running);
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

    /** Compare-and-set. If somebody else was faster, {@code file} has their topology afterwards. */
    private void replace(Topology before, Topology after) throws IOException {
        if (!Files.isRegularFile(path) || !Files.isWritable(path) || !Files.isWritable(path.resolveSibling("."))) {
            throw new IOException("up must write their addresses to the file: make it and its folder writable, or serve a copy");
        }
        Path copy = CommentedCopy.of(path, before.epoch());
        try {
            file.propose(before.epoch(), after, NoActiveNode.ALLOWED).toCompletableFuture().join();
            if (copy != null) {
                LOG.info("{} was rewritten for its embedded nodes, without comments; the old text is in {}", path, copy);
            }
        } catch (CompletionException e) {
            if (copy != null) {
                Files.delete(copy);
            }
            if (!(e.getCause() instanceof EpochConflictException)) {
                throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
            }
        }
    }

    @Override
    public Topology current() {
        return served.current();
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
        public void onTopology(Topology topology) {}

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
    public CompletionStage<Topology> propose(long expectedEpoch, Topology next, NoActiveNode noActiveNode) {
        return file.propose(expectedEpoch, next, noActiveNode);
    }

    @Override
    public synchronized void close() {
        closed = true;
        served.close();
        try (servers; file) {
            for (Topology now = file.current(); now.nodes().stream().anyMatch(servers::has); now = file.current()) {
                replace(now, servers.withWords(now));
            }
        } catch (IOException e) {
            LOG.warn("{} still names servers that have ended ({}): set their addresses to embedded again", path, e.getMessage());
        }
    }
}
