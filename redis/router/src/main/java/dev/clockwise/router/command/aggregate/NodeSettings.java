package dev.clockwise.router.command.aggregate;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** CONFIG GET and CONFIG SET. Clients may read what all nodes agree on, but no password. They change nothing. Stateless. */
public final class NodeSettings {

    /** A node's password would let a client bypass the router. */
    private static final Pattern SECRET = Pattern.compile(".*(pass|password|auth|secret|token)");

    private static final int LISTED = 3;

    /** The settings that describe the router, whatever its nodes have. */
    private static final Map<String, String> ROUTER_SETTINGS = Map.of("databases", "1", "cluster-enabled", "no");

    private NodeSettings() {}

    /** Answers a CONFIG GET that names only the router's own settings, and returns whether it did. */
    public static boolean tryAnswerLocally(Command command) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 2; i < command.request().arguments(); i++) {
            String name = command.request().argument(i).toString(StandardCharsets.UTF_8);
            String value = ROUTER_SETTINGS.get(name.toLowerCase(Locale.ROOT));
            if (value == null) {
                return false;
            }
            settings.put(name, value);
        }
        command.pending().complete(reply(settings, command.client()));
        return true;
    }

    /** The reply to CONFIG GET. No reply is an error. */
    static ByteBuf agreed(Plan plan, ByteBuf[] replies, ClientContext client) {
        List<Map<String, String>> nodes =
                Arrays.stream(replies).map(NodeSettings::settings).toList();
        List<String> differences = new ArrayList<>();
        for (String name : nodes.stream()
                .flatMap(node -> node.keySet().stream())
                .distinct()
                .toList()) {
            for (int i = 1; i < nodes.size(); i++) {
                if (!Objects.equals(nodes.get(0).get(name), nodes.get(i).get(name))) {
                    differences.add(Failure.shown(name) + " ("
                            + plan.parts().get(0).node().id() + " and "
                            + plan.parts().get(i).node().id() + ")");
                    break;
                }
            }
        }
        if (!differences.isEmpty()) {
            return client.session()
                    .error("ERR the nodes differ in " + Wording.list(differences, LISTED)
                            + ": set them alike, or ask each node");
        }
        return reply(nodes.get(0), client);
    }

    private static ByteBuf reply(Map<String, String> settings, ClientContext client) {
        return client.writing(out -> {
            out.map(settings.size());
            settings.forEach((name, value) -> out.blob(name).blob(value));
        });
    }

    /** Serves CONFIG SET by reading: it succeeds if each node has these values already. */
    public static void set(Command command, Backend backend) {
        if (command.request().arguments() % 2 != 0) {
            throw new RefusedException(command.spec().arityError());
        }
        Map<String, String> wanted = new LinkedHashMap<>();
        for (int i = 2; i < command.request().arguments(); i += 2) {
            wanted.put(
                    command.request()
                            .argument(i)
                            .toString(StandardCharsets.UTF_8)
                            .toLowerCase(Locale.ROOT),
                    command.request().argument(i + 1).toString(StandardCharsets.UTF_8));
        }
        String[] question = Stream.concat(Stream.of("CONFIG", "GET"), wanted.keySet().stream())
                .toArray(String[]::new);
        List<Node> nodes = backend.planner().everyNode();
        Broadcast.read(
                command,
                backend,
                nodes,
                () -> OwnCall.encode(question),
                replies -> unchanged(command.client(), wanted, nodes, replies));
    }

    private static ByteBuf unchanged(
            ClientContext client, Map<String, String> wanted, List<Node> nodes, ByteBuf[] replies) {
        for (int i = 0; i < replies.length; i++) {
            Map<String, String> present = settings(replies[i]);
            for (Map.Entry<String, String> setting : wanted.entrySet()) {
                String name = setting.getKey();
                String value = present.get(name);
                if (value == null || !normal(name, value).equals(normal(name, setting.getValue()))) {
                    return client.session()
                            .error("ERR CONFIG SET may change nothing through the router (" + Failure.shown(name)
                                    + " is " + (value == null ? "unknown" : "'" + Failure.shown(value) + "'")
                                    + " at node " + nodes.get(i).quotedId() + "): set it at each node");
                }
            }
        }
        return client.writing(out -> out.simple("OK"));
    }

    /** Redis reports the flags of notifications in an order of its own. */
    private static String normal(String name, String value) {
        return name.equals("notify-keyspace-events")
                ? Arrays.toString(value.chars().distinct().sorted().toArray())
                : value;
    }

    private static Map<String, String> settings(ByteBuf reply) {
        // An array in RESP2, and a map in RESP3.
        List<Value> words = ValueParser.parse(reply) instanceof Value.Values many ? many.values() : List.of();
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 0; i + 1 < words.size(); i += 2) {
            String name = words.get(i).toString();
            if (!SECRET.matcher(name.toLowerCase(Locale.ROOT)).matches()) {
                settings.put(name, words.get(i + 1) instanceof Value.Text text ? text.toString() : "");
            }
        }
        settings.replaceAll((name, value) -> ROUTER_SETTINGS.getOrDefault(name.toLowerCase(Locale.ROOT), value));
        return settings;
    }
}
