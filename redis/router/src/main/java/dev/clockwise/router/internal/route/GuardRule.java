package dev.clockwise.router.internal.route;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.router.internal.fleet.RoutingTable;
import dev.clockwise.wire.internal.reply.RespConversions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Encodes which keys stay together under a placement, as the MessagePack values that {@code rule.lua} reads. */
public final class GuardRule {
    private static final int FALSE = 0xc2;
    private static final int TRUE = 0xc3;
    private static final int STRING_16 = 0xda;
    private static final int ARRAY_16 = 0xdc;

    private GuardRule() {}

    public static byte[] encode(Placement placement) {
        PositionHash hash =
                placement.advanced().hasPositions() ? placement.advanced().keyHash() : PositionHash.NATIVE;
        HashTag tag = hash.tag();
        Sharding sharding = placement.topology().sharding().orElse(null);
        ByteBuf out = Unpooled.buffer();
        if (tag == null) {
            out.writeByte(FALSE).writeByte(FALSE).writeByte(FALSE);
        } else {
            writeTag(out, tag);
        }
        boolean followsTags = tag != null
                && sharding != null
                && sharding.followsTags()
                && !sharding.allPrefixes().isEmpty();
        out.writeByte(followsTags ? TRUE : FALSE);
        writeLongestFirst(out, hash.tagPrefixes().stream().map(RespConversions::toArgument));
        if (sharding == null) {
            out.writeByte(FALSE);
        } else {
            writeLongestFirst(out, sharding.allPrefixes().stream().map(ShardPrefix::bytes));
        }
        return ByteBufUtil.getBytes(out);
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
        writeString(out, RespConversions.toArgument(format.formatted(escape(tag.open()), escape(tag.close()))));
    }

    private static String escape(char delimiter) {
        return (Character.isLetterOrDigit(delimiter) ? "" : "%") + delimiter;
    }

    private static void writeLongestFirst(ByteBuf out, Stream<byte[]> prefixes) {
        List<byte[]> sorted = prefixes.sorted(Comparator.comparingInt(prefix -> -prefix.length))
                .toList();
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
                        encode(table.placement()), encode(table.afterMove().placement()));
    }
}
