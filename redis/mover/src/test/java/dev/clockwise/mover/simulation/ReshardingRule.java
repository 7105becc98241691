package dev.clockwise.mover.simulation;

/**
 * The resharding rules that {@link ReshardingRuleDisabler} can disable, each with the scenario most likely to fail
 * without it. The names match the model checker's, and the numbers refer to {@code specs/design/resharding.md}.
 *
 * <p>S stands for source and T for target. To <i>seal</i> a server is to raise its fence and then kill its outdated
 * connections.
 */
enum ReshardingRule {
    /** A new connection is not used if the server's fence is above its topology version (C1). */
    OBEY_FENCE(ReshardingScenario.STALE_ROUTER),
    /** A new connection sets its client name before it reads the fence (C1). */
    NAME_FIRST(ReshardingScenario.HANDSHAKE_DURING_FENCING),
    /** If the fence is missing, a new connection checks its version against the store (C2). */
    ABSENT_FENCE(ReshardingScenario.LOST_FENCE),
    /** A fence from before a server restart is treated as missing (C2). */
    RUN_ID(ReshardingScenario.LOST_FENCE),
    /** A write that may have been sent is never retried (C3). */
    NO_RESEND(ReshardingScenario.LOST_REPLY),
    /** During the hold, routers queue commands for moving keys (R1). */
    HOLD(ReshardingScenario.NO_FAULTS),
    /** Routers cancel a hold that has passed its deadline. */
    ABANDON(ReshardingScenario.MOVER_CRASH),
    /** A mover connects only under a version that it published itself (M1). */
    OWN_VERSION(ReshardingScenario.SUPERSEDED_MOVER),
    /** The targets are sealed before the copy starts (M2). */
    SEAL_T_FIRST(ReshardingScenario.DELAYED_COPY),
    /** Sealing a target raises its fence (M2). */
    FENCE_T(ReshardingScenario.SUPERSEDED_MOVER),
    /** Sealing a target kills the connections of other movers (M2). */
    KILL_T(ReshardingScenario.DELAYED_COPY),
    /** Sealing a target kills the mover's own abandoned connections (M4). */
    OWN_LOST(ReshardingScenario.DELAYED_COPY),
    /** Values that the targets already have for the moving keys are deleted (M3). */
    CLEAN_T(ReshardingScenario.MOVER_CRASH),
    /** Keys that change during the copy are copied again (M4). */
    TRACK(ReshardingScenario.NO_FAULTS),
    /** A key is removed from the dirty set before it is read, not after (M4). */
    STRIKE_FIRST(ReshardingScenario.DELAYED_INVALIDATIONS),
    /** A copy keeps the key's expiry time (M4). */
    ABSTTL(ReshardingScenario.NO_FAULTS),
    /** The copy restarts if a target is flushed (M4). */
    FLUSH_T(ReshardingScenario.PARTIAL_FLUSH),
    /** The copy restarts if a tracking connection is lost (M4). */
    RETRACK(ReshardingScenario.LOST_TRACKING),
    /** Sealing during the hold raises the fences (M6). */
    FENCE_S(ReshardingScenario.STALE_ROUTER),
    /** Sealing during the hold kills the connections of outdated routers (M6). */
    KILL_S(ReshardingScenario.STALE_ROUTER),
    /** The connections to kill are listed after the fence is raised (M2, M6). */
    LIST_AFTER(ReshardingScenario.HANDSHAKE_DURING_FENCING),
    /** Sealing during the hold covers the targets as well as the sources (M6). */
    SEAL_BOTH(ReshardingScenario.PARTIAL_FLUSH),
    /** A PING on each tracking connection completes the dirty set before the last copy (M7). */
    PING(ReshardingScenario.DELAYED_INVALIDATIONS),
    /** The cutover is a compare-and-set (M8). */
    CAS(ReshardingScenario.CANCEL),
    /** The mover writes nothing to a target after proposing the cutover (M8). */
    SWITCH_LAST(ReshardingScenario.PUBLISH_TIMEOUT),
    /** Leftover keys are deleted only while the document's state is {@code plain} (M9). */
    CLEAN_PLAIN(ReshardingScenario.CANCEL);

    final ReshardingScenario scenario;

    ReshardingRule(ReshardingScenario scenario) {
        this.scenario = scenario;
    }
}
