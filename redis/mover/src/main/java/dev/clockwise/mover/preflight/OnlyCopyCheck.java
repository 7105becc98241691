package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.CopyClaim;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides whether moving keys that already exist on the targets might be the only copies. Such keys are safe to delete
 * only if a move left them behind and their owners have lost no data since. Thread-safe.
 */
final class OnlyCopyCheck {

    private final TopologySource source;
    private final Revision current;
    private final List<Node> targets;
    private final UnaryOperator<NodeOptions> options;
    private boolean evaluated;
    private Optional<String> suspectedLoss = Optional.empty();

    OnlyCopyCheck(TopologySource source, Revision current, List<Node> targets, UnaryOperator<NodeOptions> options) {
        this.source = source;
        this.current = current;
        this.targets = targets;
        this.options = options;
    }

    /**
     * Returns whether a sample of the targets' keys is not enough. A sample covers the start of the SCAN order, and an
     * interrupted deletion leaves keys only at its end.
     */
    boolean needsFullScan() {
        return current.storedReplicas() == 1 && suspectedLoss().isPresent();
    }

    /** Returns the reason, if any, why the keys might be the only copies. */
    Optional<String> risk() {
        if (suspectedLoss().isEmpty() && lastHold().isEmpty() && !wasCopiedTo()) {
            return Optional.of("no earlier move is known to have left them there: check that the routers follow "
                    + source.name() + ", and the order of BEFORE and AFTER");
        }
        return suspectedLoss().map(loss -> loss + ": to serve them again, use topology rollback");
    }

    /** Returns why the current owners may lack keys. The result is cached, because it takes requests to the servers. */
    private synchronized Optional<String> suspectedLoss() {
        if (!evaluated) {
            suspectedLoss = changedWithoutMove()
                    ? Optional.of("the last topology change did not move any data")
                    : lastHold()
                            .filter(last -> last.nextStoredReplicas() == 1
                                    && !ClusterReference.isCluster(last.next().orElseThrow()))
                            .flatMap(this::lossSince);
            evaluated = true;
        }
        return suspectedLoss;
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
     * Returns the last completed move's hold revision, which paused commands for its cutover. Later canceled moves are
     * ignored.
     */
    private Optional<Revision> lastHold() {
        List<Revision> all =
                source.history().stream().map(HistoryEntry::revision).toList();
        return IntStream.range(1, all.size())
                .filter(i -> all.get(i).completes(all.get(i - 1)))
                .mapToObj(i -> all.get(i - 1))
                .reduce((earlier, later) -> later);
    }

    /**
     * Describes a target of the last move that may have lost data, because it no longer has the fence set at that
     * move's cutover. Returns empty unless a target of this move may still have that move's original keys.
     */
    private Optional<String> lossSince(Revision last) {
        Set<String> targetServers = targets.stream().map(MovingKeys::server).collect(Collectors.toSet());
        long holdVersion = last.version();
        Participants participants = Participants.of(
                        MovingKeys.of(last.topology(), last.next().orElseThrow())
                                .withCopies(last.storedReplicas(), 1))
                .excludingOutOfSync(last);
        try (NodeClientFactory clientFactory = NodeClientFactory.open(participants.all(), current.version(), options)) {
            boolean originalsLeft = current.version() == holdVersion + 1
                    || participants.sources().stream()
                            .filter(node -> targetServers.contains(MovingKeys.server(node)))
                            .anyMatch(node -> clientFactory
                                            .newClient(node)
                                            .readFence()
                                            .exceptionally(unreachable -> holdVersion)
                                            .join()
                                    <= holdVersion);
            if (!originalsLeft) {
                return Optional.empty();
            }
            return participants.targets().stream()
                    .filter(node -> !clientFactory
                            .newClient(node)
                            .hasFenceSinceRestart(holdVersion)
                            .exceptionally(unreachable -> false)
                            .join())
                    .findFirst()
                    .map(node -> "node " + node.quotedId() + " may have been restarted or flushed since the last move");
        }
    }

    /** Returns whether the topology has changed since the last move, or since the start of the history. */
    private boolean changedWithoutMove() {
        List<HistoryEntry> history = new ArrayList<>(source.history());
        Collections.reverse(history);
        return history.stream()
                .map(HistoryEntry::revision)
                .takeWhile(revision -> revision.state() == Revision.State.PLAIN)
                .anyMatch(
                        revision -> !revision.topology().equals(source.current().topology()));
    }
}
