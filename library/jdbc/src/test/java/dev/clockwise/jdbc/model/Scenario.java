package dev.clockwise.jdbc.model;

import static dev.clockwise.jdbc.model.State.A;
import static dev.clockwise.jdbc.model.State.B;
import static dev.clockwise.jdbc.model.State.C;
import static dev.clockwise.jdbc.model.State.NONE;

import java.util.List;

/**
 * The bounds of one search. Shard A owns the slot at first. Every scenario has two movers, a settler and all faults.
 */
enum Scenario {
    /** Clients write, with and without the slot's lock, while two movers compete. */
    WRITES(2, 2, false, Goal.of(B)),
    /** A query runs on every shard while the slot moves twice. */
    QUERY(2, 0, true, Goal.of(B), Goal.of(C)),
    /** The slot returns to a shard that has owned it, while a settler or mover is suspended. */
    ROUND_TRIP(3, 0, false, Goal.of(B), Goal.of(A), Goal.of(B)),
    /** A resharding is canceled, and another one retires its target. */
    REPLACED_GOAL(2, 1, false, Goal.of(B), Goal.of(NONE), Goal.of(C)),
    /** A process replaces the goal without a data source for the earlier target. */
    UNKNOWN_TARGET(2, 1, false, Goal.of(C), new Goal(B, C)),
    /** Likewise, but the new goal keeps the slot at its source. */
    REVERTED_GOAL(2, 1, false, Goal.of(C), new Goal(A, C));

    /**
     * One generation of the goal.
     *
     * @param owner where the slot should be, or {@code NONE} for a cancellation
     * @param unknownShard the shard for which the goal's process has no data source, or {@code NONE}
     */
    record Goal(int owner, int unknownShard) {
        static Goal of(int owner) {
            return new Goal(owner, NONE);
        }
    }

    final int maxHandovers;
    final int maxWrites;
    final boolean hasQuery;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    final List<Goal> goals;

    Scenario(int maxHandovers, int maxWrites, boolean hasQuery, Goal... goals) {
        this.maxHandovers = maxHandovers;
        this.maxWrites = maxWrites;
        this.hasQuery = hasQuery;
        this.goals = List.of(goals);
    }

    /** Returns the goal of a generation. The first, which is already stored on every shard, is 0. */
    Goal goal(int generation) {
        return goals.get(generation);
    }

    int lastGeneration() {
        return goals.size() - 1;
    }
}
