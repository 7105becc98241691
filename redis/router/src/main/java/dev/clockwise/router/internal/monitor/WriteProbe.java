package dev.clockwise.router.internal.monitor;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects nodes that accept connections but reject writes, which {@code PING} does not reveal. The probe is
 * {@code SETRANGE} with an empty value, which Redis validates as a write but which changes nothing. Each node has a
 * dedicated connection, so a blocked probe cannot delay clients. Confined to the router's control event loop unless
 * noted.
 */
final class WriteProbe {

    private static final String KEY_PREFIX = "clockwise:probe:";

    private final FleetLoop loop;
    private final Map<Endpoint, NodeConnection> connections = new HashMap<>();

    /** The connections whose SETNAME was answered. It can time out unsent while the connection is still logging in. */
    private final Map<Endpoint, NodeConnection> named = new HashMap<>();

    private final Map<Endpoint, NodeFault> faults = new ConcurrentHashMap<>();

    private final Map<Endpoint, String> databaseProblems = new ConcurrentHashMap<>();
    private volatile Set<Endpoint> partlyConnected = Set.of();

    WriteProbe(FleetLoop loop) {
        this.loop = loop;
        // A probe connection does not identify its server, so it is replaced whenever the shared connection is.
        loop.watch(TableWatcher.ofConnects(
                node -> Optional.ofNullable(connections.get(Endpoint.of(node))).ifPresent(NodeConnection::close)));
    }

    /**
     * Provides a probe key for each Redis Cluster slot. The key must belong to the probed node, which would otherwise
     * redirect the command without checking whether it can accept writes.
     */
    private static final class SlotKeys {
        static final int[] SUFFIXES = new int[ClusterView.SLOTS];

        static {
            for (int suffix = 1, found = 0; found < SUFFIXES.length; suffix++) {
                int slot = KeyOwners.slot(RespConversions.toArgument(KEY_PREFIX + suffix));
                found += SUFFIXES[slot] == 0 ? 1 : 0;
                SUFFIXES[slot] = suffix;
            }
        }
    }

    /** Returns the fault found by the node's last probe, or null. Thread-safe. */
    @Nullable
    NodeFault faultOf(Node node) {
        return faults.get(Endpoint.of(node));
    }

    /**
     * Returns whether, at the last probe, the node refused new connections while an existing one still worked.
     * Thread-safe.
     */
    boolean isPartlyConnected(Node node) {
        return partlyConnected.contains(Endpoint.of(node));
    }

    /** Returns why the node cannot serve all databases of the topology, or null. Thread-safe. */
    @Nullable
    String databaseProblemOf(Node node) {
        return databaseProblems.get(Endpoint.of(node));
    }

    void probeAll() {
        List<Node> reachable = new ArrayList<>();
        Set<Endpoint> partly = new HashSet<>();
        for (Node node : loop.isClosed() ? List.<Node>of() : loop.table().active()) {
            if (loop.connectFailure(node) == null) {
                reachable.add(node);
            } else if (loop.connections().shared(node).isReady()) {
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
        NodeConnection existing = connections.get(endpoint);
        NodeConnection connection = existing == null || existing.isClosed()
                ? loop.connections().openExclusive(node, RedisProtocol.CONTROL)
                : existing;
        connections.put(endpoint, connection);
        if (connection.pendingCount() > 0) {
            return;
        }
        // Name the connection, or resharding would mistake it for a client that bypasses the routers. Set the name
        // again after a fault, because a busy node rejects SETNAME.
        if (named.get(endpoint) != connection || faults.containsKey(endpoint)) {
            connection.send(new InternalCall(
                    InternalCall.encode(
                            "CLIENT", "SETNAME", loop.options().nodes().name() + ",probe"),
                    reply -> named.put(endpoint, connection),
                    failure -> {}));
        }
        connection.send(new InternalCall(
                InternalCall.encode("SETRANGE", probeKeyFor(node), "0", ""),
                reply -> onReply(endpoint, reply.toString(StandardCharsets.UTF_8)),
                failure ->
                        faults.compute(endpoint, (key, old) -> failure.isTimeout() ? NodeFault.WRITE_TIMEOUT : null)));
        probeLastDatabase(endpoint, connection);
    }

    /** Selects the topology's last database, and returns to database 0. */
    private void probeLastDatabase(Endpoint endpoint, NodeConnection connection) {
        int count = loop.adoptedTable().topology().databases();
        if (count == 1) {
            databaseProblems.remove(endpoint);
            return;
        }
        connection.send(new InternalCall(
                InternalCall.encode("SELECT", Integer.toString(count - 1)),
                reply -> {
                    String text = reply.toString(StandardCharsets.UTF_8).strip();
                    if (text.startsWith("-ERR DB ") || text.startsWith("-NOPERM ")) {
                        databaseProblems.put(
                                endpoint,
                                "SELECT " + (count - 1) + " is refused (" + ServerText.sanitize(text.substring(1))
                                        + "): set databases to at least " + count
                                        + " in its configuration, and allow +select");
                    } else {
                        databaseProblems.remove(endpoint);
                    }
                },
                failure -> {}));
        connection.send(new InternalCall(InternalCall.encode("SELECT", "0"), reply -> {}, failure -> {}));
    }

    /**
     * Returns a probe key. For Redis Cluster, picks one of the node's slots at random, because a fixed slot would
     * redirect every probe while it is being migrated.
     */
    private String probeKeyFor(Node node) {
        List<Position> slots = node.points();
        return KEY_PREFIX
                + (!loop.adoptedTable().isCluster()
                        ? 0
                        : SlotKeys.SUFFIXES[
                                (int) slots.get(loop.random().nextInt(slots.size()))
                                        .low()]);
    }

    private void onReply(Endpoint node, String reply) {
        if (!reply.startsWith("-ASK ") && !reply.startsWith("-MOVED ")) {
            faults.compute(
                    node, (key, old) -> reply.startsWith("-") ? NodeFault.ofWriteError(reply.substring(1)) : null);
        }
    }

    /** Discards the connections and faults of all nodes except the given ones. */
    void keepOnly(Set<Endpoint> nodes) {
        connections.forEach((endpoint, connection) -> {
            if (!nodes.contains(endpoint)) {
                connection.abort();
            }
        });
        connections.keySet().retainAll(nodes);
        named.keySet().retainAll(nodes);
        faults.keySet().retainAll(nodes);
        databaseProblems.keySet().retainAll(nodes);
    }
}
