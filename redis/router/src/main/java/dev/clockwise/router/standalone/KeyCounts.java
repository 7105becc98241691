package dev.clockwise.router.standalone;

import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.OwnCall;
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

    static void send(Command command, Backend backend, Plan plan, Backend.ReplyJoiner joiner) {
        RoutingTable table = backend.planner().table();
        int nodes = plan.parts().size();
        JoinedReply joined =
                new JoinedReply(command.pending(), replies -> join(command, table, plan, replies, joiner), 2 * nodes);
        for (int i = 0; i < nodes; i++) {
            Plan.Part part = plan.parts().get(i);
            Call reserved = joined.call(nodes + i, OwnCall.encode(EXISTS), true);
            command.session().send(command.session().connection(part.node()), reserved);
            backend.sendRead(command, part.node(), joined.call(i, part.frame(), true));
        }
    }

    private static ByteBuf join(
            Command command, RoutingTable table, Plan plan, ByteBuf[] replies, Backend.ReplyJoiner joiner) {
        ClientContext client = command.client();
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
        ByteBuf all = joiner.join(command.spec(), plan, Arrays.copyOf(replies, nodes), client);
        if ((reserved == 0 && scale == 1) || RedisProtocol.isError(all)) {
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
