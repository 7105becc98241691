package dev.clockwise.mover.audit;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the stray keys of an {@link Audit}. Each batch takes three steps: WATCH the keys, check that nobody serves them,
 * delete them in a transaction. So a write that follows the check is never deleted, however long this process pauses. Not thread-safe.
 */
public final class Removal {
    private static final String TRUST = ": if all clients place keys by this topology, add --trust-file";

    private final Revision revision;
    private final Topology topology;
    private final List<Server> servers;
    private final BooleanSupplier unchanged;
    private final boolean trusted;

    /** The routers that serve this topology at some node. */
    private final Set<String> agreeing = new HashSet<>();

    private long removed;
    private long gone;

    /**
     * How it ended.
     *
     * @param removed so many keys were deleted
     * @param gone so many stray keys are gone: deleted, or expired before that
     * @param stopped why it ended early; else null
     */
    public record Outcome(long removed, long gone, @Nullable String stopped) {}

    Removal(Revision revision, List<Server> servers, BooleanSupplier unchanged, boolean trusted) {
        this.revision = revision;
        this.topology = revision.topology();
        this.servers = servers;
        this.unchanged = unchanged;
        this.trusted = trusted;
    }

    /**
     * Checks all servers, asks for consent, checks them again, and deletes. Call it once.
     *
     * @param consent is asked only if nothing stands against the removal
     */
    public Outcome run(BooleanSupplier consent) {
        try {
            checkAll();
            if (consent.getAsBoolean()) {
                checkAll();
                servers.stream().filter(server -> server.problem == null).forEach(this::clean);
            }
            return new Outcome(removed, gone, null);
        } catch (MoveException e) {
            return new Outcome(removed, gone, e.getMessage());
        }
    }

    private void checkAll() {
        checkSource();
        if (revision.state() != Revision.State.PLAIN) {
            throw new MoveException("the topology's state must be plain (was "
                    + revision.state().word() + "), or stray keys may be the copies of a move: wait for its end");
        }
        if (revision.storedReplicas() == 1) {
            requireNoCopies(topology);
        }
        for (Server server : servers.stream().filter(Server::isActive).toList()) {
            if (server.problem != null) {
                throw new MoveException(name(server)
                        + " could not be read, so other nodes may serve its keys: try again when it answers");
            }
            requirePrimary(server.client.node(), server.client.field("replication", "role"));
            check(server);
        }
        servers.stream()
                .filter(server -> !server.isActive() && server.problem == null)
                .forEach(this::check);
    }

    /** No key is removed by a topology whose clients may keep copies themselves. This holds for moves too. */
    public static void requireNoCopies(Topology topology) {
        if (topology.replicas() > 1) {
            throw new MoveException("the topology has replicas: " + topology.replicas()
                    + " without replication, so stray keys may be copies: run clockwise move --replicas "
                    + topology.replicas() + ", or set replicas: 1 if no client keeps copies");
        }
    }

    /** No key is removed while an owner is a replica. This holds for moves too. */
    public static void requirePrimary(Node node, String role) {
        if (!role.equals("master")) {
            throw new MoveException("node " + node.quotedId()
                    + " is a replica, so a deletion elsewhere may reach it: give it the address of a primary");
        }
    }

    private void checkSource() {
        if (!unchanged.getAsBoolean()) {
            throw new MoveException("the topology has changed since it was read at version " + revision.version()
                    + ": run the audit again");
        }
    }

    /** Checks the fence and the routers at a server. Gives the routers. */
    private List<Presence> check(Server server) {
        long fence = server.client.fence();
        if (fence > revision.version()) {
            throw new MoveException(name(server) + " is fenced at version " + fence + ", and the topology has version "
                    + revision.version() + ": name the newest one");
        }
        List<Presence> plates = Presence.in(server.client.clients());
        if (plates.isEmpty() && server.isActive() && !trusted) {
            throw new MoveException(
                    "no router is connected to " + name(server) + ", so none confirms the topology" + TRUST);
        }
        plates.forEach(plate -> checkRouter(server, plate));
        return plates;
    }

    private void checkRouter(Server server, Presence plate) {
        String router = "router " + plate.router();
        if (plate.serves().equals(Presence.UNTOLD)) {
            // A router takes its presence record off a drained node, but it may stay connected.
            if (!trusted && (server.isActive() || !agreeing.contains(plate.router()))) {
                throw new MoveException(router + " does not report what it serves at " + name(server) + TRUST);
            }
        } else if (plate.serves().equals(Presence.CHANGING)) {
            throw new MoveException(router + " is changing its topology: run the audit again");
        } else if (server.nodes.stream()
                .anyMatch(node -> Presence.role(topology, node).equals(plate.serves()))) {
            agreeing.add(plate.router());
        } else {
            throw new MoveException(router + " serves another topology at " + name(server) + " (its version is "
                    + plate.version() + ", the file's is " + revision.version()
                    + "): name the file that it serves, or wait until it has adopted this one");
        }
    }

    private void clean(Server server) {
        List<byte[]> keys = server.strayKeys.stream().map(Value.Text::bytes).toList();
        for (int from = 0; from < keys.size(); from += BlockingNodeClient.BATCH) {
            delete(server, keys.subList(from, Math.min(keys.size(), from + BlockingNodeClient.BATCH)));
        }
    }

    private void delete(Server server, List<byte[]> batch) {
        BlockingNodeClient client = server.client;
        client.ask("WATCH", Nodes.FENCE);
        client.ask("WATCH", batch);
        long life =
                check(server).stream().mapToLong(Presence::standInMillis).max().orElse(0);
        List<byte[]> keys = life == 0 ? batch : outliving(client, batch, life);
        checkSource();
        if (keys.isEmpty()) {
            client.ask("UNWATCH");
            return;
        }
        client.ask("MULTI");
        client.ask("UNLINK", keys);
        if (client.ask("EXEC") instanceof Value.Values replies) {
            removed += client.number(replies.values().get(0));
            gone += keys.size();
        }
    }

    /** Leaves out the keys that a stand-in may serve. They expire soon anyway. */
    private static List<byte[]> outliving(BlockingNodeClient client, List<byte[]> keys, long millis) {
        long[] left =
                client.askEach("PTTL", keys).stream().mapToLong(client::number).toArray();
        return IntStream.range(0, left.length)
                .filter(i -> left[i] < 0 || left[i] > millis)
                .mapToObj(keys::get)
                .toList();
    }

    private static String name(Server server) {
        return "node " + server.client.node().quotedId();
    }
}
