package dev.clockwise.jdbc.model;

import static dev.clockwise.jdbc.model.State.NONE;
import static dev.clockwise.jdbc.model.State.NO_ROW;
import static dev.clockwise.jdbc.model.State.SHARDS;
import static dev.clockwise.jdbc.model.State.Status.AWAY;
import static dev.clockwise.jdbc.model.State.Status.INCOMING;
import static dev.clockwise.jdbc.model.State.Status.OWNED;
import static dev.clockwise.jdbc.model.State.name;

import dev.clockwise.jdbc.model.Scenario.Goal;
import dev.clockwise.jdbc.model.State.Action;
import dev.clockwise.jdbc.model.State.Mover;
import dev.clockwise.jdbc.model.State.Phase;
import dev.clockwise.jdbc.model.State.Query;
import dev.clockwise.jdbc.model.State.Settler;
import dev.clockwise.jdbc.model.State.Shard;
import dev.clockwise.jdbc.model.State.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The steps that are possible in one state. A step is atomic, and is not possible while it would wait for a lock.
 */
final class Protocol {

    record Step(String description, State result) {}

    private final Scenario scenario;
    private final Set<Rule> rules;
    private final int maxHandovers;
    private final State state;
    private final List<Step> steps = new ArrayList<>();

    Protocol(Scenario scenario, Set<Rule> rules, int maxHandovers, State state) {
        this.scenario = scenario;
        this.rules = rules;
        this.maxHandovers = maxHandovers;
        this.state = state;
    }

    List<Step> possibleSteps() {
        for (int id = 0; id < state.movers.length; id++) {
            Mover mover = state.movers[id];
            if (mover != null) {
                continueHandover(id, mover);
            } else if (id == 0 || state.movers[0] != null) {
                startHandover(id);
            }
        }
        for (int shard : state.liveShards()) {
            storeGoal(shard);
            compareWithGoal(shard);
            startSettling(shard);
            crashOrFlush(shard);
            takeSnapshot(shard);
            runLockedClient(shard);
            runUnlockedWriter(shard);
        }
        if (state.settler != null) {
            continueSettling(state.settler);
        }
        finishOrDrop();
        return steps;
    }

    /** Adds a step, and returns its result for the caller to change. */
    private State step(String description) {
        State result = state.copy();
        steps.add(new Step(description, result));
        return result;
    }

    private boolean has(Rule rule) {
        return rules.contains(rule);
    }

    /** Any generation may start a handover once it is stored, because its process may have been suspended. */
    private void startHandover(int id) {
        for (int generation = 0; generation <= scenario.lastGeneration(); generation++) {
            int target = scenario.goal(generation).owner();
            if (state.handovers == maxHandovers || target == NONE || !isStored(generation)) {
                continue;
            }
            for (int source : knownShards(generation)) {
                Slot slot = state.slot(source);
                if (source != target && slot.is(OWNED) && !state.isLockedByMover(source)) {
                    int epoch = slot.epoch() + 1;
                    State next = step("mover " + id + " of generation " + generation + ": step 1 for " + name(source)
                            + " to " + name(target) + ", epoch " + epoch);
                    next.commit(source, has(Rule.EPOCH_IS_RAISED_FIRST) ? slot.withEpoch(epoch) : slot);
                    next.movers[id] = new Mover(Phase.LOCK, generation, source, target, epoch, NO_ROW);
                    next.handovers++;
                }
            }
        }
    }

    /** A mover whose condition fails has only the first of these steps. */
    private void continueHandover(int id, Mover mover) {
        step("mover " + id + " stops or dies").movers[id] = null;
        switch (mover.phase()) {
            case LOCK -> lockSource(id, mover);
            case COPY -> {
                copyToTarget(id, mover);
                step("mover " + id + " loses its source connection").movers[id] = mover.in(Phase.COPY_WITHOUT_SOURCE);
                if (!has(Rule.COPY_COMMITS_FIRST)) {
                    commitAtSource(id, mover.in(Phase.COPY_WITHOUT_SOURCE));
                }
            }
            case COPY_WITHOUT_SOURCE -> copyToTarget(id, mover);
            case COMMIT -> commitAtSource(id, mover.in(Phase.PROMOTE));
            case PROMOTE -> {
                if (state.isDurable(mover.source())) {
                    State next = step("mover " + id + ": step 5");
                    promote(next, mover.target(), mover.epoch());
                    next.movers[id] = null;
                }
            }
        }
    }

