package dev.clockwise.mover.simulation;

/**
 * The replication rules that {@link ReplicationRuleDisabler} can disable, each with the scenario most likely to fail
 * without it. The names match the model checker's, which lacks HINT_COUNT and EXPIRY.
 *
 * <p>A <i>take</i> reads written keys from the primary, and a <i>put</i> writes them to a replica. The rule numbers
 * refer to {@code specs/design/replication.md}.
 */
enum ReplicationRule {
    /** A server that has restarted or been flushed is treated as down (K1). */
    INCARNATION(ReplicationScenario.CRASH),
    /** A router raises the primary's topology version before its first write under that version (K2). */
    ENTER(ReplicationScenario.MISSED_FAILOVER),
    /** A primary rejects a take with an outdated topology version (K2, K3). */
    PRIMARY_VERSION(ReplicationScenario.MISSED_REJOIN),
    /** A replica rejects a put with an outdated topology version (K2, K4). */
    REPLICA_VERSION(ReplicationScenario.MISSED_FAILOVER),
    /** A put never overwrites one with a higher sequence number (K4). */
    GUARD(ReplicationScenario.REORDERED_PUTS),
    /** A replica that has dropped its per-key guards rejects old sequence numbers (K5). */
    FLOOR(ReplicationScenario.REORDERED_PUTS),
    /** A write is acknowledged only once all replicas have it (K6). */
    ALL(ReplicationScenario.CRASH),
    /** A write that may have been sent is never retried (K7). */
    NO_RESEND(ReplicationScenario.LOST_REPLY),
    /** A take is retried only if the key has had the same primary in every version since the write (K7). */
    SAME_PRIMARY(ReplicationScenario.SUSPENDED_ROUTER),
    /** A quorum read replicates the value that it returns (K8). */
    WRITE_BACK(ReplicationScenario.MISSED_FAILOVER),
    /** A take records a hint for each key that an out-of-sync replica misses (K10). */
    HINT(ReplicationScenario.UNREACHABLE_NODE),
    /** Hints are valid only while the out-of-sync replica keeps its incarnation (K10). */
    HINT_INCARNATION(ReplicationScenario.CRASH),
    /** Hints are valid only while no other node fails (K10). */
    HINT_ALONE(ReplicationScenario.TWO_NODE_FAILURES),
    /** Hints are valid only if the primaries have lost none of them. */
    HINT_COUNT(ReplicationScenario.UNREACHABLE_NODE),
    /** A joining node does not act as a primary (K11). */
    JOINER(ReplicationScenario.UNREACHABLE_NODE),
    /** A resync first raises the topology version on all primaries (K12). */
    ENTER_PRIMARY(ReplicationScenario.MISSED_REJOIN),
    /** A resync first raises the topology version on the joining node (K12). */
    ENTER_JOINER(ReplicationScenario.DELAYED_PUT),
    /** A full resync also scans the joining node, to find keys that were deleted in its absence (K12). */
    SCAN_BOTH(ReplicationScenario.CRASH),
    /** The change from joining to promoting is a compare-and-set on the version of the resync (K13). */
    REFILL_CAS(ReplicationScenario.FAILURE_DURING_REJOIN),
    /** The change from promoting to in sync is a compare-and-set (K13). */
    PROMOTING_CAS(ReplicationScenario.FAILURE_DURING_REJOIN),
    /** A copy keeps the key's remaining TTL. */
    EXPIRY(ReplicationScenario.NO_FAULTS);

    final ReplicationScenario scenario;

    ReplicationRule(ReplicationScenario scenario) {
        this.scenario = scenario;
    }
}
