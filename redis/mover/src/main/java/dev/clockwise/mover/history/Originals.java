package dev.clockwise.mover.history;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The state of a move's originals after its cutover. The cleanup rereads it on the connections that delete.
 *
 * @param statuses the status of each source that was asked
 * @param loss the first sole owner that is unreachable, or may have lost data since the cutover
 */
public record Originals(List<KeyStatus> statuses, Optional<OwnerLoss> loss) {
    /** Asks the new owners, and the sources that are among the given servers. This method blocks. */
    public static Originals read(
            MoveRecord move, List<Node> among, Revision current, UnaryOperator<NodeOptions> options) {
        Participants servers = Participants.of(move.leftovers())
                .excludingOutOfSync(move.last())
                .excludingOutOfSync(current);
        List<String> asked = among.stream().map(NodeClientFactory::hostAndPort).toList();
        CutoverRecord cutover = CutoverRecord.of(move.last());
        try (NodeClientFactory factory = NodeClientFactory.open(List.of(), current.version(), options)) {
            List<Node> owners = move.hasSoleOwners() ? servers.targets() : List.of();
            List<CompletableFuture<Optional<OwnerLoss>>> losses = owners.stream()
                    .map(owner -> cutover.findLoss(factory.newClient(owner))
                            .exceptionally(error -> Optional.of(OwnerLoss.unreachable(owner))))
                    .toList();
            Optional<OwnerLoss> loss =
                    losses.stream().flatMap(found -> found.join().stream()).findFirst();
            List<CompletableFuture<KeyStatus>> statuses = servers.sources().stream()
                    .filter(node -> asked.stream().anyMatch(NodeClientFactory.hostAndPort(node)::equalsIgnoreCase))
                    .map(factory::newClient)
                    .map(source -> source.readFence()
                            .thenCombine(
                                    cutover.awaitsCleanup(source),
                                    (fence, awaits) -> KeyStatus.of(move, fence, awaits, loss.isEmpty()))
                            .exceptionally(unreachable -> KeyStatus.UNKNOWN))
                    .toList();
            return new Originals(statuses.stream().map(CompletableFuture::join).toList(), loss);
        }
    }

    public boolean anyIs(KeyStatus... wanted) {
        return !Collections.disjoint(statuses, List.of(wanted));
    }
}
