package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.Headline.Level;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Describes a move that has not ended, or that has recently failed. */
final class MoveHeadline {

    /** How long a failed move raises a warning. The history shows it for longer. */
    private static final Duration FAILURE_WARNING_DURATION = Duration.ofMinutes(15);

    private MoveHeadline() {}

    static Optional<Headline> of(FleetSnapshot fleet, FleetStatus status) {
        MoverWatch.Observation mover = fleet.mover();
        if (mover == null) {
            return Optional.ofNullable(status.lastMove())
                    .filter(MoveHeadline::isRecentFailure)
                    .map(MoveHeadline::failed);
        }
        RoutingTable table = fleet.table();
        String nodes = describeNodes(table.joining(), "joining")
                + Headline.describeAddresses(table.joining())
                + describeNodes(MoveStatus.leavingNodes(table), "leaving");
        String step = mover.report() == null ? "" : mover.report().step();
        return Optional.of(
                switch (mover.state()) {
                    case STALLED -> stalled(nodes, status);
                    case UNKNOWN ->
                        Headline.of(
                                Level.WORKING,
                                "move",
                                "A move is unfinished.",
                                nodes
                                        + "This router has not been able to run CLIENT LIST on the first nodes, so it cannot tell whether the mover is running.");
                    default ->
                        Headline.of(
                                Level.WORKING,
                                "move",
                                describeProgress(fleet, step),
                                nodes + FleetKind.of(table).describeMove(table, step));
                });
    }

    private static boolean isRecentFailure(VersionReport end) {
        return end.outcome() == MoveState.FAILED
                && end.when() != null
                && Instant.now().isBefore(end.when().plus(FAILURE_WARNING_DURATION));
    }

    private static Headline failed(VersionReport end) {
        return Headline.of(
                        Level.WARNING,
                        "move-failed",
                        "The last move failed.",
                        "It ended before its cutover, so no key has changed its owner. The output of"
                                + " clockwise move has the cause. Fix it, and run the move again. This is shown for "
                                + FAILURE_WARNING_DURATION.toMinutes() + " minutes.")
                .withSince(end.when());
    }

    private static Headline stalled(String nodes, FleetStatus status) {
        boolean isStuck = status.health().has(HealthCause.MOVE_STUCK); // that headline has the same command
        return Headline.of(
                        Level.WARNING,
                        "move",
                        "A move has stalled.",
                        "Its mover has stopped or is cut off, and the old owners keep the keys. " + nodes
                                + "Rerun or cancel the move once the store and the nodes are reachable. See "
                                + Runbook.MOVE_FAILS
                                + ".")
                .withCommand(isStuck ? "" : new SuggestedCommands(status).cancelMove());
    }

    private static String describeProgress(FleetSnapshot fleet, String step) {
        RoutingTable table = fleet.table();
        KeyFlows flows = fleet.flows();
        if (step.isEmpty()) {
            return "A move is starting.";
        } else if (step.equals("remove") || step.equals("cancel")) {
            return "A move is cleaning up.";
        } else if (flows == null || flows.moved() == 0) {
            return "A move is in progress.";
        } else if (table.afterMove().isCluster() && !table.isCluster()) {
            return "All keys are moving into a Redis Cluster.";
        }
        return Formatting.percent(flows.moved()) + (table.topology().sharding().isPresent() ? " of sharded" : " of")
                + " keys are moving.";
    }

    private static String describeNodes(List<Node> nodes, String activity) {
        return nodes.isEmpty()
                ? ""
                : Headline.describeNodes(nodes.stream().map(Node::id).toList(), "is ", "are ") + activity + ". ";
    }
}
