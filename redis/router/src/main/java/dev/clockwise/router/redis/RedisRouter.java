package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.catalog.LearnedCommands;
import dev.clockwise.router.command.Admission;
import dev.clockwise.router.command.RedisCommands;
import dev.clockwise.router.command.SharedParts;
import dev.clockwise.router.command.session.Clients;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.hot.KeySamples;
import dev.clockwise.router.hot.NearCache;
import dev.clockwise.router.hot.NearCacheOptions;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.router.replication.ReplicationMeter;
import dev.clockwise.router.replication.Replicator;
import dev.clockwise.router.replication.Supervisor;
import dev.clockwise.router.replication.routing.ReplicaPolicy;
import dev.clockwise.router.route.FailoverPolicy;
import dev.clockwise.router.route.Holds;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.MultiKeyRule;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.standalone.TrackingGuard;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.command.CommandTable;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Puts a router together: the fleet, the key policy, and what its event loops share. Thread-safe. */
public final class RedisRouter implements AutoCloseable {
    private final KeyPolicy policy;
    private final Fleet fleet;
    private final LearnedCommands learned;

    private final Clients clients = new Clients();
    private final ReplicationMeter replication = new ReplicationMeter();
    private final BackendSelector backends;
    private final Supervisor supervisor;
    private final @Nullable NearCache nearCache;
    private final SharedParts shared;

    /**
     * Starts a router. The source and the environment stay the caller's.
     *
     * @param standInLife how long a key that is written at a stand-in lives there at most
     * @throws IllegalArgumentException if a node of the topology has no address
     */
    public RedisRouter(TopologySource source, Environment environment, FleetOptions options, Duration standInLife) {
        this(source, environment, options, standInLife, KeySamples.NONE, null);
    }

    /**
     * The same for a router that looks after hot keys.
     *
     * @param samples gets about every 64th command's key
     * @param near null for no near cache. It caches the keys that {@link NearCache#keep} gives it
     */
    public RedisRouter(
            TopologySource source,
            Environment environment,
            FleetOptions options,
            Duration standInLife,
            KeySamples samples,
            @Nullable NearCacheOptions near) {
        FailoverPolicy standIns =
                new FailoverPolicy(standInLife, environment.loops().get(0).ticker());
        policy = new Holds(new ReplicaPolicy(options.replication(), standIns));
        fleet = Fleet.start(source, environment, options, standIns, Incarnation::check);
        FleetLoop first = fleet.controlLoop();
        learned = LearnedCommands.learning(first);
        backends = new BackendSelector(fleet, policy);
        first.watch(standIns.watcherOfMoves(first, fleet.table()));
        TrackingGuard guard = new TrackingGuard(first);
        first.watch(guard);
        first.loop().execute(() -> guard.changed(first.table()));
        supervisor = new Supervisor(fleet, source, replication);
        first.watch(supervisor);
        first.loop().execute(() -> supervisor.changed(first.table()));
        NearCache cache = near == null ? null : new NearCache(first, fleet.table(), policy, near);
        if (cache != null) {
            first.watch(cache);
            first.loop().execute(() -> cache.changed(first.table()));
        }
        nearCache = cache;
        shared = new SharedParts(learned, clients, fleet.waits(), samples);
    }

    /** Makes the part that serves the clients of one event loop. */
    public RedisCommands commands(FleetLoop loop, Admission admission) {
        Replicator replicator = new Replicator(loop, replication, supervisor::readStore);
        MultiKeyRule rule = admission.compatibility().together();
        return new RedisCommands(loop, backends.forLoop(loop, rule, replicator, nearCache), admission, shared);
    }

    /** Its near cache; null if it has none. */
    public @Nullable NearCache nearCache() {
        return nearCache;
    }

    /** The node that serves reads of a key by this table; {@link Node#NONE} if none does. */
    public Node server(RoutingTable table, byte[] key) {
        return Planner.server(table, policy, key, KeyPolicy.Use.READ);
    }

    /** Returns the policy that routes each key. */
    public KeyPolicy policy() {
        return policy;
    }

    /** The commands that are known now. */
    public CommandTable knownCommands() {
        return learned.table();
    }

    /** Its nodes. */
    public Fleet fleet() {
        return fleet;
    }

    /** What its replication has done. */
    public ReplicationMeter replication() {
        return replication;
    }

    /** Its clients. */
    public Clients clients() {
        return clients;
    }

    @Override
    public void close() {
        fleet.close();
    }
}