    private void lockSource(int id, Mover mover) {
        int source = mover.source();
        Slot slot = state.slot(source);
        if (slot.is(OWNED)
                && !state.isLockedByMover(source)
                && (state.clientShard != source || !has(Rule.CLIENT_LOCKS_SLOT))
                && slot.epoch() == sourceEpochBeforeCommit(mover.epoch())
                && (state.shards[source].generation() == mover.generation() || !has(Rule.SOURCE_CHECKS_GENERATION))) {
            step("mover " + id + ": step 2").movers[id] =
                    new Mover(Phase.COPY, mover.generation(), source, mover.target(), mover.epoch(), slot.row());
        }
    }

    private int sourceEpochBeforeCommit(int epoch) {
        return has(Rule.EPOCH_IS_RAISED_FIRST) ? epoch : epoch - 1;
    }

    private void copyToTarget(int id, Mover mover) {
        int target = mover.target();
        if (target != state.droppedShard
                && !state.isLockedByMover(target)
                && (state.slot(target).is(AWAY) || !has(Rule.TARGET_REQUIRES_AWAY))
                && state.slot(target).epoch() < mover.epoch()
                && (state.shards[target].generation() == mover.generation() || !has(Rule.TARGET_CHECKS_GENERATION))) {
            State next = step("mover " + id + ": step 3");
            next.lostChangedCopy |= state.slot(target).changed();
            next.commit(target, new Slot(INCOMING, mover.source(), mover.epoch(), mover.row()));
            next.movers[id] = mover.phase() == Phase.COPY ? mover.in(Phase.COMMIT) : null;
        }
    }

    private void commitAtSource(int id, Mover mover) {
        Shard source = state.shards[mover.source()];
        Slot away = new Slot(AWAY, mover.target(), mover.epoch(), NO_ROW);
        State next = step("mover " + id + ": step 4, visible but not yet durable");
        next.shards[mover.source()] = new Shard(away, source.durable(), source.generation());
        next.movers[id] = mover;
    }

    private void promote(State next, int target, int epoch) {
        Slot slot = next.slot(target);
        if (slot.is(INCOMING) && (slot.epoch() == epoch || !has(Rule.PROMOTION_MATCHES_EPOCH))) {
            next.acknowledgedRow = slot.changed() ? slot.row() : next.acknowledgedRow;
            next.commit(target, new Slot(OWNED, NONE, slot.epoch(), slot.row()));
        }
    }

    /** A crash that loses no commit only ends connections, which other steps cover. */
    private void crashOrFlush(int shard) {
        if (state.isDurable(shard)) {
            return;
        }
        step(name(shard) + " flushes its log").commit(shard, state.slot(shard));
        State next = step(name(shard) + " crashes and loses step 4");
        next.commit(shard, state.shards[shard].durable());
        for (int id = 0; id < state.movers.length; id++) {
            Mover mover = state.movers[id];
            if (mover != null
                    && mover.phase() == Phase.PROMOTE
                    && mover.epoch() == state.slot(shard).epoch()) {
                next.movers[id] = null;
            }
        }
    }

    private void startSettling(int target) {
        Slot slot = state.slot(target);
        if (state.settler == null && slot.is(INCOMING)) {
            step("settler finds " + name(target) + " incoming, epoch " + slot.epoch()).settler =
                    new Settler(Action.ASK_SOURCE, slot.peer(), target, slot.epoch());
        }
    }

