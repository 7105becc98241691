package dev.clockwise.router.redis;

import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.RoutingTable;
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
import java.util.stream.Stream;

/** DBSIZE and INFO. They do not count the reserved keys, so each node is also asked which it has. Under replication they divide by the copies of a key. Stateless. */
final class KeyCounts {
    private static final Pattern KEYSPACE = Pattern.compile("(?m)^db0:keys=(\\d+)(.*\\R?)");

    private static final String[] EXISTS =
            Stream.concat(Stream.of("EXISTS"), ReservedKeys.ALL.stream()).toArray(String[]::new);

    private KeyCounts() {}

    static void send(Command command, RoutingTable table, Plan plan) {
        if (table.isCluster()) {
            sendToCluster(command, plan);
            return;
        }
        int nodes = plan.parts().size();
        JoinedReply joined =
                new JoinedReply(command.pending, replies -> join(command, table, plan, replies), 2 * nodes);
        for (int i = 0; i < nodes; i++) {
            Plan.Part part = plan.parts().get(i);
            Call reserved = joined.call(nodes + i, InternalCommand.frame(EXISTS), true);
            command.session.send(command.client.to(part.node()), reserved);
            command.send(part.node(), joined.call(i, part.frame(), true));
        }
    }

    /** A cluster has no reserved keys. Its clients must take the router for a plain server. */
    private static void sendToCluster(Command command, Plan plan) {
        JoinedReply joined = new JoinedReply(
                command.pending,
                replies -> asPlain(command.client, ReplyJoins.join(command.spec, plan, replies, command.client)),
                plan.parts().size());
        for (int i = 0; i < plan.parts().size(); i++) {
            command.send(
                    plan.parts().get(i).node(),
                    joined.call(i, plan.parts().get(i).frame(), true));
        }
    }

    private static ByteBuf asPlain(RedisClient client, ByteBuf reply) {
        if (!(ValueParser.parse(reply) instanceof Value.Text info)) {
            return reply;
        }
        reply.release();
        return client.writing(out -> out.text(info.toString()
                .replace("_mode:cluster", "_mode:standalone")
                .replace("cluster_enabled:1", "cluster_enabled:0")));
    }

    private static ByteBuf join(Command command, RoutingTable table, Plan plan, ByteBuf[] replies) {
        RedisClient client = command.client;
        int nodes = plan.parts().size();
        long reserved = IntStream.range(0, nodes)
                .filter(i -> !RedisProtocol.isError(replies[i]))
                .mapToLong(
                        i -> ValueParser.parse(replies[nodes + i]) instanceof Value.Number found ? found.number() : 0)
                .sum();
        // Nodes that are not asked are taken to have as many keys as the others.
        int active = table.active().size();
        double scale =
                (double) active / nodes / Math.min(active, table.revision().storedReplicas());
        ByteBuf all = ReplyJoins.join(command.spec, plan, Arrays.copyOf(replies, nodes), client);
        if ((reserved == 0 && table.membership() == null) || RedisProtocol.isError(all)) {
            return all;
        }
        Value counted = ValueParser.parse(all);
        all.release();
        if (counted instanceof Value.Number keys) {
            return client.writing(out -> out.integer(Math.max(0, Math.round(scale * (keys.number() - reserved)))));
        }
        String text = KEYSPACE.matcher(counted.toString()).replaceFirst(line -> {
            long keys = Math.round(scale * (Long.parseLong(line.group(1)) - reserved));
            return keys > 0 ? "db0:keys=" + keys + "$2" : "";
        });
        return client.writing(out -> out.text(text));
    }
}
