package dev.clockwise.jdbc;

import dev.clockwise.Partitions;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A goal that has passed all checks, with what its handovers need to know. Making it changes nothing. */
record MovePlan(FleetState state, Goal goal, Catalog catalog, SlotSizes sizes, Duration maxPause) {

    /** The source and the target of some slots. */
    record Route(Database source, Database target) {}

    /** A shard has a goal of another generation. */
    static final class OutdatedException extends SQLTransientException {}

    /**
     * Plans a resharding. It continues toward the stored goal if that has the weights.
     *
     * @param weights null for the stored goal
     * @throws ShardingException if the resharding would be unsafe
     */
    static MovePlan of(Fleet fleet, @Nullable Map<String, Integer> weights, Duration maxPause) throws SQLException {
        FleetState state = FleetState.read(fleet);
        Goal goal = weights == null || state.goal().satisfies(weights)
                ? state.goal()
                : state.goal()
                        .next(Partitions.restore(state.owners())
                                .rebalance(weights)
                                .owners());
        List<Database> involved = fleet.databases(
                Stream.concat(state.owners().stream(), goal.owners().stream()).toList());
        Catalog catalog = SchemaCheck.check(involved, state.function());
        MovePlan plan = new MovePlan(state, goal, catalog, new SlotSizes(), maxPause);
        if (!state.slotsToMove(goal).isEmpty()) {
            for (Database database : plan.newShards(fleet, state)) {
                requireEmpty(database, catalog);
            }
            SequenceCheck.check(involved, catalog.names());
            plan.measure(fleet, state);
        }
        return plan;
    }

    private static void requireEmpty(Database database, Catalog catalog) throws SQLException {
        for (String table : catalog.names()) {
            boolean hasRows;
            try (Transaction transaction = database.beginRead()) {
                String sql = "SELECT 1 FROM " + database.dialect().quoteTable(table) + " LIMIT 1";
                hasRows = !transaction.query(sql, row -> true).isEmpty();
            }
            // Another mover may have made it a shard by now.
            if (hasRows && ShardRecord.read(database).isEmpty()) {
                throw new ShardingException("the new shard " + database + " has rows in " + table
                        + ": use a database with empty sharded tables");
            }
        }
    }

    /**
     * Returns whether another call has stored the latest goal since this plan was begun. Its generation can be lower than
     * that of this plan's goal, which is stored only after the checks.
     */
    boolean isSupersededBy(Goal latest) {
        return latest.generation() != goal.generation()
                && latest.generation() > state.goal().generation();
    }

    /** Returns the databases of the goal that are not shards yet. */
    List<Database> newShards(Fleet fleet, FleetState current) throws ShardingException {
        return fleet.databases(goal.owners().stream()
                .filter(id -> !current.shards().containsKey(id))
                .toList());
    }

    /**
     * Measures the slots that have yet to move, and returns them by route.
     *
     * @throws ShardingException if one is expected to pause for too long
     */
    Map<Route, List<Integer>> measure(Fleet fleet, FleetState current) throws SQLException {
        List<Integer> slots = current.slotsToMove(goal);
        Map<Route, List<Integer>> routes = new LinkedHashMap<>();
        Map<Database, List<Integer>> bySource = new LinkedHashMap<>();
        for (int slot : slots) {
            Route route = new Route(
                    fleet.database(current.owners().get(slot)),
                    fleet.database(goal.owners().get(slot)));
            routes.computeIfAbsent(route, unused -> new ArrayList<>()).add(slot);
            if (!sizes.isMeasured(slot)) {
                bySource.computeIfAbsent(route.source(), unused -> new ArrayList<>())
                        .add(slot);
            }
        }
        for (Map.Entry<Database, List<Integer>> entry : bySource.entrySet()) {
            try (Transaction transaction = entry.getKey().beginRead()) {
                sizes.measure(transaction, catalog, entry.getValue());
            }
        }
        Optional<Integer> largest = slots.stream().max(Comparator.comparingLong(sizes::expectedNanos));
        if (largest.isPresent() && sizes.expectedNanos(largest.get()) > maxPause.toNanos()) {
            int slot = largest.get();
            throw new ShardingException(String.format(
                    Locale.ROOT,
                    "slot %d at %s has %,d rows in %s, and would pause for about %,d ms (limit %,d ms): allow that with"
                            + " withMaxPause",
                    slot,
                    current.owners().get(slot),
                    sizes.rows(slot),
                    String.join(", ", catalog.names()),
                    sizes.expectedNanos(slot) / 1_000_000,
                    maxPause.toMillis()));
        }
        return routes;
    }

    /** Returns how long the handover of a batch should take. A single slot can take longer. */
    long batchNanos() {
        return Math.min(Duration.ofMillis(50).toNanos(), maxPause.toNanos() / 2);
    }

    Resharding.Preview preview() {
        List<Integer> slots = state.slotsToMove(goal);
        long longest = slots.stream()
                .mapToLong(slot -> Math.max(batchNanos(), sizes.expectedNanos(slot)))
                .max()
                .orElse(0);
        return new Resharding.Preview(
                catalog.names(),
                slots.size(),
                slots.stream().mapToLong(sizes::rows).sum(),
                Duration.ofMillis(longest / 1_000_000));
    }
}
