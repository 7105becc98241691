package dev.clockwise.mover.simulation;

import java.util.function.Consumer;

/** The main trouble of a seed of {@link ReplicatedRun}. */
enum ReplicationPlot {
    CALM(ReplicatedRun::moveInPeace),
    DEAD_NODE(ReplicatedRun::moveWithoutDeadNode),
    STORM(scene(Scenes::storm)),
    MOVE_IN_A_STORM(scene(Scenes::moveInAStorm)),
    MOVE_IN_AN_OUTAGE(scene(Scenes::moveInAnOutage)),
    CRASH(scene(Scenes::crash)),
    ABSENCE(scene(Scenes::absence)),
    TWO_OUTAGES(scene(Scenes::twoOutages)),
    OVERTAKEN_PUT(scene(Scenes::overtakenPut)),
    UNCONFIRMED_DELETE(scene(Scenes::unconfirmedDelete)),
    OLD_ROUTER(scene(Scenes::oldRouter)),
    DEPOSED_PRIMARY(scene(Scenes::deposedPrimary)),
    MISSED_RETURN(scene(Scenes::missedReturn)),
    SLEEPING_ROUTER(scene(Scenes::sleepingRouter)),
    RELAPSE(scene(Scenes::relapse)),
    DEAD_REFILLER(scene(Scenes::deadRefiller)),
    LOST_REPLY(scene(Scenes::lostReply)),
    LOST_SOURCE(scene(Scenes::lostSource)),
    FAILOVER_IN_THE_LAST_HOLD(scene(Scenes::failoverInTheLastHold)),
    UNKNOWN_SERVER(scene(Scenes::unknownServer)),
    LATE_REMOVAL(scene(Scenes::lateRemoval)),
    DISASTER(scene(Scenes::disaster));

    @SuppressWarnings("ImmutableEnumChecker") // these are methods without state
    final Consumer<ReplicatedRun> round;

    ReplicationPlot(Consumer<ReplicatedRun> round) {
        this.round = round;
    }

    private static Consumer<ReplicatedRun> scene(Consumer<Scenes> scene) {
        return run -> scene.accept(run.scenes());
    }

    static ReplicationPlot of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }
}
