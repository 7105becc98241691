package dev.clockwise.router.internal.route;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.RespConversions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Encodes which keys stay together under a placement, for the Lua code that guards a script. Two bytes describe the keys that
 * need no check, for {@code wrapper.lua}. MessagePack values follow, for {@code rule.lua}. Thread-safe.
 */
public final class GuardRule {
    private static final int FALSE = 0xc2;
    private static final int TRUE = 0xc3;
    private static final int STRING_16 = 0xda;
    private static final int ARRAY_16 = 0xdc;

    private static final int MAX_TRUSTED_BYTES = 254;

    private final InternalPlacement placement;
    private final PositionHash hash;
    private final boolean followsTags;
    private final List<byte[]> allPrefixes = new ArrayList<>();
    private final byte[] encoded;

    public GuardRule(Placement placement) {
        this.placement = InternalPlacement.of(placement);
        hash = placement.advanced().hasPositions() ? placement.advanced().keyHash() : PositionHash.NATIVE;
        HashTag tag = hash.tag();
        Sharding sharding = placement.topology().sharding().orElse(null);
        followsTags = tag != null
                && sharding != null
                && sharding.followsTags()
                && !sharding.allPrefixes().isEmpty();
        ByteBuf out = Unpooled.buffer().writeZero(2);
        if (tag == null) {
            out.writeByte(FALSE).writeByte(FALSE).writeByte(FALSE);
        } else {
            writeTag(out, tag);
        }
        out.writeByte(followsTags ? TRUE : FALSE);
        writeLongestFirst(out, hash.tagPrefixes().stream().map(RespConversions::toArgument));
        if (sharding == null) {
            out.writeByte(FALSE);
        } else {
            writeLongestFirst(out, sharding.allPrefixes().stream().map(ShardPrefix::bytes));
        }
        encoded = ByteBufUtil.getBytes(out);
    }

    /** Returns the rule without a trusted start, so that every undeclared key is checked. It must not be modified. */
    public byte[] encode() {
        return encoded;
    }

    /**
     * Returns the rule for a script with this first key. It says how many bytes another key must share with that one to be in
     * its group, plus one, and which character it must not contain. Most calls then need only one comparison.
     */
    public byte[] encode(byte[] firstKey) {
        int length = 0;
        for (byte[] prefix : allPrefixes) { // both keys must match the same prefixes
            int mismatch = Arrays.mismatch(prefix, firstKey);
            length = Math.max(length, mismatch < 0 ? prefix.length : Math.min(prefix.length, mismatch + 1));
        }
        HashTag tag = hash.tag();
        int tagStart = tag == null ? 0 : tag.start(firstKey, 0, firstKey.length);
        char forbidden = 0;
        if (hash.tagPrefixLength(firstKey, 0, firstKey.length) == 0) {
            boolean isSharded = placement.isSharded(firstKey, 0, firstKey.length);
            if (tag != null && tagStart > 0 && (isSharded || followsTags)) {
                length = Math.max(length, tag.end(firstKey, 0, firstKey.length, tagStart) + 1);
            } else if (isSharded) {
                return encoded;
            } else if (tag != null && followsTags) {
                forbidden = tag.open();
            }
        }
        if (length > Math.min(firstKey.length, MAX_TRUSTED_BYTES)) {
            return encoded;
        }
        byte[] rule = encoded.clone();
        rule[0] = (byte) (length + 1);
        rule[1] = (byte) forbidden;
        return rule;
    }

    /** Writes the Lua patterns for a tag and for one that follows an empty tag, and whether a tag ends with its line. */
    private static void writeTag(ByteBuf out, HashTag tag) {
        boolean reachesOn = tag.empty() == HashTag.Empty.REACHES_ON;
        writePattern(out, reachesOn ? "%1$s([^\r\n][^%2$s\r\n]*)%2$s" : "^[^%1$s]*%1$s([^%2$s]+)%2$s", tag);
        if (tag.empty() == HashTag.Empty.SKIPPED) {
            writePattern(out, "^[^%1$s]*%1$s%2$s([^%2$s]*)%2$s", tag);
        } else {
            out.writeByte(FALSE);
        }
        out.writeByte(reachesOn ? TRUE : FALSE);
    }

    private static void writePattern(ByteBuf out, String format, HashTag tag) {
        writeString(
                out,
                RespConversions.toArgument(
                        String.format(Locale.ROOT, format, escape(tag.open()), escape(tag.close()))));
    }

    private static String escape(char delimiter) {
        return (Character.isLetterOrDigit(delimiter) ? "" : "%") + delimiter;
    }

    private void writeLongestFirst(ByteBuf out, Stream<byte[]> prefixes) {
        List<byte[]> sorted = prefixes.sorted(Comparator.comparingInt(prefix -> -prefix.length))
                .toList();
        allPrefixes.addAll(sorted);
        out.writeByte(ARRAY_16).writeShort(sorted.size());
        sorted.forEach(prefix -> writeString(out, prefix));
    }

    private static void writeString(ByteBuf out, byte[] bytes) {
        out.writeByte(STRING_16).writeShort(bytes.length).writeBytes(bytes);
    }

    /** Returns whether a table's move may take away keys that a script is allowed to use while its declared keys stay. */
    static boolean mayChangeInMove(RoutingTable table) {
        return table.active().size() == 1
                || !Arrays.equals(
                        new GuardRule(table.placement()).encoded,
                        new GuardRule(table.afterMove().placement()).encoded);
    }
}
