package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.ChangeOptions;
import dev.clockwise.cli.plan.DatabasesOption;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.up.ProvisioningClient;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.move.MovePlan;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code move} arguments that select the topology store and the target topology. */
final class MoveTargetOptions {
    private static final Pattern SHELL_WORD = Pattern.compile("(?:\\$'(?:\\\\.|[^'])*+'|'[^']*'|\\\\.|\\S)++");

    @Parameters(
            paramLabel = "BEFORE AFTER",
            arity = "0..2",
            description =
                    "The topology file or store that the routers follow, and the target: a topology document, or cluster://HOSTS to move into an empty Redis Cluster.")
    private List<TopologyLocation> documents = List.of();

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description = "The topology store that the routers follow: a file, zk://HOSTS/PATH,"
                    + " etcd://HOSTS/KEY or cluster://HOSTS (default: the topology of a local clockwise up).")
    private @Nullable TopologyLocation store;

    @Mixin
    private ChangeOptions changes = new ChangeOptions();

    @Option(names = "--placement", paramLabel = "TYPE", description = "The new placement, as in clockwise plan.")
    private @Nullable String placement;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Set the replication factor: store each key on N nodes. 1 disables replication. See"
                    + " docs/reference/replication.md.")
    private @Nullable String replicas;

    @Mixin
    private DatabasesOption databases = new DatabasesOption();

    @Option(names = "--reverse", description = "Undo the last move, keeping all data written since.")
    private boolean reverse;

    @Option(
            names = "--cancel",
            description = "Cancel the move in progress and delete its leftover keys, without prompting.")
    private boolean cancel;

    boolean isCancel() {
        return cancel;
    }

    boolean isReverse() {
        return reverse;
    }

    WeightChange clusterChange() {
        return changes.toClusterChange();
    }

    boolean setsReplicas() {
        return replicas != null;
    }

    boolean onlyRemovesNodes() {
        return !changes.isEmpty()
                && changes.isEmptyExceptForRemovals()
                && placement == null
                && replicas == null
                && !databases.isGiven();
    }

    boolean hasDocuments() {
        return !documents.isEmpty();
    }

    boolean hasExplicitStore() {
        return store != null || !documents.isEmpty();
    }

    /** Validates the combination of arguments and returns the topology store that the routers follow. */
    TopologyLocation resolveStore(Terminal terminal) {
        long modeCount = Stream.of(!documents.isEmpty(), !changes.isEmpty() || placement != null, reverse, cancel)
                .filter(given -> given)
                .count();
        if (replicas != null && cancel) {
            throw error("--cancel and --replicas are mutually exclusive");
        }
        if (databases.isGiven() && cancel) {
            throw error("--cancel and --databases are mutually exclusive");
        }
        if (modeCount > 1
                || (modeCount == 0 && replicas == null && !databases.isGiven())
                || (!documents.isEmpty() && (documents.size() != 2 || store != null))) {
            throw error("specify either BEFORE and AFTER, or -t with one of: a change (--add, --remove,"
                    + " --weight, --replace, --placement, --replicas, --databases), --reverse, --cancel");
        }
        if (!documents.isEmpty() && documents.get(0).isCluster()) {
            throw error(
                    "BEFORE and AFTER are not supported with cluster:// as BEFORE, because keys cannot move out of a cluster: use -t cluster://… with --add, --remove or --weight");
        }
        if (!documents.isEmpty()) {
            return documents.get(0);
        }
        if (store != null) {
            return store;
        }
        List<String> served =
                ProvisioningClient.servedFiles().stream().map(Path::toString).toList();
        // Prefer a router with embedded nodes, so that demo commands never modify a real topology.
        return served.size() == 1
                ? new TopologyLocation(served.get(0))
                : TopologyLocation.UNSET.orLocalDefault(terminal);
    }

    /** Returns the target topology. Its nodes may still have the placeholder address {@code embedded}. */
    NamedTopology resolveTarget(
            TopologyLocation location, NamedTopology before, TopologySource source, Terminal terminal) {
        NamedTopology target = requestedTopology(location, before, source, terminal);
        Topology topology = target.topology();
        if (replicas != null) {
            int copies = NumericOptions.parseInt("--replicas", replicas, 1, Topology.MAX_REPLICAS, "2");
            topology = topology.withReplicas(copies);
        } else if (!documents.isEmpty()) {
            MovePlan.requireSameReplicas(before.revision(), target.name(), topology);
        }
        int current = before.topology().databases();
        if (databases.isGiven()) {
            topology = databases.applyTo(topology);
        } else if (ClusterReference.isCluster(topology) || (replicas != null && topology.replicas() > 1)) {
            topology = topology.withDatabases(1);
        } else if (!documents.isEmpty() && topology.databases() < current) {
            throw error(target.name() + " has " + Formatting.plural(topology.databases(), "database")
                    + ", but the fleet has " + current + ": add --databases " + current
                    + " to keep the count, or --databases " + topology.databases() + " to lower it");
        }
        return new NamedTopology(target.name(), target.revision().withTopology(topology));
    }

    private NamedTopology requestedTopology(
            TopologyLocation location, NamedTopology before, TopologySource source, Terminal terminal) {
        if (reverse) {
            return new NamedTopology(
                    "the topology before the last move",
                    before.revision().then(MovePlan.planReversal(source, before.revision())));
        }
        if (!documents.isEmpty() && documents.get(1).isCluster()) {
            // The routers read the files that the URI names, and their working directories differ.
            String uri = RouterRegistration.withAbsolutePaths(documents.get(1).withSecrets());
            return new NamedTopology(
                    ClusterAddress.parse(uri).toString(),
                    before.revision()
                            .then(ClusterReference.topology(uri)
                                    .withCache(before.topology().isCache())));
        }
        if (!documents.isEmpty()) {
            NamedTopology draft = NamedTopology.read(documents.get(1));
            TopologyPublisher.requireNoMoveIn(draft);
            return draft;
        }
        NamedTopology changed = changes.applyTo(
                before, placement == null ? null : TopologyOptions.parseTargetPlacement(placement), terminal);
        Topology after = changed.topology();
        for (Node node : changed.topology().nodes()) {
            boolean isNew = before.topology().node(node.id()).isEmpty();
            if (isNew && node.address() == null && !node.id().contains(":")) {
                if (!ProvisioningClient.isAvailableFor(location)) {
                    throw error("node " + node.quotedId() + " has no address: add --address " + node.id()
                            + "=redis://HOST:PORT");
                }
                after = after.with(node.withAddress(NodeAddress.EMBEDDED));
            }
        }
        return new NamedTopology(changed.name(), before.revision().then(after));
    }

    /** Returns whether these arguments request the given move, however they were spelled then. */
    boolean requests(MoveRecord last, TopologyLocation location, TopologySource source, Terminal terminal) {
        if (reverse) {
            return parsesAsReverse(last.command());
        }
        try {
            NamedTopology before = new NamedTopology(location.toString(), Revision.of(last.before()));
            return documents.isEmpty()
                    && last.ledTo(resolveTarget(location, before, source, terminal.quiet())
                            .topology());
        } catch (CliException | IllegalArgumentException e) {
            return false; // the change does not apply to the earlier topology
        }
    }

    /** Parses a recorded command, because topologies cannot tell a reversal from the same change made explicitly. */
    private static boolean parsesAsReverse(String command) {
        CommandSpec spec =
                CommandSpec.create().addOption(OptionSpec.builder("--reverse").build());
        spec.parser().unmatchedArgumentsAllowed(true).expandAtFiles(false).collectErrors(true);
        String[] arguments =
                SHELL_WORD.matcher(command).results().map(MatchResult::group).toArray(String[]::new);
        return new CommandLine(spec).parseArgs(arguments).matchedOptionValue("--reverse", false);
    }

    private static CliException error(String message) {
        return new CliException(message + "; nothing was changed");
    }
}
