package dev.clockwise.router.redis;

import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Plan;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** DBSIZE and INFO. They do not count the fence, so each node is also asked whether it has one. Stateless. */
final class KeyCounts {
    private static final Pattern KEYSPACE = Pattern.compile("(?m)^db0:keys=(\\d+)(.*\\R?)");

    private KeyCounts() {}

    static void send(Command command, Plan plan) {
        int nodes = plan.parts().size();
        JoinedReply joined = new JoinedReply(command.pending, replies -> join(command, plan, replies), 2 * nodes);
        for (int i = 0; i < nodes; i++) {
            Plan.Part part = plan.parts().get(i);
            Call hasFence = joined.call(nodes + i, InternalCommand.frame("EXISTS", Fence.KEY), true);
            command.session.send(command.client.to(part.node()), hasFence);
            command.send(part.node(), joined.call(i, part.frame(), true));
        }
    }

    private static ByteBuf join(Command command, Plan plan, ByteBuf[] replies) {
        RedisClient client = command.client;
        int nodes = plan.parts().size();
        long fences = IntStream.range(0, nodes)
                .filter(i -> !RedisProtocol.isError(replies[i])
                        && ValueParser.parse(replies[nodes + i]) instanceof Value.Number found
                        && found.number() == 1)
                .count();
        ByteBuf all = ReplyJoins.join(command.spec, plan, Arrays.copyOf(replies, nodes), client);
        if (fences == 0 || RedisProtocol.isError(all)) {
            return all;
        }
        Value counted = ValueParser.parse(all);
        all.release();
        if (counted instanceof Value.Number keys) {
            return client.writing(out -> out.integer(Math.max(0, keys.number() - fences)));
        }
        String text = KEYSPACE.matcher(counted.toString()).replaceFirst(line -> {
            long keys = Long.parseLong(line.group(1)) - fences;
            return keys > 0 ? "db0:keys=" + keys + "$2" : "";
        });
        return client.writing(out -> out.text(text));
    }
}
