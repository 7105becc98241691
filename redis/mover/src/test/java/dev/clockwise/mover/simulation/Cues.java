package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lets faults begin and end at the steps of the protocol. So they do not depend on how long a step takes. */
final class Cues {
    private static final long LONGEST = 8 * World.SECONDS;

    private record AtStep(Step step, Consumer<Program> work) {}

    private record AtCommand(BiPredicate<Wire, Command> meant, Consumer<Wire> work) {}

    private record AtPublish(Predicate<Revision> meant, Runnable work) {}

    private final World world;
    private final List<AtStep> atSteps = new ArrayList<>();
    private final List<AtCommand> atCommands = new ArrayList<>();
    private final List<AtPublish> atPublishes = new ArrayList<>();
    private final List<Gate> gates = new ArrayList<>();

    Cues(World world) {
        this.world = world;
    }

    /** Runs once, when the next mover is about to take the step. */
    void at(Step step, Consumer<Program> work) {
        atSteps.add(new AtStep(step, work));
    }

    /** Runs once, just before such a command leaves. */
    void before(BiPredicate<Wire, Command> meant, Consumer<Wire> work) {
        atCommands.add(new AtCommand(meant, work));
    }

    /** Runs once, when the store has such a document and no program knows it yet. */
    void published(Predicate<Revision> meant, Runnable work) {
        atPublishes.add(new AtPublish(meant, work));
    }

    void publishing(Revision revision) {
        take(atPublishes, cue -> cue.meant().test(revision))
                .forEach(cue -> cue.work().run());
    }

    void stepping(Program mover) {
        take(atSteps, cue -> cue.step() == mover.step).forEach(cue -> cue.work().accept(mover));
    }

    void sending(Wire wire, Command command) {
        take(atCommands, cue -> cue.meant().test(wire, command))
                .forEach(cue -> cue.work().accept(wire));
    }

    private static <T> List<T> take(List<T> cues, Predicate<T> due) {
        List<T> taken = new ArrayList<>();
        cues.removeIf(cue -> due.test(cue) && taken.add(cue));
        return taken;
    }

    Gate millis(long least, long most) {
        return after(world.between(least * World.MILLIS, most * World.MILLIS));
    }

    /** It opens when the next mover takes one of the steps, chosen by chance. */
    Gate until(Step... steps) {
        Gate gate = untilTheEnd();
        at(world.oneOf(List.of(steps)), mover -> gate.open());
        return gate;
    }

    /** It opens at the end of the round, or after more time than any timeout. */
    Gate untilTheEnd() {
        return after(LONGEST);
    }

    /** It opens at the end of the round, unless somebody opens it before. */
    Gate gate() {
        Gate gate = new Gate();
        gates.add(gate);
        return gate;
    }

    private Gate after(long nanos) {
        Gate gate = gate();
        world.after(nanos, gate::open);
        return gate;
    }

    /** Ends all faults. */
    void clear() {
        while (!gates.isEmpty()) {
            gates.remove(0).open();
        }
        atSteps.clear();
        atCommands.clear();
        atPublishes.clear();
    }
}
