package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one resharding, in rounds. Each round reads all shards, settles unfinished handovers, and tries each slot that is
 * not at its goal. The mover keeps nothing that another process would need to continue. Not thread-safe.
 */
final class Mover {

    private static final long MIN_LOCK_TIMEOUT_MILLIS = 25;
    private static final int MAX_OVERRUNS = 3;

    private final Fleet fleet;
    private final Duration timeout;
    private final long maxRowsPerSecond;
    private final Consumer<Resharding.Progress> listener;

    private Resharding.Progress progress = new Resharding.Progress(0, 0, 0, Duration.ZERO);

    /** Starts again whenever a slot has moved. */
    private Backoff backoff;

    private long lockTimeoutMillis = MIN_LOCK_TIMEOUT_MILLIS;

    /** The handovers of a single slot that have exceeded the pause limit since a slot last moved. */
    private int overruns;

    Mover(Fleet fleet, Duration timeout, long maxRowsPerSecond, Consumer<Resharding.Progress> listener) {
        this.fleet = fleet;
        this.timeout = timeout;
        this.maxRowsPerSecond = maxRowsPerSecond;
        this.listener = listener;
        backoff = new Backoff(timeout);
    }

    /**
     * Reaches the goal for the weights.
     *
     * @param weights null for the stored goal
     */
    Resharding.Progress run(@Nullable Map<String, Integer> weights, Duration maxPause) throws SQLException {
        MovePlan plan = MovePlan.of(fleet, weights, maxPause);
        BatchSizer sizer = new BatchSizer(plan, maxRowsPerSecond);
        backoff = new Backoff(timeout);
        while (true) {
            try {
                FleetState state = FleetState.read(fleet);
                if (plan.isSupersededBy(state.goal())) {
                    if (weights == null || !state.goal().satisfies(weights)) {
                        throw new ShardingException(
                                "another call has " + (state.goal().owners().isEmpty() ? "canceled" : "replaced")
                                        + " this resharding after " + progress.movedSlots()
                                        + " slots; all rows remain available");
                    }
                    MovePlan adopted = MovePlan.of(fleet, null, maxPause);
                    // If yet another goal was stored meanwhile, the next round finds out whose it is.
                    plan = adopted.goal().equals(state.goal()) ? adopted : plan;
                    sizer = new BatchSizer(plan, maxRowsPerSecond);
                } else if (runRound(plan, state, sizer)) {
                    return progress;
                }
            } catch (MovePlan.OutdatedException e) {
                backoff.pause("the shards have different goals: run the resharding again");
            } catch (ConflictException e) {
                backoff.pause(
                        "another process holds a lock (" + e.getMessage() + "): end it, and run the resharding again");
            } catch (SQLException e) {
                boolean isFromDriver = !(e instanceof ShardingException) && e.getCause() instanceof SQLException;
                throw isFromDriver
                        ? Database.withMessage(e.getMessage() + "; no row was lost, so run the resharding again", e)
                        : e;
            }
        }
    }

    /** Returns whether the goal had been reached when the state was read. */
    private boolean runRound(MovePlan plan, FleetState state, BatchSizer sizer) throws SQLException {
        for (Database database : plan.newShards(fleet, state)) {
            ControlTables.initialize(database, state.fleetId(), state.function(), state.owners());
        }
        Map<MovePlan.Route, List<Integer>> routes = plan.measure(fleet, state);
        if (!state.isPublished(plan.goal())) {
            // Until each shard has this goal, the handovers of an earlier one can still change owners.
            fleet.publish(plan.goal(), fleet.readRecords());
            return false;
        }
        int remaining = state.slotsToMove(plan.goal()).size();
        boolean hasOtherMoverProgressed = remaining < progress.remainingSlots();
        progress = progress.withRemaining(remaining);
        if (hasOtherMoverProgressed) {
            listener.accept(progress);
            backoff = new Backoff(timeout);
        }
        settle(fleet, state);
        if (routes.isEmpty()) {
            return state.incoming().isEmpty() && isDurablySettled(fleet, state);
        }
        for (Map.Entry<MovePlan.Route, List<Integer>> route : routes.entrySet()) {
            moveSlots(plan, route.getKey(), route.getValue(), sizer);
        }
        if (progress.remainingSlots() == remaining && backoff.retries() > 0) {
            // Clients have waited behind each attempt, so they get a longer time without one.
            Backoff.sleep(Duration.ofMillis(4 * lockTimeoutMillis));
            long limitMillis = Math.max(MIN_LOCK_TIMEOUT_MILLIS, plan.maxPause().toMillis() / 2);
            lockTimeoutMillis = Math.min(2 * lockTimeoutMillis, limitMillis);
        }
        return false;
    }

