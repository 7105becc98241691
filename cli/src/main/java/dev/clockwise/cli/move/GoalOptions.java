package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.ChangeOptions;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.up.ServerOrder;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.mover.move.LastMove;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that say which topology changes, and into what. */
final class GoalOptions {

    @Parameters(
            paramLabel = "BEFORE AFTER",
            arity = "0..2",
            description = "The file or store that the routers follow, and the document that it shall hold.")
    private List<TopologyName> documents = List.of();

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description =
                    "What the routers follow: a file, zk://HOSTS/PATH, etcd://HOSTS/KEY or cluster://HOSTS (default: the file of your up that has embedded nodes).")
    private @Nullable TopologyName store;

    @Mixin
    private ChangeOptions edit = new ChangeOptions();

    @Option(
            names = "--placement",
            paramLabel = "TYPE",
            description = "How the nodes are placed afterwards, as in plan.")
    private @Nullable String placement;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Store each key on N nodes afterwards. This begins or changes replication, and 1 ends it. See docs/replication.md.")
    private @Nullable String replicas;

    @Option(names = "--reverse", description = "Bring the keys of the last move back, with all that was written since.")
    private boolean reverse;

    @Option(
            names = "--cancel",
            description = "End the move that is under way, and delete what a move has left behind. It does not ask.")
    private boolean cancel;

    boolean cancels() {
        return cancel;
    }

    boolean reverses() {
        return reverse;
    }

    WeightChange ofCluster() {
        return edit.ofCluster();
    }

    boolean setsReplicas() {
        return replicas != null;
    }

    boolean namesDocuments() {
        return !documents.isEmpty();
    }

    boolean namesOrigin() {
        return store != null || !documents.isEmpty();
    }

    /** Checks that the arguments fit together, and gives what the routers follow. */
    TopologyName origin(Terminal terminal) {
        long goals = Stream.of(!documents.isEmpty(), !edit.isEmpty() || placement != null, reverse, cancel)
                .filter(given -> given)
                .count();
        if (replicas != null && cancel) {
            throw refused("--cancel ends a move, and --replicas begins one: give one of them");
        }
        if (goals > 1
                || (goals == 0 && replicas == null)
                || (!documents.isEmpty() && (documents.size() != 2 || store != null))) {
            throw refused(
                    "name either BEFORE and AFTER, or -t with one of these: a change (--add, --remove, --weight, --replace, --placement, --replicas), --reverse, --cancel");
        }
        if (documents.stream().anyMatch(TopologyName::isCluster)) {
            throw refused(
                    "BEFORE and AFTER do not go with cluster://, because a cluster has no document: write -t cluster://… with --add, --remove or --weight");
        }
        if (!documents.isEmpty()) {
            return documents.get(0);
        }
        if (store != null) {
            return store;
        }
        List<String> served =
                ServerOrder.servedFiles().stream().map(Path::toString).toList();
        // The demo comes first, so that its commands never change another topology.
        return served.size() == 1 ? new TopologyName(served.get(0)) : TopologyName.UNSET.orLocal(terminal);
    }

    /** The topology that is wanted. Its nodes may have the address {@code embedded}. */
    NamedTopology after(TopologyName origin, NamedTopology before, TopologySource source, Terminal terminal) {
        NamedTopology wanted = named(origin, before, source, terminal);
        Topology topology = wanted.topology();
        if (replicas != null) {
            int copies = Numbers.whole("--replicas", replicas, 1, Topology.MAX_REPLICAS, "2");
            return new NamedTopology(wanted.name(), wanted.revision().withTopology(topology.withReplicas(copies)));
        }
        int stored = before.revision().storedReplicas();
        // A document that leaves the field out must not end replication.
        if (!documents.isEmpty() && stored > 1 && topology.replicas() != stored) {
            throw refused(wanted.name() + " has replicas: " + topology.replicas() + ", and each key is stored on "
                    + stored + " nodes: add --replicas " + stored + " to keep that, or --replicas "
                    + topology.replicas() + " to change it");
        }
        return wanted;
    }

    private NamedTopology named(TopologyName origin, NamedTopology before, TopologySource source, Terminal terminal) {
        if (reverse) {
            return beforeLastMove(before.revision(), source);
        }
        if (!documents.isEmpty()) {
            NamedTopology draft = NamedTopology.read(documents.get(1));
            Publisher.requireNoMoveIn(draft);
            return draft;
        }
        NamedTopology changed =
                edit.of(before, placement == null ? null : TopologyOptions.plannedRule(placement), terminal);
        Topology after = changed.topology();
        for (Node node : changed.topology().nodes()) {
            boolean joins = before.topology().node(node.id()).isEmpty();
            if (joins && node.address() == null && !node.id().contains(":")) {
                if (!ServerOrder.isPossibleFor(origin)) {
                    throw refused("node " + node.quotedId() + " has no address: add --address " + node.id()
                            + "=redis://HOST:PORT");
                }
                after = after.with(node.withAddress(NodeAddress.EMBEDDED));
            }
        }
        return new NamedTopology(changed.name(), before.revision().then(after));
    }

    private static NamedTopology beforeLastMove(Revision present, TopologySource source) {
        Optional<LastMove> found = LastMove.in(source);
        // Whoever wants to end a move that is under way must not undo the one before it by mistake.
        if (present.next().isPresent()
                && found.filter(last -> same(last.back(), present.next().get())).isEmpty()) {
            throw refused("a move is under way (version " + present.version() + " is "
                    + present.state().word() + "), and its keys are still at their old owners: end it with --cancel");
        }
        LastMove last = found.orElseThrow(() ->
                refused("the history of " + source.name() + " has no move to reverse: name the change that you want"));
        if (!same(last.after(), present.topology())) {
            throw refused(
                    "the topology has changed since the last move, and --reverse would undo that too: see clockwise topology history, and name the change that you want");
        }
        return new NamedTopology("as before the last move", present.then(last.back()));
    }

    /** A document may undo a change that its author has not seen. The versions of a cancelled move are no change. */
    List<Finding> findings(Revision present, NamedTopology after, TopologySource source) {
        long version = after.revision().version();
        boolean stale = !documents.isEmpty()
                && version <= present.version()
                && source.history(version - 1, present.version()).stream()
                        .anyMatch(entry -> !same(entry.revision().topology(), present.topology()));
        return stale
                ? List.of(new Finding(
                        Finding.Level.RISK,
                        "old-document",
                        after.name() + " has version " + version
                                + " and may undo a newer change: read the plan, then give it version "
                                + (present.version() + 1)))
                : List.of();
    }

    static boolean same(Topology one, Topology other) {
        return one.withEpoch(other.epoch()).equals(other);
    }

    private static Fault refused(String why) {
        return new Fault(why + "; nothing was changed");
    }
}
