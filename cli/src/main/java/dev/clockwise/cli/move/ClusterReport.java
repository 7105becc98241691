package dev.clockwise.cli.move;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.SlotRanges;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells what a move of slots will do, how it goes on, and how it has ended: as text at once, or as JSON at the end. */
final class ClusterReport implements ClusterMover.Listener {
    private static final int LISTED = 10;

    private final Terminal terminal;
    private final TopologyName origin;
    private final boolean json;
    private final MoveProgress progress;

    private List<SlotTransfer> transfers = List.of();
    private List<String> joining = List.of();
    private List<String> leaving = List.of();
    private @Nullable SlotPreflight preflight;
    private Consumer<MoveReport> watcher = report -> {};
    private long shownAt;

    ClusterReport(Terminal terminal, TopologyName origin, boolean json, MoveProgress progress) {
        this.terminal = terminal;
        this.origin = origin;
        this.json = json;
        this.progress = progress;
        shownAt = terminal.clock().getAsLong();
    }

    void plan(SlotGoal goal, ClusterSnapshot now) {
        transfers = goal.transfers(now);
        joining = goal.joining(now);
        leaving = goal.leaving(now);
        show(() -> {
            SlotRanges.print(transfers, terminal);
            joining.forEach(server -> terminal.line(server + " joins the cluster."));
            goal.leavers()
                    .forEach(server -> terminal.line(
                            server + (leaving.contains(server) ? " leaves the cluster." : " is not in the cluster.")));
        });
    }

    void preflight(SlotPreflight found) {
        preflight = found;
        show(() -> {
            if (!found.has(Finding.Level.REFUSED)) {
                terminal.line(
                        Styled.bold("To move: " + Wording.plural(found.keys(), "key")),
                        ", about " + Wording.bytes(found.bytes()) + " of memory.");
                bigKeys(found);
            }
            found.findings()
                    .forEach(finding -> terminal.line(
                            Styled.boldWarning(MoveText.level(finding) + " (" + finding.name() + "): "),
                            finding.text()));
            terminal.line();
        });
    }

    private void bigKeys(SlotPreflight found) {
        if (!found.bigKeys().isEmpty()) {
            Table table = new Table("BIG KEY", "TYPE", ">MEMORY");
            found.bigKeys().stream()
                    .limit(LISTED)
                    .forEach(big -> table.row(big.name(), big.type(), Wording.bytes(big.bytes())));
            terminal.line();
            table.note(MoveText.more(found.bigKeys()))
                    .note("A key moves whole. With MIGRATE, all clients of both servers wait for it.")
                    .print(terminal);
        }
        if (!found.sawAll()) {
            terminal.line("A sample can miss a big key: --all-keys looks at every key.");
        }
    }

    /** Lets the pages of routers show the progress too, until the result is closed. */
    MoveReporter reportAt(ClusterSnapshot now, UnaryOperator<NodeOptions> options) {
        ClusterAddress address = ClusterAddress.parse(origin.withSecrets());
        MoveReporter reporter = new MoveReporter(
                Stream.concat(now.owners().stream(), joining.stream())
                        .distinct()
                        .map(address::node)
                        .toList(),
                address.secured(options.apply(NodeOptions.of("clockwise"))));
        watcher = reporter::show;
        return reporter;
    }

    @Override
    public void moved(int slots, long keys) {
        int all = Math.max(slots, SlotTransfer.count(transfers));
        watcher.accept(new MoveReport(
                "copy",
                slots,
                all,
                transfers.stream()
                        .map(each -> new MoveReport.Slots(
                                each.source(), each.target(), each.slots().size()))
                        .toList()));
        long now = terminal.clock().getAsLong();
        if (now - shownAt > TimeUnit.MILLISECONDS.toNanos(200)) {
            shownAt = now;
            progress.figures(
                    Wording.count(slots) + " of " + Wording.plural(all, "slot") + ", " + Wording.plural(keys, "key"));
        }
    }

    @Override
    public void note(String line) {
        progress.line(line);
    }

    /** {@code reversible} tells whether the move is on record. */
    void result(ClusterMover.Result result, boolean reversible) {
        end(result.end().name().toLowerCase(Locale.ROOT), result);
        String moved = "Moved " + Wording.plural(result.slots(), "slot") + " and "
                + Wording.plural(result.keys(), "key") + " in " + MoveText.time(result.took()) + ".";
        if (result.problem() != null) {
            terminal.report(
                    "clockwise move: " + result.problem()
                            + "; what has moved stays, and a slot may be open: remove the cause, and run the same command again");
            return;
        }
        show(() -> {
            if (result.end() == ClusterMover.End.CANCELLED) {
                terminal.line(
                        Styled.bold("No move is under way, and no slot is open."),
                        " Slots that have moved stay at their new owners.");
                if (!transfers.isEmpty()) {
                    terminal.line(moved + " The move is unfinished: run the same command again to go on.");
                }
            } else {
                terminal.line(
                        Styled.bold(reversible || result.slots() > 0 ? moved : "Nothing to move."),
                        " All nodes agree.");
            }
            if (reversible) {
                terminal.line("To go back: " + MoveText.command(origin, SlotGoal.REVERSE));
            }
        });
    }

    /** Prints the JSON document, if one is wanted. */
    void end(String end, ClusterMover.@Nullable Result result) {
        if (json) {
            terminal.printEvenUnread(() -> Json.write(terminal.out(), out -> {
                out.text("name", origin.toString()).text("end", end);
                out.object("plan", () -> {
                    SlotRanges.write(transfers, out);
                    out.array("joining", joining, out::text).array("leaving", leaving, out::text);
                });
                out.objectOrNull("preflight", preflight, part -> write(part, out));
                out.objectOrNull("outcome", result, part -> write(part, out));
            }));
        }
    }

    private static void write(SlotPreflight found, Json out) {
        out.number("keys", found.keys()).number("bytes", found.bytes()).flag("sawAll", found.sawAll());
        out.objects(
                "bigKeys",
                found.bigKeys(),
                big -> out.key(big.key(), 0, big.key().length)
                        .text("type", big.type())
                        .number("bytes", big.bytes()));
        MoveJson.writeFindings(found.findings(), out);
    }

    private static void write(ClusterMover.Result result, Json out) {
        out.text("problem", result.problem())
                .number("slots", result.slots())
                .number("keys", result.keys())
                .number("tookMillis", result.took().toMillis());
    }

    private void show(Runnable printing) {
        if (!json) {
            terminal.printEvenUnread(printing);
        }
    }
}
