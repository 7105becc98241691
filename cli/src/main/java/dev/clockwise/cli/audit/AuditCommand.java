package dev.clockwise.cli.audit;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeTrustOption;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Divergence;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.audit.Repair;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise audit}: the keys that lie where their owner is not. */
@Command(
        name = "audit",
        description = {
            "Counts the keys that lie on a Redis node that does not own them, and compares replicas.",
            "A change of the topology leaves such stray keys behind, and a later change can bring their old values back. Nothing is changed without --remove or --repair."
        },
        footer = {
            "  clockwise audit -t topology.yaml",
            "  clockwise audit -t topology.yaml --remove",
            "  clockwise audit -t topology.yaml --repair",
            "",
            "Exit code 1 where stray keys or differing copies are left, a node is not in sync, or the budget ended the walk; 2 where a node could not be read, or the removal or repair was stopped. See docs/audit.md."
        })
public final class AuditCommand extends ReportCommand {

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "FILE",
            description =
                    "The topology that the routers serve: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY. Default: that of a local clockwise up.")
    private TopologyName name = TopologyName.UNSET;

    @Option(
            names = "--budget",
            paramLabel = "KEYS",
            description = "Look at about so many keys on each server (default 1000000).")
    private String budget = "1000000";

    @Option(names = "--remove", description = "Delete the stray keys, after asking.")
    private boolean remove;

    @Option(names = "--repair", description = "Copy the keys whose replicas differ from their primaries, after asking.")
    private boolean repair;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    @Option(
            names = "--trust-file",
            description = "Remove or repair even if no router confirms that it serves this topology.")
    private boolean trusted;

    @Mixin
    private NodeTrustOption trust = new NodeTrustOption();

    public AuditCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        name = name.orLocal(terminal);
        int most = Numbers.whole("--budget", budget, 1, 1_000_000_000, "1000000");
        if (name.isCluster()) {
            throw new Fault(
                    "audit does not go with cluster://, because a cluster refuses keys at the wrong node: use clockwise check");
        }
        checkOptions();
        Revision revision = name.read();
        if (remove && revision.state() != Revision.State.PLAIN) {
            throw new Fault("--remove would delete the copies of a move (version " + revision.version() + " is "
                    + revision.state().word() + "): wait for its end; nothing was removed");
        }
        if (repair) {
            requireRepairable(revision);
        }
        Topology topology = revision.topology();
        TopologyOptions.requireActive(topology);
        Placement placement = TopologyOptions.place(terminal, topology);
        try (Audit audit =
                Phase.of(terminal, "walking the nodes", () -> Audit.walk(revision, placement, most, trust::addTo))) {
            AuditReport report = new AuditReport(name.toString(), revision, most, audit.counts(), audit.divergence());
            show(() -> AuditText.print(report, terminal));
            report.problems().forEach(terminal::warn);
            Repair.Outcome repaired =
                    repair && report.copies().differing() > 0 ? repair(audit, report) : new Repair.Outcome(0, null);
            Removal.Outcome outcome = remove && report.stray() > 0 && repaired.stopped() == null
                    ? remove(audit, revision, report)
                    : new Removal.Outcome(0, 0, null);
            return finish(report, outcome, repaired);
        }
    }

    private static void requireRepairable(Revision revision) {
        if (revision.storedReplicas() == 1) {
            throw new Fault(
                    "--repair needs a replicated topology: leave it out, or begin replication with clockwise move --replicas 2");
        }
        if (revision.state() != Revision.State.PLAIN) {
            throw new Fault("--repair must wait for the end of a move (version " + revision.version() + " is "
                    + revision.state().word() + "); nothing was repaired");
        }
    }

    private void checkOptions() {
        boolean changes = remove || repair;
        String option = remove ? "--remove" : "--repair";
        String unchanged = remove ? "; nothing was removed" : "; nothing was repaired";
        if (!changes && (yes || trusted)) {
            throw new Fault("--yes and --trust-file go with --remove or --repair: add that, or leave them out");
        }
        if (changes && !yes && !terminal.typed()) {
            throw new Fault(option + " asks first, and standard input is no terminal: add --yes" + unchanged);
        }
        Path file = name.file();
        if (changes && file != null && Files.exists(file) && !Files.isRegularFile(file)) {
            throw new Fault(option + " needs a regular file (was " + file + "): name the one that the routers serve"
                    + unchanged);
        }
    }

    private Removal.Outcome remove(Audit audit, Revision revision, AuditReport report) {
        try (Store store = Stores.open(name.withSecrets())) {
            return audit.removal(() -> holds(store, revision), trusted).run(() -> consents(report));
        }
    }

    private Repair.Outcome repair(Audit audit, AuditReport report) {
        Divergence copies = report.copies();
        try (Store store = Stores.open(name.withSecrets())) {
            return audit.repair().run(() -> holds(store, report.revision()), trusted, () -> {
                if (copies.missingAtPrimary() > 0) {
                    terminal.warn(AuditText.missingAtPrimary(copies));
                }
                return yes
                        || terminal.confirms("Overwrite the replicas of " + Wording.plural(copies.differing(), "key")
                                + " from the primaries?");
            });
        }
    }

    /** An edit by hand may leave the version as it was, so the whole document is compared. */
    private static boolean holds(Store store, Revision revision) {
        try {
            return store.read()
                    .filter(found -> TopologyDocument.parseRevision(found.bytes(), store.name())
                            .equals(revision))
                    .isPresent();
        } catch (DocumentException e) {
            return false;
        }
    }

    private boolean consents(AuditReport report) {
        if (report.onlyCopies() > 0) {
            terminal.warn(AuditText.onlyCopies(report));
        }
        return yes || terminal.confirms("Delete " + Wording.plural(report.stray(), "stray key") + "?");
    }

    private int finish(AuditReport report, Removal.Outcome outcome, Repair.Outcome repaired) {
        if (!json && report.copies().differing() > 0 && repaired.stopped() == null) {
            terminal.printEvenUnread(() -> terminal.line(
                    repair
                            ? Styled.bold("Repaired " + Wording.plural(repaired.repaired(), "key") + ".")
                            : "Add --repair to make the replicas equal to their primaries."));
        }
        if (json) {
            terminal.printEvenUnread(
                    () -> Json.write(terminal.out(), out -> AuditJson.write(report, outcome, repaired, out)));
        } else if (report.stray() > 0 && !remove) {
            terminal.printEvenUnread(() -> terminal.line(
                    report.isReplicated() ? "Add --remove to delete the stray keys." : "Add --remove to delete them."));
        } else if (report.stray() > 0 && outcome.stopped() == null && repaired.stopped() == null) {
            terminal.printEvenUnread(() -> AuditText.printRemoval(report, outcome, terminal));
        }
        if (repaired.stopped() != null) {
            throw new Fault(repaired.stopped() + "; " + Wording.plural(repaired.repaired(), "key was", "keys were")
                    + " repaired before that");
        }
        if (outcome.stopped() != null) {
            throw new Fault(outcome.stopped() + "; " + Wording.plural(outcome.removed(), "key was", "keys were")
                    + " removed before that");
        }
        if (!report.problems().isEmpty()) {
            return Exit.FAULT;
        }
        boolean clean = outcome.gone() == report.stray()
                && repaired.repaired() == report.copies().differing();
        return report.isComplete() && clean ? Exit.FINE : Exit.FOUND;
    }
}
