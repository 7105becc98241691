package dev.clockwise.mover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.simulation.Run.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No seed harms a replicated fleet with all rules of the protocol. Without any one rule, some of the same seeds do. */
@Tag("cpu-bound")
class ReplicationSimulationTest {
    private static final int PLOTS = ReplicationPlot.values().length;
    private static final long SEEDS = 24L * PLOTS * Integer.getInteger("clockwise.cases", 1);

    private static final int FIRST_SEEDS = 1;

    /** For each plot. CI has time for four; with {@code clockwise.cases}, all run. */
    private static final long HARMLESS_SEEDS = Integer.getInteger("clockwise.cases") == null ? 4 : SEEDS;

    private static LongStream seedsOf(ReplicationPlot plot) {
        return LongStream.range(0, SEEDS).filter(seed -> ReplicationPlot.of(seed) == plot);
    }

    private static void assertHarmless(long seed) {
        assertThat(ReplicatedRun.of(seed, null, null))
                .as("replay it with -Dseed=%d", seed)
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void initialSeedsViolateNoInvariant(ReplicationPlot plot) {
        seedsOf(plot).limit(FIRST_SEEDS).forEach(ReplicationSimulationTest::assertHarmless);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void furtherSeedsViolateNoInvariant(ReplicationPlot plot) {
        seedsOf(plot).limit(HARMLESS_SEEDS).skip(FIRST_SEEDS).forEach(ReplicationSimulationTest::assertHarmless);
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("long")
    @Tag("exhaustive")
    void disablingAnyProtocolRuleCausesAViolation(ReplicationRule rule) {
        assertThat(seedsOf(rule.plot)
                        .anyMatch(seed -> ReplicatedRun.of(seed, rule, null).stream()
                                .anyMatch(found -> found.harm() == Harm.WRONG_VALUE)))
                .as("some seed of %s shows a wrong value without %s", rule.plot, rule)
                .isTrue();
    }

    @Test
    @EnabledIfSystemProperty(named = "seed", matches = ".+")
    void replay() throws IOException {
        String without = System.getProperty("without");
        Path file = Path.of("target", "simulation.txt").toAbsolutePath();
        StringBuilder trace = new StringBuilder();
        try {
            assertThat(ReplicatedRun.of(
                            Long.parseLong(System.getProperty("seed")),
                            without == null ? null : ReplicationRule.valueOf(without),
                            trace))
                    .as("the trace is in %s", file)
                    .isEmpty();
        } finally {
            Files.writeString(file, trace);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void replicaReadsSeeEveryAcknowledgedWrite(ReplicationPlot plot) {
        seedsOf(plot).limit(HARMLESS_SEEDS / 2).forEach(seed -> assertHarmless(seed - SEEDS));
    }
}