    /** Tries each slot once, in random order, so that two movers rarely want the same one. */
    private void moveSlots(MovePlan plan, MovePlan.Route route, List<Integer> slots, BatchSizer sizer)
            throws SQLException {
        Collections.shuffle(slots, ThreadLocalRandom.current());
        while (!slots.isEmpty()) {
            List<Integer> batch = sizer.next(slots);
            try {
                move(plan, route, batch, sizer);
            } catch (ConflictException e) {
                sizer.onFailure();
                backoff.pause("slots could not be locked (" + e.getMessage() + "): end the long transactions there, or"
                        + " allow a longer pause, and run the resharding again");
            } catch (Handover.PauseExceededException e) {
                sizer.onFailure();
                if (batch.size() == 1 && ++overruns == MAX_OVERRUNS) {
                    throw new ShardingException("slot " + batch.get(0) + " stays at " + route.source()
                            + ", because moving its rows of "
                            + String.join(", ", plan.catalog().names())
                            + " took longer than " + plan.maxPause().toMillis()
                            + " ms: index each foreign key, or allow more with withMaxPause");
                }
            }
            batch.clear();
        }
    }

    private void move(MovePlan plan, MovePlan.Route route, List<Integer> batch, BatchSizer sizer) throws SQLException {
        long startNanos = System.nanoTime();
        Handover.Result result = Handover.run(plan, route.source(), route.target(), batch, lockTimeoutMillis);
        if (result.slots() > 0) {
            overruns = 0;
            sizer.onSuccess(batch, result.pause());
            progress = progress.plus(result, batch.size());
            listener.accept(progress);
            Backoff.sleep(sizer.minDuration(result.rows()).minusNanos(System.nanoTime() - startNanos));
            backoff = new Backoff(timeout);
        }
    }

    /** Stores a goal under which no slot moves, and settles the handovers that were under way. */
    static void cancel(Fleet fleet, Duration timeout) throws SQLException {
        Goal stay = FleetState.read(fleet).goal().next(List.of());
        Backoff backoff = new Backoff(timeout);
        while (true) {
            try {
                fleet.publish(stay, fleet.readRecords());
                FleetState state = FleetState.read(fleet);
                settle(fleet, state);
                if (state.goal().generation() > stay.generation() || isDurablySettled(fleet, state)) {
                    return;
                }
            } catch (ConflictException e) {
                backoff.pause("a mover still holds its locks (" + e.getMessage() + "): end it, and cancel again");
            }
        }
    }

    private static void settle(Fleet fleet, FleetState state) throws SQLException {
        for (IncomingSlots incoming : state.incoming()) {
            incoming.settle(fleet);
        }
    }

    /**
     * Returns whether no slot is incoming, even after a crash. Until then, a source that has no slots left is still needed
     * to prove that its handovers have committed.
     */
    private static boolean isDurablySettled(Fleet fleet, FleetState state) throws SQLException {
        for (Database database : fleet.databases(state.shards().keySet())) {
            try (Transaction transaction = database.beginWrite()) {
                ControlTables.forceFlush(transaction);
                if (!SlotRecord.query(transaction, SlotRecord.SELECT + " WHERE state = 'INCOMING'")
                        .isEmpty()) {
                    return false;
                }
                transaction.commit();
            }
        }
        return true;
    }
}
