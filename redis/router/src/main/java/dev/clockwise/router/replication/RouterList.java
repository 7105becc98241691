package dev.clockwise.router.replication;

import dev.clockwise.router.node.Role;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The live routers that are connected to one server. Immutable.
 *
 * @param versions for the name of each router, the highest version of its connections
 * @param unreachable for each router that reports it, the servers that it cannot reach. Release 1.0 does not report
 */
public record RouterList(Map<String, Long> versions, Map<String, List<String>> unreachable) {
    /** Routers poll each server every second. A server keeps the connections of a dead machine for minutes. */
    private static final int MAX_IDLE_SECONDS = 3;

    private static final Pattern NAMED = Pattern.compile(" name=(\\S+),version:(\\d{1,19}) .*?\\bidle=(\\d{1,18})");

    /** Reads the list at a server. */
    public static CompletableFuture<RouterList> at(Link link) {
        return versionsAt(link).thenCombine(NodeScript.routers(link), (versions, reports) -> {
            Map<String, List<String>> unreachable = new HashMap<>();
            for (Value report : ((Value.Values) reports).values()) {
                List<Value> parts = ((Value.Values) report).values();
                unreachable.put(
                        parts.get(0).toString(), List.of(parts.get(1).toString().split(" ", -1)));
            }
            return new RouterList(versions, unreachable);
        });
    }

    /** Reads only {@link #versions}. */
    static CompletableFuture<Map<String, Long>> versionsAt(Link link) {
        return link.ask("CLIENT", "LIST")
                .thenApply(clients -> NAMED.matcher(clients.toString())
                        .results()
                        .filter(found -> !found.group(1).startsWith(Role.MOVER_NAME)
                                && Long.parseLong(found.group(3)) <= MAX_IDLE_SECONDS)
                        .collect(Collectors.toMap(
                                found -> found.group(1),
                                found -> Long.parseUnsignedLong(found.group(2)),
                                Math::max,
                                TreeMap::new)));
    }

    /** Returns the routers of release 1.0. A newer one is among them only until its first poll. */
    public List<String> outdated() {
        return versions.keySet().stream()
                .filter(router -> !unreachable.containsKey(router))
                .toList();
    }

    /** Returns the routers that report that they reach a server. */
    List<String> reaching(String server) {
        return versions.keySet().stream()
                .filter(router ->
                        !unreachable.getOrDefault(router, List.of(server)).contains(server))
                .toList();
    }
}
