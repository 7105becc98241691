package dev.clockwise;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fingerprint that is computed on first use. Thread-safe; threads that race each compute the same value. */
final class LazyFingerprint {
    private final Supplier<Fingerprint> compute;
    private volatile @Nullable Fingerprint value;

    LazyFingerprint(Supplier<Fingerprint> compute) {
        this.compute = compute;
    }

    Fingerprint get() {
        Fingerprint result = value;
        if (result == null) {
            result = compute.get();
            value = result;
        }
        return result;
    }
}
