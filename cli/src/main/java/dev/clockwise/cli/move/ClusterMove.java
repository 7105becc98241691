package dev.clockwise.cli.move;

import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.cluster.ClusterClient;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotGoal;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.preflight.PreflightFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Runs {@code clockwise move} against a Redis Cluster. Each instance runs one move. */
final class ClusterMove {
    /** The {@code move} options that also apply to Redis Cluster. */
    record Settings(
            Throttle throttle,
            NodeCredentialOptions credentials,
            boolean allKeys,
            boolean yes,
            boolean force,
            boolean json) {}

    private final Terminal terminal;
    private final TopologyLocation location;
    private final Settings settings;

    /** Replaces the cluster URI in the topology document; null if the URI was given directly. */
    private final @Nullable Consumer<String> uriPublisher;

    private String uri;
    private final MoveProgress progress;
    private final ClusterMoveOutput output;

    ClusterMove(
            Terminal terminal, TopologyLocation location, Settings settings, @Nullable Consumer<String> uriPublisher) {
        this.terminal = terminal;
        this.location = location;
        this.settings = settings;
        this.uriPublisher = uriPublisher;
        uri = location.withSecrets();
        progress = new MoveProgress(terminal, List.of());
        output = new ClusterMoveOutput(terminal, location, settings.credentials(), settings.json(), progress);
    }

    /** Runs the move and returns the exit code. */
    int run(MoveTargetOptions options, CommandSpec command) {
        ClusterOptions.rejectUnsupportedChanges(command);
        ClusterOptions.reject(
                command, "Redis Cluster manages its own replicas: add one with CLUSTER REPLICATE", "--replicas");
        ClusterOptions.reject(command, "routers do not pause requests during a slot move: omit it", "--patience");
        ClusterOptions.reject(command, "a slot move does not wait for data to be saved to disk: omit it", "--no-save");
        if (!settings.throttle().delay().equals(Throttle.DEFAULT.delay())) {
            throw new CliException("--throttle in ms is not supported with cluster://, because the servers migrate"
                    + " whole keys: use a rate such as 5000keys/s or 20MB/s; nothing was changed");
        }
        WeightChange change = options.clusterChange();
        Optional<ClusterMoveRecord> lastMove = ClusterMoveRecord.read(ClusterMoveRecord.file(uri));
        return ClusterClient.withCluster(location.withSecrets(), settings.credentials()::applyTo, cluster -> {
            lastMove.map(ClusterMoveRecord::goal)
                    .filter(goal -> options.isCancel()
                            || options.isReverse()
                            || goal.options().equals(change.toOptions()))
                    .ifPresent(goal -> cluster.addFallbackSeeds(goal.replicas().keySet()));
            if (options.isCancel()) {
                ClusterMover mover = ClusterMover.forCancel(
                        lastMove.map(ClusterMoveRecord::goal).orElse(null), cluster, output);
                mover.acquireLock(cluster.settledSnapshot(List.of()), settings.force());
                return run(mover, null, lastMove.isPresent(), ClusterMover.Status.CANCELLED);
            }
            return move(cluster, options.isReverse() ? null : change, lastMove);
        });
    }

    /** Plans and runs the change, or reverses the last move if {@code change} is null. */
    @SuppressWarnings("try") // the reporter runs in the background while open
    private int move(ClusterClient cluster, @Nullable WeightChange change, Optional<ClusterMoveRecord> lastMove) {
        List<String> extraServers = change != null
                ? change.servers()
                : lastMove.map(previous -> previous.goal().servers()).orElse(List.of());
        ClusterSnapshot snapshot = readSnapshot(cluster, extraServers);
        Optional<ClusterMoveRecord> matchingLastMove =
                lastMove.filter(previous -> previous.goal().matches(snapshot));
        String arguments = change == null ? SlotGoal.REVERSE : change.toOptions();
        Optional<SlotGoal> resumedGoal = matchingLastMove
                .filter(previous -> !previous.done())
                .map(ClusterMoveRecord::goal)
                .filter(previous -> previous.options().equals(arguments));
        if (change == null && matchingLastMove.isEmpty()) {
            throw new CliException((lastMove.isEmpty()
                            ? "no move of " + location + " is recorded in "
                                    + ClusterMoveRecord.file(uri)
                                            .toAbsolutePath()
                                            .getParent() + ", so there is nothing to reverse"
                            : "the slots have changed since the last move, and --reverse would also undo"
                                    + " that change")
                    + ": specify the change explicitly; nothing was changed");
        }
        SlotGoal goal = resumedGoal.orElseGet(() -> change == null
                ? matchingLastMove.orElseThrow().goal().reversed(snapshot)
                : SlotGoal.of(change, snapshot));
        ClusterSnapshot fullSnapshot =
                extraServers.containsAll(goal.servers()) ? snapshot : readSnapshot(cluster, goal.servers());
        output.printPlan(goal, fullSnapshot);
        boolean hasChanges = !(goal.transfers(fullSnapshot).isEmpty()
                && goal.joining(fullSnapshot).isEmpty()
                && goal.leaving(fullSnapshot).isEmpty());
        List<String> missingSeeds = goal.leavers().isEmpty()
                ? List.of()
                : ClusterSeeds.missing(uri, goal, readSnapshot(cluster, ClusterSeeds.of(uri)));
        if (uriPublisher == null && !missingSeeds.isEmpty()) {
            terminal.warn(
                    "warning: no seed of " + location + " remains a member, so a router that restarts with this URI"
                            + " will not find the cluster: add " + String.join(",", missingSeeds)
                            + " to the routers' seeds, or pass their topology document with -t, which updates them");
        }
        long bytesPerKey = 0;
        if (hasChanges || !fullSnapshot.openSlots().isEmpty()) {
            SlotPreflight preflight = BusyIndicator.run(
                    terminal,
                    "checking the servers",
                    () -> SlotPreflight.of(cluster, fullSnapshot, goal, settings.allKeys()));
            output.printPreflight(preflight);
            if (!confirm(preflight)) {
                return ExitCodes.PROBLEM_FOUND;
            }
            bytesPerKey = preflight.bytes() / Math.max(1, preflight.keys());
        }
        ClusterMover mover = ClusterMover.forGoal(goal, cluster, settings.throttle(), bytesPerKey, output);
        mover.acquireLock(fullSnapshot, settings.force());
        if (!goal.matches(readSnapshot(cluster, goal.servers()))) {
            throw new CliException(
                    "the slots have changed since this plan was made: run the command again; nothing was changed");
        }
        boolean shouldRecord = hasChanges || resumedGoal.isPresent();
        if (shouldRecord) {
            try {
                record(new ClusterMoveRecord(goal, false), ClusterSeeds.change(uri, missingSeeds, List.of()));
            } catch (IOException e) {
                throw new CliException(
                        "cannot write " + ClusterMoveRecord.file(uri) + " (" + e
                                + "): set CLOCKWISE_STATE to another directory; nothing was changed",
                        e);
            }
        }
        try (MoveReporter reporter = output.startReporter(fullSnapshot, settings.credentials()::applyTo)) {
            return run(mover, shouldRecord ? goal : null, shouldRecord, ClusterMover.Status.MOVED);
        }
    }

