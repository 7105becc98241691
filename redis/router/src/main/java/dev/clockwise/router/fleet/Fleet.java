package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Fencing;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.DoubtfulConnections;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.sentinel.Sentinels;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreException;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that a router sends commands to. It follows a topology source: {@code change} shows all steps of a change.
 * Commands in flight end by the table with which they began. Thread-safe.
 */
public final class Fleet implements AutoCloseable {

    /** So long commands wait for a failover, or for the promotion of a node that has returned. */
    private static final Duration FAILOVER_PATIENCE = Duration.ofSeconds(2);

    private final FleetOptions options;
    private final TopologySource source;
    private final @Nullable ClusterFeed cluster;
    private final Map<EventLoop, FleetLoop> loops = new LinkedHashMap<>();

    private final FleetState state;
    private final HealthChecks checks;
    private final Subscription subscription;

    private final AtomicBoolean closed = new AtomicBoolean();

    private final AtomicLong highestFence = new AtomicLong();
    private final MoveWaits waits = new MoveWaits();

    /** The table of the highest version that was accepted. It may not be published yet. */
    private volatile RoutingTable accepted;

    /** Is done when all loops are prepared for that table, and for the end of its move. */
    private CompletableFuture<Void> prepared = CompletableFuture.completedFuture(null);

    /** Why what the source has is not what holds, where it was refused. */
    private volatile @Nullable String refusal;

    /** Why the source has no good document now. It may come and go while a refusal stays. */
    private volatile @Nullable RuntimeException sourceProblem;

    private Fleet(
            TopologySource source,
            Environment environment,
            FleetOptions given,
            Readmission readmission,
            BiConsumer<Handshake, RoutingTable> greeting) {
        this.cluster = source instanceof ClusterFeed feed ? feed : null;
        this.options = cluster == null ? given : given.withNodes(cluster.secured(given.nodes()));
        this.source = source;
        Revision first = source.current();
        requireServable(first);
        requirePolicyFits(first);

        state = new FleetState(
                RoutingTable.of(first, cluster),
                options,
                node -> readmission.readmit(this, node).whenComplete((good, problem) -> returned(node, problem)),
                new Loops());
        Map<String, DoubtfulConnections> doubtful = new ConcurrentHashMap<>();
        ConnectionPolicy connections = connectionPolicy(greeting);
        Sentinels sentinels = new Sentinels(environment, environment.loops().get(0), options.nodes());
        for (EventLoop loop : environment.loops()) {
            Dialer dialer = new Dialer(
                    environment, loop, options.nodes(), doubtful, connections.handshake(loop), sentinels::tracker);
            loops.put(loop, new FleetLoop(environment, loop, dialer, sentinels, state, connections, loops.isEmpty()));
        }
        loops.values().forEach(loop -> loop.loop().execute(loop::warm));
        checks = new HealthChecks(controlLoop(), state, connections, options.checks());
        accepted = state.table();
        waits.changed(accepted, controlLoop());
        HoldDeadline deadline = new HoldDeadline(
                source, environment, controlLoop(), options.nodes().replyTimeout(), version -> {
                    state.overdue(version);
                    wakeLoops();
                });
        controlLoop().watch(deadline);
        controlLoop().loop().execute(() -> deadline.changed(state.table()));
        subscription = source.watch(new Updates());
    }

    /**
     * The nodes of a source's topology, in event loops of the caller's, who closes them after the fleet is closed.
     *
     * @param readmission runs before a node that was down serves again, under {@link FailurePolicy#REROUTE}
     * @param greeting sends its calls in each handshake, before the fence is read, and may refuse the channel
     * @throws IllegalArgumentException if a node of the topology has no address
     */
    public static Fleet start(
            TopologySource source,
            Environment environment,
            FleetOptions options,
            Readmission readmission,
            BiConsumer<Handshake, RoutingTable> greeting) {
        return new Fleet(source, environment, options, readmission, greeting);
    }

    private ConnectionPolicy connectionPolicy(BiConsumer<Handshake, RoutingTable> greeting) {
        if (cluster != null) {
            return cluster.connectionPolicy();
        }
        return new PrimaryWatch(
                loops.values(),
                (loop, roleCheck) -> new Fencing(
                        source,
                        loop,
                        options.nodes(),
                        highestFence,
                        roleCheck.andThen(handshake -> greeting.accept(handshake, tableOf(handshake)))));
    }

    /** A connection to a new node is opened before the table that has the node is published. */
    private RoutingTable tableOf(Handshake handshake) {
        RoutingTable present = state.table();
        return handshake.namedVersion() > present.version() ? accepted : present;
    }

    private final class Loops implements FleetState.Loops {

        @Override
        public void wake() {
            wakeLoops();
        }

        @Override
        public void afterPatience(Runnable task) {
            controlLoop().after(FAILOVER_PATIENCE.toNanos(), task);
        }
    }

    private void returned(Node node, @Nullable Throwable problem) {
        String why = problem == null
                ? "what was written elsewhere meanwhile is forgotten"
                : "it could not be made ready: " + problem.getMessage();
        state.report(node, health -> health.returned(problem == null, why));
    }

    /** What the source reports. */
    private final class Updates implements TopologySource.Listener {

        @Override
        public void onRevision(Revision revision) {
            sourceProblem = null;
            change(revision);
        }

