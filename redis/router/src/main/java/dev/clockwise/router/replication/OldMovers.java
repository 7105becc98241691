package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.Role;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * M2 for a joining node. A move leaves out a node that is out of sync, so an earlier mover's removal of leftovers may still be
 * on its way there. It would delete keys that the node holds again. Stateless.
 */
final class OldMovers {

    private static final Pattern NAMED = Pattern.compile(
            "^id=(\\d+) .*? name=" + Pattern.quote(Role.MOVER_NAME) + "\\S*,version:(\\d{1,19}) ", Pattern.MULTILINE);

    private OldMovers() {}

    /** Ends the connections of movers that act under a lower version. */
    static CompletableFuture<Void> disconnect(Link link, long version) {
        return link.ask("CLIENT", "LIST")
                .thenCompose(clients -> Stages.all(NAMED.matcher(clients.toString())
                        .results()
                        .filter(found -> Long.parseUnsignedLong(found.group(2)) < version)
                        .map(found -> link.ask("CLIENT", "KILL", "ID", found.group(1)))
                        .toList()));
    }
}
