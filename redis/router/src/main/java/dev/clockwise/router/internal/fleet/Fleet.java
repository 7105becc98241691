package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.connection.Dialer;
import dev.clockwise.router.internal.connection.InDoubtConnections;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fence.Fencing;
import dev.clockwise.router.internal.fence.ObservedFences;
import dev.clockwise.router.internal.identity.IdentityGuard;
import dev.clockwise.router.internal.identity.OwnerGuard;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeStatus;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.sentinel.Sentinels;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.ResolvedRevision;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.store.StoreBehindException;
import dev.clockwise.topology.internal.store.StoreException;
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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A router's view of its nodes: the current routing table, node health, and connections. The fleet follows a
 * {@link TopologySource}; a command in flight completes under the table with which it started. Thread-safe.
 */
public final class Fleet implements AutoCloseable {

    /** How long commands wait for a failover, or for the promotion of a recovered node. */
    private static final Duration FAILOVER_WAIT = Duration.ofSeconds(2);

    private final FleetOptions options;
    private final TopologySource source;

    /** The source, if it is a cluster rather than a store of topology documents. */
    private final @Nullable ClusterFeed cluster;

    private final ClusterResolver resolver;
    private final Map<EventLoop, FleetLoop> loops = new LinkedHashMap<>();

    private final FleetState state;
    private final HealthChecks checks;
    private final Subscription subscription;

    private final AtomicBoolean closed = new AtomicBoolean();

    private final ObservedFences fences;
    private final IdentityGuard identities;
    private final OwnerGuard owners;
    private final MoveWaits waits = new MoveWaits();

    /** The table of the highest version that was accepted. It may not be published yet. */
    private volatile RoutingTable acceptedTable;

    /** Completes when all event loops are prepared for the accepted table, including the topology after its move. */
    private CompletableFuture<Void> prepared = CompletableFuture.completedFuture(null);

    /** Why the source's latest revision was rejected; null if it was accepted. */
    private volatile @Nullable String rejectionReason;

    /** The source's current read error, if any. Independent of a rejection. */
    private volatile @Nullable RuntimeException sourceError;

    private Fleet(
            TopologySource source,
            Environment environment,
            FleetOptions baseOptions,
            Readmission readmission,
            BiConsumer<Handshake, RoutingTable> handshakeHook,
            Function<String, ClusterFeed> clusterOpener) {
        this.cluster = source instanceof ClusterFeed feed ? feed : null;
        this.options = cluster == null ? baseOptions : baseOptions.withNodes(cluster.secured(baseOptions.nodes()));
        this.source = source;
        // Guard the source first, so that it cannot adopt an edit after its current document has been checked.
        owners = new OwnerGuard(source, options.nodes(), this::servedInsteadOf, this::disconnectOutdatedRouter);
        Revision initial = source.current();
        try {
            requireServable(initial);
            requireCompatiblePolicy(initial);
            DatabaseCount.requireSupported(initial, options.policy(), source.name());
            owners.checkAtStart(initial);
            resolver = new ClusterResolver(initial, clusterOpener);
        } catch (RuntimeException e) {
            owners.close();
            throw e;
        }
        state = new FleetState(
                RoutingTable.of(withSourceCluster(resolver.current())),
                options,
                node -> readmission.readmit(this, node).whenComplete((result, error) -> onReadmissionDone(node, error)),
                new LoopScheduler(environment.loops().get(0)));
        // Only a local source can be an outdated copy.
        List<Node> nodesToCheck = source.isRemote() ? List.of() : table().activeOrJoining();
        fences = new ObservedFences(nodesToCheck.stream().map(NodeAddress::of).toList());
        identities = new IdentityGuard(
                environment, table(), options.checks().period() != null, readmission::needsFlush, owners);
        Map<String, InDoubtConnections> inDoubt = new ConcurrentHashMap<>();
        ConnectionPolicies policies = new ConnectionPolicies(connectionPolicy(handshakeHook), resolver);
        Sentinels sentinels = new Sentinels(environment, environment.loops().get(0), options.nodes());
        for (EventLoop loop : environment.loops()) {
            Dialer dialer = new Dialer(
                    environment, loop, options.nodes(), inDoubt, policies.handshakeStep(loop), sentinels::tracker);
            dialer.setServerOptions(address -> policies.optionsFor(address, options.nodes()));
            loops.put(loop, new FleetLoop(environment, loop, dialer, sentinels, state, policies, loops.isEmpty()));
        }
        controlLoop().eventLoop().execute(() -> nodesToCheck.forEach(this::checkFence));
        loops.values().forEach(loop -> loop.eventLoop().execute(loop::connectAll));
        checks = new HealthChecks(controlLoop(), state, policies, options.checks());
        acceptedTable = state.table();
        waits.onTableChanged(acceptedTable, controlLoop());
        HoldWatchdog watchdog = new HoldWatchdog(
                source, environment, controlLoop(), options.nodes().replyTimeout(), version -> {
                    state.markHoldOverdue(version);
                    wakeLoops();
                });
        controlLoop().watch(watchdog);
        controlLoop().eventLoop().execute(() -> watchdog.onTableChanged(state.table()));
        resolver.setListener(this::applyRevision);
        subscription = source.watch(new SourceListener());
    }

