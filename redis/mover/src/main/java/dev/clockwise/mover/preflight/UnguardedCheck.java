package dev.clockwise.mover.preflight;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.script.StoredFields;
import dev.clockwise.router.internal.script.StoredFields.Unguarded;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.Collection;
import java.util.List;

/** Names the functions and scripts that routers have run without the guard, before a move that separates keys. */
final class UnguardedCheck {
    private static final int MAX_LISTED = 8;

    private UnguardedCheck() {}

    static List<PreflightFinding> check(
            NodeClientFactory clientFactory, Revision current, Topology target, Collection<ServerFacts> surveys) {
        if (!ColocationCheck.separatesKeys(current.topology(), target)) {
            return List.of();
        }
        String key = StoredFields.key(current.replication().isPresent());
        List<String> fields = surveys.stream()
                .map(ServerFacts::node)
                .filter(node -> current.topology().node(node.id()).isPresent())
                .flatMap(node -> clientFactory
                        .newClient(node)
                        .execute("HKEYS", key)
                        .thenApply(RespConversions::listOf)
                        .exceptionally(forbidden -> List.of())
                        .join()
                        .stream())
                .map(Value::toString)
                .toList();
        List<String> names = Unguarded.parseAll(fields)
                .map(Unguarded::name)
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty()
                ? List.of()
                : List.of(new PreflightFinding(
                        PreflightFinding.Level.WARNING,
                        "unguarded",
                        "routers cannot see inside " + Formatting.list(names, MAX_LISTED)
                                + ", which clients have called in the last 30 days: check yourself that each uses only its"
                                + " declared keys; see docs/reference/scripts.md#what-the-guard-cannot-see"));
    }
}
