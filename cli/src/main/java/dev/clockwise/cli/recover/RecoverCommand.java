package dev.clockwise.cli.recover;

import dev.clockwise.cli.move.MoveProgress;
import dev.clockwise.cli.options.NodeTrustOption;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.EndSignal;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.move.Loss;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.Json;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code clockwise recover}: accepts a loss that routers never accept by themselves. */
@Command(
        name = "recover",
        description = {
            "Brings a replicated fleet back after it has lost too many nodes, or all have restarted.",
            "It shows what is lost, and asks. Then each key keeps its best remaining copy, and all nodes are refilled. Every node must answer, even if it is empty.",
            "Without a terminal and without --yes it only reports. If it was stopped, run it again."
        },
        footer = {
            "  clockwise recover -t topology.yaml",
            "  clockwise recover -t zk://zk-1/cache --yes --json",
            "",
            "Exit code 0 means that all nodes are in sync; 1 that the recovery was not accepted; 2 that it is not possible or has failed. See docs/replication.md."
        })
public final class RecoverCommand implements Callable<Integer> {

    private final Terminal terminal;
    private final RecoverText text;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description =
                    "What the routers follow: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY. Default: that of a local clockwise up.")
    private TopologyName store = TopologyName.UNSET;

    @Mixin
    private NodeTrustOption trust = new NodeTrustOption();

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    @Option(names = "--json", description = "One JSON document, at the end.")
    private boolean json;

    public RecoverCommand(Terminal terminal) {
        this.terminal = terminal;
        this.text = new RecoverText(terminal);
    }

    @Override
    public Integer call() {
        store = store.orLocal(terminal);
        MoveOptions options = MoveOptions.of(Publisher.command(spec)).withNodes(trust::addTo);
        try (TopologySource source =
                Phase.of(terminal, "reading the topology", () -> TopologySource.open(store.withSecrets()))) {
            Revision present = source.current();
            SyncState.requireFit(present);
            Loss loss = Phase.of(terminal, "asking the nodes", () -> survey(source, options));
            show(() -> text.loss(store, present, loss));
            if (loss.isNothingToDo()) {
                printJson("in-sync", loss, null);
                return Exit.FINE;
            }
            // With --json nobody has seen the loss yet.
            boolean asks = terminal.typed() && !json;
            if (!yes
                    && !(asks
                            && terminal.confirms(
                                    loss.affected() > 0
                                            ? "Accept this loss, and recover now?"
                                            : "Refill these nodes now?"))) {
                printJson("declined", loss, null);
                terminal.warn("not recovered" + (asks ? "" : ": add --yes to accept this") + "; nothing was changed");
                return Exit.FOUND;
            }
            store.files().forEach(Publisher::requireWritable);
            return recover(source, options, loss);
        }
    }

    private static Loss survey(TopologySource source, MoveOptions options) {
        try (Mover mover = Mover.open(source, options)) {
            return mover.surveyLoss();
        } catch (IllegalStateException e) {
            throw new Fault(e.getMessage() + "; nothing was changed", e);
        }
    }

    @SuppressWarnings("try") // the signal is only to be caught meanwhile
    private int recover(TopologySource source, MoveOptions options, Loss loss) {
        MoveProgress progress = MoveProgress.ofRefill(terminal);
        try (Mover mover = Mover.open(source, options.withProgress(progress));
                EndSignal signal = new EndSignal(mover::stop)) {
            Outcome outcome;
            try (progress) {
                outcome = mover.recover(loss);
            }
            boolean recovered = outcome.end() == Outcome.End.MOVED;
            printJson(recovered ? "recovered" : "failed", loss, outcome);
            if (recovered) {
                show(() -> text.outcome(outcome));
            } else {
                terminal.report("clockwise recover: " + outcome.problem());
            }
            return recovered ? Exit.FINE : Exit.FAULT;
        }
    }

    private void show(Runnable printing) {
        if (!json) {
            terminal.printEvenUnread(printing);
        }
    }

    private void printJson(String end, Loss loss, @Nullable Outcome outcome) {
        if (json) {
            terminal.printEvenUnread(
                    () -> Json.write(terminal.out(), out -> RecoverJson.write(store, end, loss, outcome, out)));
        }
    }
}
