package dev.clockwise.router.internal.monitor;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.IdentityMismatch;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.sentinel.SentinelStatus;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.secret.Reloadable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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

/** Computes a router's {@link Health} from its routing table, node connections and topology source. Thread-safe. */
public final class HealthMonitor {

    /**
     * Maximum age of a cached result whose inputs are unchanged. Results are cached because computing one may route
     * thousands of sample keys.
     */
    private static final long MAX_CACHE_AGE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final RedisRouter router;

    private final Function<RoutingTable, Balance> shares;
    private final FleetLoop loop;
    private final WriteProbe probe;
    private final StoreProbe storeProbe;
    private final CredentialMonitor credentials;
    private @Nullable Future<?> probeTimer;
    private @Nullable Future<?> storeProbeTimer;
    private @Nullable Cached cached;

    private record Inputs(RoutingTable table, Map<String, NodeFault> faults, List<HealthProblem> knownProblems) {}

    private record Cached(Inputs inputs, Health health, long nanoTime) {}

    /** Creates a monitor for a router and its source. {@code shares} computes the node shares of a routing table. */
    public HealthMonitor(RedisRouter router, TopologySource source, Function<RoutingTable, Balance> shares) {
        this.router = router;
        this.shares = shares;
        this.loop = router.fleet().controlLoop();
        this.probe = new WriteProbe(loop);
        this.storeProbe = new StoreProbe(router.fleet(), source);
        this.credentials = new CredentialMonitor(router.fleet());
        source.secretFiles().forEach(credentials::add);
    }

    /** Also reports the problems of a file other than those for the nodes and the topology source. */
    public void addSecretFile(Reloadable<?> file) {
        credentials.add(file);
    }

    /** Returns the expiry time of each certificate file. */
    public Map<Path, Instant> certificateExpiry() {
        Map<Path, Instant> expiry = new HashMap<>();
        credentials.files().map(Reloadable::expiry).forEach(expiry::putAll);
        return expiry;
    }

    /** Creates and starts a monitor for an embedded router. */
    public static HealthMonitor startFor(RedisRouter router, TopologySource source) {
        HealthMonitor monitor = new HealthMonitor(router, source, new BalanceCache()::shares);
        monitor.start();
        return monitor;
    }

    /** Starts probing the topology store and, unless health checks are disabled, the nodes. */
    public synchronized void start() {
        storeProbeTimer = BackgroundTasks.repeat(loop.eventLoop(), StoreProbe.INTERVAL, storeProbe::probe);
        loop.eventLoop().execute(storeProbe::probe);
        Duration period = loop.options().checks().period();
        if (period != null) {
            probeTimer = BackgroundTasks.repeat(loop.eventLoop(), period, () -> {
                probe.probeAll();
                credentials.probeAll();
            });
        }
    }

    /** Stops the probes, and closes their connections. */
    public synchronized void stop() {
        if (storeProbeTimer != null && !loop.eventLoop().isShuttingDown()) {
            storeProbeTimer.cancel(false);
        }
        if (probeTimer != null && !loop.eventLoop().isShuttingDown()) {
            probeTimer.cancel(false);
            loop.eventLoop().execute(() -> probe.keepOnly(Set.of()));
        }
    }

    /** Returns the current health without blocking on any node or event loop. */
    public synchronized Health health() {
        RoutingTable table = router.fleet().table();
        Map<String, NodeFault> faults = new HashMap<>();
        List<HealthProblem> knownProblems = new ArrayList<>();
        for (Node node : table.active()) {
            DisconnectReason failure = loop.connectFailure(node);
            // Without replication, a node that refuses new connections still serves keys over its existing ones. With
            // replication, the router stops using the node after one refused connection.
            if (failure != null && table.membership() == null && probe.isPartlyConnected(node)) {
                knownProblems.add(new HealthProblem(
                        HealthCause.NODE_REFUSES,
                        node,
                        "existing connections work, but new ones fail: " + failure.text()));
                failure = null;
            }
            NodeFault fault = failure == null ? probe.faultOf(node) : NodeFault.ofConnectFailure(node, failure);
            if (isAddressChanged(table, node, failure)) {
                fault = new NodeFault(HealthCause.WRONG_SERVER, Verdict.ADDRESS_CHANGED, true);
            }
            if (!table.isCluster()
                    && ClusterReference.isCluster(table.document().topology())) {
                fault = new NodeFault(
                        HealthCause.CLUSTER_DOWN, "this router has not reached any seed of the cluster", true);
            }
            if (fault != null) {
                faults.put(node.id(), fault);
            } else if (table.isOut(node)) {
                knownProblems.add(
                        new HealthProblem(HealthCause.NODE_DOWN, node, "the node has not passed its health checks"));
            }
            String databaseProblem = probe.databaseProblemOf(node);
            if (databaseProblem != null) {
                knownProblems.add(new HealthProblem(HealthCause.NODE_REFUSES, node, databaseProblem));
            }
            addSentinelProblems(node, knownProblems);
            loop.staleAddresses(node)
                    .forEach(detail -> knownProblems.add(new HealthProblem(HealthCause.STALE_ADDRESS, node, detail)));
        }
        knownProblems.addAll(router.fleet().identities().problems(table));
        addTopologyProblems(table, knownProblems);
        credentials.addProblems(table, knownProblems);
        Inputs inputs = new Inputs(table, faults, knownProblems);
        if (cached == null
                || !cached.inputs().equals(inputs)
                || loop.nanoTime() - cached.nanoTime() > MAX_CACHE_AGE_NANOS) {
            Health health =
                    new ImpactCalculator(router, table, faults, knownProblems).calculate(() -> shares.apply(table));
            cached = new Cached(inputs, health, loop.nanoTime());
        }
        return cached.health();
    }

