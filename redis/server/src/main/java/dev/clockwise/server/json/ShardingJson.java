package dev.clockwise.server.json;

import dev.clockwise.ShardPrefix;
import dev.clockwise.Topology;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which keys of a topology are sharded, and which node has the others. */
public record ShardingJson(
        List<String> shardPrefixes, List<String> shardPrefixesHex, boolean followTags, String unshardedNode) {

    /** Returns null if the topology shards all keys. */
    public static @Nullable ShardingJson of(Topology topology) {
        return topology.sharding()
                .map(sharding -> new ShardingJson(
                        textPrefixes(sharding.allPrefixes()),
                        binaryPrefixes(sharding.allPrefixes()),
                        sharding.followsTags(),
                        sharding.unshardedNode()))
                .orElse(null);
    }

    /** Reverses {@link #textPrefixes} and {@link #binaryPrefixes}. */
    public static Stream<ShardPrefix> parsePrefixes(List<String> text, List<String> binary) {
        return Stream.concat(text.stream().map(ShardPrefix::of), binary.stream().map(ShardPrefix::parseHex));
    }

    /** Returns the prefixes that are text. */
    public static List<String> textPrefixes(Collection<ShardPrefix> prefixes) {
        return prefixes.stream().flatMap(prefix -> prefix.text().stream()).toList();
    }

    /** Returns the prefixes that are not text, in hexadecimal. */
    public static List<String> binaryPrefixes(Collection<ShardPrefix> prefixes) {
        return prefixes.stream()
                .filter(prefix -> prefix.text().isEmpty())
                .map(ShardPrefix::hex)
                .toList();
    }
}
