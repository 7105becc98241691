package dev.clockwise.mover.history;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The moves in a store's history. Immutable. */
public final class MoveHistory {
    /** Number of recent topology versions whose servers may still have leftover keys from a move. */
    public static final int RECENT_VERSIONS = 4;

    private final NavigableMap<Long, Revision> revisions = new TreeMap<>();
    private final Deque<MoveRecord> moves = new ArrayDeque<>();

    public MoveHistory(List<HistoryEntry> entries) {
        Revision previous = null;
        for (HistoryEntry entry : entries) {
            Revision revision = entry.revision();
            if (revision.next().isPresent()) {
                boolean continues = !moves.isEmpty() && moves.getFirst().includes(revision.version() - 1);
                long first = continues ? moves.pop().firstVersion() : revision.version();
                moves.push(new MoveRecord(first, revision, false, ""));
            } else if (previous != null && revision.completes(previous)) {
                moves.push(new MoveRecord(moves.pop().firstVersion(), previous, true, entry.command()));
            }
            revisions.put(revision.version(), revision);
            previous = revision;
        }
    }

    /** Returns the moves, newest first. */
    public Stream<MoveRecord> moves() {
        return moves.stream();
    }

    /** Returns whether versions since the last completed move are missing, as they are after a restore of the store. */
    public boolean hasGapSinceLastCutover() {
        NavigableMap<Long, Revision> since = revisions.tailMap(
                lastCutoverOfKeys().map(move -> move.last().version()).orElse(0L), true);
        return !since.isEmpty() && since.lastKey() - since.firstKey() >= since.size();
    }

    public Optional<MoveRecord> moveAt(long version) {
        return moves().filter(move -> move.includes(version)).findFirst();
    }

    public Optional<MoveRecord> lastCutover() {
        return moves().filter(MoveRecord::cutOver).findFirst();
    }

    /** Like {@link #lastCutover}, but ignores changes of the database count, which move no keys. */
    public Optional<MoveRecord> lastCutoverOfKeys() {
        return moves().filter(move -> move.cutOver() && !move.changesDatabases())
                .findFirst();
    }

    /** Returns the last move if its cleanup may still run: every version since is known, and has the same topology. */
    public Optional<MoveRecord> cleanableAt(Revision stable) {
        long version = stable.version() - 1;
        while (revisions.containsKey(version) && isStableAt(revisions.get(version), stable.topology())) {
            version--;
        }
        return moveAt(version)
                .filter(move -> move.cutOver()
                        ? stable.completes(move.last())
                        : isStableAt(stable, move.before())
                                && stable.storedReplicas() == move.last().storedReplicas());
    }

    public static boolean isStableAt(Revision revision, Topology topology) {
        return revision.next().isEmpty() && revision.topology().equalsIgnoringEpoch(topology);
    }

    /** Returns the revisions under which the copy that is unfinished at a version may have been claimed. */
    List<Revision> unfinishedCopyAt(long version) {
        List<Revision> steps = new ArrayList<>();
        for (Revision revision : revisions.headMap(version, true).values()) {
            if (revision.next().isPresent()) {
                steps.add(revision);
            } else if (moveAt(revision.version() - 1)
                    .filter(move -> !move.cutOver() && move.last().deadline().isPresent())
                    .isEmpty()) {
                steps.clear(); // only an aborted hold ends a move without a cutover or a cleanup
            }
        }
        return steps;
    }

    /** Returns whether a version is known, and the fleet has not been a Redis Cluster since. */
    boolean isStandaloneSince(long version) {
        return revisions.containsKey(version)
                && revisions.tailMap(version).values().stream()
                        .map(Revision::topology)
                        .noneMatch(ClusterReference::isCluster);
    }

    /** Returns whether the current or a recent revision includes a node's server. */
    public boolean wasInFleet(Node node, Revision current) {
        // Count from the last topology change, because failovers and rejoins also publish versions.
        long newest = revisions.values().stream()
                .filter(revision -> current.replication().isPresent() && !isStableAt(revision, current.topology()))
                .mapToLong(revision -> revision.version() + 1)
                .max()
                .orElse(current.version());
        return Stream.concat(Stream.of(current), revisions.tailMap(newest - RECENT_VERSIONS).values().stream())
                .flatMap(revision -> Stream.concat(Stream.of(revision.topology()), revision.next().stream()))
                .flatMap(topology -> topology.nodes().stream())
                .map(NodeClientFactory::hostAndPort)
                .anyMatch(NodeClientFactory.hostAndPort(node)::equalsIgnoreCase);
    }

    /**
     * Returns whether keys have changed their owners since the last completed move, or since the start of the history.
     * An earlier run of the planned move also ends the search, because its preflight has already checked the targets.
     */
    public boolean ownersChangedWithoutMove(Topology current, Topology planned) {
        long since = moves().filter(move -> (move.cutOver() && !move.changesDatabases())
                        || (haveSameOwners(move.before(), current) && haveSameOwners(move.after(), planned)))
                .mapToLong(move -> move.last().version())
                .findFirst()
                .orElse(-1);
        return revisions.tailMap(since, false).values().stream()
                .anyMatch(revision -> !haveSameOwners(revision.topology(), current));
    }

    private static boolean haveSameOwners(Topology first, Topology second) {
        try {
            return first.placementFingerprint().equals(second.placementFingerprint())
                    && serversById(first).equals(serversById(second));
        } catch (IllegalArgumentException noRedisAddress) {
            return false;
        }
    }

    private static Map<String, String> serversById(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).collect(Collectors.toMap(Node::id, MovingKeys::server));
    }
}
