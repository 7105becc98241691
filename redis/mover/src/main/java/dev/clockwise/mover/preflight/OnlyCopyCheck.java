package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.CopyClaim;
import dev.clockwise.mover.copy.CutoverRecord;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether moving keys that already exist on the targets might be the only copies. Such keys are safe to delete
 * only if a move left them behind and their owners have lost no data since. Thread-safe.
 */
final class OnlyCopyCheck {

    private static final String ROLLBACK_HINT = ": to serve them again, use topology rollback";

    private final TopologySource source;
    private final List<Revision> history;
    private final Revision current;
    private final Topology after;
    private final List<Node> targets;
    private final UnaryOperator<NodeOptions> options;
    private @Nullable Boolean needsFullScan;

    OnlyCopyCheck(
            TopologySource source,
            Revision current,
            Topology after,
            List<Node> targets,
            UnaryOperator<NodeOptions> options) {
        this.source = source;
        this.history = source.history().stream().map(HistoryEntry::revision).toList();
        this.current = current;
        this.after = after;
        this.targets = targets;
        this.options = options;
    }

    /**
     * Returns whether a sample of the targets' keys is not enough. A sample covers the start of the SCAN order, and an
     * interrupted deletion leaves keys only at its end.
     */
    synchronized boolean needsFullScan() {
        if (needsFullScan == null) {
            needsFullScan = current.storedReplicas() == 1
                    && (ownersChangedWithoutMove()
                            || lastUnreplicatedHold()
                                    .filter(this::isCleanupUnfinished)
                                    .flatMap(this::lossSince)
                                    .isPresent());
        }
        return needsFullScan;
    }

    /**
     * Returns the reason, if any, why the keys might be the only copies. {@code database} is the highest one that has
     * such keys.
     */
    Optional<String> risk(int database) {
        if (database > 0
                && history.stream()
                        .noneMatch(revision -> revision.next()
                                .filter(next -> database < next.databases()
                                        && next.databases()
                                                == revision.topology().databases())
                                .isPresent())) {
            return Optional.of("no earlier move has covered database " + database
                    + ": look for an application that uses it without a router");
        }
        if (ownersChangedWithoutMove()) {
            return Optional.of("the last topology change did not move any data" + ROLLBACK_HINT);
        }
        if (lastHold().isEmpty() && !wasCopiedTo()) {
            return Optional.of("no earlier move is known to have left them there: check that the routers follow "
                    + source.name() + ", and the order of BEFORE and AFTER");
        }
        return lastUnreplicatedHold()
                .filter(hold -> current.version() == hold.version() + 1 || isCleanupUnfinished(hold))
                .flatMap(this::lossSince)
                .map(loss -> loss + ROLLBACK_HINT);
    }

    /**
     * Returns whether a move has set the fence (minimum topology version) of any target, as a mover does before it
     * copies keys.
     */
    private boolean wasCopiedTo() {
        try (NodeClientFactory clientFactory = NodeClientFactory.open(targets, current.version(), options)) {
            return targets.stream()
                    .map(clientFactory::newClient)
                    .anyMatch(target -> NodeClientFactory.wasFencedByMove(
                                    source,
                                    target.readFence()
                                            .exceptionally(unreachable -> -1L)
                                            .join())
                            || CopyClaim.read(target, source, current.version())
                                    .exceptionally(unreachable -> Optional.empty())
                                    .join()
                                    .isPresent());
        }
    }

    /**
     * Returns the last completed move's hold revision, which paused commands for its cutover. Later canceled moves and
     * changes of the database count are ignored.
     */
    private Optional<Revision> lastHold() {
        return IntStream.range(1, history.size())
                .filter(i -> history.get(i).completes(history.get(i - 1)))
                .mapToObj(i -> history.get(i - 1))
                .filter(hold ->
                        hold.topology().databases() == hold.next().orElseThrow().databases())
                .reduce((earlier, later) -> later);
    }

    /** Like {@link #lastHold}, but empty unless that move left each key on one standalone server. */
    private Optional<Revision> lastUnreplicatedHold() {
        return lastHold()
                .filter(hold -> hold.nextStoredReplicas() == 1
                        && !ClusterReference.isCluster(hold.next().orElseThrow()));
    }

    /** Returns whether a target of this move may still have the originals of an earlier one. Cleanup raises the fence. */
    private boolean isCleanupUnfinished(Revision hold) {
        Set<String> targetServers = targets.stream().map(MovingKeys::server).collect(Collectors.toSet());
        List<Node> formerOwners = participantsOf(hold).sources().stream()
                .filter(node -> targetServers.contains(MovingKeys.server(node)))
                .toList();
        return findFailing(
                        formerOwners,
                        client -> client.readFence()
                                .thenCombine(
                                        CutoverRecord.of(hold).awaitsCleanup(client),
                                        (fence, awaitsCleanup) -> fence > hold.version() && !awaitsCleanup))
                .isPresent();
    }

    /** Describes a target of an earlier move that may have lost data since that cutover. */
    private Optional<String> lossSince(Revision hold) {
        return findFailing(participantsOf(hold).targets(), CutoverRecord.of(hold)::isIntact)
                .map(node -> "node " + node.quotedId() + " may have been restarted or flushed since the last move");
    }

    private static Participants participantsOf(Revision hold) {
        return Participants.of(MovingKeys.of(hold.topology(), hold.next().orElseThrow())
                        .withCopies(hold.storedReplicas(), 1))
                .excludingOutOfSync(hold);
    }

    /** Checks all nodes concurrently, and returns the first one that fails the check or is unreachable. */
    private Optional<Node> findFailing(List<Node> nodes, Function<AsyncNodeClient, CompletableFuture<Boolean>> check) {
        try (NodeClientFactory clientFactory = NodeClientFactory.open(nodes, current.version(), options)) {
            List<CompletableFuture<Boolean>> passed = nodes.stream()
                    .map(node -> check.apply(clientFactory.newClient(node)).exceptionally(unreachable -> false))
                    .toList();
            return IntStream.range(0, nodes.size())
                    .filter(i -> !passed.get(i).join())
                    .mapToObj(nodes::get)
                    .findFirst();
        }
    }

    /**
     * Returns whether keys have changed their owners since the last completed move, or since the start of the history.
     * An earlier run of this move also ends the search, because its preflight has already checked the targets.
     */
    private boolean ownersChangedWithoutMove() {
        long lastHoldVersion = lastHold().map(Revision::version).orElse(-1L);
        List<Revision> newestFirst = new ArrayList<>(history);
        Collections.reverse(newestFirst);
        return newestFirst.stream()
                .takeWhile(revision -> revision.version() > lastHoldVersion && !isRunOfThisMove(revision))
                .anyMatch(revision -> !haveSameOwners(revision.topology(), current.topology()));
    }

    private boolean isRunOfThisMove(Revision revision) {
        return revision.next().filter(next -> haveSameOwners(next, after)).isPresent()
                && haveSameOwners(revision.topology(), current.topology());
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
