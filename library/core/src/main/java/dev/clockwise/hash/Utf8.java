package dev.clockwise.hash;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes string keys as UTF-8 into a reusable thread-local buffer, so that hashing them does not allocate once the
 * buffer is large enough.
 *
 * <p>The bytes match {@code String.getBytes(UTF_8)}: an unpaired surrogate becomes a question mark. A thread retains at
 * most {@value #MAX_RETAINED_BYTES} bytes; longer keys get a new buffer. Thread-safe; a result is valid until the same
 * thread's next call.
 */
public final class Utf8 {

    private static final int MAX_RETAINED_BYTES = 64 << 10;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private static final ThreadLocal<Utf8> THREAD_LOCAL = ThreadLocal.withInitial(Utf8::new);

    private byte[] bytes = new byte[256];

    private ByteBuffer view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    private int length;

    private Utf8() {}

    /** Encodes {@code text} into the calling thread's buffer. */
    public static Utf8 of(String text) {
        Utf8 buffer = THREAD_LOCAL.get();
        if (text.length() > MAX_RETAINED_BYTES / 3) {
            buffer = new Utf8();
        }
        buffer.encode(text);
        return buffer;
    }

    /** Returns the backing array. Only the first {@link #length()} bytes are valid. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the encoded length in bytes. */
    public int length() {
        return length;
    }

    /** Returns a copy of the encoded bytes. */
    public byte[] toArray() {
        return Arrays.copyOf(bytes, length);
    }

    /** Encodes the text into the buffer. It copies the low byte of each character in bulk, and then checks for ASCII. */
    @SuppressWarnings("deprecation") // the only bulk copy of a string's bytes that does not allocate
    private void encode(String text) {
        int chars = text.length();
        if (bytes.length < 3L * chars) {
            bytes = new byte[Math.multiplyExact(3, chars)];
            view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        }
        length = chars;
        if (isLatin1(text)) {
            text.getBytes(0, chars, bytes, 0);
            if (isAscii()) {
                return;
            }
        }
        encodeNonAscii(text);
    }

    /** The JIT compiler can remove this loop for a compact string, which stores one byte per character. */
    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    /** Checks the buffer eight bytes at a time. */
    private boolean isAscii() {
        long bits = view.getLong(0);
        if (length < Long.BYTES) {
            return (bits & ~(-1L << (Byte.SIZE * length)) & HIGH_BITS) == 0;
        }
        for (int i = length - Long.BYTES; i > 0; i -= Long.BYTES) {
            bits |= view.getLong(i);
        }
        return (bits & HIGH_BITS) == 0;
    }

    private void encodeNonAscii(String text) {
        int chars = text.length();
        byte[] out = bytes;
        int n = 0;
        for (int i = 0; i < chars; i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                out[n++] = (byte) c;
            } else if (c < 0x800) {
                out[n++] = (byte) (0xc0 | (c >> 6));
                out[n++] = (byte) (0x80 | (c & 0x3f));
            } else if (!Character.isSurrogate(c)) {
                out[n++] = (byte) (0xe0 | (c >> 12));
                out[n++] = (byte) (0x80 | ((c >> 6) & 0x3f));
                out[n++] = (byte) (0x80 | (c & 0x3f));
            } else if (Character.isHighSurrogate(c) && i + 1 < chars && Character.isLowSurrogate(text.charAt(i + 1))) {
                int codePoint = Character.toCodePoint(c, text.charAt(++i));
                out[n++] = (byte) (0xf0 | (codePoint >> 18));
                out[n++] = (byte) (0x80 | ((codePoint >> 12) & 0x3f));
                out[n++] = (byte) (0x80 | ((codePoint >> 6) & 0x3f));
                out[n++] = (byte) (0x80 | (codePoint & 0x3f));
            } else {
                out[n++] = '?';
            }
        }
        length = n;
    }
}
