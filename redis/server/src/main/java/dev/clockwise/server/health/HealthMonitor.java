package dev.clockwise.server.health;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.router.route.HealthCause;
import dev.clockwise.router.sentinel.SentinelStatus;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives a router's {@link Health} from its routing table, its connections and its discovery. Thread-safe. */
public final class HealthMonitor {

    /** Routing the generated keys is costly, so a result is reused for this long while its inputs are unchanged. */
    private static final long MAX_CACHE_AGE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final RedisRouter router;
    private final TopologySource source;
    private final Function<RoutingTable, Balance> shares;
    private final FleetLoop loop;
    private final WriteProbe probe;
    private @Nullable Future<?> probeTimer;
    private @Nullable Cached cached;

    private record Inputs(RoutingTable table, Map<String, NodeFault> faults, List<Problem> known) {}

    private record Cached(Inputs inputs, Health health, long nanoTime) {}

    /** Creates a monitor. {@code shares} returns the share that each node of a table owns. */
    public HealthMonitor(RedisRouter router, TopologySource source, Function<RoutingTable, Balance> shares) {
        this.router = router;
        this.source = source;
        this.shares = shares;
        this.loop = router.fleet().controlLoop();
        this.probe = new WriteProbe(loop);
    }

    /** Starts to probe the nodes with the period of the health checks, unless those are off. */
    public synchronized void start() {
        Duration period = loop.options().checks().period();
        if (period != null) {
            probeTimer = BackgroundTasks.repeat(loop.loop(), period, probe::probeAll);
        }
    }

    /** Stops the probes, and closes their connections. */
    public synchronized void stop() {
        if (probeTimer != null && !loop.loop().isShuttingDown()) {
            probeTimer.cancel(false);
            loop.loop().execute(() -> probe.keepOnly(Set.of()));
        }
    }

    /** Returns the current health. It waits for no node and no event loop. */
    public synchronized Health health() {
        RoutingTable table = router.fleet().table();
        Map<String, NodeFault> faults = new HashMap<>();
        List<Problem> known = new ArrayList<>();
        for (Node node : table.active()) {
            String failure = loop.connectFailure(node);
            // Under replication, one refused connection takes the node out of the routing table.
            if (failure != null && table.membership() == null && probe.isPartlyConnected(node)) {
                known.add(new Problem(
                        HealthCause.NODE_REFUSES,
                        node,
                        "it serves only connections that are open already: " + failure));
                failure = null;
            }
            NodeFault fault = failure == null ? probe.faultOf(node) : NodeFault.ofConnectFailure(node, failure);
            if (fault != null) {
                faults.put(node.id(), fault);
            } else if (table.isOut(node)) {
                known.add(new Problem(HealthCause.NODE_DOWN, node, "it has not passed its health checks"));
            }
            addSentinelProblems(node, known);
        }
        addTopologyProblems(table, known);
        Inputs inputs = new Inputs(table, faults, known);
        if (cached == null
                || !cached.inputs().equals(inputs)
                || loop.nanoTime() - cached.nanoTime() > MAX_CACHE_AGE_NANOS) {
            Health health = new ImpactCalculator(router, table, faults, known).calculate(() -> shares.apply(table));
            cached = new Cached(inputs, health, loop.nanoTime());
        }
        return cached.health();
    }

    private void addSentinelProblems(Node node, List<Problem> problems) {
        SentinelStatus status = loop.sentinelStatus(node);
        if (!status.unreachable().isEmpty()) {
            problems.add(new Problem(HealthCause.SENTINEL_UNREACHABLE, node, String.join("; ", status.unreachable())));
        }
        if (status.disagreement() != null) {
            problems.add(new Problem(HealthCause.SENTINEL_DISAGREEMENT, node, status.disagreement()));
        }
    }

    private void addTopologyProblems(RoutingTable table, List<Problem> problems) {
        Stream.of(router.fleet().storeAway(), router.fleet().refusal())
                .filter(Objects::nonNull)
                .forEach(reason -> problems.add(new Problem(HealthCause.STALE_TOPOLOGY, Node.NONE, reason)));
        for (Member member :
                table.revision().replication().map(Replication::notInSync).orElse(List.of())) {
            problems.add(new Problem(
                    HealthCause.REPLICA_OUT_OF_SYNC,
                    Node.of(member.id()),
                    Objects.requireNonNullElse(
                            router.replication().problem(),
                            "it is " + member.state().word())));
        }
        if (source instanceof ClusterSource cluster) {
            cluster.foreignSeeds()
                    .forEach(seed -> problems.add(
                            new Problem(HealthCause.FOREIGN_SEED, Node.of(seed), "it belongs to another cluster")));
            cluster.view().members().stream()
                    .filter(member -> member.slots().isEmpty() && (member.hasFailed() || !member.hasAddress()))
                    .forEach(member -> problems.add(new Problem(
                            HealthCause.REPLICA_OUT_OF_SYNC,
                            Node.of(member.server()),
                            "the cluster cannot reach node " + member.id())));
        }
    }
}
