package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.monitor.HealthMonitor;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.IdentityMismatch;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One node in a {@link FleetStatus}. Rates cover the reporting router's commands in the last ten seconds.
 *
 * @param address the address without credentials
 * @param primary the host and port of a Sentinel node's primary
 * @param embedded whether {@code clockwise up} has started the server, which then has no data files
 * @param since when the node stopped passing its health checks
 * @param cause why the node is not up, or an empty string
 * @param waitingForStore whether the server answers, but is not used until the topology store can be read
 * @param selectRefused whether the server refuses one of the topology's databases
 * @param sync the replication state, or null without replication
 * @param severity see {@link FleetSnapshot#severity}
 * @param loadRatio see {@link FleetSnapshot#loadRatio}
 * @param rateHistory earlier command rates, oldest first; only in the fleet view
 */
public record NodeReport(
        String id,
        @Nullable String address,
        @Nullable String primary,
        @Nullable String zone,
        boolean embedded,
        String state,
        @Nullable Instant since,
        String cause,
        boolean connectionRefused,
        boolean waitingForStore,
        boolean selectRefused,
        @Nullable String identityMismatch,
        @Nullable String sync,
        int severity,
        double share,
        @Nullable Double storedShare,
        @Nullable String countedUnder,
        @Nullable Long keys,
        @Nullable Long usedBytes,
        @Nullable Long maxBytes,
        long commandsPerSecond,
        double errorsPerSecond,
        @Nullable Double loadRatio,
        @Nullable Double p99Millis,
        @OmitIfNull @Nullable List<Long> rateHistory) {

    private static final int MAX_CAUSE_LENGTH = 200;
    private static final Set<String> REACHABLE_STATES = Set.of("up", "flushed", "refusing", "returning");

    static NodeReport of(
            FleetSnapshot fleet, FleetSnapshot.NodeRow row, long shardedCommands, boolean withRateHistory) {
        Node node = row.node();
        HealthMonitor monitor = fleet.cluster().monitor();
        FleetLoop controlLoop = fleet.cluster().fleet().controlLoop();
        IdentityMismatch mismatch = monitor.mismatchOf(node);
        ReplicaSnapshot replica = row.snapshot().replica();
        FleetProbe.NodeUsage usage = row.usage();
        NodeHistory.TrafficStats traffic = row.traffic();
        String cause = fleet.faultOf(row)
                .map(HealthProblem::detail)
                .orElse(row.snapshot().cause());
        return new NodeReport(
                node.id(),
                RedactedAddress.of(node),
                monitor.primaryOf(node),
                node.zone(),
                fleet.cluster().source() instanceof EmbeddedNodes source && source.isEmbedded(node),
                fleet.stateOf(row),
                row.snapshot().status().state() == NodeState.UP
                                || row.snapshot().status().state() == NodeState.DRAINED
                        ? null
                        : traffic.since(),
                Formatting.truncate(cause, MAX_CAUSE_LENGTH),
                controlLoop.failsToConnect(node, DisconnectReason.Kind.NOT_LISTENING),
                controlLoop.failsToConnect(node, DisconnectReason.Kind.STORE_UNREADABLE),
                monitor.refusesSelect(node),
                mismatch == null ? null : mismatch.label(),
                replica == null ? null : replica.member().state().word(),
                FleetSnapshot.severity(row, shardedCommands),
                row.share(),
                row.storedShare(),
                fleet.countedUnder(row),
                usage == null ? null : usage.keys(),
                usage == null ? null : usage.bytes(),
                usage == null || usage.maxBytes() == 0 ? null : usage.maxBytes(),
                Math.round(traffic.rate()),
                Math.ceil(10 * traffic.errorRate()) / 10,
                roundToThousandth(FleetSnapshot.loadRatio(row, shardedCommands)),
                roundToThousandth(traffic.p99Millis()),
                withRateHistory ? traffic.history() : null);
    }

    private static @Nullable Double roundToThousandth(@Nullable Double number) {
        return number == null ? null : Math.rint(1000 * number) / 1000;
    }

    /** Returns the id and the address, as needed for a message. */
    public Node toNode() {
        return address == null ? Node.of(id) : Node.of(id).withAddress(address);
    }

    boolean hasSentinels() {
        return address != null && address.matches("(?i)rediss?-sentinel://.*");
    }

    boolean isReachable() {
        return REACHABLE_STATES.contains(state);
    }

    boolean isUp() {
        return state.equals("up") || state.equals("drained");
    }

    boolean isDown() {
        return state.equals("down");
    }

    boolean isFlushed() {
        return state.equals("flushed");
    }

    boolean isInSync() {
        return sync == null || sync.equals("in-sync");
    }

    boolean isFailedOver() {
        return "out-of-sync".equals(sync);
    }
}
