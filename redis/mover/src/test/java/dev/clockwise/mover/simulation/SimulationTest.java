package dev.clockwise.mover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.simulation.Run.Harm;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No seed shows harm with all rules of the protocol. Without any one rule, some of the same seeds do. */
@Tag("long")
@Tag("cpu-bound")
class SimulationTest {
    private static final int PLOTS = Plot.values().length;
    private static final long SEEDS = 24L * PLOTS * Integer.getInteger("clockwise.cases", 1);

    /** For each plot. CI has time for eight; with {@code clockwise.cases}, all run. */
    private static final long HARMLESS_SEEDS = Integer.getInteger("clockwise.cases") == null ? 8 : SEEDS;

    private static LongStream seedsOf(Plot plot) {
        return LongStream.range(0, SEEDS).filter(seed -> Plot.of(seed) == plot);
    }

    private static void assertHarmless(long seed) {
        assertThat(Run.of(seed, null, null))
                .as("replay it with -Dseed=%d", seed)
                .isEmpty();
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void oneSeedPerScenarioViolatesNoInvariant() {
        LongStream.range(0, PLOTS).forEach(SimulationTest::assertHarmless);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void noSeedViolatesAnInvariant(Plot plot) {
        seedsOf(plot).limit(HARMLESS_SEEDS).forEach(SimulationTest::assertHarmless);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void disablingAnyProtocolRuleCausesAViolation(Rule rule) {
        Harm expected = rule == Rule.ABANDON ? Harm.ENDLESS_HOLD : Harm.WRONG_VALUE;
        assertThat(seedsOf(rule.plot)
                        .anyMatch(
                                seed -> Run.of(seed, rule, null).stream().anyMatch(found -> found.harm() == expected)))
                .as("some seed of %s shows %s without %s", rule.plot, expected, rule)
                .isTrue();
    }

    @Test
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void aSuspendedMoverLosesItsTrackingConnection() {
        assertThat(seedsOf(Plot.SUSPENDED_MOVER).anyMatch(seed -> {
                    StringBuilder trace = new StringBuilder();
                    Run.of(seed, null, trace);
                    return trace.toString()
                            .lines()
                            .anyMatch(line -> line.matches(".*router.* CLIENT KILL ID \\d+ ADDR mover.*"));
                }))
                .isTrue();
    }

    /** Another JVM has other identity hashes, and another order in {@code Set.of}. */
    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "seed", matches = ".+")
    void anotherJvmWritesTheSameTraces(@TempDir Path folder) throws IOException, InterruptedException {
        Path file = folder.resolve("traces.txt");
        Path log = folder.resolve("log.txt");
        Process other = new ProcessBuilder(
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
            List<String> here = traces();
            assertThat(other.waitFor()).as(Files.readString(log)).isZero();
            Assertions.assertIterableEquals(here, Files.readAllLines(file));
        } finally {
            other.destroyForcibly();
        }
    }

    /** Java 25 beside 17, and 17 beside any other. If that is not installed, it is this Java. */
    private static Path otherJava() throws IOException {
        Path home = Path.of(System.getProperty("java.home"));
        String wanted = Runtime.version().feature() == 17 ? "-25-" : "-17-";
        try (Stream<Path> neighbours = Files.list(home.resolve(".."))) {
            return neighbours
                    .filter(each -> each.getFileName().toString().contains(wanted))
                    .map(each -> each.resolve("bin/java"))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElse(home.resolve("bin/java"));
        }
    }

    private static List<String> traces() {
        StringBuilder trace = new StringBuilder();
        LongStream.range(0, PLOTS).forEach(seed -> Run.of(seed, null, trace));
        LongStream.range(0, ReplicationPlot.values().length).forEach(seed -> ReplicatedRun.of(seed, null, trace));
        return trace.toString().lines().toList();
    }

    /** The other JVM. */
    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), traces());
    }

    @Test
    @EnabledIfSystemProperty(named = "seed", matches = ".+")
    void replay() throws IOException {
        String without = System.getProperty("without");
        Path file = Path.of("target", "simulation.txt").toAbsolutePath();
        StringBuilder trace = new StringBuilder();
        try {
            assertThat(Run.of(
                            Long.parseLong(System.getProperty("seed")),
                            without == null ? null : Rule.valueOf(without),
                            trace))
                    .as("the trace is in %s", file)
                    .isEmpty();
        } finally {
            Files.writeString(file, trace);
        }
    }
}