        @Override
        public void onError(RuntimeException problem) {
            sourceProblem = problem;
        }

        @Override
        public void onRecovery() {
            sourceProblem = null;
        }
    }

    /** A topology change, from its beginning to its end. */
    private synchronized void change(Revision revision) {
        if (revision.version() <= accepted.version()) {
            return;
        }
        // 1. Build the next table. If that fails, the present one stays.
        RoutingTable next;
        boolean foreseen = accepted.foresees(revision);
        try {
            if (!foreseen) {
                requireServable(revision);
            }
            requirePolicyFits(revision);
            if (revision.version() == accepted.version() + 1) {
                revision.requireReplicationKept(accepted.revision());
            }
            next = accepted.then(revision);
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            refusal = problem;
            options.events().forEach(events -> events.onRefusal(revision, table().revision(), problem));
            return;
        }
        accepted = next;
        refusal = null;
        if (next.isCluster()) {
            publish(next); // the cluster has changed already
            return;
        }
        if (next.holds()) {
            publish(next); // a mover waits for this, so it comes before step 2
        }
        // 2. Each loop connects to the new nodes, for a second at most. Commands still go by the present table.
        //    A move does this once, at its beginning.
        if (!foreseen) {
            prepared = inEachLoop(loop -> loop.prepare(next));
        }
        CompletableFuture<?> unused = prepared.whenComplete((done, problem) -> publish(next));
    }

    private void publish(RoutingTable next) {
        // 3. Publish the table, unless a newer one was faster. New commands go by it.
        state.publish(next, () -> {
            // 4. Each loop leaves the old nodes and notifies its watchers. They move blocked clients and subscriptions.
            wakeLoops();
            waits.changed(next, controlLoop());
        });
    }

    private void wakeLoops() {
        loops.values().forEach(loop -> loop.loop().execute(loop::catchUp));
    }

    /** How long commands have waited for moves. */
    public MoveWaits waits() {
        return waits;
    }

    /** What is known now. */
    public RoutingTable table() {
        return state.table();
    }

    /** Whether this router may publish a topology, and so can end the hold of a dead mover. */
    public CompletionStage<Boolean> mayPublish() {
        return source.mayPublish();
    }

    /** Why what the source has now was refused, so that an earlier topology holds; null where it was not. */
    public @Nullable String refusal() {
        RuntimeException problem = sourceProblem;
        return problem == null || problem instanceof StoreException ? refusal : problem.getMessage();
    }

    /** Why the store of the topology cannot be reached; null while it can. */
    public @Nullable String storeAway() {
        return sourceProblem instanceof StoreException away ? away.getMessage() : null;
    }

    /**
     * Refuses what a router cannot carry out.
     *
     * @throws IllegalArgumentException if a node has no address, or the replication section describes another topology
     */
    public static void requireServable(Revision revision) {
        revision.requireReplicationFits();
        revision.next().ifPresent(next -> next.nodes().forEach(NodeAddress::of));
        revision.topology().nodes().forEach(NodeAddress::of);
    }

    private void requirePolicyFits(Revision revision) {
        if (options.policy() == FailurePolicy.REROUTE && cluster != null) {
            throw new IllegalArgumentException(
                    "policy reroute does not fit a Redis Cluster, whose nodes serve only their own slots: remove the policy");
        }
        if (options.policy() == FailurePolicy.REROUTE && revision.replication().isPresent()) {
            throw new IllegalArgumentException("policy reroute does not fit a replicated topology, where replicas serve"
                    + " for a node that is down: remove the policy");
        }
    }

    /**
     * A server has seen this version, and the store does not deliver it. The router serves no key until it has it. 0 takes that back.
     *
     * @hidden internal
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
    public void behind(long version) {
        state.behind(version);
    }

    /** How each node serves, in the order of their ids. */
    public List<NodeStatus> statuses() {
        return state.statuses();
    }

    /** How the nodes are reached. */
    public FleetOptions options() {
        return options;
    }

    /** The part of this router that is in an event loop of its own. */
    public FleetLoop in(EventLoop loop) {
        FleetLoop found = loops.get(loop);
        if (found == null) {
            throw new IllegalArgumentException("the event loop must be one of this fleet's");
        }
        return found;
    }

    /** Its parts, one for each event loop, in the order of those. */
    public List<FleetLoop> loops() {
        return List.copyOf(loops.values());
    }

    /** The loop that does the work which a router does only once, such as health checks. */
    public FleetLoop controlLoop() {
        return loops.values().iterator().next();
    }

    /** Begins some work in each event loop. The result is done when it is done in all. */
    public CompletableFuture<Void> inEachLoop(Function<FleetLoop, CompletableFuture<Void>> work) {
        return Stages.all(loops.values().stream()
                .map(loop -> CompletableFuture.completedFuture(loop).thenComposeAsync(work, loop.loop()))
                .toList());
    }

    /** Closes all connections to nodes: commands without a reply get none. Does nothing the second time. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        subscription.close();
        checks.close();
        for (FleetLoop loop : loops.values()) {
            if (loop.loop().inEventLoop()) {
                loop.close();
            } else {
                Future<?> unused = loop.loop().submit(loop::close).awaitUninterruptibly();
            }
        }
    }
}
