package dev.clockwise;

import dev.clockwise.hash.KeyPrefixes;
import dev.clockwise.hash.PositionHash;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Limits sharding to the keys with certain prefixes. All other keys are <em>unsharded</em>: they stay together on one
 * node, even if they have a hash tag. Keys with a {@linkplain PositionHash#withTagPrefixes tag prefix} are always placed
 * by that prefix. Immutable and thread-safe.
 *
 * <pre>{@code
 * Placement placement = Placement.of(topology.withSharding(Sharding.of(List.of("sess:"), "redis-1")));
 * }</pre>
 */
public final class Sharding {

    private final KeyPrefixes prefixes;
    private final String unshardedNode;

    private Sharding(KeyPrefixes prefixes, String unshardedNode) {
        this.prefixes = prefixes;
        this.unshardedNode = unshardedNode;
    }

    /**
     * Shards the keys that start with one of the prefixes. An empty collection shards nothing.
     *
     * @param unshardedNode the id of the node for all other keys. If a topology has no such active node, the next
     *     active node in id order owns them; a topology document rejects this case
     * @throws IllegalArgumentException if there are more than 64 prefixes, or one is not 1 to 128 printable ASCII
     *     characters without whitespace, or ends with {@code *}
     */
    public static Sharding of(Collection<String> prefixes, String unshardedNode) {
        prefixes.stream().filter(prefix -> prefix.endsWith("*")).findAny().ifPresent(prefix -> {
            throw new IllegalArgumentException(
                    "a shard prefix is literal text, not a pattern (was " + Node.quoted(prefix) + "): remove the *");
        });
        return new Sharding(KeyPrefixes.of("shard", prefixes, "sess:"), unshardedNode);
    }

    /** Returns a key that is always unsharded, and so can represent all unsharded keys: the empty key. */
    public static byte[] unshardedKey() {
        return new byte[0];
    }

    /** Returns the shard prefixes, sorted. */
    public List<String> prefixes() {
        return prefixes.texts();
    }

    /** Returns the id of the node that owns the unsharded keys. */
    public String unshardedNode() {
        return unshardedNode;
    }

    /** Returns whether the key in the given byte range starts with a shard prefix. */
    public boolean matches(byte[] bytes, int offset, int length) {
        return prefixes.match(bytes, offset, length) > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Sharding sharding
                && prefixes().equals(sharding.prefixes())
                && unshardedNode.equals(sharding.unshardedNode);
    }

    @Override
    public int hashCode() {
        return Objects.hash(prefixes(), unshardedNode);
    }

    @Override
    public String toString() {
        return "shardPrefixes " + prefixes() + ", unshardedNode " + unshardedNode;
    }
}
