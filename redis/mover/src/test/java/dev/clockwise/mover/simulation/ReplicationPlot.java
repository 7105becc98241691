package dev.clockwise.mover.simulation;

import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The main trouble of a seed of {@link ReplicatedRun}. */
enum ReplicationPlot {
    CALM(ReplicatedRun::moveInPeace),
    DEAD_NODE(ReplicatedRun::moveWithoutDeadNode),
    STORM(scene(WriteScenes::new, WriteScenes::storm)),
    MOVE_IN_A_STORM(scene(MoveScenes::new, MoveScenes::moveInAStorm)),
    MOVE_IN_AN_OUTAGE(scene(MoveScenes::new, MoveScenes::moveInAnOutage)),
    CRASH(scene(RefillScenes::new, RefillScenes::crash)),
    ABSENCE(scene(RefillScenes::new, RefillScenes::absence)),
    TWO_OUTAGES(scene(RefillScenes::new, RefillScenes::twoOutages)),
    OVERTAKEN_PUT(scene(WriteScenes::new, WriteScenes::overtakenPut)),
    UNCONFIRMED_DELETE(scene(WriteScenes::new, WriteScenes::unconfirmedDelete)),
    OLD_ROUTER(scene(WriteScenes::new, WriteScenes::oldRouter)),
    DEPOSED_PRIMARY(scene(WriteScenes::new, WriteScenes::deposedPrimary)),
    MISSED_RETURN(scene(WriteScenes::new, WriteScenes::missedReturn)),
    SLEEPING_ROUTER(scene(WriteScenes::new, WriteScenes::sleepingRouter)),
    RELAPSE(scene(RefillScenes::new, RefillScenes::relapse)),
    DEAD_REFILLER(scene(RefillScenes::new, RefillScenes::deadRefiller)),
    LOST_REPLY(scene(WriteScenes::new, WriteScenes::lostReply)),
    LOST_SOURCE(scene(RefillScenes::new, RefillScenes::lostSource)),
    FAILOVER_IN_THE_LAST_HOLD(scene(MoveScenes::new, MoveScenes::failoverInTheLastHold)),
    UNKNOWN_SERVER(scene(MoveScenes::new, MoveScenes::unknownServer)),
    LATE_REMOVAL(scene(MoveScenes::new, MoveScenes::lateRemoval)),
    LATE_PUT(scene(WriteScenes::new, WriteScenes::latePut)),
    LONG_SLEEP(scene(MoveScenes::new, MoveScenes::longSleep)),
    DISASTER(scene(RefillScenes::new, RefillScenes::disaster)),
    LOST_ZONE(ReplicatedRun::loseZone),
    ALL_HOLDERS_DOWN(scene(AvailabilityScenes::new, AvailabilityScenes::allHoldersDown)),
    ALL_HOLDERS_OF_A_CACHE_DOWN(scene(AvailabilityScenes::new, AvailabilityScenes::allHoldersDown)),
    EVICTION(scene(AvailabilityScenes::new, AvailabilityScenes::eviction)),
    ISOLATED_ROUTER(run -> run.partition(PartitionScenes::isolatedRouter)),
    STORE_OUTAGE(run -> run.partition(PartitionScenes::storeOutage)),
    TWO_CUT_LINKS(run -> run.partition(PartitionScenes::twoCutLinks)),
    HEALED_PARTITION(run -> run.partition(PartitionScenes::healedPartition)),
    MAJORITY_GOES_SILENT(run -> run.partition(PartitionScenes::majorityGoesSilent));

    @SuppressWarnings("ImmutableEnumChecker") // these are methods without state
    final Consumer<ReplicatedRun> round;

    ReplicationPlot(Consumer<ReplicatedRun> round) {
        this.round = round;
    }

    private static <S> Consumer<ReplicatedRun> scene(BiFunction<Cast, Outages, S> scenes, Consumer<S> scene) {
        return run -> scene.accept(run.scenes(scenes));
    }

    static ReplicationPlot of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }
}