    /** Returns why a node's server is wrong or unverified, or null. */
    public @Nullable IdentityMismatch mismatchOf(Node node) {
        DisconnectReason failure = loop.connectFailure(node);
        if (isAddressChanged(router.fleet().table(), node, failure)) {
            return IdentityMismatch.ADDRESS_CHANGED;
        }
        if (failure != null && failure.mismatch() != null) {
            return failure.mismatch();
        }
        return router.fleet().identities().isUnverified(node) ? IdentityMismatch.UNKNOWN_KEYS : null;
    }

    private boolean isAddressChanged(RoutingTable table, Node node, @Nullable DisconnectReason failure) {
        return failure != null
                && failure.kind() == DisconnectReason.Kind.DATA_LOST
                && router.fleet().identities().wasInSyncElsewhere(table.revision(), node);
    }

    /** Returns the host and port of a Sentinel node's primary; null for other nodes, or if it is unknown. */
    public @Nullable String primaryOf(Node node) {
        return loop.sentinelStatus(node).primary();
    }

    /** Returns whether a node refuses to select the last of the topology's databases. */
    public boolean refusesSelect(Node node) {
        return probe.databaseProblemOf(node) != null;
    }

    private void addSentinelProblems(Node node, List<HealthProblem> problems) {
        SentinelStatus status = loop.sentinelStatus(node);
        if (!status.unreachable().isEmpty()) {
            problems.add(
                    new HealthProblem(HealthCause.SENTINEL_UNREACHABLE, node, String.join("; ", status.unreachable())));
        }
        if (status.disagreement() != null) {
            problems.add(new HealthProblem(HealthCause.SENTINEL_DISAGREEMENT, node, status.disagreement()));
        }
    }

    private void addTopologyProblems(RoutingTable table, List<HealthProblem> problems) {
        Stream.of(router.fleet().storeAway(), router.fleet().refusal())
                .filter(Objects::nonNull)
                .forEach(reason -> problems.add(new HealthProblem(HealthCause.STALE_TOPOLOGY, Node.NONE, reason)));
        String storeProblem = storeProbe.problem();
        if (storeProblem != null) {
            problems.add(new HealthProblem(HealthCause.STORE_UNWRITABLE, Node.NONE, storeProblem));
        }
        for (Member member :
                table.revision().replication().map(Replication::notInSync).orElse(List.of())) {
            problems.add(new HealthProblem(
                    HealthCause.REPLICA_OUT_OF_SYNC,
                    Node.of(member.id()),
                    Objects.requireNonNullElse(
                            router.replicationMeter().problem(),
                            "the node is " + member.state().word())));
        }
        if (table.cluster() instanceof ClusterSource cluster) {
            if (cluster.hasStaleSeeds()) {
                problems.add(new HealthProblem(
                        HealthCause.STALE_SEEDS,
                        Node.NONE,
                        "no seed of " + cluster.name()
                                + " is a member, so a restarted router would not find the cluster"));
            }
            cluster.foreignSeeds()
                    .forEach(seed -> problems.add(new HealthProblem(
                            HealthCause.FOREIGN_SEED, Node.of(seed), "the seed belongs to another cluster")));
            cluster.view().members().stream()
                    .filter(member -> member.slots().isEmpty() && (member.hasFailed() || !member.hasAddress()))
                    .forEach(member -> problems.add(new HealthProblem(
                            HealthCause.REPLICA_OUT_OF_SYNC,
                            Node.of(member.server()),
                            "the cluster cannot reach node " + member.id())));
        }
    }
}
