package dev.clockwise.mover.simulation;

import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The fault scenario of a {@link ReplicationSimulation}, selected by its seed. Each constant refers to the method that
 * runs one round of it. The order matters: scenarios after {@link #ZONE_FAILURE} sometimes run with zones.
 */
enum ReplicationScenario {
    NO_FAULTS(ReplicationSimulation::moveWithoutFaults),
    DEAD_NODE(ReplicationSimulation::moveAwayFromDeadNode),
    RANDOM_FAULTS(roundOf(WriteScenarios::new, WriteScenarios::randomFaults)),
    MOVE_WITH_RANDOM_FAULTS(roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::moveWithRandomFaults)),
    MOVE_WITH_NODE_DOWN(roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::moveWithNodeDown)),
    CRASH(roundOf(ResyncScenarios::new, ResyncScenarios::crash)),
    UNREACHABLE_NODE(roundOf(ResyncScenarios::new, ResyncScenarios::unreachableNode)),
    TWO_NODE_FAILURES(roundOf(ResyncScenarios::new, ResyncScenarios::twoNodeFailures)),
    REORDERED_PUTS(roundOf(WriteScenarios::new, WriteScenarios::reorderedPuts)),
    UNREPLICATED_DELETE(roundOf(WriteScenarios::new, WriteScenarios::unreplicatedDelete)),
    STALE_ROUTER_START(roundOf(WriteScenarios::new, WriteScenarios::staleRouterStart)),
    MISSED_FAILOVER(roundOf(WriteScenarios::new, WriteScenarios::missedFailover)),
    MISSED_REJOIN(roundOf(WriteScenarios::new, WriteScenarios::missedRejoin)),
    SUSPENDED_ROUTER(roundOf(WriteScenarios::new, WriteScenarios::suspendedRouter)),
    FAILURE_DURING_REJOIN(roundOf(ResyncScenarios::new, ResyncScenarios::failureDuringRejoin)),
    RESYNC_ROUTER_CRASH(roundOf(ResyncScenarios::new, ResyncScenarios::resyncRouterCrash)),
    LOST_REPLY(roundOf(WriteScenarios::new, WriteScenarios::lostReply)),
    RESYNC_SOURCE_CRASH(roundOf(ResyncScenarios::new, ResyncScenarios::resyncSourceCrash)),
    FAILOVER_WHILE_DISABLING_REPLICATION(
            roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::failoverWhileDisablingReplication)),
    MISSED_SERVER_REPLACEMENT(roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::missedServerReplacement)),
    DELAYED_CLEANUP(roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::delayedCleanup)),
    DELAYED_PUT(roundOf(WriteScenarios::new, WriteScenarios::delayedPut)),
    LONG_SUSPENSION(roundOf(ReplicatedMoveScenarios::new, ReplicatedMoveScenarios::longSuspension)),
    ALL_HOLDERS_CRASH(roundOf(ResyncScenarios::new, ResyncScenarios::allHoldersCrash)),
    ZONE_FAILURE(ReplicationSimulation::runZoneFailure),
    ALL_HOLDERS_DOWN(roundOf(AvailabilityScenarios::new, AvailabilityScenarios::allHoldersDown)),
    ALL_HOLDERS_OF_A_CACHE_DOWN(roundOf(AvailabilityScenarios::new, AvailabilityScenarios::allHoldersDown)),
    EVICTION(roundOf(AvailabilityScenarios::new, AvailabilityScenarios::eviction)),
    ISOLATED_ROUTER(simulation -> simulation.runPartition(PartitionScenarios::isolatedRouter)),
    STORE_OUTAGE(simulation -> simulation.runPartition(PartitionScenarios::storeOutage)),
    TWO_CUT_LINKS(simulation -> simulation.runPartition(PartitionScenarios::twoCutLinks)),
    HEALED_PARTITION(simulation -> simulation.runPartition(PartitionScenarios::healedPartition)),
    MAJORITY_GOES_SILENT(simulation -> simulation.runPartition(PartitionScenarios::majorityGoesSilent));

    @SuppressWarnings("ImmutableEnumChecker") // the functions are stateless
    final Consumer<ReplicationSimulation> round;

    ReplicationScenario(Consumer<ReplicationSimulation> round) {
        this.round = round;
    }

    private static <S> Consumer<ReplicationSimulation> roundOf(
            BiFunction<Deployment, ReplicationFaultInjector, S> factory, Consumer<S> method) {
        return simulation -> method.accept(simulation.newScenarios(factory));
    }

    static ReplicationScenario forSeed(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }
}