    /**
     * Starts a fleet on the caller's event loops. The caller must close the fleet before the event loops.
     *
     * @param readmission runs before a recovered node serves again, under {@link FailurePolicy#REROUTE}
     * @param handshakeHook runs in each handshake before the server's minimum topology version is checked, and may
     *     reject the connection
     * @param clusterOpener connects to the Redis Cluster that a topology document refers to; may block
     * @throws IllegalArgumentException if a node of the topology has no address, or a manual edit has changed owners
     */
    public static Fleet start(
            TopologySource source,
            Environment environment,
            FleetOptions options,
            Readmission readmission,
            BiConsumer<Handshake, RoutingTable> handshakeHook,
            Function<String, ClusterFeed> clusterOpener) {
        return new Fleet(source, environment, options, readmission, handshakeHook, clusterOpener);
    }

    /** Starts a fleet that cannot follow a topology document into a Redis Cluster. */
    public static Fleet start(
            TopologySource source,
            Environment environment,
            FleetOptions options,
            Readmission readmission,
            BiConsumer<Handshake, RoutingTable> handshakeHook) {
        return start(source, environment, options, readmission, handshakeHook, uri -> {
            throw new IllegalStateException("this fleet was started without Redis Cluster support");
        });
    }

    private ResolvedRevision withSourceCluster(ResolvedRevision resolved) {
        return cluster == null ? resolved : ResolvedRevision.of(resolved.revision(), cluster);
    }

    private ConnectionPolicy connectionPolicy(BiConsumer<Handshake, RoutingTable> handshakeHook) {
        if (cluster != null) {
            return new ClusterConnectionPolicy(cluster);
        }
        return new StandaloneConnectionPolicy(
                loops.values(),
                identities,
                this::tableOf,
                (loop, roleCheck) -> new Fencing(
                        source,
                        loop,
                        options.nodes(),
                        fences,
                        roleCheck.andThen(handshake -> handshakeHook.accept(handshake, tableOf(handshake))),
                        this::disconnectOutdatedRouter));
    }

    /** Makes the first connection attempt to a node, whose handshake reads the fence. Runs in the control loop. */
    private void checkFence(Node node) {
        CompletableFuture<?> unused = controlLoop()
                .connections()
                .shared(node)
                .connectNow()
                .thenRun(() -> fences.markChecked(NodeAddress.of(node)));
    }

    private Revision servedInsteadOf(Revision current) {
        return rejectionReason == null ? current : acceptedTable.document();
    }

    private void disconnectOutdatedRouter() {
        for (FleetLoop loop : loops.values()) {
            loop.eventLoop()
                    .execute(() -> loop.connections()
                            .disconnect(
                                    new DisconnectReason(
                                            DisconnectReason.Kind.FENCED, "this router's topology is outdated"),
                                    NodeConnection::isReady));
        }
    }

    /**
     * Returns the table for a handshake. Connections to a new node are opened before the table that contains it is
     * published.
     */
    private RoutingTable tableOf(Handshake handshake) {
        RoutingTable current = state.table();
        return handshake.announcedVersion() > current.version() ? acceptedTable : current;
    }

    private final class LoopScheduler implements FleetState.Scheduler {
        private final EventLoop controlLoop;

        LoopScheduler(EventLoop controlLoop) {
            this.controlLoop = controlLoop;
        }

        @Override
        public long nanoTime() {
            return LoopClock.nanoTime(controlLoop);
        }

        @Override
        public void wake() {
            wakeLoops();
        }

        @Override
        public void afterFailoverWait(Runnable task) {
            controlLoop().schedule(FAILOVER_WAIT.toNanos(), task);
        }
    }

