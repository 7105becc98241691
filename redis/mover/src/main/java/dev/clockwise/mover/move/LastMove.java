package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.copy.Sides;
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
 * The last move that came to its switch.
 *
 * @param before who owned the keys before it
 * @param after who owned them after it
 * @param begun the version with which it began
 * @param hold the version of its hold
 * @param command the command that published its switch
 * @param copiesBefore on so many nodes each key was stored before it
 * @param copiesAfter the same after it
 */
public record LastMove(
        Topology before, Topology after, long begun, long hold, String command, int copiesBefore, int copiesAfter) {

    /** Finds it in the history. Waits for the store. */
    public static Optional<LastMove> in(TopologySource source) {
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

    /** The topology of the way back. If this move began replication, the way back ends it. */
    public Topology back() {
        return copiesAfter > 1 ? before.withReplicas(copiesBefore) : before;
    }

    /** Whether a source still has originals. Their removal ends by raising its fence. A silent source does not count. */
    public boolean hasLeftovers(Revision present, UnaryOperator<NodeOptions> options) {
        List<Node> sources = Sides.of(MovingKeys.of(before, after).withCopies(copiesBefore, copiesAfter))
                .inSyncBy(present)
                .sources();
        try (Nodes nodes = Nodes.open(sources, present.version(), options)) {
            List<CompletableFuture<Long>> fences = sources.stream()
                    .map(node -> nodes.line(node).fence().exceptionally(silent -> -1L))
                    .toList();
            return fences.stream().map(CompletableFuture::join).anyMatch(fence -> fence >= begun && fence <= hold);
        }
    }

    /** Whether two topologies differ in their epochs at most. */
    static boolean same(Topology one, Topology other) {
        return one.withEpoch(other.epoch()).equals(other);
    }
}
