package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.Headline.Advice;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Standalone servers, including those that routers replicate or Sentinels monitor. */
final class StandaloneKind implements FleetKind {

    @Override
    public String backendName(RoutingTable table) {
        return table.revision().storedReplicas() > 1 ? "replicated" : "standalone";
    }

    @Override
    public double servedShare(Node node, double placementShare) {
        return placementShare;
    }

    @Override
    public CompletableFuture<Long> countReservedKeys(NodeClient client) {
        return client.execute("EXISTS", ReservedKeys.ALL)
                .thenApply(reply -> reply instanceof Value.Number found ? found.number() : 0L);
    }

    @Override
    public Optional<MoveReport> slotMove(Supplier<Optional<MoveReport>> moverReport) {
        return Optional.empty();
    }

    @Override
    public KeyFlows incomingFlows(Placement before, Placement after) {
        return KeyFlows.between(before, after);
    }

    @Override
    public String describeMove(RoutingTable table, String step) {
        if (table.isMoving()) {
            return "Old owners serve the keys until cutover.";
        }
        return step.equals("remove")
                ? "All keys are served by their owners. Leftover copies are being deleted."
                : "All keys are served.";
    }

    @Override
    public boolean canAddExisting(Node node) {
        return false;
    }

    @Override
    public void requireValidId(String id) {
        if (!id.matches("[^,=;|'\"\\[\\]\\s\\p{Z}]+")) {
            throw new IllegalArgumentException(
                    "enter a node id without whitespace, quotes, brackets or any of , = ; |");
        }
    }

    @Override
    public String addressOption(Topology topology, String id) {
        String existing = topology.nodes().get(0).address();
        return " --address " + Formatting.shellQuote(id + "=" + SuggestedCommands.addressLike(existing));
    }

    @Override
    public Optional<Advice> failoverAdvice(List<NodeReport> down, String restartRemedy, SuggestedCommands commands) {
        if (down.stream().noneMatch(NodeReport::hasSentinels)) {
            return Optional.empty();
        }
        return Optional.of(new Advice(
                "Wait for its Sentinels to promote a replica, because a primary that returns"
                        + " empty erases its replicas. If they do not, see their logs.",
                ""));
    }

    @Override
    public Optional<Advice> outOfSyncAdvice(SuggestedCommands commands) {
        return Optional.empty();
    }
}
