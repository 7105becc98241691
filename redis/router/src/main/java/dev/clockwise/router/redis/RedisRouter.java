package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.Clients;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.protocol.RedisProtocol;
import dev.clockwise.router.route.FailoverPolicy;
import dev.clockwise.router.route.Holds;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Planner;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.command.CommandTable;
import java.time.Duration;

/** Puts a router together: the fleet, the key policy, and what its event loops share. Thread-safe. */
public final class RedisRouter implements AutoCloseable {
    private final KeyPolicy policy;
    private final Fleet fleet;
    private final LearnedCommands learned;
    private final Scripts scripts;
    private final Clients<RedisClient> clients = new Clients<>();

    /**
     * Starts a router. The source and the environment stay the caller's.
     *
     * @param standInLife how long a key that is written at a stand-in lives there at most
     * @throws IllegalArgumentException if a node of the topology has no address
     */
    public RedisRouter(TopologySource source, Environment environment, FleetOptions options, Duration standInLife) {
        FailoverPolicy standIns =
                new FailoverPolicy(standInLife, environment.loops().get(0).ticker());
        policy = new Holds(standIns);
        fleet = Fleet.start(source, environment, RedisProtocol.RESP2, options, standIns);
        learned = LearnedCommands.learning(fleet.loops().get(0));
        scripts = new Scripts(fleet.loops().get(0), fleet.table());
        fleet.loops().get(0).watch(scripts);
        fleet.loops().get(0).loop().execute(scripts::start);
        fleet.loops().get(0).watch(standIns.watcherOfMoves(fleet.loops().get(0), fleet.table()));
        FleetLoop first = fleet.loops().get(0);
        TrackingGuard guard = new TrackingGuard(first);
        first.watch(guard);
        first.loop().execute(() -> guard.changed(first.table()));
    }

    /** Makes the part that serves the clients of one event loop. */
    public RedisCommands commands(FleetLoop loop, Admission admission) {
        return new RedisCommands(
                loop,
                new Planner(loop, policy, admission.together()),
                learned,
                scripts,
                clients,
                admission,
                fleet.waits());
    }

    /** The node that serves reads of a key by this table; {@link Node#NONE} if none does. */
    public Node server(RoutingTable table, byte[] key) {
        return Planner.server(table, policy, key, KeyPolicy.Use.READ);
    }

    /** The commands that are known now. */
    public CommandTable knownCommands() {
        return learned.table();
    }

    /** Its nodes. */
    public Fleet fleet() {
        return fleet;
    }

    /** Its clients. */
    public Clients<RedisClient> clients() {
        return clients;
    }

    @Override
    public void close() {
        fleet.close();
    }
}
