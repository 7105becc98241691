package dev.clockwise.server.health;

import dev.clockwise.Node;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Planner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes that accept connections but refuse commands, which {@code PING} does not show. It sends {@code SETRANGE} with
 * an empty value: a server checks that as a write, but creates and changes nothing. Each node has a dedicated connection, so
 * a paused write delays no client. Used in the control loop, except for {@link #faultOf}.
 */
final class WriteProbe {

    private static final String KEY_PREFIX = "clockwise:probe:";

    private final FleetLoop loop;
    private final Map<Endpoint, NodeConnection> connections = new HashMap<>();
    private final Map<Endpoint, NodeFault> faults = new ConcurrentHashMap<>();

    WriteProbe(FleetLoop loop) {
        this.loop = loop;
    }

    /** Holds a key for each slot of a Redis Cluster, because a node redirects other keys before it checks a write. */
    private static final class SlotKeys {
        static final int[] SUFFIXES = new int[ClusterView.SLOTS];

        static {
            for (int suffix = 1, found = 0; found < SUFFIXES.length; suffix++) {
                int slot = Planner.slot(InternalCommand.bytes(KEY_PREFIX + suffix));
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

    void probeAll() {
        List<Node> ready = loop.isClosed()
                ? List.of()
                : loop.table().active().stream()
                        .filter(node -> loop.to(node).isReady())
                        .toList();
        keepOnly(ready.stream().map(Endpoint::of).collect(Collectors.toSet()));
        ready.forEach(this::probe);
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
            CompletableFuture<?> unused = InternalCommand.send(
                    connection, "CLIENT", "SETNAME", loop.options().nodes().name() + ",probe");
        }
        String key = KEY_PREFIX
                + (loop.cluster() == null
                        ? 0
                        : SlotKeys.SUFFIXES[(int) node.points().get(0).low()]);
        CompletableFuture<?> unused = InternalCommand.send(connection, "SETRANGE", key, "0", "")
                .whenComplete((length, problem) -> faults.compute(
                        endpoint,
                        (same, old) -> problem == null
                                ? null
                                : NodeFault.ofWriteError(
                                        InternalCommand.Failed.of(problem).error())));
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
