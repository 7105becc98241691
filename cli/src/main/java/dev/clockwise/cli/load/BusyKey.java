package dev.clockwise.cli.load;

import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One of the busiest keys, in one router or in several. Rates are commands a second.
 *
 * @param name its bytes, or their start; null where names are hidden
 * @param length that of the whole name; 0 where names are hidden
 * @param hotSince null unless a router finds it hot
 * @param cached whether a near cache answers it
 */
@SuppressWarnings("ArrayRecordComponent")
public record BusyKey(
        byte @Nullable [] name,
        long length,
        String digest,
        String node,
        double reads,
        double writes,
        double partOfNode,
        @Nullable Instant hotSince,
        String remedy,
        boolean cached) {

    public static final String NEAR_CACHE = "near-cache";
    public static final String SUB_KEYS = "sub-keys";

    public double commands() {
        return reads + writes;
    }

    /** Its name or its digest, escaped for people. */
    public String shown() {
        return name == null ? "#" + digest : Wording.key(name, 0, name.length) + (length > name.length ? "…" : "");
    }
}
