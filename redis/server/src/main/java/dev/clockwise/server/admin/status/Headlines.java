package dev.clockwise.server.admin.status;

import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.server.admin.status.FleetSnapshot.NodeRow;
import dev.clockwise.server.admin.status.Headline.Level;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives all advice of a router: the headlines on health and on moves, and the warnings about traffic. */
final class Headlines {

    private static final int MAX_CAUSE_LENGTH = 110;

    private Headlines() {}

    /** Returns all headlines that apply, most urgent first. Never empty. */
    static List<Headline> of(FleetSnapshot fleet, FleetStatus status) {
        Stream<Headline> others = Stream.of(
                        MoveHeadline.of(fleet, status),
                        UnservedKeysHeadline.of(fleet, new SuggestedCommands(status)),
                        rejections(status),
                        suspectNodes(fleet),
                        errorRate(fleet),
                        hotKey(fleet))
                .flatMap(Optional::stream);
        List<Headline> headlines = Stream.concat(HealthHeadlines.of(status).stream(), others)
                .sorted(Comparator.comparing(Headline::level))
                .collect(Collectors.toCollection(ArrayList::new));
        if (fleet.cluster().listener().compatibility().splitsWithoutTag(fleet.table())) {
            // This warning is permanent, so it comes last.
            headlines.add(Headline.of(
                    Level.WARNING,
                    "split-without-tag",
                    "Transactions are split without a hash tag.",
                    Compatibility.SPLIT_WITHOUT_TAG_ADVICE));
        }
        return headlines.isEmpty() ? List.of(healthy(fleet)) : headlines;
    }

    /** Returns the matching active nodes, excluding those already covered by a health problem. */
    private static List<NodeRow> rowsWithoutFault(FleetSnapshot fleet, Predicate<NodeRow> filter) {
        return fleet.rows().stream()
                .filter(row -> row.node().isActive())
                .filter(filter)
                .filter(row -> fleet.faultOf(row).isEmpty())
                .toList();
    }

    private static String describeNodes(List<NodeRow> rows, String singular, String plural) {
        return Headline.describeNodes(rows.stream().map(row -> row.node().id()).toList(), singular, plural);
    }

    private static Optional<Headline> rejections(FleetStatus status) {
        return status.rejections().stream()
                .filter(rejection -> rejection.severity().equals("warning"))
                .findFirst()
                .map(first -> Headline.of(
                        Level.WARNING,
                        "rejections",
                        "The router has rejected commands.",
                        "The most frequent is '" + first.command() + "' (" + first.reason() + "). This warning ends "
                                + RejectionMeter.WINDOW.toMinutes() + " minutes after the last rejection."));
    }

    private static Optional<Headline> suspectNodes(FleetSnapshot fleet) {
        List<NodeRow> suspects =
                rowsWithoutFault(fleet, row -> row.snapshot().status().state() != NodeState.UP);
        if (suspects.isEmpty()) {
            return Optional.empty();
        }
        NodeRow first = suspects.get(0);
        int allowedFailures = fleet.cluster().fleet().options().checks().bad();
        String text = Headline.describeAddresses(
                        suspects.stream().map(NodeRow::node).toList())
                + "Cause: " + Formatting.truncate(first.snapshot().status().why(), MAX_CAUSE_LENGTH) + ". "
                + (first.isDown()
                        ? "The node accepts connections again."
                        : "Nodes are marked down after " + allowedFailures + " consecutive failures.");
        String title = describeNodes(suspects, "failed a health check.", "failed a health check.");
        return Optional.of(Headline.of(Level.WARNING, "suspect", title, text)
                .withSince(first.traffic().since()));
    }

    private static Optional<Headline> errorRate(FleetSnapshot fleet) {
        List<NodeRow> failing = rowsWithoutFault(fleet, NodeRow::hasHighErrorRate);
        if (failing.isEmpty()) {
            return Optional.empty();
        }
        NodeRow first = failing.get(0);
        double failedShare =
                Math.min(1, first.traffic().errorRate() / first.traffic().rate());
        return Optional.of(Headline.of(
                Level.WARNING,
                "errors",
                describeNodes(failing, "has recent errors.", "have recent errors."),
                Formatting.percent(failedShare) + " of the commands on "
                        + Headline.formatId(first.node().id()) + " failed in the last " + NodeHistory.WINDOW_SECONDS
                        + " s. If this continues, run INFO errorstats on that node, at "
                        + Headline.formatAddress(first.node()) + "."));
    }

    private static Optional<Headline> hotKey(FleetSnapshot fleet) {

        return fleet.hotKeys().stream()
                .filter(key -> !key.cached() && !mayBeUnreadable(key, fleet))
                .findFirst()
                .map(key -> Headline.of(
                                Level.WARNING,
                                "hot",
                                "A hot key causes " + Formatting.percent(key.partOfNode()) + " of "
                                        + Headline.formatId(key.node()) + "’s load.",
                                key.remedy().equals(BusyKey.NEAR_CACHE)
                                        ? "Changing weights will not help. The key is mostly read: use the near cache."
                                        : "Changing weights will not help. Split the key into several keys in your application.")
                        .withSince(key.hotSince()));
    }

    /** An unreadable key also drops out of the near cache, which would then be a wrong remedy. */
    private static boolean mayBeUnreadable(BusyKey key, FleetSnapshot fleet) {
        return fleet.health().problems().stream()
                .anyMatch(problem -> problem.unreadable() > 0
                        && (problem.node().isNone() || problem.node().id().equals(key.node())));
    }

    private static Headline healthy(FleetSnapshot fleet) {
        int nodes = fleet.table().active().size();
        int replicas = fleet.table().revision().storedReplicas();
        return Headline.of(
                Level.WELL,
                "well",
                "All is well.",
                (nodes == 1 ? "The only node is up" : "All " + Formatting.count(nodes) + " nodes are up")
                        + (replicas > 1 ? ", and each key has " + replicas + " copies in sync." : "."));
    }
}
