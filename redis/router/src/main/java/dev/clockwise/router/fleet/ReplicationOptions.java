package dev.clockwise.router.fleet;

/**
 * What a router promises under a replicated topology. Without replication these have no effect.
 *
 * @param acknowledge when a write is answered
 * @param minInSync the write quorum: a write is refused unless so many copies of its key are in sync. 0 stands for one less
 *     than the replicas. A number above the replicas stands for all
 * @param reads how keys are read
 * @param largestKey a key of more bytes may not grow, because each write copies all of it
 * @param lostKeys what becomes of keys that have lost every in-sync copy
 */
public record ReplicationOptions(
        Acknowledge acknowledge, int minInSync, Reads reads, int largestKey, LostKeys lostKeys) {

    /** Writes wait for all in-sync replicas, reads go to the primary, and a key may have 1 MiB. */
    public static final ReplicationOptions DEFAULT = new ReplicationOptions(Acknowledge.ALL, 0, Reads.PRIMARY, 1 << 20);

    /** When a write is answered. */
    public enum Acknowledge {
        /** When all in-sync replicas have it. */
        ALL,
        /** When the primary has it. A failover may lose the last writes. */
        PRIMARY
    }

    /** How keys are read. */
    public enum Reads {
        /** At the primary, or at the next in-sync replica while that is down. */
        PRIMARY,
        /** At the primary, and answered when all in-sync replicas have the value. That costs as much as a write. */
        QUORUM
    }

    /** What becomes of keys that have lost every in-sync copy. */
    public enum LostKeys {
        /** Their commands fail until a last holder returns with its data, or an operator runs {@code clockwise recover}. */
        FAIL,
        /** They are deleted as soon as one of their nodes answers, and are then served again. This suits caches. */
        MISS
    }

    /** Creates options under which lost keys fail. */
    public ReplicationOptions(Acknowledge acknowledge, int minInSync, Reads reads, int largestKey) {
        this(acknowledge, minInSync, reads, largestKey, LostKeys.FAIL);
    }

    /** Returns these options with another treatment of lost keys. */
    public ReplicationOptions withLostKeys(LostKeys other) {
        return new ReplicationOptions(acknowledge, minInSync, reads, largestKey, other);
    }

    /** Checks the limits. */
    public ReplicationOptions {
        if (minInSync < 0 || largestKey < 1) {
            throw new IllegalArgumentException(
                    "replication needs a write quorum of 0 or more and a largest key of 1 byte or more (was "
                            + minInSync + " and " + largestKey + "): raise them");
        }
    }

    /** The write quorum of a key that is stored on so many nodes. */
    public int quorum(int copies) {
        return minInSync == 0 ? Math.max(1, copies - 1) : Math.min(minInSync, copies);
    }
}
