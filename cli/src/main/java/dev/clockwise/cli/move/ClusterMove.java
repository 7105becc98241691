package dev.clockwise.cli.move;

import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.Confirmation;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.RecordedCommand;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.cluster.ClusterClient;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotMovePlanner;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.server.document.StateDirectory;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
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

    private final MoveProgress progress;
    private final ClusterMoveOutput output;

    ClusterMove(
            Terminal terminal, TopologyLocation location, Settings settings, @Nullable Consumer<String> uriPublisher) {
        this.terminal = terminal;
        this.location = location;
        this.settings = settings;
        this.uriPublisher = uriPublisher == null
                ? null
                : uriPublisher.andThen(uri -> terminal.warn("the seeds in " + location + " are now "
                        + String.join(",", ClusterAddress.parse(uri).seeds())));
        progress = new MoveProgress(terminal, List.of(), 0);
        output = new ClusterMoveOutput(terminal, location, settings.credentials(), settings.json(), progress);
    }

    /** Returns an action that replaces the cluster URI in a document, and fails if someone else has changed it. */
    static Consumer<String> uriPublisher(TopologyPublisher publisher, TopologySource source, CommandSpec command) {
        AtomicReference<Revision> expected = new AtomicReference<>(source.current());
        return uri -> {
            Revision before = Objects.requireNonNull(expected.get());
            Revision next = before.then(
                    before.topology().with(before.topology().nodes().get(0).withAddress(uri)));
            publisher.publish(before, next, RecordedCommand.of(command), message -> {});
            expected.set(next);
        };
    }

    /** Runs the move and returns the exit code. */
    int run(MoveTargetOptions options, CommandSpec command) {
        ClusterOptions.rejectUnsupportedChanges(command);
        ClusterOptions.reject(
                command, "Redis Cluster manages its own replicas: add one with CLUSTER REPLICATE", "--replicas");
        ClusterOptions.reject(
                command, "routers do not pause requests during a slot move: omit it", "--patience", "--max-pause");
        ClusterOptions.reject(command, "a slot move does not wait for data to be saved to disk: omit it", "--no-save");
        if (!settings.throttle().delay().equals(Throttle.DEFAULT.delay())) {
            throw new CliException("--throttle in ms is not supported with cluster://, because the servers migrate"
                    + " whole keys: use a rate such as 5000keys/s or 20MB/s; nothing was changed");
        }
        WeightChange change = options.isReverse() ? null : options.clusterChange();
        String uri = location.withSecrets();
        return ClusterClient.withCluster(uri, settings.credentials()::applyTo, cluster -> {
            SlotMovePlanner planner = new SlotMovePlanner(cluster, uri, StateDirectory.path(), uriPublisher);
            if (options.isCancel()) {
                ClusterMover mover = planner.cancel(settings.force(), output);
                return run(mover, () -> {}, planner.lastGoal().isPresent(), ClusterMover.Status.CANCELLED);
            }
            return move(cluster, planner, change);
        });
    }

    /** Plans and runs the change, or reverses the last move if {@code change} is null. */
    @SuppressWarnings("try") // the reporter runs in the background while open
    private int move(ClusterClient cluster, SlotMovePlanner planner, @Nullable WeightChange change) {
        SlotMovePlanner.Plan plan = BusyIndicator.run(terminal, "reading the cluster", () -> planner.plan(change));
        output.printPlan(plan.goal(), plan.snapshot());
        if (uriPublisher == null && !plan.missingSeeds().isEmpty()) {
            terminal.warn(
                    "warning: no seed of " + location + " remains a member, so a router that restarts with this URI"
                            + " will not find the cluster: add " + String.join(",", plan.missingSeeds())
                            + " to the routers' seeds, or pass their topology document with -t, which updates them");
        }
        long bytesPerKey = 0;
        if (plan.needsPreflight()) {
            Function<ClusterSnapshot, SlotPreflight> check = snapshot -> BusyIndicator.run(
                    terminal,
                    "checking the servers",
                    () -> SlotPreflight.of(cluster, snapshot, plan.goal(), settings.allKeys()));
            SlotPreflight preflight = check.apply(plan.snapshot());
            output.printPreflight(preflight);
            Confirmation confirmation = new Confirmation(terminal, settings.yes(), settings.json());
            Review review = new Review(
                    preflight::findings,
                    () -> confirmation.ask("Move the slots now?"),
                    () -> check.apply(planner.requireUnchanged(plan)).findings());
            Review.Verdict verdict = ChangePipeline.decide(review, settings.force());
            if (verdict != Review.Verdict.APPROVED) {
                output.printJson(verdict == Review.Verdict.REFUSED ? "refused" : "declined", null);
                new MoveText(terminal).reportNotMoved(verdict, preflight.findings(), confirmation, "");
                return ExitCodes.PROBLEM_FOUND;
            }
            bytesPerKey = preflight.bytes() / Math.max(1, preflight.keys());
        }
        ClusterMover mover = ClusterMover.forGoal(plan.goal(), cluster, settings.throttle(), bytesPerKey, output);
        planner.begin(plan, mover, settings.force());
        try (MoveReporter reporter = output.startReporter(plan.snapshot(), settings.credentials()::applyTo)) {
            return run(mover, () -> planner.complete(plan), plan.isRecorded(), ClusterMover.Status.MOVED);
        }
    }

    /**
     * Runs the mover and prints the result. Printing happens while the signal handler is still open, because after
     * Ctrl-C the JVM exits as soon as the handler is closed.
     */
    @SuppressWarnings("try") // the signal handler only needs to stay open
    private int run(ClusterMover mover, Runnable onMoved, boolean reversible, ClusterMover.Status expectedStatus) {
        try (ShutdownSignal signal = new ShutdownSignal(mover::stop)) {
            ClusterMover.Result result;
            try (progress) {
                result = mover.run();
            }
            if (result.status() == ClusterMover.Status.MOVED) {
                try {
                    onMoved.run();
                } catch (CliException e) {
                    terminal.warn(
                            "warning: the removed servers are still seeds in " + location + ": " + e.getMessage());
                } catch (MoveException e) {
                    terminal.warn("warning: could not record the completed move: " + e.getMessage());
                }
            }
            output.printResult(result, reversible);
            return result.status() == expectedStatus && result.missedMembers().isEmpty()
                    ? ExitCodes.OK
                    : result.status() == ClusterMover.Status.FAILED ? ExitCodes.ERROR : ExitCodes.PROBLEM_FOUND;
        }
    }
}
