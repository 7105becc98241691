package dev.clockwise.server.hot;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The load of one key, estimated from samples. Rates are in commands per second and include near cache hits.
 *
 * @param key the key
 * @param node the id of the node that serves it
 * @param cacheableReads the rate of GET, HGET and HGETALL
 * @param reads the rate of all reads
 * @param writes the rate of writes
 * @param shareOfNodeLoad the key's fraction of its node's load, from 0 to 1
 * @param hotDuration how long the key has been hot, or null if it is not hot
 */
public record KeyLoad(
        SampledKey key,
        String node,
        double cacheableReads,
        double reads,
        double writes,
        double shareOfNodeLoad,
        @Nullable Duration hotDuration) {

    /** Highest fraction of writes at which the near cache is recommended. Every write invalidates the cached value. */
    private static final double MAX_WRITE_FRACTION = 0.1;

    /** The recommended mitigation for a key. */
    public enum Remedy {
        /** The key is not hot. */
        NONE,
        /** The key is mostly read with commands that the near cache supports. */
        NEAR_CACHE,
        /**
         * The key is written often or read with uncacheable commands, so the application must split it into several
         * keys.
         */
        SUB_KEYS
    }

    /** Returns the combined rate of reads and writes. */
    public double commandsPerSecond() {
        return reads + writes;
    }

    /** Returns the recommended mitigation. */
    public Remedy remedy() {
        if (hotDuration == null) {
            return Remedy.NONE;
        }
        return key.isComplete() && cacheableReads >= reads / 2 && writes <= MAX_WRITE_FRACTION * commandsPerSecond()
                ? Remedy.NEAR_CACHE
                : Remedy.SUB_KEYS;
    }
}
