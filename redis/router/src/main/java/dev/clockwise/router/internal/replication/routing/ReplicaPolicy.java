package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.table.RoutingTable;

/**
 * The key policy of a replicated topology. A write goes to the key's primary if all of the key's replicas are reachable
 * and enough of them are in sync. A read goes to the first reachable server with an in-sync copy. Commands wait briefly
 * for a failover. Thread-safe.
 */
public final class ReplicaPolicy implements KeyPolicy {

    private static final Route HELD = new Route.Held(null);

    static final RouterError ISOLATED_ERROR = ErrorPrefix.TRYAGAIN
            .error("neither the topology store nor a majority of the in-sync nodes confirms this router's"
                    + " topology, so its data could be stale: the command was not executed")
            .withRemedy("use another router, or run clockwise status");

    private final ReplicationOptions options;
    private final KeyPolicy delegate;

    /** Creates the policy. {@code delegate} handles topologies that are not replicated. */
    public ReplicaPolicy(ReplicationOptions options, KeyPolicy delegate) {
        this.options = options;
        this.delegate = delegate;
    }

    @Override
    public boolean isServedByOwner(RoutingTable table, Node owner, byte[] key, int length) {
        Membership membership = table.membership();
        if (membership == null) {
            return delegate.isServedByOwner(table, owner, key, length);
        }
        if (membership.isHealthy()) {
            return true;
        }
        ReplicaSet replicaSet = ReplicaSet.threadLocal().load(membership, key, length);
        return replicaSet.inSyncCount() == replicaSet.copyCount()
                && replicaSet.firstUnreachable(membership) == null
                && !replicaSet.mayBeStale(membership)
                && !membership.isBehind();
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        Membership membership = table.membership();
        if (membership == null) {
            return delegate.route(table, owner, key, use);
        }
        if (membership.isBehind()) {
            return heldOrRefused(
                    membership,
                    HealthCause.STALE_TOPOLOGY,
                    Node.NONE,
                    ErrorPrefix.TRYAGAIN
                            .error("the nodes have seen a topology newer than version " + membership.version()
                                    + ", and this router cannot read it: the command was not executed")
                            .withRemedy("check the router's connection to the store"));
        }
        ReplicaSet replicaSet = ReplicaSet.threadLocal().load(membership, key);
        Holder primary = replicaSet.primary();
        if (primary == null) {
            return new Route.Refused(
                    HealthCause.NO_IN_SYNC_COPY,
                    Node.NONE,
                    noInSyncCopyError(membership, replicaSet).withOutage(true));
        }
        Route route = use == Use.READ
                ? routeRead(membership, replicaSet, primary)
                : routeWrite(membership, replicaSet, primary);
        // Writes are refused too, because transactions and blocking commands may only read.
        return route instanceof Route.To && replicaSet.mayBeStale(membership)
                ? heldOrRefused(membership, HealthCause.ISOLATED, Node.NONE, ISOLATED_ERROR)
                : route;
    }

    private static Route routeRead(Membership membership, ReplicaSet replicaSet, Holder primary) {
        Holder readHolder = replicaSet.selectReadNode(membership, Node.NONE);
        return readHolder != null
                ? new Route.To(readHolder.node(), null)
                : heldOrRefused(
                        membership,
                        HealthCause.NO_IN_SYNC_COPY,
                        Node.NONE,
                        nodeDownError(membership, primary, ", and no other in-sync copy of this key is reachable")
                                .withRemedy(
                                        "bring one of the key's nodes back; if all have restarted, run clockwise recover"));
    }

    private RouterError noInSyncCopyError(Membership membership, ReplicaSet replicaSet) {
        Holder lastInSync = replicaSet.completeCopy();
        boolean becomesMiss = options.lostKeys() == ReplicationOptions.LostKeys.MISS;
        if (membership.isInLegacyRecovery()) {
            return ErrorPrefix.TRYAGAIN
                    .error("no copy of this key is in sync: the command was not executed")
                    .withRemedy("wait until clockwise recover has finished");
        } else if ((lastInSync != null && lastInSync.receivesWrites())
                || (becomesMiss && replicaSet.bestCopy() != null)) {
            return ErrorPrefix.TRYAGAIN.error("the nodes of this key are being resynced: the command was not executed");
        } else if (becomesMiss) {
            return ErrorPrefix.NODEDOWN
                    .error("no node of this key is in sync or joining: nothing was sent")
                    .withRemedy("start one of them, or see the router's log");
        }
        return lastInSync == null
                ? ErrorPrefix.NODEDOWN
                        .error("the last in-sync copy of this key was lost in a restart or flush: nothing was sent")
                        .withRemedy("run clockwise recover")
                : ErrorPrefix.NODEDOWN
                        .error(lastInSync + " has the last in-sync copy of this key, and is down: nothing was sent")
                        .withRemedy("bring it back; if its data is lost, run clockwise recover");
    }

    private Route routeWrite(Membership membership, ReplicaSet replicaSet, Holder primary) {
        Holder unreachable = replicaSet.firstUnreachable(membership);
        if (unreachable != null) {
            return heldOrRefused(
                    membership,
                    HealthCause.NODE_DOWN,
                    unreachable.node(),
                    nodeDownError(
                                    membership,
                                    unreachable,
                                    " and has not been failed over, so its copy of this key cannot be updated")
                            .withRemedy("see the router's log"));
        }
        if (replicaSet.awaitsPromotion() && membership.isAwaitingFailover()) {
            return HELD;
        }
        int quorum = options.quorum(replicaSet.copyCount());
        return replicaSet.inSyncCount() >= quorum
                ? new Route.To(primary.node(), null)
                : new Route.Refused(
                        HealthCause.WRITE_QUORUM,
                        Node.NONE,
                        ErrorPrefix.NOREPLICAS
                                .error(replicaSet.inSyncCount() + " of this key's " + replicaSet.copyCount()
                                        + " copies are in sync, and a write needs " + quorum
                                        + ": nothing was sent")
                                .withRemedy("bring the nodes back, or lower minInSync"));
    }

    private static RouterError nodeDownError(Membership membership, Holder holder, String effect) {
        return ErrorPrefix.NODEDOWN
                .error(holder + " is down")
                .withDetail(String.valueOf(membership.unreachableReason(holder)), effect + ": nothing was sent")
                .withOutage(true);
    }

    private static Route heldOrRefused(Membership membership, HealthCause cause, Node node, RouterError error) {
        Route.Refused refused = new Route.Refused(cause, node, error);
        return membership.isAwaitingFailover() ? new Route.Held(refused) : refused;
    }
}