    /** Records the move and publishes the seeds. The seeds identify the record, so it is written for both URIs first. */
    private void record(ClusterMoveRecord move, String nextUri) throws IOException {
        move.write(ClusterMoveRecord.file(uri));
        if (uriPublisher != null && !nextUri.equals(uri)) {
            move.write(ClusterMoveRecord.file(nextUri));
            uriPublisher.accept(nextUri);
            Files.deleteIfExists(ClusterMoveRecord.file(uri));
            uri = nextUri;
            terminal.warn("the seeds in " + location + " are now " + String.join(",", ClusterSeeds.of(uri)));
        }
    }

    private ClusterSnapshot readSnapshot(ClusterClient cluster, List<String> extraServers) {
        ClusterSnapshot snapshot =
                BusyIndicator.run(terminal, "reading the cluster", () -> cluster.settledSnapshot(extraServers));
        if (!snapshot.problems().isEmpty()) {
            throw new CliException(
                    snapshot.problems().get(0) + ": wait for a failover, or run clockwise check; nothing was changed");
        }
        return snapshot;
    }

    private boolean confirm(SlotPreflight preflight) {
        if (preflight.hasFinding(PreflightFinding.Level.REFUSED)) {
            output.printJson("refused", null);
            throw new CliException("a preflight check rejected this move ("
                    + preflight.findings().get(0).name() + "): see docs/reference/findings.md; nothing was changed");
        }
        boolean risky = preflight.hasFinding(PreflightFinding.Level.RISK) && !settings.force();
        boolean interactive = terminal.stdinIsTty() && !settings.json();
        if (!risky && (settings.yes() || (interactive && terminal.confirm("Move the slots now?")))) {
            return true;
        }
        output.printJson("declined", null);
        terminal.warn(MoveText.notMovedMessage(risky, interactive));
        return false;
    }

    /**
     * Runs the mover and prints the result. Printing happens while the signal handler is still open, because after
     * Ctrl-C the JVM exits as soon as the handler is closed.
     */
    @SuppressWarnings("try") // the signal handler only needs to stay open
    private int run(
            ClusterMover mover,
            @Nullable SlotGoal recordedGoal,
            boolean reversible,
            ClusterMover.Status expectedStatus) {
        try (ShutdownSignal signal = new ShutdownSignal(mover::stop)) {
            ClusterMover.Result result;
            try (progress) {
                result = mover.run();
            }
            if (recordedGoal != null && result.status() == ClusterMover.Status.MOVED) {
                try {
                    record(
                            new ClusterMoveRecord(recordedGoal, true),
                            ClusterSeeds.change(uri, List.of(), recordedGoal.leavers()));
                } catch (CliException e) {
                    terminal.warn(
                            "warning: the removed servers are still seeds in " + location + ": " + e.getMessage());
                } catch (IOException e) {
                    terminal.warn("warning: could not record the completed move in " + ClusterMoveRecord.file(uri)
                            + " (" + e + ")");
                }
            }
            output.printResult(result, reversible);
            return result.status() == expectedStatus
                    ? ExitCodes.OK
                    : result.status() == ClusterMover.Status.FAILED ? ExitCodes.ERROR : ExitCodes.PROBLEM_FOUND;
        }
    }
}
