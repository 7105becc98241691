package dev.clockwise.server.hot;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The load of one key, estimated from samples. Rates are commands a second, and include those that the near cache answers.
 *
 * @param key the key
 * @param node the id of the node that serves it
 * @param cacheable the rate of its GET, HGET and HGETALL
 * @param reads the rate of all its reads
 * @param writes the rate of its writes
 * @param partOfNode its part of that node's load, from 0 to 1
 * @param hotFor how long it has been hot; null if it is not
 */
public record KeyLoad(
        SampledKey key,
        String node,
        double cacheable,
        double reads,
        double writes,
        double partOfNode,
        @Nullable Duration hotFor) {

    /** Each write empties a cache. Beyond this part of writes, that gains little. */
    private static final double MOST_WRITES = 0.1;

    /** What helps against a key. */
    public enum Remedy {
        /** It is not hot. */
        NONE,
        /** It is mostly read, by commands that the near cache answers. */
        NEAR_CACHE,
        /** It is written often, or read in other ways. The application must spread it over sub-keys. */
        SUB_KEYS
    }

    /** The rate of all its commands. */
    public double commands() {
        return reads + writes;
    }

    /** What fits this key. */
    public Remedy remedy() {
        if (hotFor == null) {
            return Remedy.NONE;
        }
        return key.isWhole() && cacheable >= reads / 2 && writes <= MOST_WRITES * commands()
                ? Remedy.NEAR_CACHE
                : Remedy.SUB_KEYS;
    }
}
