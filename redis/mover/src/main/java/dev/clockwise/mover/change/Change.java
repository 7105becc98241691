package dev.clockwise.mover.change;

import dev.clockwise.Topology;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A requested change of a topology store.
 *
 * @param storeName the store's name, for messages
 * @param source the store; empty if it has no valid document
 * @param current the stored revision; for a store without one, the last one in its history, or else {@link #NOTHING}
 * @param next the revision after the change, which equals {@code current} if the topology stays
 * @param document the document that requests the change
 * @param commands formats the commands that messages suggest
 */
public record Change(
        Kind kind,
        String storeName,
        Optional<TopologySource> source,
        Revision current,
        Revision next,
        Document document,
        Commands commands) {
    /** The revision of a store that has never had a topology. */
    public static final Revision NOTHING = Revision.of(0, Topology.of());

    /** What a command does to the store and the keys. */
    public enum Kind {
        /** Moves the keys to their owners in a new topology. */
        MOVE,
        /** Deletes the leftovers of a move that has cut over. */
        CLEANUP,
        /** Cancels the move in progress. */
        CANCEL,
        /** Brings the nodes of a replicated fleet back in sync. */
        RECOVER,
        /** Publishes a new topology, and moves no keys. */
        APPLY,
        /** Publishes an earlier topology, and moves no keys. */
        ROLLBACK,
        /** Publishes to a store that has no valid document. */
        CREATE,
        /** Publishes the routers' topology to a store that is behind the servers. */
        RESTORE
    }

    /** A named revision, as the user has supplied it. */
    public record Document(String name, Revision revision) {}

    /**
     * Formats command lines that connect like the running command.
     *
     * @param move returns a {@code clockwise move} command with the given options
     * @param equivalentMove returns the command that makes the requested change with its keys
     */
    public record Commands(UnaryOperator<String> move, Supplier<String> equivalentMove) {}

    /** Describes a change of an open store that no document requests. */
    public static Change of(Kind kind, TopologySource source, Revision current, Revision next, Commands commands) {
        return new Change(
                kind, source.name(), Optional.of(source), current, next, new Document("the topology", next), commands);
    }

    Change withCurrent(Revision revision) {
        return new Change(kind, storeName, source, revision, next, document, commands);
    }

    Topology before() {
        return current.topology();
    }

    Topology after() {
        return next.topology();
    }

    boolean changesRevision() {
        return !next.equals(current);
    }
}
