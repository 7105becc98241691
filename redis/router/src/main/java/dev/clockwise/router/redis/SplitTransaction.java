package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose keys are at several nodes, as one transaction for each node. It is planned by one table, and
 * joins the replies in the order of the commands. Used in one event loop.
 */
final class SplitTransaction {

    /** What one node is sent. */
    static final class Part {
        final List<Transaction.Queued> commands = new ArrayList<>();
        private final List<byte[]> copied = new ArrayList<>();
        private final int number;

        private Part(int number) {
            this.number = number;
        }
    }

    /** The index of a reply among those of a part. */
    private record Place(int part, int index) {}

    /** A command of the client. It has a plan if it is cut by its keys. */
    private record Step(CommandSpec spec, @Nullable Plan plan, List<Place> places) {}

    final Map<Node, Part> parts = new LinkedHashMap<>();

    private final RedisClient client;
    private final List<Step> steps = new ArrayList<>();
    private int open;

    /** Plans the commands. Those without keys go to {@code first}. It may refuse or hold the transaction. */
    SplitTransaction(
            RedisClient client, Planner planner, RoutingTable table, List<Transaction.Queued> commands, Node first) {
        this.client = client;
        for (Transaction.Queued command : commands) {
            Request request = command.request();
            try {
                Plan plan = planner.transactionPlan(table, command.spec(), request);
                if (plan == null) {
                    steps.add(new Step(command.spec(), null, List.of(add(first, command))));
                    continue;
                }
                List<Place> places = new ArrayList<>();
                for (Plan.Part part : plan.parts()) {
                    places.add(add(
                            part.node(), new Transaction.Queued(ByteBufUtil.getBytes(part.frame()), command.spec())));
                    part.frame().release();
                }
                steps.add(new Step(command.spec(), plan.join() == Gather.NONE ? null : plan, places));
                List<byte[]> keys =
                        planner.isCopied(table, command.spec()) ? planner.keysOf(command.spec(), request) : List.of();
                for (int i = 0; i < keys.size(); i++) {
                    part(plan.nodeOfKey(i)).copied.add(keys.get(i));
                }
            } finally {
                request.release();
            }
        }
    }

    private Part part(Node node) {
        return parts.computeIfAbsent(node, absent -> new Part(parts.size()));
    }

    private Place add(Node node, Transaction.Queued command) {
        Part part = part(node);
        part.commands.add(command);
        return new Place(part.number, part.commands.size() - 1);
    }

    /** Call it just before the parts are sent. Returns what takes each node's reply to EXEC. */
    Map<Node, Consumer<ByteBuf>> begin(
            PendingReply pending, ReplicatedWrites.DeferredCopies copies, Map<Node, NodeConnection> connections) {
        parts.forEach((node, part) -> copies.add(Objects.requireNonNull(connections.get(node)), part.copied));
        JoinedReply joined = new JoinedReply(pending, this::join, parts.size());
        open = parts.size();
        Map<Node, Consumer<ByteBuf>> takers = new LinkedHashMap<>();
        parts.forEach((node, part) -> takers.put(node, reply -> {
            if (--open == 0) {
                copies.start();
            }
            joined.put(part.number, reply);
        }));
        return takers;
    }

    /** The error of a node stands in the place of each of its commands, because the other nodes have done theirs. */
    private ByteBuf join(ByteBuf[] given) {
        if (Arrays.stream(given).allMatch(SplitTransaction::isAborted)) {
            return given[0].retainedDuplicate();
        }
        ByteBuf[] replies = Arrays.stream(given).map(this::ofPart).toArray(ByteBuf[]::new);
        List<List<ByteBuf>> values = Arrays.stream(replies)
                .map(reply -> RedisProtocol.isError(reply) ? List.<ByteBuf>of() : ReplyJoins.elements(reply))
                .toList();
        List<ByteBuf> joined = new ArrayList<>();
        try {
            for (Step step : steps) {
                ByteBuf[] own = step.places().stream()
                        .map(at -> RedisProtocol.isError(replies[at.part()])
                                ? replies[at.part()]
                                : values.get(at.part()).get(at.index()))
                        .toArray(ByteBuf[]::new);
                Plan plan = step.plan();
                joined.add(plan == null ? own[0].retainedDuplicate() : ReplyJoins.join(step.spec(), plan, own, client));
            }
            return ReplyJoins.array(joined, client);
        } finally {
            joined.forEach(ByteBuf::release);
            Arrays.stream(replies).forEach(ByteBuf::release);
        }
    }

    private static boolean isAborted(ByteBuf reply) {
        return RedisProtocol.isError(reply)
                && reply.toString(StandardCharsets.UTF_8).startsWith("-EXECABORT");
    }

    /** Clients take EXECABORT to mean that nothing was done, and may send all commands again. */
    private ByteBuf ofPart(ByteBuf reply) {
        if (!isAborted(reply)) {
            return reply.retainedDuplicate();
        }
        String cause = reply.toString(StandardCharsets.UTF_8)
                .substring(1)
                .replace(Exec.DISCARDED, "")
                .strip();
        return client.session()
                .error(
                        "ERR this command's node has discarded its part of a split transaction, but other nodes may have done theirs: "
                                + cause);
    }
}
