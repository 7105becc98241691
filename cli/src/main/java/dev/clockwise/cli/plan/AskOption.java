package dev.clockwise.cli.plan;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.AddressChangeCheck;
import dev.clockwise.inspect.PublishCheck;
import dev.clockwise.inspect.SeenVersions;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Formatting;
import dev.clockwise.topology.text.Runbook;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code --ask} option. Runs the checks of a topology change that contact its nodes. */
public final class AskOption {
    private static final int PROBE_TIMEOUT_MILLIS = 300;
    private static final int MAX_PROBED_NODES = 64;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|::1");

    @Option(
            names = "--ask",
            paramLabel = "NODES",
            defaultValue = "${CLOCKWISE_ASK:-all}",
            description =
                    "Which Redis nodes to check for stale values of the keys they gain, for a newer topology, and for support of new databases: all, loopback or"
                            + " none (default: the CLOCKWISE_ASK environment variable, or all).")
    private String scope = "all";

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    /** Returns the command's credentials for the nodes. */
    public NodeCredentialOptions credentials() {
        return credentials;
    }

    /** Scans the nodes that gain keys for stale values, skipping the nodes that {@code --ask} excludes. */
    public StaleValues findStaleValues(Movement movement, long version) {
        requireValidScope();
        List<Node> targets = movement.targets().stream()
                .filter(node -> node.address() != null && shouldQuery(node))
                .toList();
        List<Node> listening = findListening(targets);
        StaleValues staleValues = listening.isEmpty()
                ? StaleValues.NONE
                : StaleValues.scan(listening, movement.before(), movement.after(), version, credentials::applyTo);
        return new StaleValues(
                staleValues.found(),
                targets.stream()
                        .filter(node -> !listening.contains(node)
                                || staleValues.unchecked().contains(node.id()))
                        .map(Node::id)
                        .sorted(Node.ID_ORDER)
                        .toList());
    }

    /**
     * Fails if publishing without a move would drop databases, or if a router or server could not serve the result.
     *
     * @param force whether to accept servers that do not answer, or that have misplaced keys
     */
    public void requireServable(
            TopologyLocation location, Topology current, Topology next, boolean force, Consumer<String> notes) {
        requireValidScope();
        if (next.databases() < current.databases()) {
            throw new CliException("nothing was written, because lowering databases from " + current.databases()
                    + " to " + next.databases()
                    + " could strand keys: keep \"databases: " + current.databases() + "\", or first run "
                    + MoveCommandLine.of(location, credentials, "--databases " + next.databases()));
        }
        PublishCheck check = new PublishCheck(current, next);
        List<Node> needed = check.nodesToAsk();
        List<Node> allowed = needed.stream()
                .filter(node -> hasHost(node) && shouldQuery(node))
                .toList();
        PublishCheck.Result result = check.run(allowed, credentials::applyTo);
        List<String> refusals = Stream.concat(result.serverRefusals().stream(), result.routerRefusals().stream())
                .toList();
        if (!refusals.isEmpty()) {
            throw new CliException(summarize(refusals) + "; nothing was written");
        }
        if (!force && !result.risks().isEmpty()) {
            throw new CliException(summarize(result.risks()) + ", or add --force; nothing was written");
        }
        if (!force && !result.unchecked().isEmpty()) {
            throw new CliException(summarize(result.unchecked()) + "; try again, or add --force; nothing was written");
        }
        int skipped = needed.size() - allowed.size() + result.unchecked().size();
        if (skipped > 0) {
            notes.accept("note: did not check " + Formatting.plural(skipped, "node")
                    + " for older routers and missing databases");
        }
    }

    /**
     * Asks the nodes which versions they have seen, skipping those that {@code --ask} excludes.
     *
     * @param onNoAnswer receives a message if there are nodes to ask, and none answers
     */
    public SeenVersions readSeenVersions(Revision revision, Consumer<String> onNoAnswer) {
        requireValidScope();
        List<Node> nodes = SeenVersions.nodesToQuery(revision).stream()
                .filter(node -> hasHost(node) && shouldQuery(node))
                .toList();
        List<Node> listening = findListening(nodes);
        // The probe reaches only a node's first Sentinel.
        SeenVersions seen = SeenVersions.read(
                nodes.stream()
                        .filter(node ->
                                listening.contains(node) || NodeAddress.of(node).sentinelAddress() != null)
                        .toList(),
                credentials::applyTo);
        if (!nodes.isEmpty() && seen.servers().isEmpty()) {
            onNoAnswer.accept("no server could be asked whether it has seen a newer topology");
        }
        return seen;
    }

