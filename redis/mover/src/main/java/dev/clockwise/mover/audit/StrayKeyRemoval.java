package dev.clockwise.mover.audit;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the stray keys that an {@link Audit} found. For each batch, it WATCHes the keys, checks that no router serves
 * them from this server, and deletes them in a transaction. A key written after the check is therefore never deleted,
 * even if this process pauses. Not thread-safe.
 */
public final class StrayKeyRemoval {
    private static final String TRUST_FILE_HINT = ": if all clients place keys by this topology, add --trust-file";

    private final Revision revision;
    private final Topology topology;
    private final List<Server> servers;
    private final BooleanSupplier isTopologyCurrent;
    private final boolean trusted;

    /** The routers that have confirmed, on at least one node, that they serve this topology. */
    private final Set<String> confirmingRouters = new HashSet<>();

    private long removed;
    private long gone;

    /**
     * The result of a removal.
     *
     * @param removed the number of keys deleted
     * @param gone the number of stray keys that were deleted or had already expired
     * @param stopReason why the removal stopped early, or null
     */
    public record Outcome(long removed, long gone, @Nullable String stopReason) {}

    StrayKeyRemoval(Revision revision, List<Server> servers, BooleanSupplier isTopologyCurrent, boolean trusted) {
        this.revision = revision;
        this.topology = revision.topology();
        this.servers = servers;
        this.isTopologyCurrent = isTopologyCurrent;
        this.trusted = trusted;
    }

    /**
     * Checks all servers, asks for confirmation, checks them again, and deletes the keys. May be called only once.
     *
     * @param confirmation called only if the first check passes
     */
    public Outcome run(BooleanSupplier confirmation) {
        try {
            checkAll();
            if (confirmation.getAsBoolean()) {
                checkAll();
                servers.stream().filter(server -> server.problem == null).forEach(this::deleteStrayKeys);
            }
            return new Outcome(removed, gone, null);
        } catch (MoveException e) {
            return new Outcome(removed, gone, e.getMessage());
        }
    }

    private void checkAll() {
        requireTopologyUnchanged();
        if (revision.state() != Revision.State.PLAIN) {
            throw new MoveException("the topology's state must be plain (was "
                    + revision.state().word()
                    + "), because stray keys may be the copies of a running move: wait for the move to finish");
        }
        if (revision.storedReplicas() == 1) {
            requireNoClientReplicas(topology);
        }
        for (Server server : servers.stream().filter(Server::isActive).toList()) {
            if (server.problem != null) {
                throw new MoveException(name(server)
                        + " could not be read, so other nodes may serve its keys: try again when it answers");
            }
            requirePrimary(server.client.node(), server.client.infoField("replication", "role"));
            check(server);
        }
        servers.stream()
                .filter(server -> !server.isActive() && server.problem == null)
                .forEach(this::check);
    }

    /** Fails if clients may keep their own replicas, which would look like stray keys. Moves use this check too. */
    public static void requireNoClientReplicas(Topology topology) {
        if (topology.replicas() > 1) {
            throw new MoveException("the topology has replicas: " + topology.replicas()
                    + " without replication, so stray keys may be copies: run clockwise move --replicas "
                    + topology.replicas() + ", or set replicas: 1 if no client keeps copies");
        }
    }

    /**
     * Fails if a node is a Redis replica, to which deletes on another node could propagate. Moves use this check too.
     */
    public static void requirePrimary(Node node, String role) {
        if (!role.equals("master")) {
            throw new MoveException("node " + node.quotedId()
                    + " is a replica, so deletes on another node may propagate to it: set its address to a primary");
        }
    }

    private void requireTopologyUnchanged() {
        if (!isTopologyCurrent.getAsBoolean()) {
            throw new MoveException("the topology has changed since it was read at version " + revision.version()
                    + ": run the audit again");
        }
    }

