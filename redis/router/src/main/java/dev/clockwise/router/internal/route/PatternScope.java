package dev.clockwise.router.internal.route;

import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.hash.HashTag;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The group of keys or channels that a glob pattern addresses: the unsharded ones, or those of one tag prefix.
 *
 * @param key a key that is placed like the group
 * @param isCertain false if the pattern can also match a key that follows its hash tag to another node
 */
@SuppressWarnings("ArrayRecordComponent")
public record PatternScope(byte[] key, boolean isCertain) {

    /** Returns the scope of a pattern, or null if it addresses sharded keys. */
    public static @Nullable PatternScope of(Placement placement, byte[] pattern) {
        String start = literalStart(pattern);
        byte[] startBytes = start.getBytes(StandardCharsets.ISO_8859_1);
        if (placement.advanced().keyHash().tagPrefixLength(startBytes, 0, startBytes.length) > 0) {
            boolean matchesLongerPrefix = placement.advanced().keyHash().tagPrefixes().stream()
                    .anyMatch(prefix -> prefix.length() > start.length() && prefix.startsWith(start));
            return matchesLongerPrefix ? null : new PatternScope(startBytes, true);
        }
        if (placement.topology().sharding().isEmpty()
                || InternalPlacement.of(placement).mayShard(startBytes)) {
            return null;
        }
        boolean isLiteral = start.length() == pattern.length;
        return new PatternScope(Sharding.unshardedKey(), isLiteral || !mayFollowLaterTag(placement, start));
    }

    /** Returns whether a hash tag that opens after this start of a key can shard the key. */
    public static boolean mayFollowLaterTag(Placement placement, String start) {
        HashTag tag = placement.advanced().keyHash().tag();
        return tag != null
                && start.indexOf(tag.open()) < 0
                && placement.advanced().keyHash().tagPrefixes().stream().noneMatch(start::startsWith)
                && placement
                        .topology()
                        .sharding()
                        .filter(sharding -> sharding.followsTags()
                                && !sharding.allPrefixes().isEmpty())
                        .isPresent();
    }

    /** Returns the scope of a SCAN or KEYS, or null if it addresses sharded keys. */
    public static @Nullable PatternScope of(Placement placement, CommandSpec spec, Request request) {
        int pattern = spec.id() == CommandId.KEYS ? 1 : 0;
        for (int i = 2; i + 1 < request.argumentCount(); i += 2) {
            pattern = request.argumentEquals(i, "match") ? i + 1 : pattern;
        }
        return pattern == 0 ? null : of(placement, ByteBufUtil.getBytes(request.argument(pattern)));
    }

    /** Returns the scope of a PSUBSCRIBE pattern, or null if it addresses sharded channels or keyspace notifications. */
    public static @Nullable PatternScope ofChannels(Placement placement, byte[] pattern) {
        return Notifications.mayStartKeyspaceChannel(literalStart(pattern)) ? null : of(placement, pattern);
    }

    /** Returns the text with which every match of a pattern starts. */
    public static String literalStart(byte[] glob) {
        String pattern = new String(glob, StandardCharsets.ISO_8859_1);
        StringBuilder start = new StringBuilder();
        for (int i = 0; i < pattern.length() && "*?[".indexOf(pattern.charAt(i)) < 0; i++) {
            i += pattern.charAt(i) == '\\' && i + 1 < pattern.length() ? 1 : 0;
            start.append(pattern.charAt(i));
        }
        return start.toString();
    }
}
