package dev.clockwise.server.admin.status;

import dev.clockwise.router.health.HealthCause;
import dev.clockwise.server.admin.status.Headline.Level;
import dev.clockwise.server.admin.status.HealthReport.Problem;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The health problems that share one headline, and the phrases that describe them.
 *
 * @param problems not empty, worst first
 */
record ProblemGroup(FleetStatus status, List<Problem> problems) {

    static final int MAX_DETAIL_LENGTH = 300;

    Problem worst() {
        return problems.get(0);
    }

    SuggestedCommands commands() {
        return new SuggestedCommands(status);
    }

    private List<String> nodeIds() {
        return problems.stream()
                .flatMap(problem -> Stream.ofNullable(problem.node()))
                .distinct()
                .toList();
    }

    List<NodeReport> nodes() {
        Set<String> ids = Set.copyOf(nodeIds());
        return status.nodes().stream().filter(node -> ids.contains(node.id())).toList();
    }

    /**
     * Creates the headline, whose text starts with the nodes' addresses. If keys are unavailable, the title for the
     * router's worst problem also states their share of the key space.
     */
    Headline headline(String kind, String title, String text) {
        boolean failing = worst().unwritableShare() > 0;
        boolean statesImpact =
                failing && worst().equals(status.health().problems().get(0));
        Instant since = nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.since()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        // The members that report a cluster as down are running, so the operator needs the others.
        List<NodeReport> named = worst().is(HealthCause.CLUSTER_DOWN)
                ? status.nodes().stream().filter(NodeReport::isDown).toList()
                : nodes();
        return Headline.of(
                        failing ? Level.FAILING : Level.WARNING,
                        kind,
                        statesImpact ? title + " " + status.describeImpact() + "." : title,
                        describeAddresses(named) + text)
                .withSince(since);
    }

    String describeNodes(String singular, String plural) {
        return Headline.describeNodes(nodeIds(), singular, plural);
    }

    String describeAddresses(List<NodeReport> nodes) {
        boolean isNodeFault = worst().isNodeFault();
        return Headline.describeAddresses(nodes.stream()
                .map(node -> isNodeFault && node.primary() != null
                        ? node.toNode().withAddress(node.primary())
                        : node.toNode())
                .toList());
    }

    String describeCause() {
        return "Cause: "
                + Formatting.truncate(worst().detail(), MAX_DETAIL_LENGTH).replaceFirst("\\.$", "") + ". ";
    }

    String describeBlockage() {
        String reason = status.storeAway() != null ? "the store is unreachable" : status.replicationProblem();
        return reason == null ? "" : " Failover or resync is blocked: " + reason + ".";
    }
}
