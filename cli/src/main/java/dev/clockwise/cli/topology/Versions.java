package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.store.StoreException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a store holds. Its history can be read even if the document is corrupt or gone: then it is needed most. */
final class Versions implements AutoCloseable {

    private final TopologyName name;
    private @Nullable TopologySource source;
    private @Nullable DocumentException problem;

    Versions(TopologyName name) {
        this.name = name;
        try {
            source = TopologySource.open(name.withSecrets());
        } catch (DocumentException e) {
            if (e instanceof StoreException && name.files().stream().noneMatch(Files::notExists)) {
                throw e;
            }
            problem = e;
        }
    }

    /** Why the store has no topology; null if it has one. */
    @Nullable
    DocumentException problem() {
        return problem;
    }

    /** Throws the problem if there is one. */
    TopologySource source() {
        if (source == null) {
            throw Objects.requireNonNull(problem);
        }
        return source;
    }

    /** Oldest first, and never empty. */
    List<HistoryEntry> history() {
        if (problem == null) {
            return source().history();
        }
        try (Store store = Stores.open(name.withSecrets())) {
            List<HistoryEntry> entries = StoreSource.recorded(store);
            if (entries.isEmpty()) {
                throw problem;
            }
            return entries;
        }
    }

    Revision find(long version) {
        for (HistoryEntry entry : source == null ? history() : source.history(version, version)) {
            if (entry.version() == version) {
                return entry.revision();
            }
        }
        List<HistoryEntry> all = history();
        throw new Fault("the history of " + name + " has no version " + version + " (its oldest is "
                + all.get(0).version() + ", its newest "
                + all.get(all.size() - 1).version() + "): choose one from clockwise topology history");
    }

    /** The newest revision in the history of a store that has no topology. */
    Optional<Revision> lastRecorded() {
        try (Store store = Stores.open(name.withSecrets())) {
            return lastRecorded(store);
        }
    }

    private static Optional<Revision> lastRecorded(Store store) {
        return StoreSource.recorded(store).stream()
                .reduce((older, newer) -> newer)
                .map(HistoryEntry::revision);
    }

    /** Publishes where no topology is. The epoch goes on from the history, if there is one. */
    Revision create(Revision first, String command, boolean overCorrupt) {
        try (Store store = Stores.open(name.withSecrets())) {
            Revision next =
                    lastRecorded(store).map(last -> last.then(first.topology())).orElse(first);
            return StoreSource.create(store, first.withTopology(next.topology()), command, overCorrupt);
        } catch (VersionConflictException | StoreException e) {
            throw new Fault(String.valueOf(e.getMessage()), e);
        } catch (DocumentException e) {
            throw new Fault(e.getMessage() + "; --force replaces this content for good; nothing was written", e);
        }
    }

    @Override
    public void close() {
        if (source != null) {
            source.close();
        }
    }
}