    private void onReadmissionDone(Node node, @Nullable Throwable error) {
        String reason = error == null
                ? "the keys written to fallback nodes were deleted"
                : "readmitting the node failed: " + error.getMessage();
        state.updateHealth(node, health -> health.onReadmissionDone(error == null, reason));
    }

    private final class SourceListener implements TopologySource.Listener {

        @Override
        public void onRevision(Revision revision) {
            sourceError = null;
            if (revision.version() > acceptedTable.version() && validate(revision)) {
                resolver.onDocument(revision);
            }
        }

        @Override
        public void onError(RuntimeException error) {
            sourceError = error;
        }

        @Override
        public void onRecovery() {
            sourceError = null;
        }
    }

    /** Returns whether this router can serve a document, and reports the reason if it cannot. */
    private boolean validate(Revision document) {
        RoutingTable accepted = acceptedTable;
        try {
            if (!accepted.isPreparedFor(document)) {
                requireServable(document);
            }
            requireCompatiblePolicy(document);
            DatabaseCount.requireSupported(document, options.policy(), source.name());
            if (document.version() == accepted.version() + 1) {
                document.requireReplicationKept(accepted.revision());
                DatabaseCount.requireKept(document, accepted.revision(), source.name());
            }
            return true;
        } catch (IllegalArgumentException e) {
            reject(document, e);
            return false;
        }
    }

    private void reject(Revision document, IllegalArgumentException cause) {
        String error = String.valueOf(cause.getMessage());
        rejectionReason = error;
        options.events().forEach(events -> events.onRefusal(document, table().revision(), error));
    }

    /** Applies a topology change in four steps. The resolver serializes the calls. */
    private void applyRevision(ResolvedRevision resolved) {
        // 1. Build the next table. If that fails, keep the current one.
        RoutingTable next;
        boolean alreadyPrepared = acceptedTable.isPreparedFor(resolved.revision());
        try {
            next = acceptedTable.advanceTo(withSourceCluster(resolved));
        } catch (IllegalArgumentException e) {
            reject(resolved.document(), e);
            return;
        }
        if (!next.isNewerThan(acceptedTable)) {
            return;
        }
        if (next.version() > acceptedTable.version()) {
            rejectionReason = null;
        }
        acceptedTable = next;
        identities.onTableAccepted(next);
        if (next.isCluster()) {
            publish(next); // skip step 2, because Redis Cluster has already applied the change
            return;
        }
        if (next.holds()) {
            publish(next); // publish before step 2, because the mover is waiting for this router to hold commands
        }
        // 2. Let each loop connect to the new nodes, for at most one second. Commands still use the current table. A
        // move needs this only once, when it starts.
        if (!alreadyPrepared) {
            prepared = inEachLoop(loop -> loop.prepare(next));
        }
        CompletableFuture<?> unused = prepared.whenComplete((done, error) -> publish(next));
    }

    private void publish(RoutingTable next) {
        RoutingTable previous = state.table();
        // 3. Publish the table for new commands, unless a newer one was published first.
        state.publish(next, () -> {
            // 4. Each loop disconnects from removed nodes and notifies its watchers, which move blocked clients and
            // subscriptions.
            wakeLoops();
            waits.onTableChanged(next, controlLoop());
            if (!previous.isMoving()
                    && !next.isMoving()
                    && !next.isCluster()
                    && options.checks().period() != null) {
                // Other routers need the record of the new owners, so do not wait for the next health check.
                controlLoop()
                        .eventLoop()
                        .execute(() -> next.active().forEach(node -> identities.onHealthCheck(controlLoop(), node)));
            }
        });
    }

    private void wakeLoops() {
        loops.values().forEach(loop -> loop.eventLoop().execute(loop::adoptLatestTable));
    }

    /** Returns statistics on commands delayed by resharding. */
    public MoveWaits waits() {
        return waits;
    }

    /** Returns the current routing table. */
    public RoutingTable table() {
        return state.table();
    }

    /**
     * Returns whether this router has write access to the topology store, which it needs to abort the move of a dead
     * mover.
     */
    public CompletionStage<Boolean> mayPublish() {
        return source.mayPublish();
    }

    /**
     * Returns why the source's latest document was rejected, leaving an earlier topology in effect; null if it was
     * accepted.
     */
    public @Nullable String refusal() {
        RefusedEditException edit = refusedEdit();
        RuntimeException error = edit == null ? sourceError : edit;
        return error == null || error instanceof StoreException ? rejectionReason : error.getMessage();
    }