    private void continueSettling(Settler settler) {
        step("settler stops or dies").settler = null;
        boolean waits = settler.action() == Action.ASK_SOURCE
                && has(Rule.DISCARD_FOLLOWS_FENCE)
                && state.isLockedByMover(settler.source());
        if (!waits) {
            advance(step("settler: " + settler.action()), settler);
        }
    }

    private void advance(State next, Settler settler) {
        next.settler = null;
        Slot copy = next.slot(settler.target());
        switch (settler.action()) {
            case ASK_SOURCE -> askSource(next, settler);
            case PROMOTE -> promote(next, settler.target(), settler.epoch());
            case DISCARD -> {
                if (copy.is(INCOMING)
                        && (copy.epoch() == settler.epoch() || !has(Rule.DISCARD_MATCHES_EPOCH))
                        && (!copy.changed() || !has(Rule.DISCARD_REQUIRES_UNCHANGED))) {
                    next.lostChangedCopy |= copy.changed();
                    next.commit(settler.target(), new Slot(AWAY, copy.peer(), copy.epoch(), NO_ROW));
                }
            }
        }
    }

    private void askSource(State next, Settler settler) {
        int source = settler.source();
        int epoch = settler.epoch();
        Settler discarding = new Settler(Action.DISCARD, source, settler.target(), epoch);
        if (source == next.droppedShard) {
            if (has(Rule.LATER_OWNER_PERMITS_DISCARD)
                    && !next.shardsWhere(slot -> slot.is(OWNED) && slot.epoch() > epoch)
                            .isEmpty()) {
                next.settler = discarding;
            }
            return;
        }
        Slot slot = next.slot(source);
        boolean uncommitted = slot.is(OWNED) && slot.epoch() == sourceEpochBeforeCommit(epoch);
        if (uncommitted && has(Rule.DISCARD_FOLLOWS_FENCE)) {
            next.commit(source, slot.withEpoch(epoch + 1));
        } else if (has(Rule.PROOF_IS_MADE_DURABLE)) {
            next.commit(source, slot);
        }
        boolean proven = slot.is(AWAY) && slot.peer() == settler.target() && slot.epoch() == epoch;
        if (proven || !has(Rule.PROMOTION_NEEDS_PROOF)) {
            next.settler = new Settler(Action.PROMOTE, source, settler.target(), epoch);
        } else if (uncommitted || slot.epoch() > epoch) {
            next.settler = discarding;
        }
    }

    /** Returns the state after all processes have died, and a new one has settled what it can. */
    State settleAlone() {
        State next = state.copy();
        // The second pass is for a copy that can be discarded only after another one was promoted.
        for (int pass = 0; pass < 2; pass++) {
            for (int target : next.shardsWhere(slot -> slot.is(INCOMING))) {
                next.settler = new Settler(
                        Action.ASK_SOURCE,
                        next.slot(target).peer(),
                        target,
                        next.slot(target).epoch());
                while (next.settler != null) {
                    advance(next, next.settler);
                }
            }
        }
        return next;
    }

    /** Goals reach the shards in any order, and a process may die after storing its goal on some. */
    private void storeGoal(int shard) {
        if (state.isLockedByMover(shard) && has(Rule.SOURCE_LOCKS_GENERATION)) {
            return;
        }
        Slot slot = state.slot(shard);
        for (int generation = state.shards[shard].generation() + 1;
                generation <= scenario.lastGeneration();
                generation++) {
            if (shard != scenario.goal(generation).unknownShard()) {
                step(name(shard) + " stores generation " + generation).shards[shard] =
                        new Shard(slot, slot, generation);
            }
        }
    }

    /** The last resharding reads the shards one after another, while other processes may still store its goal. */
    private void compareWithGoal(int shard) {
        Goal goal = scenario.goal(scenario.lastGeneration());
        Slot slot = state.slot(shard);
        if (shard != goal.unknownShard()
                && (state.shards[shard].generation() == scenario.lastGeneration()
                        || !has(Rule.GENERATION_IS_READ_FIRST))
                && slot.is(OWNED) == (shard == goal.owner())
                && (!slot.is(INCOMING) || !has(Rule.FINISH_REQUIRES_NO_INCOMING))) {
            step("the resharding finds " + name(shard) + " " + slot.status()).shardsAtGoal |= 1 << shard;
        }
    }

