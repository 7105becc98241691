package dev.clockwise.router.internal.monitor;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.document.KeyShares;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Attributes each unavailable part of the key space to one problem. If keys are simply routed to their owners, the
 * calculator sums the shares of the faulty nodes. With rerouting, degraded replication or a stuck move, it estimates
 * the shares by routing sample keys instead. Each instance performs one calculation.
 */
final class ImpactCalculator {

    private final RedisRouter router;
    private final RoutingTable table;
    private final Map<String, NodeFault> faults;
    private final ReplicaSet replicas = new ReplicaSet();
    private final Map<ProblemKey, HealthProblem> problems = new LinkedHashMap<>();

    private record ProblemKey(HealthCause cause, String nodeId) {}

    private static final class KeyGroup {
        final byte[] firstKey;
        int size;

        KeyGroup(byte[] firstKey) {
            this.firstKey = firstKey;
        }
    }

    /**
     * Creates a calculator. {@code faults} is keyed by node id, and {@code knownProblems} are reported even if they
     * affect no keys.
     */
    ImpactCalculator(
            RedisRouter router, RoutingTable table, Map<String, NodeFault> faults, List<HealthProblem> knownProblems) {
        this.router = router;
        this.table = table;
        this.faults = faults;
        table.active().forEach(node -> add(problemAt(node, false), 0, 0));
        knownProblems.forEach(problem -> add(problem, 0, 0));
    }

    Health calculate(Supplier<Balance> shares) {
        Membership membership = table.membership();
        Method method = Method.EXACT;
        if (table.active().isEmpty()) {
            add(new HealthProblem(HealthCause.NO_OWNER, Node.NONE, "no node has a weight above 0"), 1, 1);
        } else if (table.isCluster()) {
            addSlotImpact();
        } else if (table.isRerouting()
                || table.isOverdue()
                || (!faults.isEmpty()
                        && !InternalPlacement.of(table.placement()).mayShard(""))
                || (membership != null && !(membership.isHealthy() && faults.isEmpty()))) {
            method = Method.COUNTED;
            addSampleImpact();
        } else if (!faults.isEmpty()) {
            Balance balance = shares.get();
            method = balance.method();
            balance.nodes()
                    .forEach(owner -> addOwnerImpact(owner.node(), owner.share().toDouble()));
        }
        return new Health(
                method.toString(),
                problems.values().stream()
                        .sorted(Comparator.comparingDouble(HealthProblem::unreadable)
                                .thenComparingDouble(HealthProblem::unwritable)
                                .reversed())
                        .toList(),
                table.topology().sharding().map(this::unshardedHealth).orElse(null));
    }

    private Health.Unsharded unshardedHealth(Sharding sharding) {
        ImpactCalculator impact = new ImpactCalculator(router, table, faults, List.of());
        impact.addKeyImpact(Sharding.unshardedKey(), 1);
        return new Health.Unsharded(
                sharding.unshardedNode(),
                impact.problems.values().stream().allMatch(problem -> problem.unreadable() == 0),
                impact.problems.values().stream().allMatch(problem -> problem.unwritable() == 0));
    }

    /** Routes the sample keys. Replicated keys with the same holders have the same route, unless a move holds some. */
    private void addSampleImpact() {
        Membership membership = table.holds() ? null : table.membership();
        Map<List<String>, KeyGroup> groups = new LinkedHashMap<>();
        for (int i = 0; i < KeyShares.SAMPLE; i++) {
            byte[] key = KeyShares.sampleKey(table.placement(), i);
            if (membership == null) {
                addKeyImpact(key, 1.0 / KeyShares.SAMPLE);
            } else {
                groups.computeIfAbsent(holdersOf(membership, key), unused -> new KeyGroup(key)).size++;
            }
        }
        groups.values().forEach(group -> addKeyImpact(group.firstKey, (double) group.size / KeyShares.SAMPLE));
    }

