package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.CutoverRecord;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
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
     * Returns the last move if it is the requested one and its cleanup is unfinished. Only the cleanup may then run, because planning again could undo the move.
     */
    public static Optional<LastMove> findUnfinished(
            TopologySource source, MoveOptions options, Predicate<LastMove> isRequested) {
        Revision current = source.current();
        return find(source)
                .filter(last -> current.next().isEmpty()
                        && equalIgnoringEpoch(last.after, current.topology())
                        && isRequested.test(last)
                        && last.hasLeftovers(current, options.nodeOptions()));
    }

    /** Returns whether this move led to a topology, in which the address {@code embedded} matches any new server. */
    public boolean ledTo(Topology requested) {
        Topology resolved = requested;
        for (Node node : requested.nodes()) {
            String address = after.node(node.id()).map(Node::address).orElse(null);
            if (NodeAddress.EMBEDDED.equals(node.address())
                    && before.nodes().stream().noneMatch(old -> Objects.equals(old.address(), address))) {
                resolved = resolved.with(node.withAddress(address));
            }
        }
        return equalIgnoringEpoch(resolved, after);
    }

    /** Returns the topology that undoes the last move, or throws {@link IllegalArgumentException} if that is unsafe. */
    public static Topology planReversal(TopologySource source, Revision current) {
        Optional<LastMove> found = find(source);
        // A user who means to cancel the current move must not reverse the previous one by mistake.
        if (current.next().isPresent()
                && found.filter(last -> equalIgnoringEpoch(
                                last.reverseTopology(), current.next().get()))
                        .isEmpty()) {
            throw MovePlan.refusal("a move is in progress (version " + current.version() + " is "
                    + current.state().word() + ") and has not reached cutover: stop it with --cancel");
        }
        LastMove last = found.orElseThrow(() -> MovePlan.refusal(
                "the history of " + source.name() + " has no move to reverse: specify the change explicitly"));
        if (!equalIgnoringEpoch(last.after(), current.topology())) {
            throw MovePlan.refusal("the topology has changed since the last move, and --reverse would also undo that"
                    + " change: see clockwise topology history, and specify the change explicitly");
        }
        return last.reverseTopology();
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
            CutoverRecord cutover = new CutoverRecord(before.databases(), holdVersion);
            List<CompletableFuture<Boolean>> unfinished = sources.stream()
                    .map(clientFactory::newClient)
                    .map(source -> source.readFence()
                            .thenApply(fence -> fence >= startVersion && fence <= holdVersion)
                            .thenCombine(cutover.awaitsCleanup(source), Boolean::logicalOr)
                            .exceptionally(unreachable -> false))
                    .toList();
            return unfinished.stream().anyMatch(CompletableFuture::join);
        }
    }

    static boolean equalIgnoringEpoch(Topology a, Topology b) {
        return a.withEpoch(b.epoch()).equals(b);
    }
}
