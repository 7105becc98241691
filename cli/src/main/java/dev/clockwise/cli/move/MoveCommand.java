package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.options.Confirmation;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.RecordedCommand;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.up.ProvisioningClient;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.change.Change;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.MoveAssessment;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.change.ServerAccess;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.MovePlan;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.preflight.RehearsalCheck;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code clockwise move}: online resharding. Changes the topology and migrates keys while the routers keep serving
 * requests.
 */
@Command(
        name = "move",
        abbreviateSynopsis = true,
        description = {
            "Reshard a live Redis fleet, migrating keys to their new nodes.",
            "Shows the plan, runs preflight checks and asks for confirmation. It then copies the keys"
                    + " while their current owners keep serving, cuts all routers over together, and deletes the originals.",
            "Ctrl-C stops the move safely. If the process is killed, rerun the same command. In"
                    + " non-interactive use, only the plan and the checks are shown unless you pass --yes."
        },
        footer = {
            "  clockwise move -t topology.yaml --add cache-5 --address cache-5=redis://10.0.0.5:6379",
            "  clockwise move -t zk://zk-1/cache --replace cache-2=redis://10.0.0.9:6379 --throttle 20MB/s",
            "  clockwise move -t cluster://10.0.0.1:6379 --add 10.0.0.5:6379",
            "  clockwise move -t topology.yaml --replicas 2",
            "  clockwise move topology.yaml next.yaml --yes",
            "  clockwise move topology.yaml cluster://10.0.1.1:6379,10.0.1.2:6379",
            "  clockwise move -t topology.yaml --reverse",
            "",
            "Exit codes: 0 if the move completed, even with a warning about leftover keys; 1 if it was"
                    + " not confirmed, was stopped by another process, a target may have lost keys, or a cluster member"
                    + " missed a removal; 2 if it was"
                    + " rejected or failed; 130 after Ctrl-C. See docs/guides/resharding.md, and docs/reference/redis-cluster.md for"
                    + " Redis Cluster."
        })
public final class MoveCommand implements Callable<Integer> {

    private final Terminal terminal;
    private final MoveText text;

    /** The plan for {@code --json}; null until it has been shown. */
    private @Nullable Record planJson;

    private MoveJson.@Nullable PreflightJson preflightJson;

    /** The result of the preflight checks; null if they have not run. */
    private @Nullable Preflight preflight;

    private int exitCode = ExitCodes.PROBLEM_FOUND;

    /** Whether replication is enabled before or after the move. */
    private boolean replicated;

    /** The topologies whose Redis nodes receive progress reports. Routers show these reports on their web page. */
    private List<Topology> progressTopologies = List.of();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private MoveTargetOptions targetOptions = new MoveTargetOptions();

    @Mixin
    private ThrottleOption throttleOption = new ThrottleOption();

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(names = "--all-keys", description = "Scan all keys for big keys before the move (default: scan a sample).")
    private boolean allKeys;

