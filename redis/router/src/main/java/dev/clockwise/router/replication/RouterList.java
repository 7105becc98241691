package dev.clockwise.router.replication;

import dev.clockwise.router.node.Role;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads which routers are connected to a server, and under which version. Stateless. */
final class RouterList {

    private static final Pattern NAMED = Pattern.compile(" name=(\\S+),version:(\\d{1,19}) ");

    private RouterList() {}

    /** For the name of each router, the highest version of its connections. */
    static CompletableFuture<Map<String, Long>> at(Link link) {
        return link.ask("CLIENT", "LIST")
                .thenApply(clients -> NAMED.matcher(clients.toString())
                        .results()
                        .filter(found -> !found.group(1).startsWith(Role.MOVER_NAME))
                        .collect(Collectors.toMap(
                                found -> found.group(1),
                                found -> Long.parseUnsignedLong(found.group(2)),
                                Math::max,
                                TreeMap::new)));
    }
}