    /** Returns the {@link #refusal} if it concerns a manual edit that changes owners; otherwise null. */
    public @Nullable RefusedEditException refusedEdit() {
        return sourceError instanceof RefusedEditException edit ? edit : owners.refusalOf(table().revision());
    }

    /** Returns whether this router or one of its servers has seen a newer topology than the store has. */
    public boolean isStoreBehind() {
        return sourceError instanceof StoreBehindException
                || table().active().stream()
                        .anyMatch(node -> controlLoop().failsToConnect(node, DisconnectReason.Kind.STORE_BEHIND));
    }

    /** Returns why the topology store, or the cluster that its document refers to, is unreachable; otherwise null. */
    public @Nullable String storeAway() {
        return sourceError instanceof StoreException storeError ? storeError.getMessage() : resolver.error();
    }

    /** Returns whether {@link #storeAway} is about the cluster that the topology document refers to. */
    public boolean isReferencedClusterAway() {
        return !(sourceError instanceof StoreException) && resolver.error() != null;
    }

    /**
     * Checks that a router can serve a revision.
     *
     * @throws IllegalArgumentException if a node has no address, or the replication section describes another topology
     */
    public static void requireServable(Revision revision) {
        revision.requireReplicationFits();
        if (ClusterReference.uriIn(revision).isPresent()
                && revision.replication().isPresent()) {
            throw new IllegalArgumentException(
                    "a replicated topology cannot refer to a Redis Cluster: run clockwise move --replicas 1 first");
        }
        if (ClusterReference.isCluster(revision.topology()) && revision.next().isPresent()) {
            throw new IllegalArgumentException(
                    "keys cannot be moved out of a Redis Cluster: remove the fields \"state\" and \"next\"");
        }
        Stream.concat(revision.next().stream(), Stream.of(revision.topology()))
                .filter(topology -> !ClusterReference.isCluster(topology))
                .forEach(topology -> topology.nodes().forEach(NodeAddress::of));
    }

    private void requireCompatiblePolicy(Revision revision) {
        if (options.policy() == FailurePolicy.REROUTE
                && (cluster != null || ClusterReference.uriIn(revision).isPresent())) {
            throw new IllegalArgumentException(
                    "\"policy: reroute\" cannot be used with a Redis Cluster, whose nodes serve only"
                            + " their own slots: remove the setting");
        }
        if (options.policy() == FailurePolicy.REROUTE && revision.replication().isPresent()) {
            throw new IllegalArgumentException(
                    "\"policy: reroute\" cannot be used with a replicated topology, where replicas take"
                            + " over for a node that is down: remove the setting");
        }
    }

    /**
     * Reports that a server has seen a topology version that this router has not received from the store. With a
     * replicated topology, the router serves no keys until it has that version. Pass 0 to clear the condition.
     */
    public void behind(long version) {
        state.onNewerVersionSeen(version);
    }

    /** Returns what this router knows about the data on its servers. */
    public IdentityGuard identities() {
        return identities;
    }

    /** Returns the status of each node, ordered by id. */
    public List<NodeStatus> statuses() {
        return state.statuses();
    }

    /** Returns the options in effect. */
    public FleetOptions options() {
        return options;
    }

    /** Returns the fleet's state for the given event loop. */
    public FleetLoop in(EventLoop loop) {
        FleetLoop found = loops.get(loop);
        if (found == null) {
            throw new IllegalArgumentException("the event loop does not belong to this fleet");
        }
        return found;
    }

    /** Returns the fleet's state for each event loop, in event loop order. */
    public List<FleetLoop> loops() {
        return List.copyOf(loops.values());
    }

    /** Returns the event loop that runs router-wide tasks such as health checks. */
    public FleetLoop controlLoop() {
        return loops.values().iterator().next();
    }

    /** Runs a task in every event loop, and returns a future that completes when all have finished. */
    public CompletableFuture<Void> inEachLoop(Function<FleetLoop, CompletableFuture<Void>> work) {
        return Futures.allOf(loops.values().stream()
                .map(loop -> CompletableFuture.completedFuture(loop).thenComposeAsync(work, loop.eventLoop()))
                .toList());
    }

    /** Closes all node connections without waiting for pending replies. This method is idempotent. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        subscription.close();
        owners.close();
        resolver.close();
        checks.close();
        for (FleetLoop loop : loops.values()) {
            if (loop.eventLoop().inEventLoop()) {
                loop.close();
            } else {
                Future<?> unused = loop.eventLoop().submit(loop::close).awaitUninterruptibly();
            }
        }
    }
}
