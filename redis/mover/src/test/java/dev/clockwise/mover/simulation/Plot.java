package dev.clockwise.mover.simulation;

import java.util.function.Consumer;

/** The main trouble of a seed. Most are chains of faults that pure chance would seldom find. */
enum Plot {
    CALM(faults -> {}),
    STORM(Faults::storm),
    DEAF_ROUTER(Faults::deafRouter),
    FORGOTTEN_FENCE(Faults::forgottenFence),
    GREETING_IN_THE_SEAL(Faults::greetingInTheSeal),
    LOST_REPLY(Faults::lostReply),
    HALF_A_FLUSH(Faults::halfAFlush),
    LATE_NAMES(Faults::lateNames),
    LOST_TRACKING(Faults::lostTracking),
    LATE_COPY(Faults::lateCopy),
    OVERTAKEN_MOVER(Faults::overtakenMover),
    DEAD_MOVER(Faults::deadMover),
    CANCEL(Faults::cancel),
    UNCLEAR_PUBLISH(Faults::unclearPublish),
    SUSPENDED_MOVER(Faults::suspendedMover);

    @SuppressWarnings("ImmutableEnumChecker") // these are methods without state
    final Consumer<Faults> script;

    Plot(Consumer<Faults> script) {
        this.script = script;
    }

    static Plot of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }
}
