package dev.clockwise.jdbc;

import dev.clockwise.Partitions;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The owners that a resharding works toward. Each shard stores the goal, and the highest generation is the current one.
 *
 * @param generation 0 until adoption has finished
 * @param owners the owner of each slot, or empty if the slots stay where they are
 */
record Goal(long generation, List<String> owners) {

    /** Returns a goal that replaces this one. Its random low bits order goals that processes set at the same time. */
    Goal next(List<String> newOwners) {
        long count = (generation >>> 32) + 1;
        return new Goal(count << 32 | ThreadLocalRandom.current().nextLong(1L << 32), newOwners);
    }

    /** Returns whether this goal divides the slots according to the weights. */
    boolean satisfies(Map<String, Integer> weights) {
        return !owners.isEmpty()
                && Partitions.restore(owners).rebalance(weights).owners().equals(owners);
    }

    /** Stores this goal, unless the shard has a later one. It waits for the shard's handovers. */
    void write(Database database) throws SQLException {
        try (Transaction transaction = database.beginWrite()) {
            transaction.update(
                    "UPDATE clockwise_shard SET generation = ?, goal = ? WHERE generation < ?",
                    generation,
                    String.join(",", owners),
                    generation);
            transaction.commit();
        }
    }
}
