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
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise audit}: the keys that lie where their owner is not. */
@Command(
        name = "audit",
        description = {
            "Counts the keys that lie on a Redis node that does not own them.",
            "A change of the topology leaves such stray keys behind, and a later change can bring their old values back. Nothing is changed without --remove."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  clockwise audit -t topology.yaml",
            "  clockwise audit -t topology.yaml --remove",
            "",
            "Exit code 1 where stray keys are left or the budget ended the walk; 2 where a node could not be read or the removal was stopped. See docs/audit.md."
        })
public final class AuditCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(
            names = {"-t", "--topology"},
            required = true,
            paramLabel = "FILE",
            description = "The topology that the routers serve: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY.")
    private TopologyName name = TopologyName.UNSET;

    @Option(
            names = "--budget",
            paramLabel = "KEYS",
            description = "Look at about so many keys on each server (default 1000000).")
    private String budget = "1000000";

    @Option(names = "--remove", description = "Delete the stray keys, after asking.")
    private boolean remove;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    @Option(names = "--trust-file", description = "Remove even if no router confirms that it serves this topology.")
    private boolean trusted;

    @Mixin
    private NodeTrustOption trust = new NodeTrustOption();

    @Option(names = "--json", description = "One JSON document.")
    private boolean json;

    public AuditCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        int most = Numbers.whole("--budget", budget, 1, 1_000_000_000, "1000000");
        checkOptions();
        Revision revision = name.read();
        if (remove && revision.state() != Revision.State.PLAIN) {
            throw new Fault("--remove would delete the copies of a move (version " + revision.version() + " is "
                    + revision.state().word() + "): wait for its end; nothing was removed");
        }
        Topology topology = revision.topology();
        TopologyOptions.requireActive(topology);
        Placement placement = TopologyOptions.place(terminal, topology);
        try (Audit audit =
                Phase.of(terminal, "walking the nodes", () -> Audit.walk(revision, placement, most, trust::addTo))) {
            AuditReport report = new AuditReport(name.toString(), topology.epoch(), most, audit.counts());
            if (!json) {
                terminal.printEvenUnread(() -> AuditText.print(report, terminal));
            }
            report.problems().forEach(terminal::warn);
            Removal.Outcome outcome =
                    remove && report.stray() > 0 ? remove(audit, revision, report) : new Removal.Outcome(0, 0, null);
            return finish(report, outcome);
        }
    }

    private void checkOptions() {
        if (!remove && (yes || trusted)) {
            throw new Fault("--yes and --trust-file go with --remove: add that, or leave them out");
        }
        if (remove && !yes && !terminal.typed()) {
            throw new Fault("--remove asks first, and standard input is no terminal: add --yes; nothing was removed");
        }
        Path file = name.file();
        if (remove && file != null && Files.exists(file) && !Files.isRegularFile(file)) {
            throw new Fault("--remove needs a regular file (was " + file
                    + "): name the one that the routers serve; nothing was removed");
        }
    }

    private Removal.Outcome remove(Audit audit, Revision revision, AuditReport report) {
        try (Store store = Stores.open(name.withSecrets())) {
            return audit.removal(() -> holds(store, revision), trusted).run(() -> consents(report));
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

    private int finish(AuditReport report, Removal.Outcome outcome) {
        if (json) {
            terminal.printEvenUnread(() -> AuditJson.print(report, outcome, terminal));
        } else if (report.stray() > 0 && !remove) {
            terminal.printEvenUnread(() -> terminal.line("Add --remove to delete them."));
        } else if (report.stray() > 0 && outcome.stopped() == null) {
            terminal.printEvenUnread(() -> AuditText.printRemoval(report, outcome, terminal));
        }
        if (outcome.stopped() != null) {
            throw new Fault(outcome.stopped() + "; " + Wording.plural(outcome.removed(), "key was", "keys were")
                    + " removed before that");
        }
        if (!report.problems().isEmpty()) {
            return Exit.FAULT;
        }
        return report.isComplete() && outcome.gone() == report.stray() ? Exit.FINE : Exit.FOUND;
    }
}
