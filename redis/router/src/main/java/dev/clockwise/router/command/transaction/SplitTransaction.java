package dev.clockwise.router.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.command.aggregate.ReplyJoins;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose keys are at several nodes, as one transaction for each node. It is planned by one table, and
 * joins the replies in the order of the commands. Used in one event loop.
 */
final class SplitTransaction {

    /** The commands for one node. */
    private record Part(int number, List<QueuedCommand> commands) {}

    /** The index of a reply among those of a part. */
    private record Place(int part, int index) {}

    /** A command of the client. It has a plan if it is cut by its keys. */
    private record Step(CommandSpec spec, @Nullable Plan plan, List<Place> places) {}

    private final Map<Node, Part> parts = new LinkedHashMap<>();

    private final ClientContext client;
    private final List<Step> steps = new ArrayList<>();

    /** Plans the commands. Those without keys go to {@code first}. It may refuse or hold the transaction. */
    SplitTransaction(ClientContext client, Planner planner, List<QueuedCommand> commands, Node first) {
        this.client = client;
        for (QueuedCommand command : commands) {
            Request request = command.request();
            try {
                Plan plan = planner.transactionPlan(command.spec(), request);
                if (plan == null) {
                    steps.add(new Step(command.spec(), null, List.of(add(first, command))));
                    continue;
                }
                List<Place> places = new ArrayList<>();
                Map<String, List<byte[]>> keysByNode = new HashMap<>();
                for (int i = 0; i < command.keys().size(); i++) {
                    keysByNode
                            .computeIfAbsent(plan.nodeOfKey(i).id(), absent -> new ArrayList<>())
                            .add(command.keys().get(i));
                }
                for (Plan.Part part : plan.parts()) {
                    List<byte[]> keys = keysByNode.getOrDefault(part.node().id(), List.of());
                    places.add(add(part.node(), QueuedCommand.of(part.frame(), command.spec(), keys)));
                }
                steps.add(new Step(command.spec(), plan.join() == Gather.NONE ? null : plan, places));

            } finally {
                request.release();
            }
        }
    }

    private Place add(Node node, QueuedCommand command) {
        Part part = parts.computeIfAbsent(node, absent -> new Part(parts.size(), new ArrayList<>()));
        part.commands.add(command);
        return new Place(part.number, part.commands.size() - 1);
    }

    Set<Node> nodes() {
        return parts.keySet();
    }

    /** Returns what each node is sent. The replies of all parts complete the client's EXEC. */
    List<TransactionPart> toParts(Command exec, Function<Node, DedicatedConnection> connections) {
        JoinedReply joined = new JoinedReply(exec.pending(), this::join, parts.size());
        List<TransactionPart> result = new ArrayList<>();
        parts.forEach((node, part) ->
                result.add(Exec.split(exec, connections.apply(node), reply -> joined.put(part.number, reply))
                        .toPart(part.commands)));
        return result;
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
