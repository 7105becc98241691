package dev.clockwise.cli.assess.prefix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.mover.traffic.KeyNames;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The verdict on the keys with a prefix, except those that have a longer prefix in another row.
 *
 * @param prefix the prefix, with one character per byte; empty for all other keys
 * @param batches whether the keys appear in plain batches
 * @param splitWrites whether MSET writes several of the keys at once
 */
public record PrefixRow(
        String prefix,
        List<Integer> databases,
        double bytes,
        double commands,
        boolean sharded,
        boolean batches,
        boolean splitWrites,
        String reason,
        String example) {
    static final String OVER_LIMIT = "over " + Sharding.MAX_PREFIXES + " prefixes";

    static final Comparator<PrefixRow> LARGEST_FIRST = Comparator.comparingDouble(PrefixRow::bytes)
            .thenComparingDouble(PrefixRow::commands)
            .reversed();

    /** Returns a row whose reason is that of the obstacle, if the keys have one. */
    static PrefixRow of(String prefix, KeyGroupStats evidence, boolean sharded, String reason) {
        KeyGroupStats.Obstacle obstacle = evidence.obstacle;
        return new PrefixRow(
                prefix,
                evidence.databases.stream().boxed().toList(),
                evidence.bytes,
                evidence.commands,
                sharded,
                evidence.hasBatches,
                evidence.hasSplitWrites,
                obstacle != null ? obstacle.reason() : reason,
                obstacle != null ? obstacle.example() : evidence.example);
    }

    /** Returns the prefix, unless it is empty. */
    public Optional<ShardPrefix> shardPrefix() {
        return prefix.isEmpty() ? Optional.empty() : Optional.of(ShardPrefix.of(prefix.getBytes(ISO_8859_1)));
    }

    /** Returns whether the prefix is safe, but the topology has no room for it. */
    public boolean isOverLimit() {
        return reason.equals(OVER_LIMIT);
    }

    /** Returns whether the prefix matches only Java-serialized strings of one length. */
    public boolean hasSerializedLength() {
        return KeyNames.hasSerializedLength(prefix);
    }
}
