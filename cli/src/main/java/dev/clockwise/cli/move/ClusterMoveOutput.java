package dev.clockwise.cli.move;

import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.plan.SlotRanges;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.MissedMember;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints the plan, progress and result of a Redis Cluster slot move, either as text while it runs or as one JSON
 * document at the end.
 */
final class ClusterMoveOutput implements ClusterMover.Listener {
    private static final int MAX_BIG_KEYS = 10;

    private final Terminal terminal;
    private final TopologyLocation location;
    private final NodeCredentialOptions credentials;
    private final boolean json;
    private final MoveProgress progress;

    private List<SlotTransfer> transfers = List.of();
    private List<String> joining = List.of();
    private List<String> leaving = List.of();
    private @Nullable SlotPreflight preflight;
    private Consumer<MoveReport> progressPublisher = report -> {};
    private long lastUpdateNanos;

    ClusterMoveOutput(
            Terminal terminal,
            TopologyLocation location,
            NodeCredentialOptions credentials,
            boolean json,
            MoveProgress progress) {
        this.terminal = terminal;
        this.location = location;
        this.credentials = credentials;
        this.json = json;
        this.progress = progress;
        lastUpdateNanos = terminal.clock().getAsLong();
    }

    void printPlan(SlotGoal goal, ClusterSnapshot snapshot) {
        transfers = goal.transfers(snapshot);
        joining = goal.joining(snapshot);
        leaving = goal.leaving(snapshot);
        printText(() -> {
            SlotRanges.print(transfers, terminal);
            joining.forEach(server -> terminal.println(server + " joins the cluster."));
            goal.leavers()
                    .forEach(server -> terminal.println(
                            server + (leaving.contains(server) ? " leaves the cluster." : " is not in the cluster.")));
        });
    }

    void printPreflight(SlotPreflight checks) {
        preflight = checks;
        printText(() -> {
            if (!checks.hasFinding(PreflightFinding.Level.REFUSED)) {
                terminal.println(
                        Styled.bold("To move: " + Formatting.plural(checks.keys(), "key")),
                        ", about " + Formatting.bytes(checks.bytes()) + " of memory.");
                printBigKeys(checks);
            }
            checks.findings()
                    .forEach(finding -> terminal.println(
                            Styled.boldWarning(MoveText.levelName(finding) + " (" + finding.name() + "): "),
                            finding.text()));
            terminal.println();
        });
    }

    private void printBigKeys(SlotPreflight checks) {
        if (!checks.bigKeys().isEmpty()) {
            TextTable table = new TextTable("BIG KEY", "TYPE", ">MEMORY");
            checks.bigKeys().stream()
                    .limit(MAX_BIG_KEYS)
                    .forEach(bigKey -> table.addRow(bigKey.name(), bigKey.type(), Formatting.bytes(bigKey.bytes())));
            terminal.println();
            table.addNote(MoveText.omittedRowsNote(checks.bigKeys()))
                    .addNote(
                            "Each key is migrated in one piece. With MIGRATE, this blocks all clients of both servers.")
                    .print(terminal);
        }
        if (!checks.exact()) {
            terminal.println("Sampling can miss big keys: use --all-keys to scan every key.");
        }
    }

    /** Publishes progress to the routers' web pages until the returned reporter is closed. */
    MoveReporter startReporter(ClusterSnapshot snapshot, UnaryOperator<NodeOptions> options) {
        ClusterAddress address = ClusterAddress.parse(location.withSecrets());
        MoveReporter reporter = new MoveReporter(
                Stream.concat(snapshot.owners().stream(), joining.stream())
                        .distinct()
                        .map(address::node)
                        .toList(),
                address.withTls(options.apply(NodeOptions.of("clockwise"))));
        progressPublisher = reporter::publish;
        return reporter;
    }

    @Override
    public void onProgress(int slots, long keys) {
        int totalSlots = Math.max(slots, SlotTransfer.count(transfers));
        progressPublisher.accept(new MoveReport(
                "copy",
                slots,
                totalSlots,
                transfers.stream()
                        .map(transfer -> new MoveReport.SlotFlow(
                                transfer.source(),
                                transfer.target(),
                                transfer.slots().size()))
                        .toList()));
        long now = terminal.clock().getAsLong();
        if (now - lastUpdateNanos > TimeUnit.MILLISECONDS.toNanos(200)) {
            lastUpdateNanos = now;
            progress.updateStatus(Formatting.count(slots) + " of " + Formatting.plural(totalSlots, "slot") + ", "
                    + Formatting.plural(keys, "key"));
        }
    }

    @Override
    public void onNotice(String line) {
        progress.printLine(line);
    }

    /** Prints the result. {@code reversible} is true if the move was recorded for {@code --reverse}. */
    void printResult(ClusterMover.Result result, boolean reversible) {
        printJson(result.status().name().toLowerCase(Locale.ROOT), result);
        printSummary(result, reversible);
        result.missedMembers().forEach(this::warnAbout);
    }

    private void warnAbout(MissedMember member) {
        terminal.warn("warning: " + member.server() + " (node " + member.id()
                + ") did not respond, and has missed the removal of a node: when it returns, send it these commands"
                + " (see docs/reference/redis-cluster.md#members-that-miss-a-removal)");
        member.commands().forEach(command -> terminal.printErr("  " + command));
    }

    private void printSummary(ClusterMover.Result result, boolean reversible) {
        String moved = "Moved " + Formatting.plural(result.slots(), "slot") + " and "
                + Formatting.plural(result.keys(), "key") + " in " + Durations.describe(result.duration()) + ".";
        if (result.problem() != null) {
            terminal.printErr("clockwise move: " + result.problem()
                    + "; slots already moved stay moved, and one may be partly migrated: fix the cause and"
                    + " rerun the same command");
            return;
        }
        printText(() -> {
            if (result.status() == ClusterMover.Status.CANCELLED) {
                terminal.println(
                        Styled.bold("No move is in progress, and no slot is migrating."),
                        " Slots already moved stay with their new owners.");
                if (!transfers.isEmpty()) {
                    terminal.println(moved + " The move is unfinished: rerun the same command to resume.");
                }
            } else {
                terminal.println(
                        Styled.bold(reversible || result.slots() > 0 ? moved : "Nothing to move."),
                        result.missedMembers().isEmpty()
                                ? " All nodes agree on the slot owners."
                                : " The nodes that responded agree on the slot owners.");
            }
            if (reversible) {
                terminal.println("To undo: " + MoveCommandLine.of(location, credentials, SlotGoal.REVERSE));
            }
        });
    }

    /** Prints the JSON document if {@code --json} was given. */
    void printJson(String status, ClusterMover.@Nullable Result result) {
        if (json) {
            MoveJson document = new MoveJson(
                    location.toString(),
                    status,
                    new SlotMoveJson.Plan(SlotRanges.toJson(transfers), joining, leaving),
                    preflight == null ? null : SlotMoveJson.PreflightJson.of(preflight),
                    result == null ? null : SlotMoveJson.Outcome.of(result));
            terminal.printIgnoringBrokenPipe(() -> Json.write(terminal.out(), document));
        }
    }

    private void printText(Runnable printing) {
        if (!json) {
            terminal.printIgnoringBrokenPipe(printing);
        }
    }
}
