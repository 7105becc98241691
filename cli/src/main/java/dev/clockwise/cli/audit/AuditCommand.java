package dev.clockwise.cli.audit;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.ServerProblems;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Divergence;
import dev.clockwise.mover.audit.Repair;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.mover.history.KeyStatus;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.history.Originals;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.store.Store;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code clockwise audit}: finds stray keys (keys stored on a node that does not own them) and replicas that differ
 * from their primary.
 */
@Command(
        name = "audit",
        description = {
            "Find stray keys and replicas that differ from their primary.",
            "A stray key is stored on a Redis node that does not own it. Topology changes can leave"
                    + " stray keys behind, and a later change can expose their stale values. The audit is"
                    + " read-only unless you pass --remove or --repair."
        },
        footer = {
            "  clockwise audit -t topology.yaml",
            "  clockwise audit -t topology.yaml --remove",
            "  clockwise audit -t topology.yaml --repair",
            "",
            "Exits with 1 if stray keys or differing replicas remain, a node is not in sync, or the scan"
                    + " reached --budget. Exits with 2 if a node could not be read or the removal or repair was"
                    + " aborted. See docs/reference/moves.md#stray-keys."
        })
public final class AuditCommand extends ReportCommand {

    private static final String KEPT_ORIGINALS =
            "the last move has kept its originals, because they may be the only copies: see "
                    + Runbook.NEW_SERVER_LOST_KEYS;

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "FILE",
            description = "The topology that the routers serve: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY"
                    + " (default: the topology of a local clockwise up).")
    private TopologyLocation location = TopologyLocation.UNSET;

    @Option(
            names = "--budget",
            paramLabel = "KEYS",
            description = "Approximate maximum number of keys to scan per server (default 1000000).")
    private String budget = "1000000";

    @Option(names = "--remove", description = "Delete the stray keys, after confirmation.")
    private boolean remove;

    @Option(names = "--repair", description = "Overwrite differing replicas from their primaries, after confirmation.")
    private boolean repair;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean yes;

    @Option(
            names = "--trust-file",
            description = "Remove or repair even if no router confirms that it serves this topology.")
    private boolean trustFile;

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    public AuditCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        location = location.orLocalDefault(terminal);
        int maxKeysPerServer = NumericOptions.parseInt("--budget", budget, 1, 1_000_000_000, "1000000");
        rejectCluster(location);
        checkOptions();
        Revision revision = location.read();
        rejectCluster(location.resolve(revision));
        if (remove && revision.state() != Revision.State.PLAIN) {
            throw new CliException(
                    "--remove would delete keys copied by the move in progress (version " + revision.version() + " is "
                            + revision.state().word() + "): wait for the move to finish; nothing was removed");
        }
        if (repair) {
            requireRepairable(revision);
        }
        Topology topology = revision.topology();
        TopologyOptions.requireActiveNode(topology);
        Placement placement = TopologyOptions.buildPlacement(terminal, topology);
        try (Audit audit = BusyIndicator.run(
                terminal,
                "scanning the nodes",
                () -> Audit.run(revision, location::readHistory, placement, maxKeysPerServer, credentials::applyTo))) {
            AuditReport report = new AuditReport(
                    location.toString(), revision, maxKeysPerServer, audit.serverResults(), audit.divergence());

            printUnlessJson(() -> AuditText.print(report, terminal));
            ServerProblems.explain(report.problems(), location, revision, credentials)
                    .forEach(terminal::warn);
            Repair.Outcome repaired = repair && report.divergence().differing() > 0
                    ? repairReplicas(audit, report)
                    : new Repair.Outcome(0, null);
            StrayKeyRemoval.Outcome removal = remove && report.strayKeys() > 0 && repaired.stopReason() == null
                    ? removeStrayKeys(audit, revision, report)
                    : new StrayKeyRemoval.Outcome(0, 0, null);
            return finish(report, removal, repaired);
        }
    }

    private static void rejectCluster(TopologyLocation resolved) {
        if (resolved.isCluster()) {
            throw new CliException(
                    "audit does not support cluster://, because Redis Cluster rejects keys sent to the wrong node: use clockwise check");
        }
    }

    private static void requireRepairable(Revision revision) {
        if (revision.storedReplicas() == 1) {
            throw new CliException("--repair requires a replicated topology: omit it, or enable replication with"
                    + " clockwise move --replicas 2");
        }
        if (revision.state() != Revision.State.PLAIN) {
            throw new CliException("--repair cannot run during a move (version " + revision.version() + " is "
                    + revision.state().word() + "); nothing was repaired");
        }
    }

    private void checkOptions() {
        boolean modifiesData = remove || repair;
        String option = remove ? "--remove" : "--repair";
        String errorSuffix = remove ? "; nothing was removed" : "; nothing was repaired";
        if (!modifiesData && (yes || trustFile)) {
            throw new CliException("--yes and --trust-file require --remove or --repair");
        }
        if (modifiesData && !yes && !terminal.stdinIsTty()) {
            throw new CliException(
                    option + " needs confirmation, but standard input is not a terminal: add --yes" + errorSuffix);
        }
        Path file = location.file();
        if (modifiesData && file != null && Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CliException(option + " requires a regular file, but " + file
                    + " is not one: specify the topology file that the routers serve" + errorSuffix);
        }
    }

    private StrayKeyRemoval.Outcome removeStrayKeys(Audit audit, Revision revision, AuditReport report) {
        if (hasKeptOriginals(revision)) {
            return new StrayKeyRemoval.Outcome(0, 0, KEPT_ORIGINALS);
        }
        try (Store store = Stores.open(location.withSecrets())) {
            return audit.prepareRemoval(() -> isStillStored(store, revision), trustFile)
                    .run(() -> confirmRemoval(report));
        }
    }

    private Repair.Outcome repairReplicas(Audit audit, AuditReport report) {
        Divergence divergence = report.divergence();
        try (Store store = Stores.open(location.withSecrets())) {
            return audit.prepareRepair().run(() -> isStillStored(store, report.revision()), trustFile, () -> {
                if (divergence.missingAtPrimary() > 0) {
                    terminal.warn(AuditText.missingAtPrimaryWarning(divergence));
                }
                return yes
                        || terminal.confirm("Overwrite the replicas of "
                                + Formatting.plural(divergence.differing(), "key") + " from the primaries?");
            });
        }
    }

    /**
     * Returns whether the store still contains {@code revision}. Compares the whole document, because a manual edit may
     * not change the version.
     */
    private static boolean isStillStored(Store store, Revision revision) {
        try {
            return store.read()
                    .filter(found -> TopologyDocument.parseRevision(found.bytes(), store.name())
                            .equals(revision))
                    .isPresent();
        } catch (DocumentException e) {
            return false;
        }
    }

    /** Returns whether the last move keeps its originals on purpose, because a new owner may have lost its keys. */
    private boolean hasKeptOriginals(Revision current) {
        return new MoveHistory(location.readHistory())
                .cleanableAt(current)
                .filter(MoveRecord::cutOver)
                .map(move -> Originals.read(move, move.after().nodes(), current, credentials::applyTo))
                .filter(originals -> originals.anyIs(KeyStatus.ONLY_COPIES))
                .isPresent();
    }

    private void warnAboutOnlyCopies(AuditReport report) {
        if (report.strayKeysMissingOnOwner() > 0) {
            terminal.warn(AuditText.onlyCopyWarning(report));
        }
    }

    private boolean confirmRemoval(AuditReport report) {
        warnAboutOnlyCopies(report);
        return yes || terminal.confirm("Delete " + Formatting.plural(report.strayKeys(), "stray key") + "?");
    }

    private int finish(AuditReport report, StrayKeyRemoval.Outcome removal, Repair.Outcome repaired) {
        if (!json && report.divergence().differing() > 0 && repaired.stopReason() == null) {
            terminal.printIgnoringBrokenPipe(() -> terminal.println(
                    repair
                            ? Styled.bold("Repaired " + Formatting.plural(repaired.repaired(), "key") + ".")
                            : "Add --repair to overwrite the differing replicas from their primaries."));
        }
        if (json) {
            terminal.printIgnoringBrokenPipe(() -> Json.write(terminal.out(), AuditJson.of(report, removal, repaired)));
        } else if (report.strayKeys() > 0 && !remove) {
            warnAboutOnlyCopies(report);
            if (hasKeptOriginals(report.revision())) {
                terminal.warn("warning: " + KEPT_ORIGINALS);
            } else if (report.revision().next().isEmpty()) {
                String keys = report.isReplicated() ? "the stray keys" : "them";
                String advice = report.strayKeysMissingOnOwner() == 0
                        ? "Add --remove to delete " + keys + "."
                        : "Keys under ONLY COPY exist on no owner, so --remove would lose them. If that is unexpected, this may be the wrong topology: see "
                                + Runbook.RESTORE_STORE + " or " + Runbook.CLONE_FLEET + ".";
                terminal.printIgnoringBrokenPipe(() -> terminal.println(advice));
            }
        } else if (report.strayKeys() > 0 && removal.stopReason() == null && repaired.stopReason() == null) {
            terminal.printIgnoringBrokenPipe(() -> AuditText.printRemoval(report, removal, terminal));
        }
        if (repaired.stopReason() != null) {
            throw new CliException(
                    repaired.stopReason() + "; " + Formatting.plural(repaired.repaired(), "key was", "keys were")
                            + " repaired before the command stopped");
        }
        if (removal.stopReason() != null) {
            throw new CliException(
                    removal.stopReason() + "; " + Formatting.plural(removal.removed(), "key was", "keys were")
                            + " removed before the command stopped");
        }
        if (!report.problems().isEmpty()) {
            return ExitCodes.ERROR;
        }
        boolean clean = removal.gone() == report.strayKeys()
                && repaired.repaired() == report.divergence().differing();
        return report.isComplete() && clean ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
    }
}
