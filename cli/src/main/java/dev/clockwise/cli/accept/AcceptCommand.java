package dev.clockwise.cli.accept;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.ServerProblems;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.identity.ServerAcceptance;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise accept}: lets the fleet use a server whose data it does not recognize, after confirmation. */
@Command(
        name = "accept",
        description = {
            "Accept a server whose data the fleet does not recognize.",
            "Use this if status reports unexpected data, and the server at the node's address is nevertheless the right"
                    + " one. The fleet then treats the server's keys as its own, and may overwrite or delete them.",
            "Without a terminal or --yes, only the report is shown."
        },
        footer = {
            "  clockwise accept -t topology.yaml cache-2",
            "  clockwise accept -t zk://zk-1/cache cache-2 --yes --json",
            "",
            "Exit codes: 0 if the server was accepted; 1 if that was not confirmed; 2 if it is impossible or failed."
                    + " See docs/reference/router.md#server-identity."
        })
public final class AcceptCommand implements Callable<Integer> {

    private static final int MAX_LISTED_IDS = 5;

    private final Terminal terminal;

    @Parameters(paramLabel = "NODE", description = "The id of the node.")
    private String nodeId = "";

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

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    public AcceptCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        store = store.orLocalDefault(terminal);
        Revision revision = BusyIndicator.run(terminal, "reading the topology", this::readRevision);
        Node node = findNode(revision.topology());
        try (ServerAcceptance acceptance =
                new ServerAcceptance(revision, store::readHistory, node, credentials::applyTo)) {
            Verdict verdict = BusyIndicator.run(terminal, "querying the nodes", acceptance::inspect);
            printText(describe(verdict, acceptance.isReplicated()));
            ServerProblems.findStoreBehind(store, revision, credentials).ifPresent(terminal::warn);
            boolean interactive = terminal.stdinIsTty() && !json;
            boolean confirmed = yes || (interactive && terminal.confirm("Accept this server?"));
            if (confirmed) {
                acceptance.accept(verdict);
                printText("Accepted. Routers notice this within a few seconds.");
            } else {
                terminal.warn("not accepted" + (interactive ? "" : ": add --yes to confirm") + "; nothing was changed");
            }
            if (json) {
                Json.write(terminal.out(), Document.of(verdict, confirmed));
            }
            return confirmed ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
        } catch (MoveException e) {
            throw new CliException(e.getMessage() + "; the server was not accepted", e);
        }
    }

    private Revision readRevision() {
        if (!ClusterReference.isClusterUri(store.withSecrets())) {
            try (TopologySource source = TopologySource.open(store.withSecrets())) {
                if (!ClusterReference.isCluster(source.current().topology())) {
                    return source.current();
                }
            }
        }
        throw new CliException("a Redis Cluster identifies its own members, so there is nothing to accept: see"
                + " docs/reference/redis-cluster.md#repairs");
    }

    private Node findNode(Topology topology) {
        topology.nodes().forEach(NodeAddress::of);
        return topology.node(nodeId)
                .orElseThrow(() -> new CliException("the topology has no node " + Formatting.quoted(nodeId)
                        + ": name one of "
                        + Formatting.list(
                                topology.nodes().stream().map(Node::quotedId).toList(), MAX_LISTED_IDS)
                        + "; nothing was changed"));
    }

    private static String describe(Verdict verdict, boolean replicated) {
        String origin = switch (verdict.status()) {
            case VERIFIED -> "It is empty, or is already marked for this fleet.";
            case UNDECIDED, UNVERIFIED, UNCLAIMED ->
                "Its data is not known to belong to this fleet. If it is a copy of another fleet's, follow "
                        + Runbook.CLONE_FLEET + " instead.";
            case MISPLACED ->
                verdict.otherNode().isNone()
                        ? "It was last used for a node that is not in the topology. Its keys may be stale, or"
                                + " the only copy of a renamed node's."
                        : "It has the data of node " + verdict.otherNode().quotedId()
                                + ", possibly the only copy. To keep that"
                                + " data, give that node this address instead.";
        };
        String effect = replicated
                ? "a resync overwrites or deletes every key that this node should store. Unless the data is a replicated backup of this node, recover does not use it."
                : "the server's keys are served as this node's, and move, audit and reroute may delete them.";
        return "The server of node " + verdict.node().quotedId() + " at " + NodeAddress.of(verdict.node()) + " has "
                + Formatting.plural(verdict.identity().keys(), "key") + " in all databases.\n" + origin
                + (replicated && verdict.isTrusted() ? "" : "\nIf you accept it, " + effect);
    }

    private void printText(String text) {
        if (!json) {
            terminal.printIgnoringBrokenPipe(() -> text.lines().forEach(terminal::println));
        }
    }

    private record Document(String end, Node node, String server, long keys, String found, Node dataOf) {
        static Document of(Verdict verdict, boolean accepted) {
            return new Document(
                    accepted ? "accepted" : "declined",
                    verdict.node(),
                    NodeAddress.of(verdict.node()).toString(),
                    verdict.identity().keys(),
                    verdict.status().name().toLowerCase(Locale.ROOT),
                    verdict.otherNode());
        }
    }
}
