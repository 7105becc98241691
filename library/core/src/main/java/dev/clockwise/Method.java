package dev.clockwise;

import java.util.Locale;

/** How the shares in a {@link Movement} or {@link Balance} were obtained. */
public enum Method {
    /** Computed with integer arithmetic over the entire range of the key hash. */
    EXACT,
    /** Derived from probability theory, for example by assuming that two hashes are independent. */
    EXPECTED,
    /** Counted over keys supplied by the caller. */
    COUNTED;

    /** Returns the name used in JSON and terminal output: {@code exact}, {@code expected} or {@code counted}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
