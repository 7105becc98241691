package dev.clockwise.mover.copy;

import dev.clockwise.wire.reply.Words;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The name of a key: any bytes. It is comparable, so that names with one hash code do not slow a map down. */
final class Key implements Comparable<Key>, Words.Binary {
    private static final int SHOWN = 80;

    /** What a key costs in a set, beside its bytes. */
    private static final int OVERHEAD = 100;

    private final byte[] bytes;
    private final int hash;

    Key(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    long memory() {
        return OVERHEAD + (long) bytes.length;
    }

    /** A number that looks random, and is always the same for one key. */
    long lot() {
        return Digest.mix(hash);
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compare(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(SHOWN, bytes.length); i++) {
            byte each = bytes[i];
            text.append(
                    each >= ' ' && each <= '~'
                            ? Character.toString(each)
                            : String.format(Locale.ROOT, "\\x%02x", each));
        }
        return bytes.length > SHOWN ? text + "..." : text.toString();
    }
}
