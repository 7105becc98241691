package dev.clockwise.jdbc.model;

import static dev.clockwise.jdbc.model.State.NONE;
import static dev.clockwise.jdbc.model.State.Status.AWAY;
import static dev.clockwise.jdbc.model.State.Status.INCOMING;
import static dev.clockwise.jdbc.model.State.Status.OWNED;

import dev.clockwise.jdbc.model.Protocol.Step;
import dev.clockwise.jdbc.model.Scenario.Goal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the invariants in every reachable state, breadth first, so that a counterexample is a shortest one. */
final class ModelChecker {

    /**
     * The outcome of a search.
     *
     * @param counterexample the steps to a violation, one per line, followed by the violation
     * @param reachedEnd whether the last resharding finished, and a shard was dropped, in some state
     */
    record Result(Optional<String> counterexample, boolean reachedEnd) {}

    private record Trace(Step step, @Nullable Trace earlier) {
        String describe() {
            return (earlier == null ? "" : earlier.describe()) + step.description() + "\n";
        }
    }

    private ModelChecker() {}

    static Result check(Scenario scenario, Set<Rule> rules, int maxHandovers) {
        Set<List<?>> seen = new HashSet<>();
        Deque<Trace> queue = new ArrayDeque<>(List.of(new Trace(new Step("A owns the slot", State.initial()), null)));
        boolean reachedEnd = false;
        while (!queue.isEmpty()) {
            Trace trace = queue.remove();
            State state = trace.step().result();
            Protocol protocol = new Protocol(scenario, rules, maxHandovers, state);
            String violation = findViolation(scenario, state, protocol);
            if (violation != null) {
                return new Result(Optional.of(trace.describe() + "violation: " + violation), reachedEnd);
            }
            reachedEnd |= state.droppedShard != NONE;
            for (Step step : protocol.possibleSteps()) {
                if (seen.add(step.result().key())) {
                    queue.add(new Trace(step, trace));
                }
            }
        }
        return new Result(Optional.empty(), reachedEnd);
    }

    private static @Nullable String findViolation(Scenario scenario, State state, Protocol protocol) {
        if (state.shardsWhere(slot -> slot.is(OWNED)).size() > 1) {
            return "the slot has two owners";
        }
        if (state.clientShard != NONE && state.slot(state.clientShard).row() != state.acknowledgedRow) {
            return "a client with the slot's lock does not see the acknowledged row";
        }
        if (state.lostChangedCopy) {
            return "a write to an incoming copy was lost";
        }
        if (protocol.isQueryAccepted() && state.query.rows() != 1) {
            return "an accepted query sees the row " + state.query.rows() + " times";
        }
        Goal goal = scenario.goal(scenario.lastGeneration());
        for (int shard : State.SHARDS) {
            if (state.finished
                    && shard != goal.unknownShard()
                    && !state.slot(shard).is(shard == goal.owner() ? OWNED : AWAY)) {
                return "the resharding has finished, but " + State.name(shard) + " is "
                        + state.slot(shard).status();
            }
        }
        State settled = protocol.settleAlone();
        List<Integer> owners = settled.shardsWhere(slot -> slot.is(OWNED));
        if (owners.size() != 1) {
            return "settling would leave " + owners.size() + " owners";
        }
        if (settled.slot(owners.get(0)).row() != settled.acknowledgedRow) {
            return "after settling, the owner would not have the acknowledged row";
        }
        // A changed copy remains for an operator, while the owner serves the slot.
        if (!settled.shardsWhere(slot -> slot.is(INCOMING) && !slot.changed()).isEmpty()) {
            return "an incoming copy cannot be settled";
        }
        return null;
    }
}
