package dev.clockwise.cli.recover;

import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.move.MoveProgress;
import dev.clockwise.cli.options.Confirmation;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.RecordedCommand;
import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.change.Change;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.change.ServerAccess;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.RecoveryLoss;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code clockwise recover}: restores a replicated fleet in which some keys have no in-sync copy. This may lose data,
 * so it requires an operator's confirmation.
 */
@Command(
        name = "recover",
        description = {
            "Recover a replicated fleet that has lost too many nodes.",
            "Use this if some keys have no in-sync copy, for example after all nodes have restarted."
                    + " Shows the data loss and asks for confirmation, then keeps the best remaining copy of each"
                    + " key and resyncs all nodes. Every node must be reachable, even if it is empty.",
            "Without a terminal or --yes, only the report is shown. If the command is interrupted, run it again."
        },
        footer = {
            "  clockwise recover -t topology.yaml",
            "  clockwise recover -t zk://zk-1/cache --yes --json",
            "",
            "Exit codes: 0 if all nodes are in sync; 1 if the recovery was not confirmed or needs --force; 2 if it is"
                    + " impossible or failed. See docs/runbooks/all-copies-lost.md."
        })
public final class RecoverCommand implements Callable<Integer> {

    private final Terminal terminal;
    private final RecoverText text;
    private @Nullable RecoveryLoss assessedLoss;
    private int exitCode = ExitCodes.PROBLEM_FOUND;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description = "The topology store that the routers follow: a file, zk://HOSTS/PATH or"
                    + " etcd://HOSTS/KEY (default: the topology of a local clockwise up).")
    private TopologyLocation store = TopologyLocation.UNSET;

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean yes;

    @Option(names = "--force", description = "Recover even if keys that a server still has would be lost.")
    private boolean force;

    @Option(names = "--json", description = "Print one JSON document when the recovery finishes.")
    private boolean json;

    public RecoverCommand(Terminal terminal) {
        this.terminal = terminal;
        this.text = new RecoverText(terminal);
    }

    @Override
    public Integer call() {
        store = store.orLocalDefault(terminal);
        MoveOptions options = MoveOptions.of(RecordedCommand.of(spec)).withNodeOptions(credentials::applyTo);
        try (TopologySource source =
                BusyIndicator.run(terminal, "reading the topology", () -> TopologySource.open(store.withSecrets()))) {
            Revision current = source.current();
            if (store.resolve(current).isCluster()) {
                throw new CliException("a Redis Cluster manages its own replicas, so there is nothing to recover:"
                        + " see docs/reference/redis-cluster.md#repairs");
            }
            Change change = Change.of(
                    Change.Kind.RECOVER, source, current, current, MoveCommandLine.commands(store, credentials));
            Confirmation confirmation = new Confirmation(terminal, yes, json);
            // The mover itself fails if the loss has grown during the prompt.
            Review review = Review.of(
                    () -> showLoss(source, current, options),
                    () -> loss().isFullyInSync()
                            ? Review.Consent.GIVEN_IN_ADVANCE
                            : confirmation.ask(
                                    loss().losesData()
                                            ? "Accept this loss, and recover now?"
                                            : "Resync these nodes now?"));
            ServerAccess access = new ServerAccess(ServerAccess.Scope.ALL, credentials::applyTo);
            Review.Verdict verdict = new ChangePipeline(access, force, terminal::warn, terminal::printErr)
                    .run(change, review, () -> exitCode = recover(source, options, loss()));
            if (verdict != Review.Verdict.APPROVED) {
                printJson("declined", loss(), null);
                String remedy = verdict == Review.Verdict.NEEDS_FORCE
                        ? ": back up the data files, and add --force to give up the keys that would be lost"
                        : confirmation.isInteractive() ? "" : ": add --yes to confirm";
                terminal.warn("not recovered" + remedy + "; nothing was changed");
            }
            return exitCode;
        }
    }

    /** Prints the report, and returns a risk if the recovery would delete keys that have no other copy. */
    private List<PreflightFinding> showLoss(TopologySource source, Revision current, MoveOptions options) {
        assessedLoss = BusyIndicator.run(terminal, "querying the nodes", () -> assessLoss(source, options));
        printText(() -> text.printLoss(store, current, loss()));
        return loss().isFullyInSync() || loss().onlyCopies() == 0
                ? List.of()
                : List.of(new PreflightFinding(PreflightFinding.Level.RISK, "only-copies", "keys would be lost"));
    }

    private RecoveryLoss loss() {
        return Objects.requireNonNull(assessedLoss);
    }

    private RecoveryLoss assessLoss(TopologySource source, MoveOptions options) {
        try (Mover mover = Mover.open(source, options)) {
            return mover.assessLoss();
        } catch (IllegalStateException e) {
            String remedy = source.current().replication().isPresent()
                    ? ""
                    : ": begin replication with " + commandLine("move --replicas 2");
            throw new CliException(e.getMessage() + remedy + "; nothing was changed", e);
        }
    }

    @SuppressWarnings("try") // the signal handler only needs to stay open
    private int recover(TopologySource source, MoveOptions options, RecoveryLoss loss) {
        if (loss.isFullyInSync()) {
            printJson("in-sync", loss, null);
            return ExitCodes.OK;
        }
        store.files().forEach(TopologyPublisher::requireWritable);
        MoveProgress progress = MoveProgress.forReplicated(terminal);
        try (Mover mover = Mover.open(source, options.withListener(progress));
                ShutdownSignal signal = new ShutdownSignal(mover::stop)) {
            MoveOutcome outcome;
            try (progress) {
                outcome = mover.recover(loss);
            }
            boolean recovered = outcome.status() == MoveOutcome.Status.MOVED;
            printJson(recovered ? "recovered" : "failed", loss, outcome);
            if (recovered) {
                printText(() -> text.printOutcome(outcome));
            } else {
                terminal.printErr("clockwise recover: " + RecoverText.describeFailure(outcome, commandLine("recover")));
            }
            return recovered ? ExitCodes.OK : ExitCodes.ERROR;
        }
    }

    /** Returns a command line with the topology and the TLS options of this command. */
    private String commandLine(String subcommand) {
        return RouterRegistration.commandTarget(store.withSecrets(), credentials.toArguments())
                .commandLine(subcommand);
    }

    private void printText(Runnable printing) {
        if (!json) {
            terminal.printIgnoringBrokenPipe(printing);
        }
    }

    private void printJson(String status, RecoveryLoss loss, @Nullable MoveOutcome outcome) {
        if (json) {
            terminal.printIgnoringBrokenPipe(
                    () -> Json.write(terminal.out(), RecoverJson.of(store, status, loss, outcome)));
        }
    }
}
