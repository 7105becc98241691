package dev.clockwise.mover.simulation;

import java.util.function.Consumer;

/**
 * The fault scenario of a {@link ReshardingSimulation}, selected by its seed. Most are sequences of faults that random
 * injection would rarely produce. {@link ReshardingFaults} describes and implements them.
 */
enum ReshardingScenario {
    NO_FAULTS(faults -> {}),
    RANDOM_FAULTS(ReshardingFaults::randomFaults),
    STALE_ROUTER(ReshardingFaults::staleRouter),
    LOST_FENCE(ReshardingFaults::lostFence),
    HANDSHAKE_DURING_FENCING(ReshardingFaults::handshakeDuringFencing),
    LOST_REPLY(ReshardingFaults::lostReply),
    PARTIAL_FLUSH(ReshardingFaults::partialFlush),
    DELAYED_INVALIDATIONS(ReshardingFaults::delayedInvalidations),
    LOST_TRACKING(ReshardingFaults::lostTracking),
    DELAYED_COPY(ReshardingFaults::delayedCopy),
    SUPERSEDED_MOVER(ReshardingFaults::supersededMover),
    MOVER_CRASH(ReshardingFaults::moverCrash),
    CANCEL(ReshardingFaults::cancel),
    PUBLISH_TIMEOUT(ReshardingFaults::publishTimeout),
    SUSPENDED_MOVER(ReshardingFaults::suspendedMover);

    @SuppressWarnings("ImmutableEnumChecker") // the functions are stateless
    final Consumer<ReshardingFaults> setup;

    ReshardingScenario(Consumer<ReshardingFaults> setup) {
        this.setup = setup;
    }

    static ReshardingScenario forSeed(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }
}
