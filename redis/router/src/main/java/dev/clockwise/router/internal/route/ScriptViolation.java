package dev.clockwise.router.internal.route;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.internal.placement.InternalPlacement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A call inside a script that the {@link GuardRule} has objected to.
 *
 * @param key a key or channel, or the text with which all matches of a pattern start
 * @param isPattern whether the call has a pattern, or uses the whole database
 * @param declaredKey the script's first key, or {@link Sharding#unshardedKey} if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared, so the array components are safe
public record ScriptViolation(String command, byte[] key, boolean isPattern, byte[] declaredKey) {

    /** Returns whether the call can match any key, such as DBSIZE or a pattern that starts with a wildcard. */
    boolean usesWholeDatabase() {
        return isPattern && key.length == 0;
    }

    /** Returns false for a key that is only reported because it has other shard prefixes than the declared key. */
    public boolean crossesNodes(Placement placement) {
        return isPattern || RequestKeys.findSeparateKey(placement, List.of(declaredKey, key)) != null;
    }

    /** Returns the shard prefixes without which the call would be allowed; none if that would not suffice. */
    public List<ShardPrefix> prefixesToUnshard(Placement placement) {
        Sharding sharding = placement.topology().sharding().orElse(null);
        if (sharding == null
                || placement.advanced().keyHash().tagPrefixes().stream().anyMatch(this::mayUse)) {
            return List.of();
        }
        InternalPlacement internal = InternalPlacement.of(placement);
        List<ShardPrefix> ofKey = !isPattern
                ? internal.shardPrefixesOf(key)
                : sharding.followsTags() ? sharding.allPrefixes() : internal.shardPrefixesUnder(key);
        return Stream.concat(internal.shardPrefixesOf(declaredKey).stream(), ofKey.stream())
                .distinct()
                .sorted()
                .toList();
    }

    private boolean mayUse(String tagPrefix) {
        ShardPrefix prefix = ShardPrefix.of(tagPrefix.getBytes(StandardCharsets.US_ASCII));
        return prefix.isPrefixOf(declaredKey) || (isPattern ? prefix.overlaps(key) : prefix.isPrefixOf(key));
    }
}
