package dev.clockwise.router.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.catalog.Scripts;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Attempt;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Pieces;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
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
 * One client's calls in a Redis Cluster. It follows their redirects, and keeps their order for each key. Used in the
 * client's event loop.
 *
 * <ol>
 *   <li>After a redirect, no more of the client's requests are served until all earlier ones have their replies.
 *   <li>When nothing is in flight, the redirected calls are sent again in their order. Those of one slot go to one node.
 *   <li>A call is not sent again if a later one on one of its keys may have been carried out, unless both only read.
 *   <li>A read is sent again behind an earlier write on one of its keys that waits for a failover.
 * </ol>
 */
final class SlotCalls implements ClientContext.Attachment {

    private static final int NO_SLOT = -1;

    private final ClientContext client;
    private final ClusterRedirects redirects;
    private final Scripts scripts;
    private List<SlotCall> parked = new ArrayList<>(0);
    private long parkedBytes;
    private long numbered;
    private int inFlight;
    private boolean scheduled;

    SlotCalls(ClientContext client, ClusterRedirects redirects, Scripts scripts) {
        this.client = client;
        this.scripts = scripts;
        this.redirects = redirects;
    }

    /** Sends a call whose keys are in one slot, or one node's part of a command for all nodes. */
    void send(Planner planner, Command command, Node node, Call call) {
        if (isForShard(command.treatment()) && !redirects.failoverWait().isZero()) {
            client.session().awaitReplies(); // any later command could overtake its retry
        }
        send(new SlotCall(planner, command, call, ++numbered, node, null, false));
    }

    static boolean isForShard(Treatment treatment) {
        return treatment == Treatment.EVERY || treatment == Treatment.SCAN;
    }

    private void send(SlotCall attempt) {
        NodeConnection connection = client.session().connection(attempt.node);
        inFlight++;
        scripts.loadAhead(connection, attempt.command.spec(), attempt.bytes());
        if (attempt.asking) {
            ClusterRedirects.sendAndForget(connection, "ASKING");
        }
        client.session()
                .send(
                        connection,
                        attempt.countedAs(attempt.command.spec().kind())
                                .markedIf(attempt.command.spec().isScript()));
        if (attempt.asking && attempt.hasEnded()) {
            ClusterRedirects.sendAndForget(connection, "PING"); // else ASKING would count for another client's command
        }
    }

    /** How much memory the calls take that wait for another attempt. */
    @Override
    public long heldBytes() {
        return parkedBytes;
    }

    private final class SlotCall extends Attempt {
        final Planner planner;
        final Command command;
        final long number;
        final Node node;
        final boolean asking;

        @Nullable
        RedirectState state;

        boolean overtaken;

        /** Known after {@link #readKeys}. */
        Set<ByteBuffer> keys = Set.of();

        int slot = NO_SLOT;

        SlotCall(
                Planner planner,
                Command command,
                Call call,
                long number,
                Node node,
                @Nullable RedirectState state,
                boolean asking) {
            super(call);
            this.planner = planner;
            this.command = command;
            this.number = number;
            this.node = node;
            this.state = state;
            this.asking = asking;
        }

        @Override
        protected void answered(ByteBuf reply) {
            inFlight--;
            Redirect redirect = Redirect.in(reply);
            if (redirect == null && parkBehindWrite()) {
                reply.release();
            } else if (redirect == null
                    || (redirect.isWriteRefusal() && scripts.mayHavePublished(command.spec(), bytes()))) {
                overtake();
                finish(reply);
            } else {
                reply.release();
                if (!park(redirects.follow(state, redirect, node))) {
                    giveUp(redirect);
                }
            }
            resendWhenDue();
        }

        @Override
        protected void failed(Failure failure) {
            inFlight--;
            Redirect redirect = Redirect.after(failure, onlyReads());
            if (redirect == null || !park(redirects.follow(state, redirect, node))) {
                if (failure.kind() == Failure.Kind.UNKNOWN) {
                    overtake();
                }
                finish(failure);
            }
            resendWhenDue();
        }

