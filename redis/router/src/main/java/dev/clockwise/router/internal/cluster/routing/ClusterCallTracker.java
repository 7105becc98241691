package dev.clockwise.router.internal.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.CallAttempt;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows Redis Cluster redirects for one client's calls while preserving their order per key. A redirected call is
 * parked until it can be retried. Confined to the client's event loop.
 *
 * <ol>
 *   <li>After a redirect, the client is suspended until all its earlier requests have been answered.
 *   <li>When nothing is in flight, parked calls are resent in order. All calls for one slot go to the same node.
 *       On a migrating slot, a call waits for earlier multi-key calls on its keys.
 *   <li>After MOVED or a failover error, a slot's first call is resent alone, and the others follow once it has ended
 *       or has reached the slot's owner. A new primary that starts to accept writes in the middle of a pipeline would
 *       otherwise execute the later calls, but not the earlier ones.
 *   <li>A call is not resent if a later call on one of its keys may have been executed, unless both are reads.
 *   <li>A read is repeated after an earlier write to one of its keys that is waiting for a failover.
 * </ol>
 */
final class ClusterCallTracker implements ClientContext.Attachment {

    private static final int NO_SLOT = -1;

    private final ClientContext client;
    private final ClusterRedirects redirects;
    private final ClusterBackend backend;
    private List<SlotCall> parked = new ArrayList<>(0);
    private long parkedBytes;
    private long lastSequence;
    private int inFlight;
    private boolean resendScheduled;

    ClusterCallTracker(ClientContext client, ClusterRedirects redirects, ClusterBackend backend) {
        this.client = client;
        this.backend = backend;
        this.redirects = redirects;
    }

    /** Sends a call whose keys are in one slot, or one node's part of a broadcast command. */
    void send(RoutePlanner planner, Command command, Node node, Call call) {
        if (isOrderedWithAllKeys(command.spec())
                && (!redirects.failoverWait().isZero() || command.pending().closesOnOutage())) {
            client.session().suspendUntilReplied(); // a later command could otherwise overtake a retry of this one
        }
        send(new SlotCall(planner, command, call, ++lastSequence, node, null, false));
    }

    /** Returns whether a command must keep its order with the client's commands for any key. */
    static boolean isOrderedWithAllKeys(CommandSpec spec) {
        return addressesWholeShard(spec.routingMode()) && !spec.has(CommandTrait.UNORDERED_BROADCAST);
    }

    private static boolean addressesWholeShard(RoutingMode routingMode) {
        return routingMode == RoutingMode.EVERY || routingMode == RoutingMode.SCAN;
    }

    private void send(SlotCall attempt) {
        NodeConnection connection = client.session().connection(attempt.node);
        inFlight++;
        if (attempt.asking) {
            connection.send(ClusterRedirects.callWithoutResult("ASKING").asPrefixOf(attempt));
        }
        backend.writeToConnection(attempt.command, connection, attempt);
        if (attempt.asking && attempt.isCompleted()) {
            // Consumes the ASKING flag, which would otherwise apply to another client's command.
            connection.send(ClusterRedirects.callWithoutResult("PING"));
        }
    }

    /** Returns the memory used by parked calls. */
    @Override
    public long heldBytes() {
        return parkedBytes;
    }

    private final class SlotCall extends CallAttempt {
        final RoutePlanner planner;
        final Command command;
        final long sequence;
        final Node node;
        final boolean asking;

        @Nullable
        RedirectState state;

        /**
         * Whether a later call on one of the same keys may have been executed, so that this call must not be resent.
         */
        boolean overtaken;

        /** Whether this call may be resent together with later ones. See {@link #releaseParkedCalls}. */
        boolean released;

        /** The keys of the call; empty until {@link #readKeys} has run. */
        Set<ByteBuffer> keys = Set.of();

        int slot = NO_SLOT;

        SlotCall(
                RoutePlanner planner,
                Command command,
                Call call,
                long sequence,
                Node node,
                @Nullable RedirectState state,
                boolean asking) {
            super(call);
            this.planner = planner;
            this.command = command;
            this.sequence = sequence;
            this.node = node;
            this.state = state;
            this.asking = asking;
        }

