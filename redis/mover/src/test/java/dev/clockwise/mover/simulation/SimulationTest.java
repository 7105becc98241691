package dev.clockwise.mover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.simulation.ReshardingSimulation.ViolationKind;
import dev.clockwise.router.testing.BufferLeakCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs {@link ReshardingSimulation} over many seeds. No seed may violate an invariant, and disabling any one protocol
 * rule must make some seed fail. Replay a seed with {@code -Dseed=N}, optionally with {@code -Dwithout=RULE}.
 */
@Tag("long")
@Tag("cpu-bound")
@ExtendWith(BufferLeakCheck.class)
class SimulationTest {
    private static final int SCENARIO_COUNT = ReshardingScenario.values().length;
    private static final long SEED_COUNT = 24L * SCENARIO_COUNT * Integer.getInteger("clockwise.cases", 1);

    private static LongStream seedsOf(ReshardingScenario scenario) {
        return LongStream.range(0, SEED_COUNT).filter(seed -> ReshardingScenario.forSeed(seed) == scenario);
    }

    private static void assertNoViolations(LongStream seeds) {
        SeedRunner.assertNoViolations(seeds, seed -> ReshardingSimulation.run(seed, null, null));
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void oneSeedPerScenarioViolatesNoInvariant() {
        assertNoViolations(LongStream.range(0, SCENARIO_COUNT));
    }

    @ParameterizedTest
    @EnumSource
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("exhaustive")
    void noSeedViolatesAnInvariant(ReshardingScenario scenario) {
        assertNoViolations(seedsOf(scenario));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void disablingAnyProtocolRuleCausesAViolation(ReshardingRule rule) {
        ViolationKind expected = rule == ReshardingRule.ABANDON ? ViolationKind.STUCK_HOLD : ViolationKind.WRONG_VALUE;
        assertThat(seedsOf(rule.scenario)
                        .anyMatch(seed -> ReshardingSimulation.run(seed, rule, null).stream()
                                .anyMatch(violation -> violation.kind() == expected)))
                .as("some seed of %s shows %s without %s", rule.scenario, expected, rule)
                .isTrue();
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void aSuspendedMoverLosesItsTrackingConnection() {
        assertThat(seedsOf(ReshardingScenario.SUSPENDED_MOVER).anyMatch(seed -> {
                    StringBuilder trace = new StringBuilder();
                    ReshardingSimulation.run(seed, null, trace);
                    return trace.toString()
                            .lines()
                            .anyMatch(line -> line.matches(".*router.* CLIENT KILL ID \\d+ ADDR mover.*"));
                }))
                .isTrue();
    }

    /** Checks determinism. A second JVM has different identity hash codes and {@code Set.of} iteration orders. */
    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    @Tag("exhaustive")
    void anotherJvmWritesTheSameTraces(@TempDir Path folder) throws IOException, InterruptedException {
        Path file = folder.resolve("traces.txt");
        Path log = folder.resolve("log.txt");
        Process otherJvm = new ProcessBuilder(
                        otherJava().toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SimulationTest.class.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            List<String> localTraces = traces();
            assertThat(otherJvm.waitFor()).as(Files.readString(log)).isZero();
            Assertions.assertIterableEquals(localTraces, Files.readAllLines(file));
        } finally {
            otherJvm.destroyForcibly();
        }
    }

    /** Returns the launcher of Java 25 when running on 17, and of 17 otherwise. Falls back to the current JDK. */
    private static Path otherJava() throws IOException {
        Path home = Path.of(System.getProperty("java.home"));
        String versionMarker = Runtime.version().feature() == 17 ? "-25-" : "-17-";
        try (Stream<Path> installedJdks = Files.list(home.resolve(".."))) {
            return installedJdks
                    .filter(jdk -> jdk.getFileName().toString().contains(versionMarker))
                    .map(jdk -> jdk.resolve("bin/java"))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElse(home.resolve("bin/java"));
        }
    }

    private static List<String> traces() {
        StringBuilder trace = new StringBuilder();
        LongStream.range(0, SCENARIO_COUNT).forEach(seed -> ReshardingSimulation.run(seed, null, trace));
        LongStream.range(0, ReplicationScenario.values().length)
                .forEach(seed -> ReplicationSimulation.run(seed, null, trace));
        return trace.toString().lines().toList();
    }

    /** The entry point of the second JVM, which writes its traces to the given file. */
    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), traces());
    }

    @Test
    @EnabledIfSystemProperty(named = "seed", matches = ".+")
    void replay() throws IOException {
        String disabledRule = System.getProperty("without");
        Path file = Path.of("target", "simulation.txt").toAbsolutePath();
        StringBuilder trace = new StringBuilder();
        try {
            assertThat(ReshardingSimulation.run(
                            Long.parseLong(System.getProperty("seed")),
                            disabledRule == null ? null : ReshardingRule.valueOf(disabledRule),
                            trace))
                    .as("the trace is in %s", file)
                    .isEmpty();
        } finally {
            Files.writeString(file, trace);
        }
    }
}
