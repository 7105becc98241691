package dev.clockwise.server.admin.status;

import dev.clockwise.Topology;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reports keys in databases beyond the topology's count, which no client of a router can reach. */
final class UnservedKeysHeadline {

    private static final int MAX_LISTED = 5;

    private UnservedKeysHeadline() {}

    static Optional<Headline> of(FleetSnapshot fleet, SuggestedCommands commands) {
        int count = fleet.table().topology().databases();
        SortedMap<Integer, Long> unserved = new TreeMap<>();
        fleet.rows().stream()
                .filter(row -> row.node().isActive())
                .map(FleetSnapshot.NodeRow::usage)
                .filter(Objects::nonNull)
                .forEach(usage -> usage.keysByDatabase()
                        .tailMap(count)
                        .forEach((database, keys) -> unserved.merge(database, keys, Long::sum)));
        if (unserved.isEmpty()) {
            return Optional.empty();
        }
        long keys = unserved.values().stream().mapToLong(Long::longValue).sum();
        String databases = Formatting.list(
                unserved.keySet().stream().map(database -> "db" + database).toList(), MAX_LISTED);
        int needed = unserved.lastKey() + 1;
        Optional<String> obstacle = unsupportedReason(fleet, needed);
        return Optional.of(Headline.of(
                        Headline.Level.WARNING,
                        "unserved-keys",
                        keys == 1
                                ? "1 key is in a database that is not served."
                                : Formatting.count(keys) + " keys are in databases that are not served.",
                        "The servers have keys in " + databases + ", but the topology has \"databases: " + count
                                + "\". Clients cannot reach them, and they block moves. "
                                + obstacle.orElse(
                                        "If they belong to this fleet, raise the count to " + needed + " or more.")
                                + " Keys of other applications need a server of their own. See docs/reference/router.md#databases.")
                .withCommand(obstacle.isPresent() ? "" : commands.raiseDatabases(needed)));
    }

    /** Returns why raising the count is not enough. */
    private static Optional<String> unsupportedReason(FleetSnapshot fleet, int needed) {
        if (fleet.table().isCluster()
                || fleet.table().revision().storedReplicas() > 1
                || needed > Topology.MAX_DATABASES) {
            return Optional.of("Routers cannot serve these databases here, so move the keys to one that is served.");
        }
        return fleet.cluster().fleet().options().policy() == FailurePolicy.REROUTE
                ? Optional.of(
                        "To serve them, restart the routers without \"policy: reroute\", and then raise the count to "
                                + needed + ".")
                : Optional.empty();
    }
}