        @Override
        protected boolean isError(ByteBuf reply) {
            if (!super.isError(reply)) {
                return false;
            }
            Redirect redirect = Redirect.in(reply);
            return redirect == null || redirect.kind() == Redirect.Kind.DOWN;
        }

        @Override
        protected boolean isAbandoned() {
            return !asking && super.isAbandoned();
        }

        private boolean parkBehindWrite() {
            if (parked.isEmpty() || !onlyReads()) {
                return false;
            }
            readKeys();
            return park(parked.stream()
                    .filter(this::mustFollow)
                    .map(SlotCall::state)
                    .filter(earlier -> earlier.last().kind() == Redirect.Kind.DOWN)
                    .findFirst()
                    .orElse(null));
        }

        private boolean park(@Nullable RedirectState next) {
            state = next;
            if (state == null || command.pending().isDropped()) {
                return false;
            }
            readKeys();
            parked.add(this);
            parkedBytes += Pieces.weight(bytes());
            client.session().awaitReplies();
            return true;
        }

        /** This call may have been carried out, so earlier ones on its keys must not follow it. */
        private void overtake() {
            if (parked.isEmpty()) {
                return;
            }
            readKeys();
            for (SlotCall earlier : parked) {
                earlier.overtaken |= mustFollow(earlier);
            }
        }

        private boolean mustFollow(SlotCall earlier) {
            return earlier.slot == slot
                    && earlier.number < number
                    && !(earlier.onlyReads() && onlyReads())
                    && !Collections.disjoint(earlier.keys, keys);
        }

        private void readKeys() {
            Request request = Objects.requireNonNull(new RequestReader(Limits.DEFAULT).read(bytes().duplicate()));
            keys = new HashSet<>();
            for (byte[] key : planner.knownKeysOf(command.spec(), request)) {
                keys.add(ByteBuffer.wrap(key));
                slot = slot == NO_SLOT ? SlotPlanner.slot(key) : slot;
            }
            request.release();
        }

        RedirectState state() {
            return Objects.requireNonNull(state);
        }

        /** Returns {@link Node#NONE} if its shard has left the cluster. */
        Node owner(RoutingTable table) {
            if (isForShard(command.treatment())) {
                return table.active().stream()
                        .filter(primary -> primary.points().equals(node.points()))
                        .findFirst()
                        .orElse(table.uses(node) ? node : Node.NONE);
            }
            return keys.isEmpty()
                    ? planner.anyNode()
                    : Planner.ownerOf(table, keys.iterator().next().array());
        }

        void giveUp(Redirect redirect) {
            finish(client.session().error(redirect.forClient()));
        }
    }

    private void resendWhenDue() {
        if (inFlight == 0 && !parked.isEmpty() && !scheduled) {
            scheduled = true;
            long pause = parked.stream()
                    .mapToLong(each -> each.state().delayNanos())
                    .max()
                    .orElse(0);
            client.session().loop().after(pause, this::resend);
        }
    }

    private void resend() {
        scheduled = false;
        if (inFlight > 0) {
            return;
        }
        ClientSession session = client.session();
        RoutingTable table = session.loop().table();
        List<SlotCall> calls = parked;
        parked = new ArrayList<>(0);
        parkedBytes = 0;
        calls.sort(Comparator.comparingLong(each -> each.number));
        Map<Integer, RedirectTarget> targets = new HashMap<>();
        for (SlotCall call : calls) {
            targets.merge(call.slot, RedirectTarget.of(call.state(), table), RedirectTarget::then);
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
                        call.planner, call.command, call.call(), call.number, node, call.state, target.asking()));
            }
        }
        session.memory().count();
    }

    /** Where the calls of one slot go. Without a node they go to its owner. */
    private record RedirectTarget(@Nullable Node node, boolean asking) {

        static RedirectTarget of(RedirectState state, RoutingTable table) {
            Node node = state.target(table);
            return new RedirectTarget(node, node != null && state.needsAsking());
        }

        /** The last redirect decides. But only a call that got ASK itself may use it: its key could still be at the source. */
        RedirectTarget then(RedirectTarget later) {
            return later.asking && !equals(later) ? new RedirectTarget(null, false) : later;
        }
    }
}