    /** An id without a port is probably a name, and not the host of a server. */
    private static boolean hasHost(Node node) {
        return node.address() != null || node.id().contains(":");
    }

    /** Probes with plain sockets, to avoid starting the Redis client if no node is reachable. */
    private static List<Node> findListening(List<Node> nodes) {
        Map<Node, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        nodes.stream().limit(MAX_PROBED_NODES).forEach(node -> probes.put(node, probe(NodeAddress.of(node))));
        probes.values().removeIf(probe -> !probe.join());
        return List.copyOf(probes.keySet());
    }

    /** Fails if new addresses would make keys unavailable that the current addresses serve. */
    public void requireServersKept(Revision current, Revision next, Consumer<String> notes) {
        AddressChangeCheck check = AddressChangeCheck.of(current, next);
        Predicate<Node> reachable = node -> shouldQuery(node) && isReachable(node);
        List<Node> separated = check.findSeparated(reachable, credentials::applyTo);
        if (!separated.isEmpty()) {
            throw new CliException("the new addresses could make the keys of " + PlanTables.listIds(separated)
                    + " unavailable, because the current servers are still running, and "
                    + (next.replication().isPresent() ? "routers do not trust a copy" : "would pass to other nodes")
                    + ": use clockwise move --replace with empty servers (" + Runbook.REPLACE_SERVER
                    + "), or add --force; nothing was written");
        }
        if (!check.nodes().stream().allMatch(reachable)) {
            notes.accept("note: could not check whether the former addresses still have the nodes' data");
        }
    }

    /** Returns whether the node's address accepts connections. Blocks. */
    public static boolean isReachable(Node node) {
        return probe(NodeAddress.of(node)).join();
    }

    private static String summarize(List<String> problems) {
        return problems.get(0)
                + (problems.size() == 1 ? "" : " (and " + Formatting.plural(problems.size() - 1, "more problem") + ")");
    }

    private void requireValidScope() {
        if (!List.of("all", "loopback", "none").contains(scope)) {
            throw new CliException(
                    "--ask must be all, loopback or none (was " + Formatting.quoted(scope) + "); nothing was written");
        }
    }

    private boolean shouldQuery(Node node) {
        if (scope.equals("none")) {
            return false;
        }
        try {
            NodeAddress address = NodeAddress.of(node);
            // A Sentinel on loopback could still point to a remote host.
            return scope.equals("all")
                    || (address.sentinelAddress() == null
                            && LOOPBACK.matcher(address.host()).matches());
        } catch (IllegalArgumentException notRedisAddress) {
            return false;
        }
    }

    /**
     * Checks whether the address accepts connections. Remote hosts are probed on a separate thread, because DNS lookups
     * have no timeout.
     */
    private static CompletableFuture<Boolean> probe(NodeAddress address) {
        if (LOOPBACK.matcher(address.host()).matches()) {
            return CompletableFuture.completedFuture(isListening(address));
        }
        return CompletableFuture.supplyAsync(
                        () -> isListening(address), task -> new Thread(task, "clockwise-knock").start())
                .completeOnTimeout(false, PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static boolean isListening(NodeAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), PROBE_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Prints the results to standard error. */
    public static void report(StaleValues staleValues, boolean applied, Terminal terminal) {
        staleValues.found().forEach(finding -> terminal.warn("warning: " + finding.describe()));
        if (!staleValues.found().isEmpty()) {
            terminal.printErr(
                    applied
                            ? "note: the change has been applied, so these stale values are being served:"
                                    + " see docs/reference/audit.md"
                            : "note: if the current owners have lost these keys, do not delete the values,"
                                    + " because they are the only copies. Otherwise, run clockwise audit --remove"
                                    + " before the change, and empty any server that you add (docs/reference/audit.md)");
        }
        if (!staleValues.unchecked().isEmpty()) {
            terminal.printErr(
                    "note: could not check " + Formatting.list(staleValues.unchecked(), 3) + " for stale values");
        }
    }
}
