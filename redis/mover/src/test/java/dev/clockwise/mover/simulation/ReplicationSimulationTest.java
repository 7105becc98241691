package dev.clockwise.mover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.simulation.ReshardingSimulation.ViolationKind;
import dev.clockwise.router.testing.BufferLeakCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs {@link ReplicationSimulation} over many seeds. No seed may violate an invariant, and disabling any one protocol
 * rule must make some seed fail. Replay a seed with {@code -Dseed=N}, optionally with {@code -Dwithout=RULE}.
 */
@Tag("cpu-bound")
@ExtendWith(BufferLeakCheck.class)
@Tag("long")
class ReplicationSimulationTest {
    private static final int SCENARIO_COUNT = ReplicationScenario.values().length;
    private static final long SEED_COUNT = 24L * SCENARIO_COUNT * Integer.getInteger("clockwise.cases", 1);

    private static final int INITIAL_SEEDS = 1;

    /** One per scenario by default, to keep CI fast. Setting {@code clockwise.cases} removes the limit. */
    private static final long MAX_REPLICA_READ_SEEDS = Integer.getInteger("clockwise.cases") == null ? 1 : SEED_COUNT;

    private static LongStream seedsOf(ReplicationScenario scenario) {
        return LongStream.range(0, SEED_COUNT).filter(seed -> ReplicationScenario.forSeed(seed) == scenario);
    }

    private static void assertNoViolations(LongStream seeds) {
        SeedRunner.assertNoViolations(seeds, seed -> ReplicationSimulation.run(seed, null, null));
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void initialSeedsViolateNoInvariant(ReplicationScenario scenario) {
        assertNoViolations(seedsOf(scenario).limit(INITIAL_SEEDS));
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("exhaustive")
    void furtherSeedsViolateNoInvariant(ReplicationScenario scenario) {
        assertNoViolations(seedsOf(scenario).skip(INITIAL_SEEDS));
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("exhaustive")
    void disablingAnyProtocolRuleCausesAViolation(ReplicationRule rule) {
        assertThat(seedsOf(rule.scenario)
                        .anyMatch(seed -> ReplicationSimulation.run(seed, rule, null).stream()
                                .anyMatch(violation -> violation.kind() == ViolationKind.WRONG_VALUE)))
                .as("some seed of %s shows a wrong value without %s", rule.scenario, rule)
                .isTrue();
    }

    @Test
    @EnabledIfSystemProperty(named = "seed", matches = ".+")
    void replay() throws IOException {
        String disabledRule = System.getProperty("without");
        Path file = Path.of("target", "simulation.txt").toAbsolutePath();
        StringBuilder trace = new StringBuilder();
        try {
            assertThat(ReplicationSimulation.run(
                            Long.parseLong(System.getProperty("seed")),
                            disabledRule == null ? null : ReplicationRule.valueOf(disabledRule),
                            trace))
                    .as("the trace is in %s", file)
                    .isEmpty();
        } finally {
            Files.writeString(file, trace);
        }
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void replicaReadsSeeEveryAcknowledgedWrite(ReplicationScenario scenario) {
        // Negative seeds enable replica reads.
        assertNoViolations(seedsOf(scenario).limit(MAX_REPLICA_READ_SEEDS).map(seed -> seed - SEED_COUNT));
    }
}
