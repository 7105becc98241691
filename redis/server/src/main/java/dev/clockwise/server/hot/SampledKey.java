package dev.clockwise.server.hot;

import dev.clockwise.hash.HashFunction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key as a sketch keeps it. Of a long key only the start is kept, with a checksum of the whole. Immutable. */
public final class SampledKey {

    /** So many bytes of a key are kept. */
    public static final int MOST_BYTES = 256;

    private final byte[] start;
    private final int length;
    private final long hash;

    SampledKey(byte[] key) {
        this.start = key.length <= MOST_BYTES ? key : Arrays.copyOf(key, MOST_BYTES);
        this.length = key.length;
        this.hash = HashFunction.XXH3_64.number(key, 0, key.length);
    }

    /** The key, or its start. */
    public byte[] start() {
        return start.clone();
    }

    /** The length of the whole key. */
    public int length() {
        return length;
    }

    /** Whether {@link #start} is the whole key. */
    public boolean isWhole() {
        return length == start.length;
    }

    /** XXH3 of the whole key. It is the same in all routers. */
    public long hash() {
        return hash;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SampledKey key && hash == key.hash && length == key.length;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }
}
