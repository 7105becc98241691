package dev.clockwise.router.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.route.HealthCause;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Route;

/**
 * The key policy of a replicated topology. A write goes to the key's primary, if all its replicas can be reached and enough
 * are in sync. A read goes to the first in-sync holder that can be reached. Commands wait briefly for a failover. Thread-safe.
 */
public final class ReplicaPolicy implements KeyPolicy {

    private static final Route HELD = new Route.Held(null);

    private final ReplicationOptions options;
    private final KeyPolicy others;

    /** {@code others} answers under a topology that is not replicated. */
    public ReplicaPolicy(ReplicationOptions options, KeyPolicy others) {
        this.options = options;
        this.others = others;
    }

    @Override
    public boolean ownerServes(RoutingTable table, Node owner, byte[] key, int length) {
        Membership membership = table.membership();
        if (membership == null) {
            return others.ownerServes(table, owner, key, length);
        }
        if (membership.isCalm()) {
            return true;
        }
        ReplicaSet set = ReplicaSet.threadLocal().load(membership, key, length);
        return set.inSync() == set.copies() && set.unreachable(membership) == null && !membership.isBehind();
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        Membership membership = table.membership();
        if (membership == null) {
            return others.route(table, owner, key, use);
        }
        if (membership.isBehind()) {
            return heldOrRefused(
                    membership,
                    HealthCause.STALE_TOPOLOGY,
                    Node.NONE,
                    "TRYAGAIN the nodes have seen a topology newer than version " + membership.version()
                            + ", and this router cannot read it: nothing was done; check its connection to the store");
        }
        ReplicaSet set = ReplicaSet.threadLocal().load(membership, key);
        Holder primary = set.primary();
        if (primary == null) {
            return new Route.Refused(HealthCause.NO_IN_SYNC_COPY, Node.NONE, noCopy(membership, set));
        }
        if (use != Use.READ) {
            return write(membership, set, primary);
        }
        Holder reader = set.reader(membership, Node.NONE);
        return reader != null
                ? new Route.To(reader.node(), null)
                : heldOrRefused(
                        membership,
                        HealthCause.NO_IN_SYNC_COPY,
                        Node.NONE,
                        down(membership, primary)
                                + ", and no other in-sync copy of this key answers: nothing was sent; bring one of its nodes back; if all have restarted, run clockwise recover");
    }

    private String noCopy(Membership membership, ReplicaSet set) {
        Holder last = set.completeCopy();
        boolean becomesMiss = options.lostKeys() == ReplicationOptions.LostKeys.MISS;
        if (membership.isInLegacyRecovery()) {
            return "TRYAGAIN no copy of this key is in sync: nothing was done; wait until clockwise recover has ended";
        } else if ((last != null && last.takesWrites()) || (becomesMiss && set.bestCopy() != null)) {
            return "TRYAGAIN the nodes of this key are being refilled: nothing was done";
        } else if (becomesMiss) {
            return "NODEDOWN no node of this key is in sync or joining: nothing was sent; start one of them, or see the router's log";
        }
        return last == null
                ? "NODEDOWN the last in-sync copy of this key was lost in a restart or flush: nothing was sent; run clockwise recover"
                : "NODEDOWN " + last + " has the last in-sync copy of this key, and is down: nothing was sent;"
                        + " bring it back; if its data is lost, run clockwise recover";
    }

    private Route write(Membership membership, ReplicaSet set, Holder primary) {
        Holder unreachable = set.unreachable(membership);
        if (unreachable != null) {
            return heldOrRefused(
                    membership,
                    HealthCause.NODE_DOWN,
                    unreachable.node(),
                    down(membership, unreachable)
                            + ", and it holds this key and has not been failed over: nothing was sent; see the router's log");
        }
        if (set.awaitsPromotion() && membership.isPatient()) {
            return HELD;
        }
        int quorum = options.quorum(set.copies());
        return set.inSync() >= quorum
                ? new Route.To(primary.node(), null)
                : new Route.Refused(
                        HealthCause.WRITE_QUORUM,
                        Node.NONE,
                        "NOREPLICAS " + set.inSync() + " of this key's " + set.copies() + " copies are in sync, and "
                                + quorum + " must be: nothing was sent; bring the nodes back, or lower minInSync");
    }

    private static String down(Membership membership, Holder holder) {
        return "NODEDOWN " + holder + " is down (" + membership.cause(holder) + ")";
    }

    private static Route heldOrRefused(Membership membership, HealthCause cause, Node node, String error) {
        Route.Refused refused = new Route.Refused(cause, node, error);
        return membership.isPatient() ? new Route.Held(refused) : refused;
    }
}
