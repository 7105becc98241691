package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Starts and ends faults at protocol events, so that scenarios do not depend on how long a step takes. A one-shot
 * trigger starts a fault, and a {@link Gate} ends it. Every gate created here opens by the end of the round.
 */
final class FaultTriggers {
    private static final long MAX_FAULT_NANOS = 8 * Simulator.SECONDS;

    private record StepTrigger(Step step, Consumer<SimulatedProcess> action) {}

    private record CommandTrigger(
            BiPredicate<SimulatedConnection, Command> condition, Consumer<SimulatedConnection> action) {}

    private record PublishTrigger(Predicate<Revision> condition, Runnable action) {}

    private final Simulator simulator;
    private final List<StepTrigger> stepTriggers = new ArrayList<>();
    private final List<CommandTrigger> commandTriggers = new ArrayList<>();
    private final List<PublishTrigger> publishTriggers = new ArrayList<>();
    private final List<Gate> gates = new ArrayList<>();

    FaultTriggers(Simulator simulator) {
        this.simulator = simulator;
    }

    /** Runs the action once, the next time that a mover is about to start the step. */
    void atStep(Step step, Consumer<SimulatedProcess> action) {
        stepTriggers.add(new StepTrigger(step, action));
    }

    /** Runs the action once, just before a matching command is sent. */
    void beforeCommand(BiPredicate<SimulatedConnection, Command> condition, Consumer<SimulatedConnection> action) {
        commandTriggers.add(new CommandTrigger(condition, action));
    }

    /** Runs the action once, when the store commits a matching revision and before any process sees it. */
    void onPublish(Predicate<Revision> condition, Runnable action) {
        publishTriggers.add(new PublishTrigger(condition, action));
    }

    void firePublish(Revision revision) {
        removeMatching(publishTriggers, trigger -> trigger.condition().test(revision))
                .forEach(trigger -> trigger.action().run());
    }

    void fireStep(SimulatedProcess mover) {
        removeMatching(stepTriggers, trigger -> trigger.step() == mover.step)
                .forEach(trigger -> trigger.action().accept(mover));
    }

    void fireCommand(SimulatedConnection connection, Command command) {
        removeMatching(commandTriggers, trigger -> trigger.condition().test(connection, command))
                .forEach(trigger -> trigger.action().accept(connection));
    }

    private static <T> List<T> removeMatching(List<T> triggers, Predicate<T> condition) {
        List<T> removed = new ArrayList<>();
        triggers.removeIf(trigger -> condition.test(trigger) && removed.add(trigger));
        return removed;
    }

    /** Returns a gate that opens after a random delay in the given range. */
    Gate afterMillis(long min, long max) {
        return afterNanos(simulator.nextLogUniform(min * Simulator.MILLIS, max * Simulator.MILLIS));
    }

    /** Like {@link #untilRoundEndOrTimeout}, but also opens when a mover reaches a step picked at random from these. */
    Gate untilStep(Step... steps) {
        Gate gate = untilRoundEndOrTimeout();
        atStep(simulator.oneOf(List.of(steps)), mover -> gate.open());
        return gate;
    }

    /** Returns a gate that opens when the round ends, or after a delay that exceeds the protocol's timeouts. */
    Gate untilRoundEndOrTimeout() {
        return afterNanos(MAX_FAULT_NANOS);
    }

    /** Returns a gate that opens when the round ends, unless the caller opens it earlier. */
    Gate newGate() {
        Gate gate = new Gate();
        gates.add(gate);
        return gate;
    }

    private Gate afterNanos(long nanos) {
        Gate gate = newGate();
        simulator.schedule(nanos, gate::open);
        return gate;
    }

    /** Ends the round: opens all gates and discards the triggers that have not fired. */
    void endAllFaults() {
        while (!gates.isEmpty()) {
            gates.remove(0).open();
        }
        stepTriggers.clear();
        commandTriggers.clear();
        publishTriggers.clear();
    }
}
