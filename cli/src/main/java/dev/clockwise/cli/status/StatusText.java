package dev.clockwise.cli.status;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.server.admin.status.CommandTarget;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.HealthReport;
import dev.clockwise.server.admin.status.MoveStatus;
import dev.clockwise.server.admin.status.NodeReport;
import dev.clockwise.server.admin.status.VersionReport;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Renders the status of fleets as text. */
final class StatusText {

    private static final String NONE = "-";
    private static final int MAX_PROBLEMS = 20;
    private static final int MAX_PREFIXES = 20;

    private final Terminal terminal;
    private final Set<String> clusterNames = new HashSet<>();

    StatusText(Terminal terminal) {
        this.terminal = terminal;
    }

    void print(FleetReport report, List<FleetReport> all) {
        FleetStatus cluster = report.status();
        if (!clusterNames.isEmpty()) {
            terminal.println();
        }
        clusterNames.add(cluster.cluster());
        HealthReport health = cluster.health();

        String title = report.state(all).toUpperCase(Locale.ROOT) + ": " + report.title(all);
        terminal.println(report.state(all).equals("healthy") ? Styled.bold(title) : Styled.boldWarning(title));
        terminal.println(cluster.cluster() + " (" + cluster.backend() + ", version "
                + cluster.version() + ") at " + report.adminUrl() + ": "
                + FleetStatus.describeShare(health.readableShare())
                + " readable, "
                + FleetStatus.describeShare(health.writableShare()) + " writable (" + health.method() + ")");
        printPlacement(cluster);
        HealthReport.Unsharded unsharded = health.unsharded();
        if (unsharded != null) {
            terminal.println("Shares cover only the sharded keys. The unsharded keys of " + unsharded.node() + " are "
                    + (unsharded.writable() ? "available." : unsharded.readable() ? "read-only." : "unavailable."));
        }
        terminal.println();
        printNodes(cluster);
        printProblems(health.problems());
        RejectionText.print(terminal, cluster);
        RehearsalText.print(terminal, cluster);
        terminal.println();
        List<String> routers =
                cluster.routers().stream().map(StatusText::describeRouter).toList();
        terminal.println("routers: "
                + (routers.isEmpty()
                        ? "unknown, because no node reports a connected router"
                        : String.join(", ", routers)));
        printMove(cluster);
        cluster.refills()
                .forEach(resync -> terminal.println(
                        "resync of " + resync.node() + ": " + progress(resync.done(), resync.total()) + " keys"));
    }

    private void printMove(FleetStatus cluster) {
        MoveStatus move = cluster.move();
        VersionReport lastMove = cluster.lastMove();
        if (move != null) {
            boolean hasProgress = move.done() > 0 || move.total() > 0;
            terminal.println("move: " + move.state() + ", step " + move.step()
                    + (hasProgress
                            ? ", " + progress(move.done(), move.total()) + (cluster.isCluster() ? " slots" : " keys")
                            : ""));
        } else if (lastMove != null) {
            terminal.println("last move: " + lastMove.outcome()
                    + (lastMove.when() == null ? "" : " at " + lastMove.when().truncatedTo(ChronoUnit.SECONDS))
                    + " (version " + lastMove.version() + ")");
        }
    }

    private void printPlacement(FleetStatus cluster) {
        terminal.println("placement: " + cluster.placement()
                + (cluster.hashTag() == null ? "" : ", hash tag " + cluster.hashTag()) + ", "
                + Formatting.plural(cluster.databases(), "database"));
        ShardingJson sharding = cluster.sharding();
        if (sharding != null) {
            List<String> prefixes = ShardingJson.parsePrefixes(sharding.shardPrefixes(), sharding.shardPrefixesHex())
                    .map(ShardingFormat::quoted)
                    .toList();
            terminal.println(
                    "shard prefixes: " + (prefixes.isEmpty() ? "none" : Formatting.list(prefixes, MAX_PREFIXES))
                            + (sharding.followTags() ? "; keys follow their hash tags" : ""));
        }
    }

