package dev.clockwise.wire.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/** Takes whole frames from what has arrived. Stateless. */
final class Frames {
    /** Frames of up to so many bytes are copied to the heap. That is cheaper than a counted slice of a pooled buffer. */
    private static final int SMALL = 2 << 10;

    private Frames() {}

    /** The next bytes, which the caller owns. They keep at most twice their size in memory. */
    static ByteBuf take(ByteBuf in, int length) {
        if (length <= SMALL) {
            ByteBuf copy = new UnpooledHeapByteBuf(in.alloc(), length, length);
            in.readBytes(copy.array(), 0, length);
            return copy.writerIndex(length);
        }
        return length < in.capacity() / 2
                ? in.alloc().ioBuffer(length).writeBytes(in, length)
                : in.readRetainedSlice(length);
    }

    /**
     * Reads a line of one to four digits that begins with {@code type}, such as {@code $64}, from its first eight bytes.
     * Returns its number times eight, plus its length; -1 for any other line, and for the number 0.
     */
    static int shortLine(long head, char type) {
        if ((byte) head != type || (byte) (head >>> 8) == '0') {
            return -1;
        }
        int number = 0;
        int digits = 0;
        long rest = head >>> 8;
        for (; digits < 4 && (byte) rest >= '0' && (byte) rest <= '9'; rest >>>= 8) {
            number = 10 * number + (byte) rest - '0';
            digits++;
        }
        return digits > 0 && (short) rest == LineScan.CR_LF ? (number << 3) + digits + 3 : -1;
    }
}
