package dev.clockwise.cli.topology;

import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.plan.AskOption;
import dev.clockwise.cli.plan.TopologyPublisher;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.SeenVersions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreBehindException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Restores a store that is behind its servers, because it was wiped or restored from a backup. No plan is shown,
 * because such a store does not describe where the keys are.
 */
final class StoreRestorer {

    /** Routers that were started with a list of nodes have at most this version, and no store to restore. */
    private static final long FIRST_VERSION = 1;

    private final TopologyLocation store;
    private final StoredVersions versions;
    private final AskOption askOption;
    private final boolean force;
    private final Terminal terminal;
    private final boolean isEmpty;

    StoreRestorer(
            TopologyLocation store, StoredVersions versions, AskOption askOption, boolean force, Terminal terminal) {
        this.store = store;
        this.versions = versions;
        this.askOption = askOption;
        this.force = force;
        this.terminal = terminal;
        this.isEmpty = versions.loadError() != null;
    }

    /** Returns whether the servers have seen a newer topology than the store has. */
    static boolean isBehind(StoredVersions versions, SeenVersions seen) {
        return versions.loadError() == null
                ? seen.isAheadOf(versions.source())
                : seen.newest() > versions.lastRecorded().map(Revision::version).orElse(FIRST_VERSION);
    }

    /**
     * Publishes the target unchanged, and returns the messages that describe what was written.
     *
     * @param expectedVersion the version to replace; null for the current one
     * @param command the command line to record in the history
     * @param beforeCreate runs after all checks, and only if the store is empty
     */
    List<String> restore(
            NamedTopology target,
            SeenVersions seen,
            @Nullable Long expectedVersion,
            String command,
            Runnable beforeCreate) {
        Revision document = target.revision();
        seen.requireNewest(target.name(), document);
        TopologyPublisher.requireValidReplication(document);
        if (!force) {
            requireLatestOfThisFleet(target, seen);
        }
        List<String> notes = new ArrayList<>();
        notes.add("note: the store was behind the servers, so " + target.name()
                + " was published unchanged"
                + (seen.confirms(document) ? "" : ", although no router confirms that it is the latest topology"));
        if (isEmpty) {
            askOption.requireServable(store, Topology.of(), document.topology(), force, notes::add);
            beforeCreate.run();
            versions.create(document, command, force, terminal::warn);
        } else {
            new TopologyPublisher(store, versions.source(), askOption.credentials())
                    .propose(
                            Objects.requireNonNullElse(
                                    expectedVersion, versions.source().current().version()),
                            document,
                            command);
        }
        notes.add(TopologyPublisher.appliedMessage(store, document));
        return notes;
    }

    private void requireLatestOfThisFleet(NamedTopology target, SeenVersions seen) {
        if (!isEmpty
                && !askOption
                        .readSeenVersions(versions.source().current(), problem -> {})
                        .isAheadOf(versions.source())) {
            throw new CliException(target.name() + " may belong to another fleet: its servers have seen version "
                    + seen.newest() + ", but none that " + store
                    + " lists has; check both names, or add --force; nothing was written");
        }
        // A fleet that is restored or cloned as a whole starts with an empty store and restarted servers.
        if (!seen.confirms(target.revision()) && (!isEmpty || seen.isAnyInUse())) {
            throw new CliException("the servers have seen a newer topology than the store (version " + seen.newest()
                    + "), and no connected router confirms " + target.name()
                    + ": add --force only if it is a router's latest copy; nothing was written. "
                    + StoreBehindException.EXPLANATION);
        }
    }
}
