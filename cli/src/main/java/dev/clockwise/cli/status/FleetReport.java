package dev.clockwise.cli.status;

import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.Headline;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of one fleet, and the admin URL of the router that reported it. */
record FleetReport(String adminUrl, FleetStatus status) {

    /**
     * Returns the health state, or {@code warning} if the router is healthy but has an {@linkplain Headline#isAlert alert}
     * or disagrees with one of {@code all} reports.
     */
    String state(List<FleetReport> all) {
        String health = status.health().state();
        return health.equals("healthy") && (firstAlert().isPresent() || disagreesWithAny(all)) ? "warning" : health;
    }

    /** Returns the summary that goes with the state. Warnings that do not affect the state are left to the advice. */
    String title(List<FleetReport> all) {
        Headline first = status.headlines().get(0);
        return switch (state(all)) {
            case "warning" ->
                disagreesWithAny(all)
                        ? RouterComparison.DISAGREEMENT_TITLE
                        : firstAlert().orElseThrow().title();
            case "healthy" ->
                status.headlines().stream()
                        .filter(headline -> headline.level() != Headline.Level.WARNING)
                        .map(Headline::title)
                        .findFirst()
                        .orElse("All keys are served.");
            default -> first.title();
        };
    }

    private Optional<Headline> firstAlert() {
        return status.headlines().stream().filter(Headline::isAlert).findFirst();
    }

    /** Returns whether two reports describe one fleet. Routers may use different names and store addresses for it. */
    boolean sharesNodeWith(FleetReport other) {
        return status.nodes().stream()
                .anyMatch(node -> other.status.nodes().stream()
                        .anyMatch(otherNode -> node.id().equals(otherNode.id())
                                && Objects.equals(node.address(), otherNode.address())));
    }

    /** Returns whether another router of this fleet sends some keys to other servers. */
    boolean disagreesWithAny(List<FleetReport> all) {
        return isComparable()
                && all.stream()
                        .anyMatch(other -> other.isComparable()
                                && status.cluster().equals(other.status.cluster())
                                && sharesNodeWith(other)
                                && (!status.placementFingerprint().equals(other.status.placementFingerprint())
                                        || (status.version() != other.status.version()
                                                && !addresses().equals(other.addresses()))));
    }

    /** Routers may safely have different owners during a move, and in a Redis Cluster, which redirects them. */
    private boolean isComparable() {
        return status.move() == null && !status.isCluster();
    }

    private List<String> addresses() {
        return status.nodes().stream()
                .filter(node -> node.share() > 0)
                .map(node -> String.valueOf(node.address()))
                .toList();
    }

    static String listUrls(Stream<FleetReport> reports) {
        return Formatting.list(reports.map(FleetReport::adminUrl).distinct().toList(), 5);
    }
}