    @Option(
            names = "--patience",
            paramLabel = "SECONDS",
            description = "How long to wait for a slow router while requests are paused at cutover (default 1).")
    private String routerTimeoutSeconds = "1";

    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            description = "Cancel the move if routers hold a key's writes for longer than this, such as 500ms or 5s"
                    + " (default: at least 10 times the estimated pause, plus 3 times --patience).")
    private @Nullable String maxPause;

    @Option(
            names = "--no-save",
            description =
                    "Do not run BGSAVE or wait for copied keys to reach disk. Use this for caches and managed servers.")
    private boolean noSave;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean yes;

    @Option(
            names = "--force",
            description =
                    "Continue even if the preflight checks find a risk, or a router runs another release or must be fenced off."
                            + " With --cancel, also delete leftover keys that were kept as a precaution.")
    private boolean force;

    @Option(names = "--json", description = "Print one JSON document when the move finishes.")
    private boolean json;

    public MoveCommand(Terminal terminal) {
        this.terminal = terminal;
        this.text = new MoveText(terminal);
    }

    @Override
    public Integer call() throws IOException {
        MoveOptions options = MoveOptions.of(RecordedCommand.of(spec))
                .withThrottle(throttleOption.throttle())
                .withNodeOptions(credentials::applyTo)
                .withForce(force)
                .withMaxPause(Optional.ofNullable(maxPause).map(this::parseMaxPause))
                .withWaitForPersistence(!noSave)
                .withRouterTimeout(
                        Duration.ofSeconds(NumericOptions.parseInt("--patience", routerTimeoutSeconds, 1, 10, "1")));
        TopologyLocation location = targetOptions.resolveStore(terminal);
        if (location.isCluster()) {
            return moveSlots(location, options, null);
        }
        location.files().stream().filter(Files::exists).forEach(TopologyPublisher::requireWritable);
        try (TopologySource source = BusyIndicator.run(
                        terminal, "reading the topology", () -> TopologySource.open(location.withSecrets()));
                ProvisioningClient provisioner = new ProvisioningClient()) {
            TopologyLocation resolved = location.resolve(source.current());
            if (resolved.isCluster() && !targetOptions.hasDocuments()) {
                return moveSlots(
                        resolved,
                        options,
                        ClusterMove.uriPublisher(new TopologyPublisher(location, source), source, spec));
            }
            Revision current = source.current();
            replicated = current.replication().isPresent();
            progressTopologies = List.of(current.topology());
            if (targetOptions.isCancel()) {
                Runnable cancel = () -> run(location, source, options, force ? Mover::cancelByForce : Mover::cancel);
                runPipeline(Change.Kind.CANCEL, location, source, current, current, Review.NONE, cancel);
                return exitCode;
            }
            Optional<MoveRecord> unfinished = MovePlan.findUnfinished(
                    source, credentials::applyTo, last -> targetOptions.requests(last, location, source, terminal));
            if (unfinished.isPresent()) {
                resumeCleanup(location, source, options, unfinished.get());
                return exitCode;
            }
            NamedTopology before = new NamedTopology(location.toString(), current);
            NamedTopology target = targetOptions.resolveTarget(location, before, source, terminal);
            TopologyOptions.requireActiveNode(target.topology());
            TopologyPublisher.requireEmbeddedOnlyInFile(location, target.topology());
            Topology after = provisioner.provision(location, target.topology());
            move(location, new MovePlan(source, current, after, targetOptions.setsReplicas()), target, options);
            return exitCode;
        }
    }

    private Review.Verdict runPipeline(
            Change.Kind kind,
            TopologyLocation location,
            TopologySource source,
            Revision current,
            Revision next,
            Review review,
            Runnable work) {
        ServerAccess access = new ServerAccess(ServerAccess.Scope.ALL, credentials::applyTo);
        return new ChangePipeline(access, force, terminal::warn, terminal::printErr)
                .run(
                        Change.of(kind, source, current, next, MoveCommandLine.commands(location, credentials)),
                        review,
                        work);
    }

    private void move(TopologyLocation location, MovePlan plan, NamedTopology target, MoveOptions options) {
        TopologySource source = plan.source();
        Revision current = plan.current();
        progressTopologies = List.of(current.topology(), plan.after());
        replicated = plan.isReplicated();
        Runnable work = () ->
                run(location, source, options, mover -> endRehearsal(plan.run(mover), current.topology(), location));
        if (plan.isCleanupOnly()) {
            runPipeline(Change.Kind.CLEANUP, location, source, current, current, Review.NONE, work);
            return;
        }
        plan.requireSupported(MoveCommandLine.of(location, credentials, "--replicas 1"));
        NamedTopology before = new NamedTopology(location.toString(), current);
        NamedTopology next = new NamedTopology(target.name(), current.then(plan.after()));
        boolean onlyDatabasesChange = MoveText.differOnlyInDatabases(current.topology(), plan.after());
        MoveAssessment assessment = new MoveAssessment(plan, options, allKeys);
        Review review = new Review(
                () -> {
                    showPlan(before, next);
                    printText(() -> text.printDroppedDatabases(current.topology(), plan.after()));
                    List<PreflightFinding> ofDocument = targetOptions.hasDocuments()
                            ? plan.checkDocument(
                                    target.name(), target.revision().version())
                            : List.of();
                    return showPreflight(assessment, ofDocument, onlyDatabasesChange ? null : options.throttle());
                },
                () -> confirmation().ask(onlyDatabasesChange ? "Change the databases now?" : "Move the keys now?"),
                () -> BusyIndicator.run(terminal, "checking the servers", assessment::repeat));
        Review.Verdict verdict =
                runPipeline(Change.Kind.MOVE, location, source, current, next.revision(), review, work);
        if (verdict != Review.Verdict.APPROVED) {
            printJson(location, verdict == Review.Verdict.REFUSED ? "refused" : "declined", null);
            Preflight shown = Objects.requireNonNull(preflight);
            boolean isUnanswered =
                    shown.findings().stream().anyMatch(finding -> finding.name().equals("no-answer"));
            text.reportNotMoved(
                    verdict,
                    shown.findings(),
                    confirmation(),
                    isUnanswered ? adviseOnStoppedNodes(location, before, next, shown.stopped()) : "");
        }
    }

    private Duration parseMaxPause(String value) {
        if (targetOptions.isCancel()) {
            throw new CliException("--max-pause does not apply to --cancel: remove it");
        }
        return Durations.parse(value, Duration.ofMillis(1), Duration.ofMinutes(10))
                .orElseThrow(() -> new CliException("--max-pause must be a duration from 1ms to 10m (was "
                        + Formatting.quoted(value) + "): write a number and a unit, such as 500ms or 5s"));
    }

    private int moveSlots(TopologyLocation cluster, MoveOptions options, @Nullable Consumer<String> uriPublisher) {
        ClusterMove.Settings settings =
                new ClusterMove.Settings(options.throttle(), credentials, allKeys, yes, force, json);
        return new ClusterMove(terminal, cluster, settings, uriPublisher).run(targetOptions, spec);
    }

    /** Runs the preflight checks and prints their result, with an estimate unless {@code throttle} is null. */
    private List<PreflightFinding> showPreflight(
            MoveAssessment assessment, List<PreflightFinding> ofDocument, @Nullable Throttle throttle) {
        Preflight surveyed = BusyIndicator.run(terminal, "checking the servers", assessment::checkServers);
        Preflight result = BusyIndicator.run(terminal, "sampling commands", () -> assessment.checkKeyUse(surveyed))
                .withFindings(ofDocument);
        preflight = result;
        UnshardAdvice unshardAdvice = UnshardAdvice.of(assessment.prefixesToUnshard(), targetOptions, spec);
        preflightJson = MoveJson.PreflightJson.of(result, unshardAdvice);
        if (throttle != null) {
            printText(() -> text.printEstimate(result, throttle, replicated));
        }
        printText(() -> text.printFindings(result));
        if (!(force && yes)) {
            printText(() -> unshardAdvice.lines().forEach(terminal::println));
        }
        return result.findings();
    }

    /** Finishes the cleanup of an interrupted run of the same move. */
    private void resumeCleanup(
            TopologyLocation location, TopologySource source, MoveOptions options, MoveRecord lastMove) {
        Review review = Review.of(List::of, () -> {
            terminal.printErr("this move has already cut over; only its leftover keys remain to be deleted");
            return confirmation().ask("Delete them now?");
        });
        Runnable work = () -> run(
                location,
                source,
                options,
                mover -> endRehearsal(mover.move(lastMove.before(), lastMove.after()), lastMove.before(), location));
        Revision current = source.current();
        if (runPipeline(Change.Kind.CLEANUP, location, source, current, current, review, work)
                != Review.Verdict.APPROVED) {
            printJson(location, "declined", null);
            terminal.warn(
                    "not finished" + (confirmation().isInteractive() ? "" : ": add --yes to delete the leftover keys")
                            + "; nothing was changed");
        }
    }

    /** Ends the rehearsal if the fleet has grown from one node, and returns the outcome. */
    private MoveOutcome endRehearsal(MoveOutcome outcome, Topology before, TopologyLocation location) {
        if (outcome.status() != MoveOutcome.Status.MOVED) {
            return outcome;
        }
        try {
            RehearsalCheck last =
                    RehearsalCheck.finish(before, outcome.revision().topology(), credentials::applyTo);
            last.findings().forEach(finding -> terminal.warn(finding.text()));
            if (!last.prefixesToUnshard().isEmpty()) {
                terminal.warn("to unshard these keys now, run: "
                        + MoveCommandLine.of(
                                location, credentials, ShardingFormat.unshardOptions(last.prefixesToUnshard())));
            }
        } catch (MoveException e) {
            terminal.warn("the records of the rehearsal were not deleted: " + e.getMessage());
        }
        return outcome;
    }

    private void showPlan(NamedTopology before, NamedTopology after) {
        String cluster = NamedTopology.clusterUri(after.topology());
        if (cluster != null) {
            planJson = new MoveJson.ClusterTarget(cluster, false);
            printText(() -> text.printClusterPlan(before, cluster));
            return;
        }
        ChangePlan plan =
                replicated ? ChangePlan.ofReplication(before, after, terminal) : ChangePlan.of(before, after, terminal);
        planJson = plan.toJson();
        printText(() -> text.printPlan(plan, before.topology(), after.topology()));
    }

    private Confirmation confirmation() {
        return new Confirmation(terminal, yes, json);
    }

    /**
     * Explains how to remove stopped nodes without their keys. Refers to the manual if {@code plan --apply} would be
     * refused, or would abandon keys that a running server may have, such as a replica behind Sentinel.
     */
    private String adviseOnStoppedNodes(
            TopologyLocation location, NamedTopology before, NamedTopology after, Set<Node> stopped) {
        List<Node> removed = before.topology().nodes().stream()
                .filter(node -> after.topology().node(node.id()).isEmpty())
                .toList();
        if (!targetOptions.onlyRemovesNodes()
                || !stopped.equals(Set.copyOf(removed))
                || replicated
                || before.revision().state() != Revision.State.PLAIN
                || removed.stream().anyMatch(node -> NodeAddress.of(node).sentinelAddress() != null)
                || ChangePlan.of(before, after, terminal).warning() != null) {
            return ". For a node that is down, see " + Runbook.NODE_DOWN;
        }
        String change = removed.stream()
                .map(node -> "--remove " + Formatting.shellQuote(node.id()))
                .collect(Collectors.joining(" "));
        return ". To keep the keys of a stopped server, start it with its data files and repeat the move. If it is"
                + " permanently lost, this command removes it and abandons its keys, even if it comes back: "
                + MoveCommandLine.applyPlan(location, credentials, change);
    }

    /**
     * Runs the mover and prints the result. Printing happens while the signal handler is still open, because after
     * Ctrl-C the JVM exits as soon as the handler is closed.
     */
    @SuppressWarnings("try") // the signal handler only needs to stay open
    private void run(
            TopologyLocation location, TopologySource source, MoveOptions options, Function<Mover, MoveOutcome> work) {
        long plannedKeys = preflight == null ? 0 : preflight.keys();
        MoveProgress progress = replicated
                ? MoveProgress.forReplicated(terminal)
                : new MoveProgress(terminal, preflight == null ? List.of() : preflight.bigKeys(), plannedKeys);
        try (MoveReporter reporter = new MoveReporter(
                        progressTopologies.stream()
                                .flatMap(topology -> MoveReporter.reportingNodes(topology).stream())
                                .toList(),
                        credentials.applyTo(NodeOptions.of("clockwise")));
                Mover mover = Mover.open(
                        source, options.withListener(new PublishingProgress(progress, reporter, plannedKeys)));
                ShutdownSignal signal = new ShutdownSignal(mover::stop)) {
            Revision before = source.current();
            MoveOutcome outcome;
            try (progress) {
                outcome = runWithCommentBackup(location, before, () -> work.apply(mover), progress::printLine);
            }
            printJson(location, outcome.status().name().toLowerCase(Locale.ROOT), MoveJson.Outcome.of(outcome));
            printText(() -> text.printOutcome(
                    outcome, targetOptions.hasExplicitStore() ? location : null, credentials, before));
            text.printProblem(outcome, location, credentials);
            exitCode = outcome.originalsKept()
                    ? ExitCodes.PROBLEM_FOUND
                    : switch (outcome.status()) {
                        case MOVED -> ExitCodes.OK;
                        case CANCELLED -> targetOptions.isCancel() ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
                        case OVERTAKEN -> ExitCodes.PROBLEM_FOUND;
                        case FAILED -> ExitCodes.ERROR;
                    };
        }
    }

    private MoveOutcome runWithCommentBackup(
            TopologyLocation location, Revision before, Supplier<MoveOutcome> work, Consumer<String> notes) {
        Path file = location.file();
        if (file == null || planJson == null) {
            return work.get();
        }
        List<MoveOutcome> outcome = new ArrayList<>();
        TopologyPublisher.replaceFile(file, before.version(), () -> outcome.add(work.get()), notes);
        return outcome.get(0);
    }

    private void printText(Runnable printing) {
        if (!json) {
            terminal.printIgnoringBrokenPipe(printing);
        }
    }

    private void printJson(TopologyLocation location, String status, MoveJson.@Nullable Outcome outcome) {
        if (json) {
            terminal.printIgnoringBrokenPipe(() -> Json.write(
                    terminal.out(), new MoveJson(location.toString(), status, planJson, preflightJson, outcome)));
        }
    }
}
