package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.topology.TopologySource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps a replicated fleet in sync without an operator. It polls the nodes, and lets {@link Failover}, {@link Rejoin} and
 * {@link Promotion} act. Each router has one, and the store's compare-and-set decides between them. It rests while the
 * topology is not replicated. Used in the control loop.
 */
public final class Supervisor implements TableWatcher {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TICKS_PER_POLL = 10;

    private final Fleet fleet;
    private final FleetLoop loop;
    private final TopologySource source;
    private final ReplicationMeter meter;
    private final Failover failover;
    private final Rejoin rejoin;
    private final Promotion promotion;
    private final EvictionRepair evictionRepair;

    /** The servers that have not answered the last poll. */
    private final Set<String> asked = new HashSet<>();

    /** The servers that have seen a version which the store has not delivered. */
    private final Map<String, Long> ahead = new HashMap<>();

    private final AtomicBoolean reading = new AtomicBoolean();
    private long version = -1;
    private List<String> polledUnreachable = List.of();
    private long ticks;
    private boolean ticking;

    /** It must also be made to watch the control loop. */
    public Supervisor(Fleet fleet, TopologySource source, ReplicationMeter meter) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.source = source;
        this.meter = meter;
        Proposals proposals = new Proposals(source, loop, meter);
        this.failover = new Failover(fleet, proposals, meter);
        this.evictionRepair = new EvictionRepair(loop, proposals);
        this.promotion = new Promotion(loop, proposals, meter);
        this.rejoin = new Rejoin(fleet, proposals, () -> {
            promotion.takeOver();
            act();
        });
    }

    /** Asks the store, because a server has seen a newer version. Thread-safe. */
    public void readStore() {
        if (reading.compareAndSet(false, true)) {
            CompletionStage<?> unused =
                    source.read().whenComplete((revision, problem) -> loop.after(TICK_NANOS, () -> reading.set(false)));
        }
    }

    @Override
    public void changed(RoutingTable now) {
        if (now.membership() != null) {
            loop.loop().execute(ticking ? this::act : this::tick);
            ticking = true;
        }
    }

    private void tick() {
        Membership under = loop.isClosed() ? null : loop.table().membership();
        if (under == null) {
            ticking = false;
            promotion.stop();
            meter.reports.clear();
            meter.problem = null;
            return;
        }
        loop.after(TICK_NANOS, this::tick);
        if (ticks++ % TICKS_PER_POLL == 0) {
            pollAll(under);
        }
        act();
    }

    private void act() {
        Membership under = loop.isClosed() ? null : loop.table().membership();
        if (under == null) {
            return;
        }
        if (under.version() != version || under.isCalm()) {
            meter.problem = null;
        }
        if (under.version() != version) {
            version = under.version();
            meter.reports.keySet().removeIf(id -> under.section().member(id).isEmpty());
            ahead.values().removeIf(seen -> seen <= version);
            meter.conditions.onNewVersion(
                    under.holders().stream().map(Holder::server).collect(Collectors.toSet()));
        }
        if (!under.unreachableServers().equals(polledUnreachable)) {
            pollAll(under); // another router may be waiting for this one to agree to a failover
        }
        failover.check(under);
        evictionRepair.check(under);
        rejoin.check(under);
        promotion.check(under);
    }

    private void pollAll(Membership under) {
        polledUnreachable = under.unreachableServers();
        under.holders().stream().filter(under::reaches).forEach(holder -> poll(under, holder));
    }

    /** Finds a node that was flushed, is full or has evicted its state, and a version that this router has missed (K1, K2). */
    private void poll(Membership under, Holder holder) {
        NodeConnection connection = loop.to(holder.node());
        if (!connection.isReady() || !asked.add(holder.server())) {
            return;
        }
        CompletableFuture<?> unused = NodeScript.poll(
                        NodeClient.over(connection),
                        under,
                        holder,
                        loop.options().nodes().name())
                .whenComplete((report, problem) -> {
                    asked.remove(holder.server());
                    if (problem == null) {
                        meter.reports.put(holder.node().id(), report);
                        meter.conditions.setFull(holder, report.full());
                        seen(holder, 0);
                        return;
                    }
                    StepException failed = StepException.of(problem);
                    switch (failed.kind()) {
                        case NEWER -> readOrStop(holder, failed.version());
                        case EVICTED -> evictionRepair.start(under, holder);
                        case LOST, REFUSED -> connection.reconnect(failed.text());
                        default -> {}
                    }
                });
    }

    /** The store gets one tick to deliver the version. */
    private void readOrStop(Holder holder, long newer) {
        readStore();
        loop.after(TICK_NANOS, () -> seen(holder, newer > loop.table().version() ? newer : 0));
    }

    private void seen(Holder holder, long newer) {
        if (newer != 0) {
            ahead.put(holder.server(), newer);
        } else if (ahead.remove(holder.server()) == null) {
            return;
        }
        fleet.behind(ahead.values().stream().mapToLong(Long::longValue).max().orElse(0));
    }
}
