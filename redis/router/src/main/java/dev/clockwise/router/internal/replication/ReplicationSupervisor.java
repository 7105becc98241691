package dev.clockwise.router.internal.replication;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.topology.TopologySource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps a replicated fleet in sync automatically. It polls the nodes and runs {@link Failover}, {@link RejoinDetector}
 * and {@link Promotion}. Every router has a supervisor, and the topology store's compare-and-set resolves conflicts
 * between them. It is idle while the topology is not replicated. Confined to the control loop.
 */
public final class ReplicationSupervisor implements TableWatcher {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TICKS_PER_POLL = 10;
    private static final long POLL_OVERDUE_NANOS = TICKS_PER_POLL * TICK_NANOS / 2;

    private final Fleet fleet;
    private final FleetLoop loop;
    private final TopologySource source;
    private final ReplicationMeter meter;
    private final Failover failover;
    private final LeaseRenewal leaseRenewal;
    private final RejoinDetector rejoin;
    private final Promotion promotion;
    private final EvictionRepair evictionRepair;

    /** When each server's unanswered poll on the shared connection was sent. */
    private final Map<String, Long> pollsInFlight = new HashMap<>();

    /**
     * The topology versions that servers have reported but this router has not yet read from the topology store, by
     * server.
     */
    private final Map<String, Long> newerVersions = new HashMap<>();

    private final AtomicBoolean refreshInProgress = new AtomicBoolean();
    private long version = -1;
    private List<String> polledUnreachable = List.of();
    private long ticks;
    private boolean ticking;

    /** Creates a supervisor. The caller must register it as a watcher of the control loop. */
    public ReplicationSupervisor(Fleet fleet, TopologySource source, ReplicationMeter meter) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.source = source;
        this.meter = meter;
        MembershipPublisher publisher = new MembershipPublisher(source, loop, meter);
        this.failover = new Failover(fleet, new FailureVerifier(fleet, source, this::runChecks), publisher, meter);
        this.leaseRenewal = new LeaseRenewal(loop, source);
        this.evictionRepair = new EvictionRepair(loop, publisher);
        this.promotion = new Promotion(loop, publisher, meter);
        this.rejoin = new RejoinDetector(fleet, publisher, () -> {
            promotion.takeOver();
            runChecks();
        });
    }

    /** Rereads the topology store after a server has reported a newer version. Thread-safe. */
    public void refreshTopology() {
        if (refreshInProgress.compareAndSet(false, true)) {
            CompletionStage<?> unused = source.read()
                    .whenComplete((revision, error) -> loop.schedule(TICK_NANOS, () -> refreshInProgress.set(false)));
        }
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        if (table.membership() != null) {
            loop.eventLoop().execute(ticking ? this::runChecks : this::tick);
            ticking = true;
        }
    }

    @Override
    public void onConnected(Node node) {
        loop.eventLoop().execute(() -> {
            Membership membership = loop.isClosed() ? null : loop.table().membership();
            Holder holder = membership == null ? null : membership.holderAt(MovingKeys.server(node));
            if (membership != null && holder != null) {
                poll(membership, holder);
            }
        });
    }

    private void tick() {
        Membership membership = loop.isClosed() ? null : loop.table().membership();
        if (membership == null) {
            ticking = false;
            promotion.stop();
            meter.reports.clear();
            meter.problem = null;
            return;
        }
        loop.schedule(TICK_NANOS, this::tick);
        if (ticks++ % TICKS_PER_POLL == 0) {
            pollAll(membership);
        }
        runChecks();
    }

    private void runChecks() {
        Membership membership = loop.isClosed() ? null : loop.table().membership();
        if (membership == null) {
            return;
        }
        if (membership.version() != version || membership.isHealthy()) {
            meter.problem = null;
        }
        // Routers that cannot reach the store learn of a failover from the servers.
        boolean announcesFailover = membership.version() != version
                && !membership.replicationState().notInSync().isEmpty();
        if (membership.version() != version) {
            version = membership.version();
            meter.reports
                    .keySet()
                    .removeIf(id -> membership.replicationState().member(id).isEmpty());
            newerVersions.values().removeIf(seen -> seen <= version);
            meter.conditions.onNewVersion(
                    membership.holders().stream().map(Holder::server).collect(Collectors.toSet()));
        }
        if (announcesFailover || !membership.unreachableServers().equals(polledUnreachable)) {
            pollAll(membership); // another router may be waiting for this one to agree to a failover
        }
        leaseRenewal.check(membership);
        failover.check(membership);
        evictionRepair.check(membership);
        rejoin.check(membership);
        promotion.check(membership);
    }

    private void pollAll(Membership membership) {
        polledUnreachable = membership.unreachableServers();
        membership.holders().stream().filter(membership::isReachable).forEach(holder -> poll(membership, holder));
    }

    /**
     * Polls a node to detect a flush, full memory, evicted replication state, or a topology version that this router
     * has missed.
     */
    private void poll(Membership membership, Holder holder) {
        NodeConnection connection = loop.connections().shared(holder.node());
        if (!connection.isReady()) {
            return;
        }
        Long sentAtNanos = pollsInFlight.putIfAbsent(holder.server(), loop.nanoTime());
        if (sentAtNanos == null) {
            poll(membership, holder, connection, () -> pollsInFlight.remove(holder.server()));
        } else if (loop.nanoTime() - sentAtNanos > POLL_OVERDUE_NANOS && connection.hasProgressedSince(sentAtNanos)) {
            // The poll is queued behind the replies to clients, which must not cost the router its read lease.
            NodeConnection bypass = loop.connections()
                    .openExclusive(holder.node(), RedisProtocol.RESP2)
                    .asObserver();
            poll(membership, holder, bypass, bypass::close);
        }
    }

    private void poll(Membership membership, Holder holder, NodeConnection connection, Runnable onDone) {
        long requestedAtNanos = loop.nanoTime();
        CompletableFuture<?> unused = ReplicationScript.poll(
                        connection.client(),
                        membership,
                        holder,
                        loop.options().nodes().name())
                .whenComplete((report, error) -> {
                    onDone.run();
                    if (error == null
                            || ReplicationException.of(error).kind() != ReplicationException.Kind.UNANSWERED) {
                        failover.onPollAnswered(holder);
                    }
                    if (error == null) {
                        loop.onVersionConfirmed(holder, requestedAtNanos);
                        meter.reports.put(holder.node().id(), report);
                        meter.conditions.setFull(holder, report.full());
                        recordNewerVersion(holder, 0);
                        return;
                    }
                    ReplicationException failed = ReplicationException.of(error);
                    switch (failed.kind()) {
                        case NEWER_VERSION -> onNewerVersion(holder, failed.version());
                        case EVICTED -> evictionRepair.start(membership, holder);
                        case DATA_LOST, REFUSED -> connection.reconnect(failed.text());
                        default -> {}
                    }
                });
    }

    /** Refreshes the topology, and stops serving if the newer version has not arrived after one tick. */
    private void onNewerVersion(Holder holder, long newer) {
        refreshTopology();
        loop.schedule(
                TICK_NANOS,
                () -> recordNewerVersion(holder, newer > loop.table().version() ? newer : 0));
    }

    private void recordNewerVersion(Holder holder, long newer) {
        if (newer != 0) {
            newerVersions.put(holder.server(), newer);
        } else if (newerVersions.remove(holder.server()) == null) {
            return;
        }
        fleet.behind(
                newerVersions.values().stream().mapToLong(Long::longValue).max().orElse(0));
    }
}