    private List<String> holdersOf(Membership membership, byte[] key) {
        List<String> servers = new ArrayList<>(replicas.load(membership, key).size());
        for (int i = 0; i < replicas.size(); i++) {
            servers.add(replicas.holder(i).server());
        }
        return servers;
    }

    private void addSlotImpact() {
        int unassigned = ClusterView.SLOTS;
        for (Node owner : table.active()) {
            addOwnerImpact(owner, (double) owner.points().size() / ClusterView.SLOTS);
            unassigned -= owner.points().size();
        }
        if (unassigned > 0) {
            double share = (double) unassigned / ClusterView.SLOTS;
            add(
                    new HealthProblem(
                            HealthCause.UNCOVERED_SLOTS,
                            Node.NONE,
                            "the cluster has " + Formatting.plural(unassigned, "slot") + " without an owner"),
                    share,
                    share);
        }
    }

    private void addOwnerImpact(Node owner, double share) {
        add(problemAt(owner, true), share, 0);
        add(problemAt(owner, false), 0, share);
    }

    private void addKeyImpact(byte[] key, double share) {
        HealthProblem readProblem = problemOf(KeyOwners.routeOf(table, router.policy(), key, KeyPolicy.Use.READ), true);
        if (readProblem != null) {
            add(readProblem, share, share);
            return;
        }
        Route route = KeyOwners.routeOf(table, router.policy(), key, KeyPolicy.Use.WRITE);
        HealthProblem writeProblem = problemOf(route, false);
        Membership membership = table.membership();
        if (membership != null) {
            writeProblem = writeProblem == null ? problemAtReplicas(membership, key, false) : writeProblem;
            if (router.fleet().options().replication().reads() == ReplicationOptions.Reads.QUORUM) {
                readProblem = problemOf(route, true); // quorum reads are routed like writes
                add(readProblem == null ? problemAtReplicas(membership, key, true) : readProblem, share, 0);
            }
        }
        add(writeProblem, 0, share);
    }

    private @Nullable HealthProblem problemAtReplicas(Membership membership, byte[] key, boolean isRead) {
        replicas.load(membership, key);
        HealthProblem problem = null;
        for (int i = 0; i < replicas.size() && problem == null; i++) {
            Node node = replicas.holder(i).node();
            boolean isJoining = i >= replicas.copyCount() && !isActiveServer(node);
            problem = replicas.holder(i).receivesWrites() && !isJoining ? problemAt(node, isRead) : null;
        }
        return problem;
    }

    /** A fault is that of an active server. The server that replaces it in a move has the same id. */
    private boolean isActiveServer(Node node) {
        return table.topology()
                .node(node.id())
                .filter(active -> Objects.equals(active.address(), node.address()))
                .isPresent();
    }

    private @Nullable HealthProblem problemOf(Route route, boolean isRead) {
        if (route instanceof Route.To to) {
            return problemAt(to.node(), isRead);
        }
        Route.Refused refused = route instanceof Route.Held held ? held.onTimeout() : (Route.Refused) route;
        if (refused == null) {
            return null;
        }
        HealthProblem atNode = problemAt(refused.node(), true);
        return atNode != null
                ? atNode
                : new HealthProblem(
                        refused.cause(), refused.node(), refused.error().text());
    }

    private @Nullable HealthProblem problemAt(Node node, boolean isRead) {
        NodeFault fault = node.isNone() ? null : faults.get(node.id());
        return fault == null || (isRead && !fault.failsReads())
                ? null
                : new HealthProblem(fault.cause(), node, fault.detail());
    }

    private void add(@Nullable HealthProblem problem, double unreadable, double unwritable) {
        if (problem != null) {
            problems.merge(
                    new ProblemKey(problem.cause(), problem.node().id()),
                    withShares(problem, unreadable, unwritable),
                    (first, next) ->
                            withShares(first, first.unreadable() + unreadable, first.unwritable() + unwritable));
        }
    }

    private static HealthProblem withShares(HealthProblem problem, double unreadable, double unwritable) {
        return new HealthProblem(problem.cause(), problem.node(), problem.detail(), unreadable, unwritable);
    }
}
