package dev.clockwise.router.hot;

import java.time.Duration;

/**
 * How a router caches hot keys.
 *
 * @param lease no answer is older than this
 * @param bytes the most memory for cached replies
 */
public record NearCacheOptions(Duration lease, long bytes) {

    /** The shortest lease. A round trip to a node must fit into half of it. */
    public static final Duration SHORTEST_LEASE = Duration.ofMillis(10);

    /** A lease of 100 ms, and 16 MiB. */
    public static final NearCacheOptions DEFAULT = new NearCacheOptions(Duration.ofMillis(100), 16 << 20);

    /** Checks the limits. */
    public NearCacheOptions {
        if (lease.compareTo(SHORTEST_LEASE) < 0 || bytes < 1) {
            throw new IllegalArgumentException("a near cache needs a lease of at least " + SHORTEST_LEASE.toMillis()
                    + " ms and some memory (was " + lease.toMillis() + " ms and " + bytes + " bytes): raise them");
        }
    }
}
