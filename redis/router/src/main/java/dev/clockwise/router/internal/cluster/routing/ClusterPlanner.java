package dev.clockwise.router.internal.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.route.CrossNodeErrors;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.route.TransactionPlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routing rules of Redis Cluster, where the keys of a command or transaction must share a slot. Not thread-safe. */
public final class ClusterPlanner extends RoutePlanner {

    private final TransactionPlanner transactions = new SlotTransactionPlanner();

    public ClusterPlanner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        super(loop, table, policy, rule);
    }

    @Override
    protected boolean splitsBySlot() {
        return true;
    }

    @Override
    public TransactionPlanner transactions() {
        return transactions;
    }

    @Override
    protected void requireTogether(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule rule) {
        if (routes.size() > 1 && !keys().areInOneSlot(request)) {
            String locations = CrossNodeErrors.listKeys(request, keys(), key -> " in " + keys().slot(request, key));
            String advice = "give them the same {tag}" + CrossNodeErrors.alternative(spec, "one command per slot");
            throw new RefusedException(ErrorPrefix.CROSSSLOT
                    .error("keys of '" + spec.name() + "' are in several slots (")
                    .withKeys(locations, ")")
                    .withRemedy(Remedy.afterColon(advice)));
        }
    }

    /** Returns true for cluster nodes, which redirect blocked commands themselves, and false for a former standalone server. */
    @Override
    public boolean mayStayBlocked(Node node, List<byte[]> blockedKeys, long sentVersion) {
        return table().has(Endpoint.of(node))
                || Objects.requireNonNull(table().cluster()).isMember(node);
    }

    /**
     * Returns true for all but reserved keys. A node keeps no keys of slots that have
     * moved away, and the keys of a slot that it is importing must be listed.
     */
    @Override
    public boolean isListed(Node node, byte[] key) {
        return !ReservedKeys.contains(key);
    }

    /** Returns a constant, because a cluster's epoch differs between routers and changes many times during a move. */
    @Override
    public long cursorEpoch() {
        return 0;
    }

    /** Binds a transaction to a slot instead of a node. */
    private final class SlotTransactionPlanner extends TransactionPlanner {
        SlotTransactionPlanner() {
            super(ClusterPlanner.this);
        }

        @Override
        public void requireCompatible(byte[] firstKey, CommandSpec spec, Request request) {
            if (runsOnAnyNode(spec)) {
                return;
            }
            keys().find(spec, request);
            if (keys().size() > 0 && keys().slot(request, 0) != KeyOwners.slot(firstKey)) {
                throw new RefusedException(ErrorPrefix.CROSSSLOT
                        .error("this transaction uses slot " + KeyOwners.slot(firstKey) + ", but a key of '"
                                + spec.name() + "' is in slot " + keys().slot(request, 0))
                        .withRemedy(Remedy.afterColon("give them the same {tag}")));
            }
        }

        /**
         * Returns the node for a command in a transaction. The node may differ from {@code pinned}, because a transaction
         * is bound to a slot, which can move.
         */
        @Override
        public @Nullable Node nodeOf(
                CommandSpec spec, Request request, @Nullable Node pinned, List<byte[]> earlierKeys) {
            Node node = super.nodeOf(spec, request, null, earlierKeys);
            return node == null ? pinned : node;
        }

        /**
         * Returns false, because each slot would need its own transaction, and each transaction could be redirected
         * separately.
         */
        @Override
        public boolean maySplit() {
            return false;
        }
    }
}
