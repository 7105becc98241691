package dev.clockwise.server.admin.status;

import dev.clockwise.ShardPrefix;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one router reports about one fleet, including its advice. {@code /status}, the fleet view and
 * {@code clockwise status} all show this record; docs/reference/admin-api.md describes its fields. A field that a router
 * of an earlier release lacks is read as null, zero or false.
 *
 * @param backend {@code standalone}, {@code replicated} or {@code cluster}
 * @param storeAway why the router cannot read the topology store
 * @param clusterAway whether the unreadable store is a Redis Cluster
 * @param storeBehind whether the router or a server has seen a newer topology than the store has
 * @param editRefused whether the router refuses a manual edit that changes owners
 * @param rollbackVersion the version in the history that undoes that edit
 * @param replicationProblem why a failover or resync is blocked
 * @param headlines the advice, most urgent first; never empty
 * @param routers the routers in one node's client list; empty if that is unknown
 * @param lastMove the entry of {@code history} that ended the last move; null during a move
 * @param history the most recent topology versions, newest first
 */
public record FleetStatus(
        String cluster,
        String backend,
        int port,
        long version,
        String topology,
        String nodeOptions,
        @Nullable String storeAway,
        boolean clusterAway,
        boolean storeBehind,
        boolean editRefused,
        @Nullable Long rollbackVersion,
        String placement,
        String placementFingerprint,
        @Nullable String hashTag,
        int databases,
        @OmitIfNull @Nullable ShardingJson sharding,
        String shareMethod,
        @Nullable String replicationProblem,
        HealthReport health,
        List<Headline> headlines,
        long commandsPerSecond,
        List<NodeReport> nodes,
        List<Router> routers,
        List<RejectionReport> rejections,
        List<RejectionReport> rejectionHistory,
        List<RejectionReport> scriptNotices,
        String unshardCommand,
        @Nullable RehearsalReport rehearsal,
        @Nullable MoveStatus move,
        @Nullable VersionReport lastMove,
        List<Resync> refills,
        HotKeys hotKeys,
        List<VersionReport> history) {

    /** The response of {@code /status}. */
    public record Reply(List<FleetStatus> clusters) {
        public Reply {
            clusters = List.copyOf(clusters);
        }
    }

    /**
     * A router that is connected to the fleet.
     *
     * @param own whether it is the reporting router
     * @param version null for Redis Cluster, where each router numbers its versions independently
     */
    public record Router(
            String name,
            String host,
            boolean own,
            @Nullable Long version,
            @Nullable String state) {}

    /** A running resync, with an estimate of its {@code total} number of keys. */
    public record Resync(String node, long done, long total) {}

    /** The busiest of the {@code count} hot keys. */
    public record HotKeys(boolean detect, int count, List<BusyKey> keys) {}

    public FleetStatus {
        Objects.requireNonNull(health);
    }

    CommandTarget target() {
        return new CommandTarget(topology, nodeOptions);
    }

    FleetKind kind() {
        return FleetKind.parse(backend);
    }

    public boolean isReplicated() {
        return backend.equals("replicated");
    }

    public boolean isCluster() {
        return backend.equals(ClusterKind.BACKEND_NAME);
    }

    public boolean canUseStore() {
        return !health.has(HealthCause.STALE_TOPOLOGY) && !health.has(HealthCause.STORE_UNWRITABLE) && !isIsolated();
    }

    public boolean isIsolated() {
        return health.has(HealthCause.ISOLATED);
    }

    /** Returns the nodes that are down because the router cannot connect to their servers. */
    public List<NodeReport> unreachableNodes() {
        return health.problemsOf(HealthCause.NODE_DOWN)
                .flatMap(this::nodeWith)
                .filter(node -> !node.isReachable() && !node.waitingForStore())
                .toList();
    }

    public boolean reaches(String nodeId) {
        return nodes.stream().anyMatch(node -> node.id().equals(nodeId) && node.isReachable());
    }

    /** Returns the node that has a problem, or nothing if the problem is not about a node of the topology. */
    Stream<NodeReport> nodeWith(HealthReport.Problem problem) {
        return nodes.stream().filter(node -> node.id().equals(problem.node()));
    }

    /** Returns whether a node is down because nothing listens at its address, as opposed to not responding. */
    boolean isRefused(HealthReport.Problem problem) {
        return problem.is(HealthCause.NODE_DOWN) && nodeWith(problem).anyMatch(NodeReport::connectionRefused);
    }

    /** Returns the shard prefixes that caused rejections in the last day. */
    public Stream<ShardPrefix> prefixesToUnshard() {
        return rejectionHistory.stream()
                .flatMap(rejection -> ShardingJson.parsePrefixes(rejection.unshard(), rejection.unshardHex()));
    }

    /** Describes the keys that fail, without a final period. Some keys must be unwritable. */
    public String describeImpact() {
        String reads = describeShare(1 - health.readableShare());
        String writes = describeShare(1 - health.writableShare());
        boolean readsFail = health.readableShare() < 1;
        HealthReport.Unsharded unsharded = health.unsharded();
        if (unsharded != null) {
            String keys = (readsFail ? reads : writes) + " of sharded keys"
                    + ((readsFail ? unsharded.readable() : unsharded.writable()) ? "" : " and all unsharded keys");
            return readsFail ? keys + " fail" : "Writes fail for " + keys;
        }
        if (!readsFail) {
            return "Writes fail for " + writes + " of keys";
        }
        return (isCluster() && health.readableShare() == 0 ? "All keys" : reads + " of keys") + " fail"
                + (health.writableShare() < health.readableShare() ? "; writes fail for " + writes : "");
    }

    /** Formats a share, never rounding a partial outage to 0 or 100 %. */
    public static String describeShare(double share) {
        return share > 0 && share < 0.001
                ? "< 0.1 %"
                : share < 1 && share > 0.999 ? "> 99.9 %" : Formatting.percent(share);
    }
}