    private void printNodes(FleetStatus cluster) {
        String unshardedNode = cluster.health().unsharded() == null
                ? null
                : cluster.health().unsharded().node();
        MoveStatus move = cluster.move();
        List<MoveStatus.JoiningNode> joining = move == null ? List.of() : move.joining();
        List<String> leaving = move == null ? List.of() : move.leaving();
        TextTable table = new TextTable("NODE", "STATE", "ZONE", ">SHARE", ">KEYS", ">MEMORY", "ADDRESS");
        for (NodeReport node : cluster.nodes()) {
            if (node.state().equals("drained")
                    && joining.stream().anyMatch(other -> other.id().equals(node.id()))) {
                continue;
            }
            String noCount = node.countedUnder() == null ? NONE : "see " + node.countedUnder();
            table.addRow(
                    node.id(),
                    node.state().equals("flushed")
                            ? "restarted or flushed"
                            : node.state()
                                    + (node.sync() == null ? "" : ", " + node.sync())
                                    + (leaving.contains(node.id()) ? ", leaving" : ""),
                    textOrNone(node.zone()),
                    FleetStatus.describeShare(node.share()) + (node.id().equals(unshardedNode) ? " + unsharded" : ""),
                    node.keys() == null ? noCount : Formatting.count(node.keys()),
                    bytes(node.usedBytes()) + (node.maxBytes() == null ? "" : " of " + bytes(node.maxBytes())),
                    textOrNone(node.address()) + (node.primary() == null ? "" : " (primary " + node.primary() + ")"));
        }
        joining.forEach(node -> table.addRow(
                node.id(), "joining", textOrNone(node.zone()), NONE, NONE, NONE, textOrNone(node.address())));
        table.print(terminal);
    }

    private void printProblems(List<HealthReport.Problem> problems) {
        if (!problems.isEmpty()) {
            terminal.println();
            TextTable table = new TextTable("CAUSE", "NODE", ">UNREADABLE", ">UNWRITABLE", "DETAIL");
            Map<String, String> references = new HashMap<>();
            problems.stream()
                    .limit(MAX_PROBLEMS)
                    .forEach(problem -> table.addRow(
                            problem.cause(),
                            textOrNone(problem.node()),
                            FleetStatus.describeShare(problem.unreadableShare()),
                            FleetStatus.describeShare(problem.unwritableShare()),
                            Objects.requireNonNullElse(
                                    references.putIfAbsent(problem.detail(), "same as " + textOrNone(problem.node())),
                                    problem.detail())));
            table.addNote(
                            problems.size() > MAX_PROBLEMS
                                    ? "use --json to list all " + problems.size() + " problems"
                                    : "")
                    .print(terminal);
        }
    }

    /** Prints the advice below the reports, if there are any. Names its fleet if the reports have several names. */
    void printAdvice(List<Advice> advice) {
        if (clusterNames.isEmpty()) {
            return;
        }
        for (Advice item : advice) {
            String prefix = clusterNames.size() > 1 && !item.cluster().isEmpty() ? item.cluster() + ": " : "";
            terminal.println();
            terminal.println(Styled.bold(prefix + item.title()), " " + item.text());
            if (!item.command().isEmpty()) {
                terminal.println("next: " + item.command());
            }
            if (item.command().contains(CommandTarget.LOGIN_PLACEHOLDER)) {
                terminal.println(
                        "      Replace USER:PASSWORD, unless you run this as the router's user on its machine.");
            }
        }
    }

    private static String describeRouter(FleetStatus.Router router) {
        return router.name() + " at " + router.host()
                + (router.version() == null ? "" : " (version " + router.version() + ")")
                + ("silent".equals(router.state()) ? " (silent)" : "");
    }

    private static String progress(long done, long total) {
        return Formatting.count(done) + (total > 0 ? " of about " + Formatting.count(total) : "");
    }

    private static String bytes(@Nullable Long bytes) {
        return bytes == null ? NONE : Formatting.bytes(bytes);
    }

    private static String textOrNone(@Nullable String text) {
        return Objects.requireNonNullElse(text, NONE);
    }
}
