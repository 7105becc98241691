package dev.clockwise.mover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.clockwise.router.testing.BufferLeakCheck;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.function.Executable;

/** Runs a simulation for many seeds, and reports every seed that fails. */
final class SeedRunner {
    private SeedRunner() {}

    /** Asserts that {@code simulation} returns no violation, and leaks no buffer, for any of the seeds. */
    static void assertNoViolations(LongStream seeds, LongFunction<List<?>> simulation) {
        assertAll(seeds.<Executable>mapToObj(seed -> () -> run(seed, simulation)));
    }

    private static void run(long seed, LongFunction<List<?>> simulation) {
        try {
            BufferLeakCheck.runChecked(
                    "seed " + seed, () -> assertThat(simulation.apply(seed)).isEmpty());
        } catch (AssertionError | RuntimeException e) {
            String message = "replay it with -Dseed=" + seed + ": " + e;
            // Maven reports failures only after the whole class, which can take half an hour.
            System.err.println(message);
            throw new AssertionError(message, e);
        }
    }
}
