package dev.clockwise.cli.move;

import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.EndSignal;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.cluster.Cluster;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.router.node.NodeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** {@code clockwise move} where the topology is a Redis Cluster. For one use. */
final class ClusterMove {
    /** The options that a move of a cluster shares with other moves. */
    record Settings(
            Throttle throttle,
            UnaryOperator<NodeOptions> nodes,
            boolean allKeys,
            boolean yes,
            boolean force,
            boolean json) {}

    private final Terminal terminal;
    private final TopologyName origin;
    private final Settings settings;
    private final Path file;
    private final MoveProgress progress;
    private final ClusterReport report;

    ClusterMove(Terminal terminal, TopologyName origin, Settings settings) {
        this.terminal = terminal;
        this.origin = origin;
        this.settings = settings;
        file = ClusterRecord.file(origin);
        progress = new MoveProgress(terminal, List.of());
        report = new ClusterReport(terminal, origin, settings.json(), progress);
    }

    /** Gives the exit code. */
    int run(GoalOptions options, CommandSpec verb) {
        ClusterOptions.refuseOtherChanges(verb);
        ClusterOptions.refuse(verb, "a cluster has replicas of its own: add one with CLUSTER REPLICATE", "--replicas");
        ClusterOptions.refuse(verb, "no router holds commands: leave it out", "--patience");
        ClusterOptions.refuse(verb, "this move does not wait for disks: leave it out", "--no-save");
        if (!settings.throttle().delay().equals(Throttle.DEFAULT.delay())) {
            throw new Fault(
                    "--throttle in ms does not go with cluster://, because the servers move whole keys: write 5000keys/s or 20MB/s; nothing was changed");
        }
        WeightChange change = options.ofCluster();
        Optional<ClusterRecord> last = ClusterRecord.read(file);
        return Cluster.visit(origin.withSecrets(), settings.nodes(), cluster -> {
            last.map(ClusterRecord::goal)
                    .filter(goal -> options.cancels()
                            || options.reverses()
                            || goal.words().equals(change.words()))
                    .ifPresent(goal -> cluster.alsoAsk(goal.replicas().keySet()));
            if (options.cancels()) {
                ClusterMover mover =
                        ClusterMover.cancelling(last.map(ClusterRecord::goal).orElse(null), cluster, report);
                mover.claim(cluster.readSettled(List.of()), settings.force());
                return run(mover, null, last.isPresent(), ClusterMover.End.CANCELLED);
            }
            return move(cluster, options.reverses() ? null : change, last);
        });
    }

    /** Without a change it reverses the last move. */
    @SuppressWarnings("try") // the reporter works by itself meanwhile
    private int move(Cluster cluster, @Nullable WeightChange change, Optional<ClusterRecord> last) {
        List<String> named = change != null
                ? change.servers()
                : last.map(known -> known.goal().servers()).orElse(List.of());
        ClusterSnapshot now = read(cluster, named);
        Optional<ClusterRecord> fitting = last.filter(known -> known.goal().fits(now));
        String words = change == null ? SlotGoal.REVERSE : change.words();
        Optional<SlotGoal> begun = fitting.filter(known -> !known.done())
                .map(ClusterRecord::goal)
                .filter(known -> known.words().equals(words));
        if (change == null && fitting.isEmpty()) {
            throw new Fault((last.isEmpty()
                            ? file.toAbsolutePath().getParent() + " has no move of " + origin + " to reverse"
                            : "the slots have changed since the last move, and --reverse would undo that too")
                    + ": name the change that you want; nothing was changed");
        }
        SlotGoal goal = begun.orElseGet(
                () -> change == null ? fitting.orElseThrow().goal().reversed(now) : SlotGoal.of(change, now));
        ClusterSnapshot full = named.containsAll(goal.servers()) ? now : read(cluster, goal.servers());
        report.plan(goal, full);
        boolean changes = !(goal.transfers(full).isEmpty()
                && goal.joining(full).isEmpty()
                && goal.leaving(full).isEmpty());
        long bytesPerKey = 0;
        if (changes || !full.open().isEmpty()) {
            SlotPreflight preflight = Phase.of(
                    terminal, "checking the servers", () -> SlotPreflight.of(cluster, full, goal, settings.allKeys()));
            report.preflight(preflight);
            if (!accepts(preflight)) {
                return Exit.FOUND;
            }
            bytesPerKey = preflight.bytes() / Math.max(1, preflight.keys());
        }
        ClusterMover mover = ClusterMover.towards(goal, cluster, settings.throttle(), bytesPerKey, report);
        mover.claim(full, settings.force());
        if (!goal.fits(read(cluster, goal.servers()))) {
            throw new Fault(
                    "the slots have changed since this plan was made: run the command again; nothing was changed");
        }
        boolean recorded = changes || begun.isPresent();
        if (recorded) {
            try {
                new ClusterRecord(goal, false).write(file);
            } catch (IOException e) {
                throw new Fault(
                        file + " cannot be written (" + e
                                + "): name another folder in CLOCKWISE_STATE; nothing was changed",
                        e);
            }
        }
        try (MoveReporter reporter = report.reportAt(full, settings.nodes())) {
            return run(mover, recorded ? goal : null, recorded, ClusterMover.End.MOVED);
        }
    }

    private ClusterSnapshot read(Cluster cluster, List<String> named) {
        ClusterSnapshot now = Phase.of(terminal, "reading the cluster", () -> cluster.readSettled(named));
        if (!now.problems().isEmpty()) {
            throw new Fault(
                    now.problems().get(0) + ": wait for a failover, or see clockwise check; nothing was changed");
        }
        return now;
    }

    private boolean accepts(SlotPreflight preflight) {
        if (preflight.has(Finding.Level.REFUSED)) {
            report.end("refused", null);
            throw new Fault("the checks refuse this move ("
                    + preflight.findings().get(0).name() + "): see docs/cluster-moves.md; nothing was changed");
        }
        boolean risky = preflight.has(Finding.Level.RISK) && !settings.force();
        boolean asks = terminal.typed() && !settings.json();
        if (!risky && (settings.yes() || (asks && terminal.confirms("Move the slots now?")))) {
            return true;
        }
        report.end("declined", null);
        terminal.warn(MoveText.notMoved(risky, asks));
        return false;
    }

    /** The end is reported before the signal is closed, because after Ctrl-C the process ends there. */
    @SuppressWarnings("try") // the signal is only to be caught meanwhile
    private int run(ClusterMover mover, @Nullable SlotGoal recorded, boolean reversible, ClusterMover.End wanted) {
        try (EndSignal signal = new EndSignal(mover::stop)) {
            ClusterMover.Result result;
            try (progress) {
                result = mover.run();
            }
            if (recorded != null && result.end() == ClusterMover.End.MOVED) {
                try {
                    new ClusterRecord(recorded, true).write(file);
                } catch (IOException e) {
                    terminal.warn("warning: the end of the move could not be noted in " + file + " (" + e + ")");
                }
            }
            report.result(result, reversible);
            return result.end() == wanted
                    ? Exit.FINE
                    : result.end() == ClusterMover.End.FAILED ? Exit.FAULT : Exit.FOUND;
        }
    }
}
