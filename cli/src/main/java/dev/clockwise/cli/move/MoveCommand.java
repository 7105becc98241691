package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeTrustOption;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.Addresses;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.EndSignal;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.up.ServerOrder;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.move.LastMove;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code clockwise move}: changes the topology under traffic, and takes the keys along. */
@Command(
        name = "move",
        abbreviateSynopsis = true,
        description = {
            "Online resharding: changes the Redis nodes under traffic, and takes the keys along.",
            "It shows the plan, checks the servers and asks. Then it copies the keys while their old owners serve, switches all routers at once, and deletes the originals.",
            "Ctrl-C stops it without harm. If it was killed, run it again. Without a terminal and without --yes it only shows the plan and the checks."
        },
        footer = {
            "  clockwise move -t topology.yaml --add cache-5 --address cache-5=redis://10.0.0.5:6379",
            "  clockwise move -t zk://zk-1/cache --replace cache-2=redis://10.0.0.9:6379 --throttle 20MB/s",
            "  clockwise move -t cluster://10.0.0.1:6379 --add 10.0.0.5:6379",
            "  clockwise move -t topology.yaml --replicas 2",
            "  clockwise move topology.yaml next.yaml --yes",
            "  clockwise move -t topology.yaml --reverse",
            "",
            "Exit code 0 means that it is done, even if a warning reports leftover keys; 1 that it was not accepted, somebody else ended it, or a new owner may have lost keys; 2 that it was refused or failed; 130 after Ctrl-C. See docs/moving.md, and docs/cluster-moves.md for a Redis Cluster."
        })
public final class MoveCommand implements Callable<Integer> {

    /** One move publishes fewer. */
    private static final int MOST_VERSIONS = 1 << 20;

    private final Terminal terminal;
    private final MoveText text;
    private final MoveJson report = new MoveJson();

    /** The big keys that the pre-flight has named. */
    private List<BigKey> named = List.of();

    /** Whether keys have replicas before the move or after it. */
    private boolean replicated;

    /** The topologies at whose nodes the progress is shown. */
    private List<Topology> reported = List.of();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private GoalOptions goal = new GoalOptions();

    @Mixin
    private ThrottleOption limits = new ThrottleOption();

    @Mixin
    private NodeTrustOption trust = new NodeTrustOption();

    @Option(
            names = "--all-keys",
            description = "Look at every key before the move, to name all big ones (default: a sample).")
    private boolean allKeys;

    @Option(
            names = "--patience",
            paramLabel = "SECONDS",
            description = "How long the hold waits for a late router (default 1).")
    private String patience = "1";

    @Option(
            names = "--no-save",
            description = "Do not wait until the copy is on disk, and start no BGSAVE: for caches and managed servers.")
    private boolean noSave;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    @Option(
            names = "--force",
            description =
                    "Go on even if the checks find a risk, or a router must be shut out. With --cancel: also delete the leftovers that were kept in doubt.")
    private boolean force;

    @Option(names = "--json", description = "One JSON document, at the end.")
    private boolean json;

    public MoveCommand(Terminal terminal) {
        this.terminal = terminal;
        this.text = new MoveText(terminal);
    }

