package dev.clockwise.cli.chaos;

import java.util.List;

/**
 * The parameters of one run.
 *
 * @param backend {@code standalone}, {@code replicated}, {@code sentinel} or {@code cluster}
 * @param seed a number, or {@link #FIXED} for the {@link FixedSchedule}
 * @param seconds no episode starts after this time
 * @param changes whether the {@link ChangeSchedule} replaces the random faults
 */
record ChaosOptions(String backend, String seed, long seconds, boolean changes) {
    static final String FIXED = "fixed";
    static final List<String> BACKENDS = List.of("standalone", "replicated", "sentinel", "cluster");

    private static final String CHANGES_FLAG = "--changes";

    /** Parses {@code BACKEND SEED SECONDS [--changes]}. */
    static ChaosOptions parse(String... arguments) {
        return new ChaosOptions(
                arguments[0],
                arguments[1],
                Long.parseLong(arguments[2]),
                List.of(arguments).contains(CHANGES_FLAG));
    }

    boolean isFixed() {
        return seed.equals(FIXED);
    }

    long seedNumber() {
        return isFixed() ? 2 : Long.parseLong(seed);
    }

    /** Any four consecutive seeds cover both stores, each with and without TLS. */
    boolean usesZooKeeper() {
        return (seedNumber() & 1) != 0;
    }

    boolean usesTls() {
        return (seedNumber() & 2) != 0;
    }

    boolean usesShardPrefixes() {
        return (seedNumber() & 4) != 0;
    }

    /** Returns the arguments that {@link #parse} accepts. */
    @Override
    public String toString() {
        return backend + " " + seed + " " + seconds + (changes ? " " + CHANGES_FLAG : "");
    }
}