    /** Checks a server's fence (its minimum topology version) and its connected routers, and returns the routers. */
    private List<Presence> check(Server server) {
        long fence = server.client.readFence();
        if (fence > revision.version()) {
            throw new MoveException(name(server) + " is fenced at version " + fence
                    + ", but the specified topology is at version " + revision.version() + ": use the newest topology");
        }
        List<Presence> routers = Presence.parseAll(server.client.clients());
        if (routers.isEmpty() && server.isActive() && !trusted) {
            throw new MoveException(
                    "no router is connected to " + name(server) + ", so none confirms the topology" + TRUST_FILE_HINT);
        }
        routers.forEach(presence -> checkRouter(server, presence));
        return routers;
    }

    private void checkRouter(Server server, Presence presence) {
        String router = "router " + presence.router();
        if (presence.role().equals(Presence.UNREPORTED)) {
            // A router stops announcing its topology on a drained node, but may stay connected to that node.
            if (!trusted && (server.isActive() || !confirmingRouters.contains(presence.router()))) {
                throw new MoveException(router + " does not report its topology on " + name(server) + TRUST_FILE_HINT);
            }
        } else if (presence.role().equals(Presence.CHANGING)) {
            throw new MoveException(router + " is changing its topology: run the audit again");
        } else if (server.topologyNodes.stream()
                .anyMatch(node -> Presence.roleOf(topology, node).equals(presence.role()))) {
            confirmingRouters.add(presence.router());
        } else {
            throw new MoveException(router + " serves another topology at " + name(server) + " (its version is "
                    + presence.version() + ", the file's is " + revision.version()
                    + "): name the file that it serves, or wait until it has adopted this one");
        }
    }

    private void deleteStrayKeys(Server server) {
        Map<Integer, List<byte[]>> byDatabase = server.strayKeys.stream()
                .collect(Collectors.groupingBy(
                        Audit.StrayKey::database,
                        Collectors.mapping(key -> key.name().bytes(), Collectors.toList())));
        byDatabase.forEach((database, keys) -> {
            for (int from = 0; from < keys.size(); from += BlockingNodeClient.BATCH_SIZE) {
                delete(
                        server,
                        database,
                        keys.subList(from, Math.min(keys.size(), from + BlockingNodeClient.BATCH_SIZE)));
            }
        });
    }

    private void delete(Server server, int database, List<byte[]> batch) {
        BlockingNodeClient client = server.client;
        client.call("WATCH", NodeClientFactory.FENCE_KEY);
        runInDatabase(client, database, () -> client.call("WATCH", batch));
        long fallbackTtlMillis = check(server).stream()
                .mapToLong(Presence::rerouteTtlMillis)
                .max()
                .orElse(0);
        runInDatabase(
                client,
                database,
                () -> deleteWatched(
                        client, fallbackTtlMillis == 0 ? batch : excludeShortLived(client, batch, fallbackTtlMillis)));
    }

    /**
     * Switches databases on one connection, because a transaction must watch both its keys and the fence in database 0.
     * A failure ends the removal.
     */
    private static void runInDatabase(BlockingNodeClient client, int database, Runnable commands) {
        if (database == 0) {
            commands.run();
        } else {
            client.call("SELECT", database);
            commands.run();
            client.call("SELECT", 0);
        }
    }

    private void deleteWatched(BlockingNodeClient client, List<byte[]> keys) {
        requireTopologyUnchanged();
        if (keys.isEmpty()) {
            client.call("UNWATCH");
            return;
        }
        client.call("MULTI");
        client.call("UNLINK", keys);
        if (client.call("EXEC") instanceof Value.Values replies) {
            removed += client.requireInteger(replies.values().get(0));
            gone += keys.size();
        }
    }

    /** Excludes keys whose short TTL suggests that they were rerouted to this node. They expire soon anyway. */
    private static List<byte[]> excludeShortLived(BlockingNodeClient client, List<byte[]> keys, long maxTtlMillis) {
        long[] ttls = client.callForEachKey("PTTL", keys).stream()
                .mapToLong(client::requireInteger)
                .toArray();
        return IntStream.range(0, ttls.length)
                .filter(i -> ttls[i] < 0 || ttls[i] > maxTtlMillis)
                .mapToObj(keys::get)
                .toList();
    }

    private static String name(Server server) {
        return "node " + server.client.node().quotedId();
    }
}
