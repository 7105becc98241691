package dev.clockwise.router.internal.standalone;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.JoinedReply;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Handles DBSIZE and INFO. Subtracts the router's reserved keys from the key count, and divides by the replication
 * factor.
 */
final class KeyCountCommands {
    private static final Pattern KEYSPACE = Pattern.compile("(?m)^db0:keys=(\\d+)(.*\\R?)");

    private static final String[] EXISTS =
            Stream.concat(Stream.of("EXISTS"), ReservedKeys.ALL.stream()).toArray(String[]::new);

    private KeyCountCommands() {}

    static void send(Command command, Backend backend, RoutePlan plan, Backend.ReplyJoiner joiner) {
        RoutingTable table = backend.planner().table();
        int nodes = plan.parts().size();
        JoinedReply joined =
                new JoinedReply(command.pending(), replies -> join(command, table, plan, replies, joiner), 2 * nodes);
        ClientSession session = command.session();
        int database = command.spec().id() == CommandId.INFO ? 0 : session.database(); // INFO corrects only db0
        for (int i = 0; i < nodes; i++) {
            RoutePlan.Part part = plan.parts().get(i);
            Call reserved = joined.newPartCall(nodes + i, InternalCall.encode(EXISTS), true);
            session.send(session.loop().connections().shared(part.node(), session.protocol(), database), reserved);
            backend.sendRead(command, part.node(), joined.newPartCall(i, part.frame(), true));
        }
    }

    private static ByteBuf join(
            Command command, RoutingTable table, RoutePlan plan, ByteBuf[] replies, Backend.ReplyJoiner joiner) {
        ClientContext client = command.client();
        int nodes = plan.parts().size();
        long reserved = IntStream.range(0, nodes)
                .filter(i -> !RedisProtocol.isError(replies[i]))
                .mapToLong(
                        i -> ValueParser.parse(replies[nodes + i]) instanceof Value.Number found ? found.number() : 0)
                .sum();
        // Assume that nodes which were not queried have as many keys as the others.
        int active = table.sharedServers().representativesIn(table.active()).size();
        double scale =
                (double) active / nodes / Math.min(active, table.revision().storedReplicas());
        ByteBuf merged = joiner.join(command.spec(), plan, Arrays.copyOf(replies, nodes), client);
        if ((reserved == 0 && scale == 1) || RedisProtocol.isError(merged)) {
            return merged;
        }
        Value counted = ValueParser.parse(merged);
        merged.release();
        if (counted instanceof Value.Number keys) {
            return client.encode(out -> out.integer(Math.max(0, Math.round(scale * (keys.number() - reserved)))));
        }
        String text = KEYSPACE.matcher(counted.toString()).replaceFirst(line -> {
            long keys = Math.round(scale * (Long.parseLong(line.group(1)) - reserved));
            return keys > 0 ? "db0:keys=" + keys + "$2" : "";
        });
        return client.encode(out -> out.verbatim(text));
    }
}