    @Override
    public Integer call() throws IOException {
        MoveOptions options = MoveOptions.of(Publisher.command(spec))
                .withThrottle(limits.throttle())
                .withNodes(trust::addTo)
                .withForce(force)
                .withSaving(!noSave)
                .withPatience(Duration.ofSeconds(Numbers.whole("--patience", patience, 1, 10, "1")));
        TopologyName origin = goal.origin(terminal);
        if (origin.isCluster()) {
            ClusterMove.Settings settings =
                    new ClusterMove.Settings(options.throttle(), trust::addTo, allKeys, yes, force, json);
            return new ClusterMove(terminal, origin, settings).run(goal, spec);
        }
        origin.files().stream().filter(Files::exists).forEach(Publisher::requireWritable);
        try (TopologySource source =
                        Phase.of(terminal, "reading the topology", () -> TopologySource.open(origin.withSecrets()));
                ServerOrder embedded = new ServerOrder()) {
            replicated = source.current().replication().isPresent();
            reported = List.of(source.current().topology());
            if (goal.cancels()) {
                return run(origin, source, options, force ? Mover::cancelByForce : Mover::cancel);
            }
            Revision present = source.current();
            requireVersionsLeft(present);
            SyncState.requireFit(present);
            Optional<LastMove> unfinished =
                    goal.namesDocuments() ? Optional.empty() : Rerun.unfinished(source, options);
            if (unfinished.isPresent()) {
                return finish(origin, source, options, unfinished.get());
            }
            NamedTopology before = new NamedTopology(origin.toString(), present);
            NamedTopology wanted = goal.after(origin, before, source, terminal);
            TopologyOptions.requireActive(wanted.topology());
            Addresses.requireFitFor(origin, wanted.topology());
            Topology after = embedded.fill(origin, wanted.topology());
            reported = List.of(present.topology(), after);
            boolean begins = goal.setsReplicas() && present.storedReplicas() == 1 && after.replicas() > 1;
            replicated = begins || present.storedReplicas() > 1;
            if (GoalOptions.same(present.topology(), after) && !begins) {
                // Only the removal after the last move may be left. Somebody else's move must not end by this.
                Publisher.requirePlain(present, force);
            } else {
                showPlan(before, new NamedTopology(wanted.name(), present.then(after)));
                Preflight preflight = Phase.of(
                                terminal, "checking the servers", () -> preflight(source, present, after))
                        .with(goal.findings(present, wanted, source))
                        .with(partedKeys(present.topology(), after));
                preflight = noSave ? preflight.withoutSaving() : preflight;
                if (!accepts(preflight, options.throttle())) {
                    return notMoved(origin, preflight);
                }
            }
            return run(
                    origin,
                    source,
                    options,
                    mover -> goal.setsReplicas()
                            ? mover.replicate(present.topology(), after)
                            : mover.move(present.topology(), after));
        }
    }

    private Preflight preflight(TopologySource source, Revision present, Topology after) {
        return goal.setsReplicas()
                ? Preflight.ofReplication(source, present, after, allKeys, trust::addTo)
                : Preflight.of(source, present, after, allKeys, trust::addTo);
    }

    /** The same command has switched already. To plan it again could undo that, so only its cleanup runs. */
    private int finish(TopologyName origin, TopologySource source, MoveOptions options, LastMove last) {
        terminal.report("this move has switched already, and only its leftover keys remain to be deleted");
        if (!yes && !(asks() && terminal.confirms("Delete them now?"))) {
            printJson(origin, "declined");
            terminal.warn("not finished" + (asks() ? "" : ": add --yes to delete them") + "; nothing was changed");
            return Exit.FOUND;
        }
        return run(origin, source, options, mover -> mover.move(last.before(), last.after()));
    }

    /** A move that ran out of versions could not even be cancelled. */
    private static void requireVersionsLeft(Revision present) {
        long highest = Math.max(present.version(), present.topology().epoch());
        if (highest > Long.MAX_VALUE - MOST_VERSIONS) {
            throw new Fault("too few versions are left after " + highest + ": "
                    + Wording.startLower("epoch and version") + "; nothing was changed");
        }
    }

    /** A new rule without the tag of the old one would break the commands on several keys. */
    private static List<Finding> lostTag(Topology before, Topology after) {
        return !before.rule().equals(after.rule()) && joinsTags(before) && !joinsTags(after)
                ? List.of(
                        new Finding(
                                Finding.Level.RISK,
                                "tags",
                                "keys such as {u}:1 and {u}:2 would no longer stay together: keep the tag, as in --placement '{ type: slots, tag: \"{}\" }'"))
                : List.of();
    }

    /** Commands on several keys that work now may get CROSSNODE after the move. */
    private static List<Finding> partedKeys(Topology before, Topology after) {
        List<Finding> findings = new ArrayList<>(lostTag(before, after));
        List<String> lost = new ArrayList<>(tagPrefixes(before));
        lost.removeAll(tagPrefixes(after));
        if (!lost.isEmpty()) {
            findings.add(new Finding(
                    Finding.Level.RISK,
                    "tags",
                    "keys that begin with " + Wording.list(lost, 3)
                            + " may no longer stay together: keep that in tagPrefixes"));
        }
        if (activeNodes(before) == 1 && activeNodes(after) > 1) {
            findings.add(
                    new Finding(
                            Finding.Level.WARNING,
                            "one-node",
                            "one node accepts any keys in a command or transaction, but several need a common tag, or answer CROSSNODE: see docs/frameworks.md first"));
        }
        return findings;
    }

