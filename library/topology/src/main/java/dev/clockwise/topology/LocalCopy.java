package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.topology.store.Scheduler;
import dev.clockwise.topology.store.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last good document of a store, on this machine. Only its owner can read it, because addresses hold passwords.
 * Several processes may share it: its version only rises. A copy that fails is logged and stops nothing.
 */
final class LocalCopy {

    private static final Logger LOG = LoggerFactory.getLogger(LocalCopy.class);

    /** Longer than a usual hold. */
    private static final Duration AFTER_HOLD = Duration.ofMillis(250);

    /** The write that was put off; null if none was. */
    private final AtomicReference<@Nullable Runnable> due = new AtomicReference<>();

    private final Path folder;
    private final Path file;

    LocalCopy(Path folder, String store) {
        this.folder = folder;
        this.file =
                folder.resolve("topology-" + UUID.nameUUIDFromBytes(store.getBytes(StandardCharsets.UTF_8)) + ".yaml");
    }

    Path file() {
        return file;
    }

    Optional<Revision> read() {
        try (Store copy = new FileStore(file)) {
            return copy.read().flatMap(this::parse);
        } catch (DocumentException e) {
            LOG.warn("the local copy is not used: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<Revision> parse(Store.Content content) {
        try {
            return Optional.of(TopologyDocument.parseRevision(content.bytes(), file.toString()));
        } catch (DocumentException e) {
            LOG.warn("the local copy is damaged: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Call it before {@code next} is served, so that a restart never goes back behind what was served. But clients do not wait
     * for the disk during a hold. There the fences stop a router that has gone back.
     */
    void follow(Revision before, Revision next, byte[] document, Scheduler scheduler) {
        due.set(() -> keep(next.version(), document));
        if (next.state() == Revision.State.HOLDING || before.state() == Revision.State.HOLDING) {
            scheduler.after(AFTER_HOLD, this::flush);
        } else {
            flush();
        }
    }

    /** Does the write that was put off. */
    void flush() {
        Runnable write = due.getAndSet(null);
        if (write != null) {
            write.run();
        }
    }

    void keep(long version, byte[] document) {
        try (Store copy = new FileStore(file)) {
            Files.createDirectories(folder);
            boolean done = false;
            while (!done) {
                Optional<Store.Content> old = copy.read();
                done = old.flatMap(this::parse)
                                .filter(kept -> kept.version() >= version)
                                .isPresent()
                        || copy.replace(old.orElse(null), document, Map.of(), Set.of());
            }
        } catch (IOException | DocumentException e) {
            LOG.warn(
                    "version {} has no local copy, so do not restart while the store is unreachable ({}): make {} writable",
                    version,
                    e.getMessage(),
                    folder);
        }
    }
}