    private void finishOrDrop() {
        Goal goal = scenario.goal(scenario.lastGeneration());
        List<Integer> known = knownShards(scenario.lastGeneration());
        if (!state.finished) {
            boolean incoming =
                    known.stream().anyMatch(shard -> state.slot(shard).is(INCOMING));
            if (isStored(scenario.lastGeneration())
                    && Integer.bitCount(state.shardsAtGoal) == known.size()
                    && (!incoming || !has(Rule.FINISH_REQUIRES_NO_INCOMING))) {
                step("the resharding finishes").finished = true;
            }
        } else if (state.droppedShard == NONE) {
            for (int shard : known) {
                if (shard != goal.owner()) {
                    step(name(shard) + " is dropped").droppedShard = shard;
                }
            }
        }
    }

    private List<Integer> knownShards(int generation) {
        int unknown = scenario.goal(generation).unknownShard();
        return SHARDS.stream().filter(shard -> shard != unknown).toList();
    }

    private boolean isStored(int generation) {
        return knownShards(generation).stream().allMatch(shard -> state.shards[shard].generation() >= generation);
    }

    /** The client may begin on any shard, because its cached owner may be outdated. */
    private void runLockedClient(int shard) {
        if (state.writes == scenario.maxWrites || state.isLockedByMover(shard)) {
            return;
        }
        if (state.clientShard == NONE && (state.slot(shard).is(OWNED) || !has(Rule.CLIENT_REQUIRES_OWNED))) {
            step("client begins at " + name(shard)).clientShard = shard;
        } else if (state.clientShard == shard) {
            write("client writes the row and commits", shard, state.writes + 2).clientShard = NONE;
            write("client deletes the row and commits", shard, NO_ROW).clientShard = NONE;
        }
    }

    /** A transaction for another slot, on any shard. The foreign key rejects its insert where the slot is away. */
    private void runUnlockedWriter(int shard) {
        Slot slot = state.slot(shard);
        boolean inserts = slot.row() == NO_ROW;
        if (state.writes + (state.clientShard == NONE ? 0 : 1) < scenario.maxWrites
                && !slot.is(AWAY)
                && !(state.isLockedByMover(shard)
                        && has(inserts ? Rule.SOURCE_LOCKS_PRESENCE : Rule.SOURCE_LOCKS_ROWS))) {
            write(
                    "unlocked writer " + (inserts ? "inserts" : "updates") + " at " + name(shard),
                    shard,
                    state.writes + 2);
        }
    }

    private State write(String description, int shard, int row) {
        State next = step(description);
        next.commit(shard, state.slot(shard).withRow(row));
        next.acknowledgedRow = state.slot(shard).is(INCOMING) ? state.acknowledgedRow : row;
        next.writes++;
        return next;
    }

    private void takeSnapshot(int shard) {
        Query query = state.query;
        Slot slot = state.slot(shard);
        if (scenario.hasQuery && (query.shards() & (1 << shard)) == 0) {
            step("query takes a snapshot of " + name(shard)).query = new Query(
                    query.shards() | (1 << shard),
                    query.owned() + (slot.is(OWNED) ? 1 : 0),
                    query.incoming() + (slot.is(INCOMING) ? 1 : 0),
                    query.rows() + (slot.row() == NO_ROW ? 0 : 1));
        }
    }

    boolean isQueryAccepted() {
        Query query = state.query;
        return state.liveShards().stream().allMatch(shard -> (query.shards() & (1 << shard)) != 0)
                && (query.incoming() == 0 || !has(Rule.QUERY_REQUIRES_NO_INCOMING))
                && (query.owned() == 1 || !has(Rule.QUERY_REQUIRES_ONE_OWNER));
    }
}
