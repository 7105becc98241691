package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.FleetSnapshot.NodeRow;
import dev.clockwise.server.hot.KeyLoad;
import dev.clockwise.topology.internal.json.RedactedAddress;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A human-readable status message about a fleet, shown by the web UI and {@code clockwise status}.
 *
 * @param kind a machine-readable category
 * @param since when the condition started, or null if unknown
 * @param command a suggested command, or an empty string
 */
public record Headline(
        Level level,
        String kind,
        String title,
        String text,
        @Nullable Instant since,
        String command) {

    private static final int MAX_ID_LENGTH = 28;
    private static final int MAX_ADDRESS_LENGTH = 200;
    private static final int MAX_LISTED_ADDRESSES = 3;

    /** The urgency of a headline, highest first. */
    public enum Level {
        /** Commands are failing. */
        FAILING,
        /** All keys are served, but something needs attention. */
        WARNING,
        /** A move or resync is in progress. */
        WORKING,
        /** The fleet is healthy. */
        WELL
    }

    /** Returns all headlines that apply, most urgent first. Never empty. */
    public static List<Headline> of(FleetSnapshot fleet) {
        SuggestedCommands commands = new SuggestedCommands(List.of(RouterView.of(fleet)), true);
        Map<String, Instant> failingSince = fleet.rows().stream()
                .filter(row -> row.snapshot().status().state() != NodeState.UP)
                .collect(Collectors.toMap(
                        row -> row.node().id(), row -> row.traffic().since(), (first, next) -> first));
        List<Headline> headlines = Stream.concat(
                        HealthHeadlines.of(commands, failingSince).stream(),
                        Stream.of(
                                        moveHeadline(fleet, commands),
                                        UnservedKeysHeadline.of(fleet, commands),
                                        rejectionHeadline(fleet),
                                        suspectNodeHeadline(fleet),
                                        errorRateHeadline(fleet),
                                        hotKeyHeadline(fleet))
                                .flatMap(Optional::stream))
                // A loss is shown for a long time, and must not hide the progress of a move.
                .sorted(Comparator.comparing((Headline headline) ->
                                fleet.isMoving() && headline.kind().equals(HealthCause.DATA_LOST.label()))
                        .thenComparing(Headline::level))
                .collect(Collectors.toCollection(ArrayList::new));
        if (fleet.cluster().listener().compatibility().splitsWithoutTag(fleet.table())) {
            // This warning is permanent, so it comes last, where it cannot hide the progress of a move.
            headlines.add(new Headline(
                    Level.WARNING,
                    "split-without-tag",
                    "Transactions are split without a hash tag.",
                    Compatibility.SPLIT_WITHOUT_TAG_ADVICE,
                    null,
                    ""));
        }
        return headlines.isEmpty() ? List.of(healthyHeadline(fleet)) : headlines;
    }

    /** Returns the matching active nodes, excluding those already covered by a health problem. */
    private static List<NodeRow> rowsWithoutFault(FleetSnapshot fleet, Predicate<NodeRow> filter) {
        return fleet.rows().stream()
                .filter(row -> row.node().isActive())
                .filter(filter)
                .filter(row -> fleet.faultOf(row).isEmpty())
                .toList();
    }

    static String shortId(Node node) {
        return Formatting.truncate(Formatting.escape(node.id()), MAX_ID_LENGTH);
    }

    static String describeNodes(List<NodeRow> rows, String singular, String plural) {
        return describeNodes(rows.get(0).node(), rows.size(), singular, plural);
    }

    /** Builds a sentence whose subject is the node's id or, for several nodes, their count. */
    static String describeNodes(Node first, int count, String singular, String plural) {
        return count == 1 ? shortId(first) + " " + singular : Formatting.count(count) + " nodes " + plural;
    }

    /** Returns a sentence with the nodes' addresses, without credentials, and a space. Empty if there are no nodes. */
    static String describeAddresses(List<Node> nodes) {
        return switch (nodes.size()) {
            case 0 -> "";
            case 1 -> "Address: " + shortAddress(nodes.get(0)) + ". ";
            default ->
                "Addresses: "
                        + Formatting.list(
                                nodes.stream()
                                        .map(node -> shortId(node) + " at " + shortAddress(node))
                                        .toList(),
                                MAX_LISTED_ADDRESSES)
                        + ". ";
        };
    }

    private static String shortAddress(Node node) {
        return Formatting.truncate(Objects.requireNonNullElse(RedactedAddress.of(node), node.id()), MAX_ADDRESS_LENGTH);
    }

    private static String describeCause(NodeRow row) {
        String reason = Formatting.truncate(row.snapshot().status().why(), 110);
        return "Cause: " + reason + ". ";
    }

    private static Optional<Headline> moveHeadline(FleetSnapshot fleet, SuggestedCommands commands) {
        if (!fleet.isMoving()) {
            return Optional.empty();
        }
        KeyFlows flows = fleet.flows();
        String step = fleet.moveReport().map(MoveReport::step).orElse("");
        String progress = flows != null && flows.moved() > 0
                ? Formatting.percent(flows.moved())
                        + (fleet.table().topology().sharding().isPresent() ? " of sharded" : " of")
                        + " keys are moving."
                : step.equals("remove") ? "A move is cleaning up." : "A move is in progress.";
        RoutingTable table = fleet.table();
        String title = table.isMoving() ? FleetKind.of(table.afterMove()).incomingMoveTitle(progress) : progress;
        List<Node> joining = table.joining();
        String text = (joining.isEmpty()
                        ? ""
                        : describeNodes(joining.get(0), joining.size(), "is joining. ", "are joining. "))
                + describeAddresses(joining)
                + FleetKind.of(table).describeMove(table, step);
        return Optional.of(new Headline(
                Level.WORKING,
                "move",
                title,
                fleet.lacksMover()
                        ? text + " No progress is reported. If the mover died, rerun or cancel the move"
                                + " once the store and the nodes are reachable."
                        : text,
                null,
                fleet.lacksMover() ? commands.cancelMove() : ""));
    }

    private static Optional<Headline> rejectionHeadline(FleetSnapshot fleet) {
        return fleet.cluster().recentRejections().stream()
                .filter(series -> series.reason().isWarning())
                .findFirst()
                .map(first -> new Headline(
                        Level.WARNING,
                        "rejections",
                        "The router has rejected commands.",
                        "The most frequent is '" + first.command() + "' ("
                                + first.reason().label() + "). This warning ends " + RejectionMeter.WINDOW.toMinutes()
                                + " minutes after the last rejection.",
                        null,
                        ""));
    }

    private static Optional<Headline> suspectNodeHeadline(FleetSnapshot fleet) {
        List<NodeRow> suspects =
                rowsWithoutFault(fleet, row -> row.snapshot().status().state() != NodeState.UP);
        return suspects.stream()
                .findFirst()
                .map(first -> new Headline(
                        Level.WARNING,
                        "suspect",
                        describeNodes(suspects, "failed a health check.", "failed a health check."),
                        describeAddresses(suspects.stream().map(NodeRow::node).toList())
                                + describeCause(first)
                                + (first.isDown()
                                        ? "The node accepts connections again."
                                        : "Nodes are marked down after "
                                                + fleet.cluster()
                                                        .fleet()
                                                        .options()
                                                        .checks()
                                                        .bad() + " consecutive failures."),
                        first.traffic().since(),
                        ""));
    }

    private static Optional<Headline> errorRateHeadline(FleetSnapshot fleet) {
        List<NodeRow> failing = rowsWithoutFault(fleet, NodeRow::hasHighErrorRate);
        return failing.stream()
                .findFirst()
                .map(first -> new Headline(
                        Level.WARNING,
                        "errors",
                        describeNodes(failing, "has recent errors.", "have recent errors."),
                        Formatting.percent(Math.min(
                                        1,
                                        first.traffic().errorRate()
                                                / first.traffic().rate())) + " of the commands on "
                                + shortId(first.node()) + " failed in the last " + NodeHistory.WINDOW_SECONDS
                                + " s. If this continues, run INFO errorstats on that node, at "
                                + shortAddress(first.node()) + ".",
                        null,
                        ""));
    }

    private static Optional<Headline> hotKeyHeadline(FleetSnapshot fleet) {
        return fleet.busiestKeys().stream()
                .filter(key ->
                        fleet.health().readableShare() == 1) // an unreadable key also drops out of the near cache
                .filter(key -> key.load().hotDuration() != null && !key.cached())
                .findFirst()
                .map(key -> new Headline(
                        Level.WARNING,
                        "hot",
                        "A hot key causes " + Formatting.percent(key.load().shareOfNodeLoad()) + " of "
                                + Formatting.truncate(
                                        Formatting.escape(key.load().node()), MAX_ID_LENGTH) + "’s load.",
                        key.load().remedy() == KeyLoad.Remedy.NEAR_CACHE
                                ? "Changing weights will not help. The key is mostly read: use the near cache."
                                : "Changing weights will not help. Split the key into several keys in your"
                                        + " application.",
                        Instant.now().minus(Objects.requireNonNull(key.load().hotDuration())),
                        ""));
    }

    private static Headline healthyHeadline(FleetSnapshot fleet) {
        int nodes = fleet.table().active().size();
        int replicas = fleet.table().revision().storedReplicas();

        return new Headline(
                Level.WELL,
                "well",
                "All is well.",
                (nodes == 1 ? "The only node is up" : "All " + Formatting.count(nodes) + " nodes are up")
                        + (replicas > 1 ? ", and each key has " + replicas + " copies in sync." : "."),
                null,
                "");
    }
}
