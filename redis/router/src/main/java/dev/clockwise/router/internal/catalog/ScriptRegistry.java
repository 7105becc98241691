package dev.clockwise.router.internal.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.script.ScriptCache;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads scripts and function libraries into nodes that join or restart. The scripts are those that clients have sent
 * with SCRIPT LOAD, and may call through routers that do not have them. Function libraries are copied from other nodes.
 *
 * <p>Reloads may be scheduled from any thread; everything else runs in one event loop.
 */
public final class ScriptRegistry implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptRegistry.class);

    private static final int MAX_SCRIPTS = 1000;
    private static final int MAX_SOURCE_NODES = 3;
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FleetLoop loop;
    private final Function<RoutingTable, ScriptPolicy> policies;

    private final ScriptCache cache;

    /** The last seen {@code run_id} of each server. */
    private final Map<Endpoint, String> runIds = new HashMap<>();

    /** The scheduled reloads, at most one per node, however many changes it has missed. */
    private final Map<Endpoint, Runnable> reloads = new ConcurrentHashMap<>();

    private RoutingTable currentTable;

    public ScriptRegistry(
            FleetLoop loop,
            RoutingTable currentTable,
            ScriptCache cache,
            Function<RoutingTable, ScriptPolicy> policies) {
        this.cache = cache;
        this.policies = policies;
        this.loop = loop;
        this.currentTable = currentTable;
    }

    /** Starts tracking the nodes, including joining nodes if the router starts during a move. */
    public void start() {
        currentTable.joining().forEach(node -> copyWithRetries(currentTable, node));
        currentTable.activeOrJoining().forEach(this::onConnected);
    }

    /** Reloads the scripts if the node has missed some, or if a changed {@code run_id} shows that the server has restarted. */
    @Override
    public void onConnected(Node node) {
        if (reloads.containsKey(Endpoint.of(node))) {
            loop.eventLoop().execute(() -> runScheduledReload(node));
        }
        for (NodeConnection connection : loop.connections().existingShared(node)) {
            String runId = connection.runId();
            if (connection.isReady() && !runId.equals(Handshake.UNKNOWN_RUN_ID)) {
                String previousRunId = runIds.put(Endpoint.of(node), runId);
                if (previousRunId != null && !previousRunId.equals(runId)) {
                    loop.eventLoop().execute(() -> copyWithRetries(currentTable, node));
                }
            }
        }
    }

    /** Schedules a reload of all scripts and functions on a node that has missed a change. */
    public void reloadLater(RoutingTable table, Node node) {
        if (reloads.put(Endpoint.of(node), () -> copyWithRetries(table, node)) == null) {
            loop.schedule(RETRY_DELAY_NANOS, () -> runScheduledReload(node));
        }
    }

    private void runScheduledReload(Node node) {
        Runnable reload = reloads.remove(Endpoint.of(node));
        if (reload != null) {
            reload.run();
        }
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        ScriptPolicy policy = policies.apply(next);
        Map<Node, CompletableFuture<Map<String, Value.Text>>> fetched = new HashMap<>();

        return Futures.allOf(next.activeOrJoining().stream()
                .filter(node -> !currentTable.isActive(node))
                .map(node -> copyScripts(currentTable, node, policy, fetched))
                .toList());
    }

    /** Copies the scripts again, because clients may have loaded more since {@link #prepare}. */
    @Override
    public void onTableChanged(RoutingTable newTable) {
        RoutingTable before = currentTable;
        Set<Node> stale = policies.apply(newTable).staleNodes(before, newTable);
        List<Node> nodesToLoad = newTable.activeOrJoining().stream()
                .filter(node -> !isInUse(node) || stale.contains(node))
                .toList();
        currentTable = newTable;
        runIds.keySet()
                .retainAll(newTable.activeOrJoining().stream().map(Endpoint::of).collect(Collectors.toSet()));
        nodesToLoad.forEach(this::onConnected);
        Map<Node, CompletableFuture<Map<String, Value.Text>>> fetched = new HashMap<>();
        nodesToLoad.forEach(node -> copyWithRetries(before, node, fetched));
    }

    private boolean isInUse(Node node) {
        return currentTable.uses(node);
    }

    private void copyWithRetries(RoutingTable before, Node node) {
        copyWithRetries(before, node, new HashMap<>());
    }

    /** Copies to one of several nodes, which share the function libraries that were {@code fetched} from each source. */
    private void copyWithRetries(
            RoutingTable before, Node node, Map<Node, CompletableFuture<Map<String, Value.Text>>> fetched) {
        if (isInUse(node) && !loop.isClosed()) {
            CompletableFuture<?> unused = copyScripts(before, node, policies.apply(currentTable), fetched)
                    .whenComplete((done, error) -> {
                        if (error != null) {
                            reloadLater(before, node);
                        }
                    });
        }
    }

    /** Copies the scripts and functions to a node. The future fails if the copy should be retried. */
    private CompletableFuture<Void> copyScripts(
            RoutingTable before,
            Node target,
            ScriptPolicy policy,
            Map<Node, CompletableFuture<Map<String, Value.Text>>> fetched) {
        NodeConnection connection = loop.connections().openExclusive(target, RedisProtocol.CONTROL);
        List<Value.Text> bodies =
                cache.loadedBodies(MAX_SCRIPTS).stream().map(Value.Text::new).toList();
        CompletableFuture<Void> scripts = load(connection, "SCRIPT", bodies);
        connection.close();
        if (policy.inheritsFunctions(before, currentTable, target)) {
            return scripts;
        }
        Map<Node, CompletableFuture<Map<String, Value.Text>>> librariesByNode = new LinkedHashMap<>();
        sourceNodes(before, target)
                .forEach(source -> librariesByNode.put(source, fetched.computeIfAbsent(source, this::fetchLibraries)));
        return CompletableFuture.allOf(
                scripts,
                Futures.allOf(List.copyOf(librariesByNode.values()))
                        .thenCompose(done -> copyFunctions(groupByName(librariesByNode), target)));
    }

    /**
     * Returns a few connected nodes to copy functions from, or one disconnected node if none is connected. They are on
     * distinct servers other than that of the target.
     */
    private List<Node> sourceNodes(RoutingTable before, Node target) {
        List<Node> servers = before.sharedServers().representativesIn(before.active());
        Predicate<Node> isOtherServer = node -> !MovingKeys.server(node).equals(MovingKeys.server(target));
        List<Node> ready = servers.stream()
                .filter(node -> loop.connections().existingShared(node).stream().anyMatch(NodeConnection::isReady))
                .filter(isOtherServer)
                .limit(MAX_SOURCE_NODES)
                .toList();
        return ready.isEmpty() ? servers.stream().filter(isOtherServer).limit(1).toList() : ready;
    }

    /** Maps each library name to its distinct source texts, and each text to one node that has it. */
    private static Map<String, Map<Value.Text, Node>> groupByName(
            Map<Node, CompletableFuture<Map<String, Value.Text>>> librariesByNode) {
        Map<String, Map<Value.Text, Node>> variantsByName = new LinkedHashMap<>();
        librariesByNode.forEach((node, list) -> list.join()
                .forEach((name, code) -> variantsByName
                        .computeIfAbsent(name, unused -> new LinkedHashMap<>())
                        .putIfAbsent(code, node)));
        return variantsByName;
    }

    /**
     * Copies missing libraries. A library that differs between nodes is only logged, because the newer version cannot
     * be determined.
     */
    private CompletableFuture<Void> copyFunctions(Map<String, Map<Value.Text, Node>> variantsByName, Node target) {
        if (variantsByName.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return fetchLibraries(target).thenCompose(targetLibraries -> {
            List<Value.Text> missing = new ArrayList<>();
            variantsByName.forEach((name, variants) -> {
                Value.Text targetCode = targetLibraries.get(name);
                if (targetCode != null) {
                    variants.putIfAbsent(targetCode, target);
                }
                if (variants.size() == 1 && targetCode == null) {
                    missing.addAll(variants.keySet());
                } else if (variants.size() > 1 && isInUse(target)) { // Avoids a duplicate warning from prepare().
                    LOG.warn(
                            "function library '{}' differs between nodes {}, so node {} {}: send"
                                    + " FUNCTION LOAD REPLACE with the correct code through the router",
                            ServerText.sanitize(name),
                            variants.values().stream().map(Node::quotedId).collect(Collectors.joining(" and ")),
                            target.quotedId(),
                            targetCode == null ? "does not receive the library" : "keeps its own version");
                }
            });
            NodeConnection connection = loop.connections().openExclusive(target, RedisProtocol.CONTROL);
            CompletableFuture<Void> result = load(connection, "FUNCTION", missing);
            connection.close();
            return result;
        });
    }

    /**
     * Fetches the source code of a node's libraries by name. Unlike FUNCTION DUMP, source code is portable across Redis
     * versions.
     */
    private CompletableFuture<Map<String, Value.Text>> fetchLibraries(Node from) {
        NodeConnection connection = loop.connections().openExclusive(from, RedisProtocol.CONTROL);
        CompletableFuture<Value> list = connection.client().execute("FUNCTION", "LIST", "WITHCODE");
        connection.close();
        return list.thenApply(ScriptRegistry::parseLibraries).exceptionally(error -> {
            NodeClient.CommandFailure failed = NodeClient.CommandFailure.of(error);
            if (isTransient(failed) && isInUse(from)) {
                throw failed;
            }
            if (!failed.error().startsWith("ERR unknown")) { // Redis 6.2 has no functions
                LOG.info(
                        "cannot list the functions of node {}: {}",
                        from.quotedId(),
                        ServerText.sanitize(failed.error()));
            }
            return Map.of();
        });
    }

    private static Map<String, Value.Text> parseLibraries(Value libraries) {
        Map<String, Value.Text> code = new LinkedHashMap<>();
        for (Value library : ((Value.Values) libraries).values()) {
            code.put(field(library, "library_name").toString(), field(library, "library_code"));
        }
        return code;
    }

    private static Value.Text field(Value library, String name) {
        List<Value> fields = ((Value.Values) library).values();
        for (int i = 0; ; i += 2) {
            if (fields.get(i).toString().equals(name)) {
                return (Value.Text) fields.get(i + 1);
            }
        }
    }

    /** Loads scripts or libraries without REPLACE, so that a delayed router cannot overwrite a newer library. */
    private static CompletableFuture<Void> load(NodeConnection connection, String command, List<Value.Text> bodies) {
        List<CompletableFuture<?>> replies = new ArrayList<>();
        for (Value.Text body : bodies) {
            replies.add(connection
                    .client()
                    .execute(command, "LOAD", body.bytes())
                    .exceptionally(error -> {
                        NodeClient.CommandFailure failed = NodeClient.CommandFailure.of(error);
                        if (isTransient(failed)) {
                            throw failed;
                        }
                        if (!failed.error().matches("ERR Library .* already exists")
                                && !failed.error().contains("compiling script")) {
                            LOG.warn(
                                    "node {} rejected {} LOAD: {}",
                                    connection.node().quotedId(),
                                    command,
                                    ServerText.sanitize(failed.error()));
                        }
                        return body;
                    }));
        }
        return Futures.allOf(replies);
    }

    private static boolean isTransient(NodeClient.CommandFailure failed) {
        return !failed.isErrorReply()
                || failed.error().startsWith("BUSY ")
                || failed.error().startsWith("LOADING ");
    }
}