        @Override
        protected void onReply(ByteBuf reply) {
            inFlight--;
            Redirect redirect = Redirect.parse(reply);
            if (redirect == null && tryParkBehindWrite()) {
                reply.release();
            } else if (redirect == null || (redirect.isWriteRejection() && mayHavePublished())) {
                markEarlierCallsOvertaken();
                releaseParkedCalls();
                finish(reply);
            } else {
                reply.release();
                if (redirect.isSlotMigrating()) {
                    releaseParkedCalls();
                }
                if (!tryPark(redirects.nextState(command, state, redirect, node))) {
                    giveUp(redirect);
                }
            }
            resendWhenDue();
        }

        @Override
        protected void onFailure(Failure failure) {
            inFlight--;
            Redirect redirect = Redirect.fromFailure(failure, isReadOnly());
            if (redirect == null || !tryPark(redirects.nextState(command, state, redirect, node))) {
                if (failure.kind() == Failure.Kind.UNKNOWN) {
                    markEarlierCallsOvertaken();
                }
                releaseParkedCalls();
                finish(failure);
            }
            resendWhenDue();
        }

        @Override
        protected boolean isError(ByteBuf reply) {
            if (!super.isError(reply)) {
                return false;
            }
            Redirect redirect = Redirect.parse(reply);
            return redirect == null || redirect.kind() == Redirect.Kind.DOWN;
        }

        @Override
        protected boolean isAbandoned() {
            return !asking && super.isAbandoned();
        }

        private boolean mayHavePublished() {
            Script script = command.script();
            return script == null
                    ? command.spec().has(CommandTrait.EVALUATES_SCRIPT)
                    : script.mayPublishBeforeWriting();
        }

        private boolean tryParkBehindWrite() {
            if (parked.isEmpty() || !isReadOnly()) {
                return false;
            }
            readKeys();
            return tryPark(parked.stream()
                    .filter(earlier -> !earlier.overtaken && mustFollow(earlier))
                    .map(SlotCall::state)
                    .filter(earlier -> earlier.last().kind() == Redirect.Kind.DOWN)
                    .findFirst()
                    .orElse(null));
        }

        private boolean tryPark(@Nullable RedirectState next) {
            state = next;
            if (state == null || command.pending().isDropped()) {
                return false;
            }
            readKeys();
            park();
            client.session().suspendUntilReplied();
            return true;
        }

        void park() {
            parked.add(this);
            parkedBytes += ReadBuffers.retainedBytes(requestFrame());
        }

        /** Prevents retries of earlier calls on the same keys, because this call may already have been executed. */
        private void markEarlierCallsOvertaken() {
            if (parked.isEmpty()) {
                return;
            }
            readKeys();
            for (SlotCall earlier : parked) {
                earlier.overtaken |= mustFollow(earlier);
            }
        }

        /**
         * Lets the slot's parked calls be resent together, because this call has ended or has reached the slot's owner.
         * A read releases only reads, because its node may still reject writes.
         */
        private void releaseParkedCalls() {
            if (parked.isEmpty()) {
                return;
            }
            readKeys();
            for (SlotCall other : parked) {
                other.released |= other.slot == slot && (!isReadOnly() || other.isReadOnly());
            }
        }

        /** Returns whether later calls for the slot must wait for this retry. */
        boolean blocksSlot() {
            return slot != NO_SLOT && !released && !state().last().isSlotMigrating();
        }

        /** Returns whether later calls on the same keys must wait, because this retry may get TRYAGAIN. */
        boolean blocksKeys() {
            return keys.size() > 1 && state().last().isSlotMigrating();
        }

        private boolean mustFollow(SlotCall earlier) {
            return earlier.slot == slot
                    && earlier.sequence < sequence
                    && !(earlier.isReadOnly() && isReadOnly())
                    && !Collections.disjoint(earlier.keys, keys);
        }

        private void readKeys() {
            keys = new HashSet<>();
            for (byte[] key : isTransaction() ? command.transactionKeys() : parseKeys()) {
                keys.add(ByteBuffer.wrap(key));
                slot = slot == NO_SLOT ? KeyOwners.slot(key) : slot;
            }
        }

