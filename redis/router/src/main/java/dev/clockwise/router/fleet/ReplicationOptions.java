package dev.clockwise.router.fleet;

import org.jspecify.annotations.Nullable;

/**
 * Consistency settings for a replicated topology. They have no effect without replication.
 *
 * @param acknowledge when a write is acknowledged
 * @param minInSync the write quorum: the number of in-sync copies that a key needs for a write to be accepted. 0 means
 *     the replication factor minus one, and a value above the replication factor means all copies.
 * @param reads the read consistency
 * @param largestKey the size in bytes above which a key may not grow, because every write replicates the whole value
 * @param lostKeys how to handle keys that have lost every in-sync copy
 * @param staleReads what an isolated router does with reads that could be stale; null selects {@link StaleReads#ALLOW}
 *     with {@link LostKeys#MISS}, and otherwise {@link StaleReads#REFUSE}
 */
public record ReplicationOptions(
        Acknowledge acknowledge,
        int minInSync,
        Reads reads,
        int largestKey,
        LostKeys lostKeys,
        @Nullable StaleReads staleReads) {

    /** Writes wait for all in-sync replicas, reads go to the primary, and keys are limited to 1 MiB. */
    public static final ReplicationOptions DEFAULT =
            new ReplicationOptions(Acknowledge.ALL, 0, Reads.PRIMARY, 1 << 20, LostKeys.FAIL, null);

    /** When a write is acknowledged to the client. */
    public enum Acknowledge {
        /** After all in-sync replicas have the write. */
        ALL,
        /** After the primary has the write. A failover may lose the most recent writes. */
        PRIMARY
    }

    /** The read consistency. */
    public enum Reads {
        /** Read from the primary, or from the next in-sync replica while the primary is down. */
        PRIMARY,
        /** Read from the primary, and reply once all in-sync replicas have the value. This costs as much as a write. */
        QUORUM
    }

    /** How to handle keys that have lost every in-sync copy. */
    public enum LostKeys {
        /**
         * Commands fail until a node with the latest copy returns with its data, or an operator runs
         * {@code clockwise recover}.
         */
        FAIL,
        /** The keys are deleted as soon as one of their nodes responds, and reads then miss. This suits caches. */
        MISS
    }

    /**
     * What a router does while it can confirm its topology version neither with the store nor with a majority of the
     * nodes. Other routers may then have failed over the nodes that it reaches.
     */
    public enum StaleReads {
        /** Commands fail for the keys that could be stale, so no value is outdated by more than 5 s. */
        REFUSE,

        /** Reads continue, and may return outdated values until the partition heals. */
        ALLOW
    }

    /** Returns a copy with the given handling of lost keys. */
    public ReplicationOptions withLostKeys(LostKeys newLostKeys) {
        return new ReplicationOptions(acknowledge, minInSync, reads, largestKey, newLostKeys, staleReads);
    }

    /** Returns a copy with the given handling of reads that could be stale. */
    public ReplicationOptions withStaleReads(StaleReads newStaleReads) {
        return new ReplicationOptions(acknowledge, minInSync, reads, largestKey, lostKeys, newStaleReads);
    }

    /** Returns whether an isolated router refuses the reads that could be stale. */
    public boolean refusesStaleReads() {
        return staleReads == null ? lostKeys == LostKeys.FAIL : staleReads == StaleReads.REFUSE;
    }

    /** Validates the options. */
    public ReplicationOptions {
        if (minInSync < 0 || largestKey < 1) {
            throw new IllegalArgumentException("minInSync must be at least 0 (was " + minInSync
                    + "), and largestKey must be at least 1 byte (was " + largestKey + ")");
        }
    }

    /** Returns the write quorum for a replication factor. */
    public int quorum(int copies) {
        return minInSync == 0 ? Math.max(1, copies - 1) : Math.min(minInSync, copies);
    }
}
