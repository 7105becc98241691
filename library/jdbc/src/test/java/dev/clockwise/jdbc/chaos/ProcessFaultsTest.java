package dev.clockwise.jdbc.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.SqlServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * See the package's description. {@code -Dseed=N} replaces the seeds of all cases, and {@code -Drounds=N} sets how often
 * an exhaustive case injects each kind of fault.
 */
class ProcessFaultsTest {
    /** Leaves one handover that others must discard, and one that they must complete. */
    private static final long FIXED_SEED = 226;

    private static final System.Logger LOGGER = System.getLogger(ProcessFaultsTest.class.getName());

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void noTransactionIsLostAtMixedIsolationLevels(SqlServer.Kind kind) throws IOException {
        List<Isolation> levels = List.of(Isolation.READ_COMMITTED, Isolation.REPEATABLE_READ, Isolation.SERIALIZABLE);

        check(kind, levels, 1, Long.getLong("seed", FIXED_SEED));
    }

    @ParameterizedTest
    @MethodSource("databasesAndLevels")
    @Tag("exhaustive")
    void noTransactionIsLostWithAFreshSeed(SqlServer.Kind kind, Isolation level) throws IOException {
        check(
                kind,
                List.of(level),
                Integer.getInteger("rounds", 4),
                Long.getLong("seed", ThreadLocalRandom.current().nextLong(1_000_000_000)));
    }

    static Stream<Arguments> databasesAndLevels() {
        return Stream.of(SqlServer.Kind.values())
                .flatMap(kind -> Stream.of(Isolation.values()).map(level -> Arguments.of(kind, level)));
    }

    private static void check(SqlServer.Kind kind, List<Isolation> levels, int rounds, long seed) throws IOException {
        ChaosRun.Summary summary = ChaosRun.run(kind, levels, rounds, seed);

        LOGGER.log(System.Logger.Level.INFO, kind + " at " + levels + " with -Dseed=" + seed + ": " + summary);
        assertThat(summary.faults()).containsOnlyKeys(Fault.Kind.values());
        assertThat(summary.faults().values()).containsOnly(rounds);
        assertThat(summary.handoversWithRows()).isGreaterThan(rounds);
        assertThat(summary.acknowledged()).isGreaterThan(100L * rounds);
        assertThat(summary.reads()).isPositive();
        assertThat(summary.queriesOnEveryShard()).isPositive();
    }
}
