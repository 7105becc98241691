package dev.clockwise.wire.resp;

import dev.clockwise.wire.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Reads the values of a frame that {@link ReplyReader} found, which has seen to it that they are whole and within
 * limits. Attributes are passed over. O(bytes), at any depth of nesting. Stateless.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ValueParser {

    /** What an own frame is read again with: it was held to limits before. */
    private static final Limits FOUND = Limits.DEFAULT.withFrameBytes(Integer.MAX_VALUE);

    /** An aggregate that is being filled. */
    private record Open(List<Value> values, long size) {}

    /** A copy of the frame. One large read costs much less than many small ones. */
    private final byte[] in;

    private int at;
    private final Deque<Open> open = new ArrayDeque<>(1);

    private ValueParser(byte[] in) {
        this.in = in;
    }

    /** The value of a whole frame, whose indices stay as they are. */
    public static Value parse(ByteBuf frame) {
        return new ValueParser(ByteBufUtil.getBytes(frame)).value();
    }

    /**
     * The values of a frame that is an array, a set or a push message, each as a slice of it with the attributes before
     * it, and none of a null array; one slice of all of it where it is something else. The slices are valid as long as
     * the frame.
     */
    public static List<ByteBuf> elements(ByteBuf frame) {
        ByteBuf in = behindAttributes(frame.duplicate());
        byte type = in.getByte(in.readerIndex());
        if (type != '*' && type != '~' && type != '>') {
            return List.of(frame.slice());
        }
        List<ByteBuf> elements = new ArrayList<>();
        for (long left = readCount(in); left > 0; left--) {
            elements.add(readFrame(in));
        }
        return elements;
    }

    private static ByteBuf readFrame(ByteBuf in) {
        return in.readSlice(new ReplyReader(FOUND).length(in));
    }

    private static long readCount(ByteBuf in) {
        int start = in.readerIndex();
        int end = start + in.bytesBefore((byte) '\r');
        in.readerIndex(end + 2);
        return LineScan.length(in, start + 1, end, "multibulk length");
    }

    private static ByteBuf behindAttributes(ByteBuf in) {
        while (in.getByte(in.readerIndex()) == '|') {
            for (long left = 2 * readCount(in); left > 0; left--) {
                readFrame(in);
            }
        }
        return in;
    }

    /** The type of the value that is next, behind its attributes. */
    private byte type() {
        if (in[at] == '|') {
            at = behindAttributes(Unpooled.wrappedBuffer(in).readerIndex(at)).readerIndex();
        }
        return in[at++];
    }

    private Value value() {
        Value outermost = next();
        for (Open parent = open.peek(); parent != null; parent = open.peek()) {
            if (parent.values.size() == parent.size) {
                open.pop();
            } else {
                parent.values.add(next());
            }
        }
        return outermost;
    }

    /** The next value. An aggregate is still empty, and lies on top of {@link #open}. */
    private Value next() {
        byte type = type();
        return switch (type) {
            case '+' -> new Value.Text(lineBytes());
            case '-' -> new Value.Error(line());
            case ':' -> number(line());
            case ',', '(' -> new Value.Decimal(line());
            case '#' -> new Value.Truth(line().equals("t"));
            case '$' -> blob();
            case '=' -> new Value.Text(verbatim());
            case '!' -> new Value.Error(new String(bytes(Integer.parseInt(line())), StandardCharsets.UTF_8));
            case '%' -> values(type, line(), 2);
            case '*', '~', '>' -> values(type, line(), 1);
            default -> {
                line();
                yield new Value.Nothing();
            }
        };
    }

    private static Value number(String text) {
        try {
            return new Value.Number(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return new Value.Decimal(text);
        }
    }

    /** Most values are blobs, so their length is read without a text. */
    private Value blob() {
        if (in[at] == '-') {
            line();
            return new Value.Nothing();
        }
        int length = 0;
        while (in[at] != '\r') {
            length = 10 * length + in[at++] - '0';
        }
        at += 2;
        return new Value.Text(bytes(length));
    }

    /** A text behind its kind, such as {@code txt:}. */
    private byte[] verbatim() {
        int length = Integer.parseInt(line());
        int kind = length < 4 ? 0 : 4;
        at += kind;
        return bytes(length - kind);
    }

    private byte[] bytes(int length) {
        byte[] bytes = Arrays.copyOfRange(in, at, at + length);
        at += length + 2;
        return bytes;
    }

    private Value values(byte type, String count, int each) {
        if (count.equals("-1")) {
            return new Value.Nothing();
        }
        List<Value> values = new ArrayList<>();
        open.push(new Open(values, each * Long.parseLong(count)));
        return new Value.Values(type, values);
    }

    private String line() {
        return new String(lineBytes(), StandardCharsets.UTF_8);
    }

    private byte[] lineBytes() {
        int end = at;
        while (in[end] != '\r' || in[end + 1] != '\n') {
            end++;
        }
        return bytes(end - at);
    }
}
