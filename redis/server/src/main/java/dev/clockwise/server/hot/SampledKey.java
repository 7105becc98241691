package dev.clockwise.server.hot;

import dev.clockwise.hash.HashFunction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key stored in the hot key sketch. Long keys are truncated and identified by a hash of the full key. Immutable. */
public final class SampledKey {

    public static final int MAX_RETAINED_BYTES = 256;

    private final byte[] leadingBytes;
    private final int length;
    private final long hash;

    SampledKey(byte[] key) {
        this.leadingBytes = key.length <= MAX_RETAINED_BYTES ? key : Arrays.copyOf(key, MAX_RETAINED_BYTES);
        this.length = key.length;
        this.hash = HashFunction.XXH3_64.number(key, 0, key.length);
    }

    /** Returns the key, truncated if it is long. */
    public byte[] leadingBytes() {
        return leadingBytes.clone();
    }

    /** Returns the length of the full key. */
    public int length() {
        return length;
    }

    /** Returns whether the key was stored without truncation. */
    public boolean isComplete() {
        return length == leadingBytes.length;
    }

    /** Returns the XXH3 hash of the full key, which is the same on all routers. */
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