        private List<byte[]> parseKeys() {
            Request request = Objects.requireNonNull(
                    new RequestReader(Limits.DEFAULT).read(requestFrame().duplicate()));
            List<byte[]> parsed = planner.keys().copyAllIfKnown(command.spec(), request);
            request.release();
            return parsed;
        }

        RedirectState state() {
            return Objects.requireNonNull(state);
        }

        /**
         * Returns the node that now serves this call, or {@link Node#NONE} if the call's shard has left the cluster.
         */
        Node owner(RoutingTable table) {
            if (addressesWholeShard(command.routingMode())) {
                return table.active().stream()
                        .filter(primary -> primary.points().equals(node.points()))
                        .findFirst()
                        .orElse(table.uses(node) ? node : Node.NONE);
            }
            return keys.isEmpty()
                    ? planner.anyNode()
                    : KeyOwners.ownerOf(table, keys.iterator().next().array());
        }

        void giveUp(Redirect redirect) {
            releaseParkedCalls();
            ErrorReply error = redirect.clientError(command);
            finish((isTransaction() ? error.discardingTransaction() : error).encode());
        }

        private boolean isTransaction() {
            return command.routingMode() == RoutingMode.TRANSACTION;
        }
    }

    private void resendWhenDue() {
        if (inFlight == 0 && !parked.isEmpty() && !resendScheduled) {
            resendScheduled = true;
            long delayNanos = parked.stream()
                    .mapToLong(parkedCall -> parkedCall.state().delayNanos())
                    .max()
                    .orElse(0);
            client.session().loop().schedule(delayNanos, this::resend);
        }
    }

    private void resend() {
        resendScheduled = false;
        if (inFlight > 0) {
            return;
        }
        ClientSession session = client.session();
        RoutingTable table = session.loop().table();
        List<SlotCall> calls = takeResendable();
        Map<Integer, RedirectTarget> targets = new HashMap<>();
        for (SlotCall call : calls) {
            targets.merge(call.slot, RedirectTarget.of(call.state(), table), RedirectTarget::merge);
        }
        for (SlotCall call : calls) {
            RedirectTarget target = Objects.requireNonNull(targets.get(call.slot));
            Node node = target.node() == null ? call.owner(table) : target.node();
            if (call.overtaken
                    || node.isNone()
                    || call.command.pending().isDropped()
                    || session.loop().isClosed()) {
                call.giveUp(call.state().last());
            } else {
                if (!node.id().equals(call.node.id()) && !table.isActive(call.node)) {
                    call.command.markFailedOver();
                }
                send(new SlotCall(
                        call.planner, call.command, call.call(), call.sequence, node, call.state, target.asking()));
            }
        }
        resendWhenDue();
        session.memory().update();
    }

    /** Removes and returns the parked calls in order, except those that must wait for an earlier one. */
    private List<SlotCall> takeResendable() {
        List<SlotCall> candidates = parked;
        candidates.sort(Comparator.comparingLong(call -> call.sequence));
        parked = new ArrayList<>(0);
        parkedBytes = 0;
        List<SlotCall> resendable = new ArrayList<>();
        Set<Integer> blockedSlots = new HashSet<>();
        Set<ByteBuffer> blockedKeys = new HashSet<>();
        for (SlotCall call : candidates) {
            boolean blocked = blockedSlots.contains(call.slot) || !Collections.disjoint(blockedKeys, call.keys);
            if (blocked) {
                call.park();
            } else {
                resendable.add(call);
            }
            if (blocked || call.blocksKeys()) {
                blockedKeys.addAll(call.keys);
            }
            if (call.blocksSlot()) {
                blockedSlots.add(call.slot);
            }
        }
        return resendable;
    }

    /** The destination for a slot's calls. A null node means the slot's owner. */
    private record RedirectTarget(@Nullable Node node, boolean asking) {

        static RedirectTarget of(RedirectState state, RoutingTable table) {
            Node node = state.target(table);
            return new RedirectTarget(node, node != null && state.needsAsking());
        }

        /**
         * Merges two destinations, preferring the later one. An ASK applies only if every call received it, because
         * other keys may still be on the source node.
         */
        RedirectTarget merge(RedirectTarget later) {
            return later.asking && !equals(later) ? new RedirectTarget(null, false) : later;
        }
    }
}
