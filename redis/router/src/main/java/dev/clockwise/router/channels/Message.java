package dev.clockwise.router.channels;

import dev.clockwise.router.node.RedisProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What a push message of a node says of itself. Immutable.
 *
 * @param word what it is, such as {@code message} or {@code subscribe}
 * @param name the channel or the pattern that it is about, a character for each byte; empty if none
 */
record Message(String word, String name) {

    private static final int SHORTEST_WORD = 7;

    /**
     * Reads the first two values of a push message, if these are blobs; null if it is something else. O(bytes of these).
     */
    static @Nullable Message of(ByteBuf frame) {
        int start = frame.readerIndex();
        if (frame.getByte(start) != '>') {
            return null;
        }
        int at = lineEnd(frame, start) + 2;
        int length = blobLength(frame, at);
        if (length < SHORTEST_WORD) {
            return null;
        }
        int wordStart = lineEnd(frame, at) + 2;
        String word = frame.toString(wordStart, length, StandardCharsets.US_ASCII);
        at = wordStart + length + 2;
        length = at < frame.writerIndex() ? blobLength(frame, at) : -1;
        return new Message(
                word, length < 0 ? "" : frame.toString(lineEnd(frame, at) + 2, length, StandardCharsets.ISO_8859_1));
    }

    /** The channel on which it was published. After a pattern, that is the third value of the frame. */
    String channel(ByteBuf frame) {
        return word.equals("pmessage") ? new String(value(frame, 2), StandardCharsets.ISO_8859_1) : name;
    }

    /** What was published. */
    byte[] payload(ByteBuf frame) {
        return value(frame, word.equals("pmessage") ? 3 : 2);
    }

    /** A value of a frame that has only blobs, counted from 0. */
    private static byte[] value(ByteBuf frame, int index) {
        int at = lineEnd(frame, frame.readerIndex()) + 2;
        for (int i = 0; i < index; i++) {
            at = lineEnd(frame, at) + blobLength(frame, at) + 4;
        }
        return ByteBufUtil.getBytes(frame, lineEnd(frame, at) + 2, blobLength(frame, at));
    }

    /** Whether it carries what was published on a channel that is no shard channel. */
    boolean isPublished() {
        return word.equals("message") || word.equals("pmessage");
    }

    /** Where the line that begins here has its end. */
    private static int lineEnd(ByteBuf frame, int from) {
        return frame.indexOf(from, frame.writerIndex(), (byte) '\r');
    }

    /** The length of the blob that begins here, or -1 if none does. */
    private static int blobLength(ByteBuf frame, int from) {
        if (frame.getByte(from) != '$' || frame.getByte(from + 1) == '-' || frame.getByte(from + 1) == '?') {
            return -1;
        }
        int length = 0;
        for (int i = from + 1; frame.getByte(i) != '\r'; i++) {
            length = 10 * length + frame.getByte(i) - '0';
        }
        return length;
    }

    /** Whether it reports that something is listened to, or no longer. */
    boolean isAnswer() {
        return (isDropped() ? name.split("\r\n", 4)[2] : word).endsWith("subscribe");
    }

    /** Whether it stands for a message that found no room. Then its name is the beginning of that message. */
    boolean isDropped() {
        return word.equals(RedisProtocol.DROPPED);
    }

    /** Whether the dropped message was of this topic, as far as its beginning reports. */
    boolean wasOf(Topic topic) {
        String[] lines = name.split("\r\n", 5);
        return lines[2].equals(topic.kind().message())
                && lines[3].equals("$" + topic.name().length())
                && (lines[4].startsWith(topic.name()) || topic.name().startsWith(lines[4]));
    }
}
