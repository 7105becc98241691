package dev.clockwise.cli.status;

import dev.clockwise.Node;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.Headline;
import dev.clockwise.server.admin.status.NodeReport;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the problems that no single router can see: a node or a store that only some of them reach, and different owners.
 *
 * @param name the fleet's name in the advice
 */
record RouterComparison(String name, List<FleetReport> fleet) {

    static final String DISAGREEMENT_TITLE = "The routers disagree on the owners of keys.";

    private static final int MAX_LISTED_NODES = 5;

    Stream<Advice> findings() {
        Stream<Optional<Advice>> byRouter = fleet.stream()
                .flatMap(router -> Stream.of(networkProblem(router), outdatedStore(router), cutOffFromStore(router)));
        return Stream.concat(byRouter, Stream.of(disagreement())).flatMap(Optional::stream);
    }

    /** Returns whether one of the {@link #findings} shows that a router's own advice is wrong. */
    boolean contradicts(FleetReport router, Headline headline) {
        return switch (headline.kind()) {
            case "down" ->
                isPartitioned(router)
                        && router.status().unreachableNodes().stream()
                                .allMatch(node -> isReached(node) || isReportedWithoutPartition(node));
            case "store" -> outdatedStore(router).isPresent();
            default -> false;
        };
    }

    private boolean isPartitioned(FleetReport router) {
        return router.status().unreachableNodes().stream().anyMatch(this::isReached);
    }

    /** Returns whether a router whose own advice is kept also reports the node as down. */
    private boolean isReportedWithoutPartition(NodeReport node) {
        return fleet.stream()
                .filter(router -> !isPartitioned(router))
                .flatMap(router -> router.status().unreachableNodes().stream())
                .anyMatch(down -> down.id().equals(node.id()));
    }

    private boolean isReached(NodeReport node) {
        return fleet.stream().anyMatch(router -> router.status().reaches(node.id()));
    }

    private Optional<Advice> networkProblem(FleetReport router) {
        List<Node> nodes = router.status().unreachableNodes().stream()
                .filter(this::isReached)
                .map(NodeReport::toNode)
                .toList();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        String ids = Formatting.list(
                nodes.stream().map(node -> Headline.formatId(node.id())).toList(), MAX_LISTED_NODES);
        String impact = router.status().health().writableShare() < 1
                ? " " + router.status().describeImpact() + " at " + router.adminUrl() + "."
                : "";
        String serving = listOthers(router, other -> other.health().writableShare() == 1);
        return advice(
                ids + (nodes.size() == 1 ? " is" : " are") + " unreachable from " + router.adminUrl() + "." + impact,
                Headline.describeAddresses(nodes)
                        + "Another router reaches each of these servers, so do not restart or replace them. Repair the network."
                        + (serving.isEmpty() ? "" : " All keys are served by " + serving + "."));
    }

    private Optional<Advice> outdatedStore(FleetReport router) {
        String upToDate = listOthers(
                router,
                other ->
                        other.canUseStore() && other.version() > router.status().version());
        return !router.status().storeBehind() || upToDate.isEmpty()
                ? Optional.empty()
                : advice(
                        "The fleet has seen a newer topology than the store has.",
                        "The store of " + router.adminUrl() + " is an outdated copy. Use that of " + upToDate + ".");
    }

    private Optional<Advice> cutOffFromStore(FleetReport router) {
        FleetStatus status = router.status();
        Predicate<FleetStatus> isConnected = other -> other.storeAway() == null && !other.isIsolated();
        String connected = listOthers(router, isConnected);
        if (status.storeAway() == null || status.storeBehind() || connected.isEmpty()) {
            return Optional.empty();
        }
        boolean mayBeStale = status.isReplicated()
                && status.health().readableShare() > 0
                && !listOthers(router, isConnected.and(other -> other.version() > status.version()))
                        .isEmpty();
        return advice(
                router.adminUrl() + " is cut off from the store.",
                "The store is reachable from " + connected + ", so check the network and credentials of "
                        + router.adminUrl() + "."
                        + (mayBeStale ? " It has missed a newer version, and may be returning stale values." : ""));
    }

    private Optional<Advice> disagreement() {
        if (fleet.stream().noneMatch(router -> router.disagreesWithAny(fleet))
                || fleet.stream().anyMatch(router -> router.status().storeBehind())) {
            return Optional.empty();
        }
        return advice(
                DISAGREEMENT_TITLE,
                "Their clients may miss each other's writes. Unless a change was just published, make all routers follow"
                        + " the store with the latest topology, and then look for stray keys with clockwise audit.");
    }

    private String listOthers(FleetReport router, Predicate<FleetStatus> condition) {
        return FleetReport.listUrls(
                fleet.stream().filter(other -> !other.equals(router) && condition.test(other.status())));
    }

    private Optional<Advice> advice(String title, String text) {
        return Optional.of(new Advice(name, title, text, ""));
    }
}
