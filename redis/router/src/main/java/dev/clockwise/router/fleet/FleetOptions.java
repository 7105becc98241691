package dev.clockwise.router.fleet;

import dev.clockwise.router.internal.fleet.FleetEvents;
import dev.clockwise.router.internal.fleet.FleetLog;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.node.NodeOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * The options of a router.
 *
 * @param nodes the connection options
 * @param policy how to handle commands for a node that is down
 * @param checks the health check settings
 * @param events the listeners for topology and health changes
 * @param replication the consistency settings for a replicated topology
 * @param readPolicy the servers that serve reads
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record FleetOptions(
        NodeOptions nodes,
        FailurePolicy policy,
        Checks checks,
        List<FleetEvents> events,
        ReplicationOptions replication,
        ReadPolicy readPolicy) {

    /** @hidden internal */
    public FleetOptions {
        events = List.copyOf(events);
        readPolicy.requireCompatible(policy, replication);
    }

    /** Returns a copy with the given replication options. */
    public FleetOptions withReplication(ReplicationOptions other) {
        return new FleetOptions(nodes, policy, checks, events, other, readPolicy);
    }

    /** Returns the default options: fail-fast, one health check per second, and events written to the log. */
    public static FleetOptions of(NodeOptions nodes) {
        return new FleetOptions(
                nodes,
                FailurePolicy.FAIL_FAST,
                Checks.DEFAULT,
                List.of(new FleetLog()),
                ReplicationOptions.DEFAULT,
                ReadPolicy.PRIMARY);
    }

    public FleetOptions withNodes(NodeOptions other) {
        return new FleetOptions(other, policy, checks, events, replication, readPolicy);
    }

    /**
     * Returns a copy with the given failure policy.
     *
     * @hidden internal
     */
    public FleetOptions withPolicy(FailurePolicy other) {
        return new FleetOptions(nodes, other, checks, events, replication, readPolicy);
    }

    /**
     * Returns a copy with the given health check settings.
     *
     * @hidden internal
     */
    public FleetOptions withChecks(Checks other) {
        return new FleetOptions(nodes, policy, other, events, replication, readPolicy);
    }

    /**
     * Returns a copy with an additional listener.
     *
     * @hidden internal
     */
    public FleetOptions plus(FleetEvents listener) {
        List<FleetEvents> all = new ArrayList<>(events);
        all.add(listener);
        return new FleetOptions(nodes, policy, checks, all, replication, readPolicy);
    }

    /** Returns a copy with the given read policy. */
    public FleetOptions withReadPolicy(ReadPolicy other) {
        return new FleetOptions(nodes, policy, checks, events, replication, other);
    }
}
