package dev.clockwise.router.replication;

import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The live routers that are connected to one server. Immutable.
 *
 * @param versions for the name of each router, the highest version of its connections
 * @param unreachable for each router that reports it, the servers that it cannot reach
 * @param outdated the routers of release 1.0: they have been connected for a while, and do not report
 */
public record RouterList(Map<String, Long> versions, Map<String, List<String>> unreachable, List<String> outdated) {
    /** A current router has reported by the time that its connection is this old. */
    private static final int FIRST_POLL_SECONDS = 2;

    /** Routers poll each server every second. A server keeps the connections of a dead machine for minutes. */
    private static final int MAX_IDLE_SECONDS = 3;

    /** Reads the list at a server. */
    public static CompletableFuture<RouterList> at(NodeClient link) {
        return connections(link).thenCombine(NodeScript.routers(link), (connections, reports) -> {
            Map<String, List<String>> unreachable = new HashMap<>();
            for (Value report : ((Value.Values) reports).values()) {
                List<Value> parts = ((Value.Values) report).values();
                unreachable.put(
                        parts.get(0).toString(), List.of(parts.get(1).toString().split(" ", -1)));
            }
            List<String> outdated = connections.stream()
                    .filter(each -> each.number("age") >= FIRST_POLL_SECONDS)
                    .map(each -> each.name().owner())
                    .filter(router -> !unreachable.containsKey(router))
                    .distinct()
                    .sorted()
                    .toList();
            return new RouterList(versions(connections), unreachable, outdated);
        });
    }

    /** Reads only {@link #versions}. */
    static CompletableFuture<Map<String, Long>> versionsAt(NodeClient link) {
        return connections(link).thenApply(RouterList::versions);
    }

    private static CompletableFuture<List<ClientEntry>> connections(NodeClient link) {
        return link.clients()
                .thenApply(clients -> clients.stream()
                        .filter(each -> each.name().hasVersion() && !each.name().isMover())
                        .filter(each -> each.number("idle") <= MAX_IDLE_SECONDS)
                        .toList());
    }

    private static Map<String, Long> versions(List<ClientEntry> connections) {
        return connections.stream()
                .map(ClientEntry::name)
                .collect(Collectors.toMap(ClientName::owner, ClientName::version, Math::max, TreeMap::new));
    }

    /** Returns the routers that report that they reach a server. */
    List<String> reaching(String server) {
        return versions.keySet().stream()
                .filter(router ->
                        !unreachable.getOrDefault(router, List.of(server)).contains(server))
                .toList();
    }
}