    private static List<String> tagPrefixes(Topology topology) {
        Placement placement = Placement.of(topology);
        return placement.hasPositions() ? placement.keyHash().tagPrefixes() : List.of();
    }

    private static long activeNodes(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).count();
    }

    private static boolean joinsTags(Topology topology) {
        return TopologyDocument.options(topology.rule()).stream().anyMatch(option -> option.contains("{}"));
    }

    private void showPlan(NamedTopology before, NamedTopology after) {
        Plan plan = replicated ? Plan.ofReplication(before, after, terminal) : Plan.of(before, after, terminal);
        report.add(plan);
        show(() -> text.plan(plan, before.topology(), after.topology()));
    }

    private boolean accepts(Preflight preflight, Throttle throttle) {
        named = preflight.bigKeys();
        report.add(preflight);
        show(() -> text.preflight(preflight, throttle, replicated));
        if (preflight.has(Finding.Level.REFUSED) || (preflight.has(Finding.Level.RISK) && !force)) {
            return false;
        }
        return yes || (asks() && terminal.confirms("Move the keys now?"));
    }

    /** With {@code --json} nobody has seen the plan yet. */
    private boolean asks() {
        return terminal.typed() && !json;
    }

    private int notMoved(TopologyName origin, Preflight preflight) {
        boolean refused = preflight.has(Finding.Level.REFUSED);
        printJson(origin, refused ? "refused" : "declined");
        if (refused) {
            throw new Fault("the checks refuse this move ("
                    + preflight.findings().get(0).name() + "): see docs/moving.md; nothing was changed");
        }
        terminal.warn(MoveText.notMoved(preflight.has(Finding.Level.RISK) && !force, asks()));
        return Exit.FOUND;
    }

    /** The end is reported before the signal is closed, because after Ctrl-C the process ends there. */
    @SuppressWarnings("try") // the signal is only to be caught meanwhile
    private int run(TopologyName origin, TopologySource source, MoveOptions options, Function<Mover, Outcome> work) {
        MoveProgress progress = replicated ? MoveProgress.ofRefill(terminal) : new MoveProgress(terminal, named);
        try (MoveReporter reporter = new MoveReporter(
                        reported.stream()
                                .flatMap(each -> MoveReporter.nodesOf(each).stream())
                                .toList(),
                        trust.addTo(NodeOptions.of("clockwise")));
                Mover mover = Mover.open(source, options.withProgress(new ReportedProgress(progress, reporter)));
                EndSignal signal = new EndSignal(mover::stop)) {
            Revision before = source.current();
            Outcome outcome;
            try (progress) {
                outcome = keepingComments(origin, before, () -> work.apply(mover), progress::line);
            }
            report.add(outcome);
            printJson(origin, outcome.end().name().toLowerCase(Locale.ROOT));
            show(() -> text.outcome(outcome, goal.namesOrigin() ? origin : null, before));
            text.problem(outcome, origin);
            if (outcome.originalsKept()) {
                return Exit.FOUND;
            }
            return switch (outcome.end()) {
                case MOVED -> Exit.FINE;
                case CANCELLED -> goal.cancels() ? Exit.FINE : Exit.FOUND;
                case OVERTAKEN -> Exit.FOUND;
                case FAILED -> Exit.FAULT;
            };
        }
    }

    private Outcome keepingComments(
            TopologyName origin, Revision before, Supplier<Outcome> work, Consumer<String> notes) {
        Path file = origin.file();
        if (file == null || !report.hasPlan()) {
            return work.get();
        }
        List<Outcome> outcome = new ArrayList<>();
        Publisher.replaceFile(file, before.version(), () -> outcome.add(work.get()), notes);
        return outcome.get(0);
    }

    private void show(Runnable printing) {
        if (!json) {
            terminal.printEvenUnread(printing);
        }
    }

    private void printJson(TopologyName origin, String end) {
        if (json) {
            terminal.printEvenUnread(() -> Json.write(terminal.out(), out -> report.write(origin, end, out)));
        }
    }
}
