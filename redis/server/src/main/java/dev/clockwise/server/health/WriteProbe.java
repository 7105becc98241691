package dev.clockwise.server.health;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.cluster.routing.SlotPlanner;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.reply.Words;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes that accept connections but refuse commands, which {@code PING} does not show. It sends {@code SETRANGE} with
 * an empty value: a server checks that as a write, but creates and changes nothing. Each node has a dedicated connection, so
 * a paused write delays no client. Used in the control loop, except where noted.
 */
final class WriteProbe {

    private static final String KEY_PREFIX = "clockwise:probe:";

    private final FleetLoop loop;
    private final Map<Endpoint, NodeConnection> connections = new HashMap<>();
    private final Map<Endpoint, NodeFault> faults = new ConcurrentHashMap<>();

    private volatile Set<Endpoint> partlyConnected = Set.of();

    WriteProbe(FleetLoop loop) {
        this.loop = loop;
    }

    /** Holds a key for each slot of a Redis Cluster, because a node redirects other keys before it checks a write. */
    private static final class SlotKeys {
        static final int[] SUFFIXES = new int[ClusterView.SLOTS];

        static {
            for (int suffix = 1, found = 0; found < SUFFIXES.length; suffix++) {
                int slot = SlotPlanner.slot(Words.word(KEY_PREFIX + suffix));
                found += SUFFIXES[slot] == 0 ? 1 : 0;
                SUFFIXES[slot] = suffix;
            }
        }
    }

    /** Returns what the last probe of a node has found; null if nothing. Thread-safe. */
    @Nullable
    NodeFault faultOf(Node node) {
        return faults.get(Endpoint.of(node));
    }

    /** Returns whether a node refuses new connections, but an open one served at the last probe. Thread-safe. */
    boolean isPartlyConnected(Node node) {
        return partlyConnected.contains(Endpoint.of(node));
    }

    void probeAll() {
        List<Node> reachable = new ArrayList<>();
        Set<Endpoint> partly = new HashSet<>();
        for (Node node : loop.isClosed() ? List.<Node>of() : loop.table().active()) {
            if (loop.connectFailure(node) == null) {
                reachable.add(node);
            } else if (loop.to(node).isReady()) {
                reachable.add(node);
                partly.add(Endpoint.of(node));
            }
        }
        partlyConnected = partly;
        keepOnly(reachable.stream().map(Endpoint::of).collect(Collectors.toSet()));
        reachable.forEach(this::probe);
    }

    private void probe(Node node) {
        Endpoint endpoint = Endpoint.of(node);
        NodeConnection open = connections.get(endpoint);
        NodeConnection connection =
                open == null || open.isClosed() ? loop.exclusive(node, RedisProtocol.CONTROL) : open;
        connections.put(endpoint, connection);
        if (connection.pending() > 0) {
            return;
        }
        // A move would take an unnamed connection for a client that bypasses the routers. A busy node refuses the name.
        if (connection != open || faults.containsKey(endpoint)) {
            CompletableFuture<?> unused = NodeClient.over(connection)
                    .ask("CLIENT", "SETNAME", loop.options().nodes().name() + ",probe");
        }
        connection.send(new OwnCall(
                OwnCall.encode("SETRANGE", keyAt(node), "0", ""),
                reply -> onReply(endpoint, reply.toString(StandardCharsets.UTF_8)),
                failure ->
                        faults.compute(endpoint, (same, old) -> failure.isTimeout() ? NodeFault.WRITE_TIMEOUT : null)));
    }

    /** Takes a random slot of a cluster node, because one that is migrating only redirects. */
    private String keyAt(Node node) {
        List<Position> slots = node.points();
        return KEY_PREFIX
                + (!loop.adoptedTable().isCluster()
                        ? 0
                        : SlotKeys.SUFFIXES[
                                (int) slots.get(ThreadLocalRandom.current().nextInt(slots.size()))
                                        .low()]);
    }

    private void onReply(Endpoint node, String reply) {
        if (!reply.startsWith("-ASK ") && !reply.startsWith("-MOVED ")) {
            faults.compute(
                    node, (same, old) -> reply.startsWith("-") ? NodeFault.ofWriteError(reply.substring(1)) : null);
        }
    }

    /** Closes the connections to all other nodes, and forgets their faults. */
    void keepOnly(Set<Endpoint> nodes) {
        connections.forEach((endpoint, connection) -> {
            if (!nodes.contains(endpoint)) {
                connection.abort();
            }
        });
        connections.keySet().retainAll(nodes);
        faults.keySet().retainAll(nodes);
    }
}
