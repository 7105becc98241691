package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The most recent move that reached its cutover.
 *
 * @param before the topology before the move
 * @param after the topology after the move
 * @param startVersion the version that started the move
 * @param holdVersion the version that paused commands for the cutover
 * @param command the command that published the cutover
 * @param copiesBefore the replication factor before the move
 * @param copiesAfter the replication factor after the move
 */
public record LastMove(
        Topology before,
        Topology after,
        long startVersion,
        long holdVersion,
        String command,
        int copiesBefore,
        int copiesAfter) {

    /** Finds the last move in the store's history. This method blocks. */
    public static Optional<LastMove> find(TopologySource source) {
        List<HistoryEntry> history = source.history();
        for (int i = history.size() - 1; i > 0; i--) {
            Revision earlier = history.get(i - 1).revision();
            Revision later = history.get(i).revision();
            if (later.completes(earlier)) {
                int first = i - 1;
                while (first > 0 && history.get(first - 1).revision().next().isPresent()) {
                    first--;
                }
                return Optional.of(new LastMove(
                        earlier.topology(),
                        later.topology(),
                        history.get(first).version(),
                        earlier.version(),
                        history.get(i).command(),
                        earlier.storedReplicas(),
                        later.storedReplicas()));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the topology that reverses the move. If the move enabled replication, reversing it disables replication.
     */
    public Topology reverseTopology() {
        return copiesAfter > 1 ? before.withReplicas(copiesBefore) : before;
    }

    /**
     * Returns whether cleanup is unfinished on a reachable source. Cleanup raises a source's fence (its minimum
     * topology version) above the move's versions when it finishes.
     */
    public boolean hasLeftovers(Revision current, UnaryOperator<NodeOptions> options) {
        List<Node> sources = Participants.of(MovingKeys.of(before, after).withCopies(copiesBefore, copiesAfter))
                .excludingOutOfSync(current)
                .sources();
        try (NodeClientFactory clientFactory = NodeClientFactory.open(sources, current.version(), options)) {
            List<CompletableFuture<Long>> fences = sources.stream()
                    .map(node -> clientFactory.newClient(node).readFence().exceptionally(unreachable -> -1L))
                    .toList();
            return fences.stream()
                    .map(CompletableFuture::join)
                    .anyMatch(fence -> fence >= startVersion && fence <= holdVersion);
        }
    }

    static boolean equalIgnoringEpoch(Topology a, Topology b) {
        return a.withEpoch(b.epoch()).equals(b);
    }
}
