package dev.clockwise.router.internal.redis;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.catalog.CommandDiscovery;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.command.SharedCommandState;
import dev.clockwise.router.internal.command.session.ClientRegistry;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.hot.NearCache;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.reads.ReadMeter;
import dev.clockwise.router.internal.reads.ReplicaMonitor;
import dev.clockwise.router.internal.rehearsal.RehearsalRecorder;
import dev.clockwise.router.internal.rehearsal.RehearsalWriter;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.internal.replication.ReplicationMeter;
import dev.clockwise.router.internal.replication.ReplicationSupervisor;
import dev.clockwise.router.internal.replication.Replicator;
import dev.clockwise.router.internal.replication.routing.ReplicaPolicy;
import dev.clockwise.router.internal.route.HoldPolicy;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.ReroutePolicy;
import dev.clockwise.router.internal.standalone.TrackingGuard;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.internal.command.CommandTable;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a router from the fleet, the key policies, and the state that its event loops share. Thread-safe. */
public final class RedisRouter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisRouter.class);

    private final KeyPolicy policy;
    private final Fleet fleet;
    private final CommandDiscovery discovery;

    private final ClientRegistry clients = new ClientRegistry();
    private final ReplicationMeter replicationMeter = new ReplicationMeter();
    private final ReadMeter readMeter = new ReadMeter();
    private final ReplicaMonitor replicaMonitor;
    private final BackendSelector backends;
    private final RehearsalWriter rehearsal;
    private final ReplicationSupervisor supervisor;
    private final @Nullable NearCache nearCache;
    private final SharedCommandState shared;

    /**
     * Starts a router. The caller remains responsible for closing the source and the environment.
     *
     * @param fallbackTtl the maximum time to live of a key written to a fallback node
     * @throws IllegalArgumentException if a node of the topology has no address
     */
    public RedisRouter(TopologySource source, Environment environment, FleetOptions options, Duration fallbackTtl) {
        this(source, environment, options, fallbackTtl, KeySampleSink.NONE, null);
    }

    /**
     * Starts a router with hot key support.
     *
     * @param samples receives the keys of about one in 64 commands
     * @param nearCacheOptions null to disable the near cache, whose keys are set with {@link NearCache#setKeys}
     */
    public RedisRouter(
            TopologySource source,
            Environment environment,
            FleetOptions options,
            Duration fallbackTtl,
            KeySampleSink samples,
            @Nullable NearCacheOptions nearCacheOptions) {
        EventLoop firstLoop = environment.loops().get(0);
        ReroutePolicy reroutePolicy = new ReroutePolicy(fallbackTtl, () -> LoopClock.nanoTime(firstLoop));
        policy = new HoldPolicy(new ReplicaPolicy(options.replication(), reroutePolicy));
        fleet = Fleet.start(
                source,
                environment,
                options,
                reroutePolicy,
                Incarnation::check,
                uri -> ClusterSource.open(uri, defaults -> options.nodes()));
        FleetLoop controlLoop = fleet.controlLoop();
        discovery = CommandDiscovery.start(controlLoop);
        RehearsalRecorder recorder = new RehearsalRecorder();
        rehearsal = new RehearsalWriter(controlLoop, recorder);
        backends = new BackendSelector(fleet, policy, recorder);
        replicaMonitor = new ReplicaMonitor(fleet);
        controlLoop.watch(reroutePolicy.moveWatcher(controlLoop, fleet.table()));
        TrackingGuard guard = new TrackingGuard(controlLoop);
        controlLoop.watch(guard);
        controlLoop.eventLoop().execute(() -> guard.onTableChanged(controlLoop.table()));
        supervisor = new ReplicationSupervisor(fleet, source, replicationMeter);
        controlLoop.watch(supervisor);
        controlLoop.eventLoop().execute(() -> supervisor.onTableChanged(controlLoop.table()));
        NearCache cache =
                nearCacheOptions == null ? null : new NearCache(controlLoop, fleet.table(), policy, nearCacheOptions);
        if (cache != null) {
            controlLoop.watch(cache);
            controlLoop.eventLoop().execute(() -> cache.onTableChanged(controlLoop.table()));
        }
        nearCache = cache;
        shared = new SharedCommandState(discovery, backends.scripts(), clients, fleet.waits(), samples);
    }

    /** Creates the command handler for one event loop's clients. */
    public RedisCommands newCommandHandler(FleetLoop loop, ClientPolicy clientPolicy) {
        if (loop == fleet.controlLoop()) {
            warnOfSplitsWithoutTag(loop, clientPolicy.compatibility());
        }
        Replicator replicator = new Replicator(loop, replicationMeter, supervisor::refreshTopology);
        ReplicaReader replicaReader = new ReplicaReader(loop, replicaMonitor, readMeter);
        return new RedisCommands(
                loop,
                backends.forLoop(loop, clientPolicy.compatibility(), replicator, replicaReader, nearCache),
                clientPolicy,
                shared);
    }

    /** Warns once, at the start or after the first topology change that causes the risk. */
    private void warnOfSplitsWithoutTag(FleetLoop loop, Compatibility compatibility) {
        AtomicBoolean warned = new AtomicBoolean();
        TableWatcher watcher = table -> {
            if (compatibility.splitsWithoutTag(table) && !warned.getAndSet(true)) {
                LOG.warn(
                        "{} splits transactions, but its placement has no hash tag. {}",
                        fleet.options().nodes().name(),
                        Compatibility.SPLIT_WITHOUT_TAG_ADVICE);
            }
        };
        loop.watch(watcher);
        watcher.onTableChanged(fleet.table());
    }

    /** Returns the near cache, or null if it is disabled. */
    public @Nullable NearCache nearCache() {
        return nearCache;
    }

    /** Returns the node that serves reads of a key under a table, or {@link Node#NONE}. */
    public Node selectReadNode(RoutingTable table, byte[] key) {
        return KeyOwners.servingNode(table, policy, key, KeyPolicy.Use.READ);
    }

    /** Returns the policy that routes each key. */
    public KeyPolicy policy() {
        return policy;
    }

    /** Returns the current command table. */
    public CommandTable knownCommands() {
        return discovery.table();
    }

    public Fleet fleet() {
        return fleet;
    }

    /** Returns the replication metrics. */
    public ReplicationMeter replicationMeter() {
        return replicationMeter;
    }

    public ReadMeter readMeter() {
        return readMeter;
    }

    public ReplicaMonitor replicaMonitor() {
        return replicaMonitor;
    }

    /** Returns the writer of this router's rehearsal records, which the caller must start. */
    public RehearsalWriter rehearsal() {
        return rehearsal;
    }

    public ClientRegistry clients() {
        return clients;
    }

    @Override
    public void close() {
        // Otherwise, the commands that fail when the node connections close would get error replies.
        for (RedisClient client : clients.all()) {
            ClientSession session = client.session();
            if (session.sink().isReconnectable() && !session.loop().eventLoop().isShuttingDown()) {
                session.loop().eventLoop().execute(session::abort);
            }
        }
        rehearsal.close();
        fleet.close();
    }
}
