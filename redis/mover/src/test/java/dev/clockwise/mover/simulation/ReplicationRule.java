package dev.clockwise.mover.simulation;

/**
 * The rules of replication that can be taken away from outside, by their names in the model checker. That lacks HINT_COUNT
 * and EXPIRY. Each has the plot in which it is needed most.
 */
enum ReplicationRule {
    /** A server that has restarted or was flushed counts as down. */
    INCARNATION(ReplicationPlot.CRASH),
    /** A router raises the primary's version before its first command. */
    ENTER(ReplicationPlot.DEPOSED_PRIMARY),
    /** A take under a lower version is refused. */
    PRIMARY_VERSION(ReplicationPlot.MISSED_RETURN),
    /** So is a put. */
    REPLICA_VERSION(ReplicationPlot.DEPOSED_PRIMARY),
    /** A put does not overwrite a later one. */
    GUARD(ReplicationPlot.OVERTAKEN_PUT),
    /** A replica that has dropped its guards refuses old numbers. */
    FLOOR(ReplicationPlot.OVERTAKEN_PUT),
    /** A write is answered when all replicas have it. */
    ALL(ReplicationPlot.CRASH),
    /** A write that may have left is never sent again. */
    NO_RESEND(ReplicationPlot.LOST_REPLY),
    /** A key is taken again only if its primary was the same in all versions between. */
    SAME_PRIMARY(ReplicationPlot.SLEEPING_ROUTER),
    /** A quorum read copies its key. */
    WRITE_BACK(ReplicationPlot.DEPOSED_PRIMARY),
    /** A take notes the keys that an absent holder misses. */
    HINT(ReplicationPlot.ABSENCE),
    /** Hints count only while that holder keeps its incarnation. */
    HINT_INCARNATION(ReplicationPlot.CRASH),
    /** And while no other node fails. */
    HINT_ALONE(ReplicationPlot.TWO_OUTAGES),
    /** And while the primaries have lost none. */
    HINT_COUNT(ReplicationPlot.ABSENCE),
    /** A joining node is no primary. */
    JOINER(ReplicationPlot.ABSENCE),
    /** A refill first raises the version at all primaries. */
    ENTER_PRIMARY(ReplicationPlot.MISSED_RETURN),
    /** And at the joining node. */
    ENTER_JOINER(ReplicationPlot.LATE_PUT),
    /** A full refill scans the joining node too. */
    SCAN_BOTH(ReplicationPlot.CRASH),
    /** The end of a refill is published by compare-and-set. */
    REFILL_CAS(ReplicationPlot.RELAPSE),
    /** So is the end of a promotion. */
    PROMOTING_CAS(ReplicationPlot.RELAPSE),
    /** A copy keeps the time that its key has left. */
    EXPIRY(ReplicationPlot.CALM);

    final ReplicationPlot plot;

    ReplicationRule(ReplicationPlot plot) {
        this.plot = plot;
    }
}
