package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the chaos test: a fixed schedule in CI, many seeds with {@code ./verify --long}, and one for {@code testing/chaos}. */
@Tag("long")
@Tag("chaos")
class ChaosTest {
    private static final int SECONDS_PER_SEED = 90;

    @BeforeAll
    static void requireNamespaces() throws Exception {
        Sandbox.requireAvailable();
    }

    @Test
    void fixedScheduleViolatesNoInvariant() throws Exception {
        assertPasses(new ChaosOptions("replicated", ChaosOptions.FIXED, 0, false), RedisServer.version());
    }

    @ParameterizedTest
    @FieldSource("dev.clockwise.cli.chaos.ChaosOptions#BACKENDS")
    @Tag("exhaustive")
    void changesOfAddressesAndSecretsViolateNoInvariant(String backend) throws Exception {
        assertPasses(ChaosOptions.parse(backend, "2", "1", "--changes"), RedisServer.version());
    }

    /** Returns two fresh seeds for each backend. Four consecutive seeds cover both stores with and without TLS. */
    static Stream<ChaosOptions> freshSeeds() {
        long first = ThreadLocalRandom.current().nextInt(1_000_000);
        return IntStream.range(0, 2 * ChaosOptions.BACKENDS.size())
                .mapToObj(i ->
                        new ChaosOptions(ChaosOptions.BACKENDS.get(i / 2), "" + (first + i), SECONDS_PER_SEED, false));
    }

    @ParameterizedTest
    @MethodSource("freshSeeds")
    @Tag("exhaustive")
    void freshSeedViolatesNoInvariant(ChaosOptions options) throws Exception {
        assertPasses(options, RedisServer.version());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bundled", "redis8", "valkey"})
    @Tag("exhaustive")
    void replicationViolatesNoInvariantOnOtherServers(String server) throws Exception {
        long seedWithoutTls = 4L * ThreadLocalRandom.current().nextInt(1_000_000); // the bundled Redis has no TLS
        assertPasses(
                new ChaosOptions("replicated", "" + seedWithoutTls, SECONDS_PER_SEED, false),
                switch (server) {
                    case "bundled" -> RedisBinary.bundled();
                    case "redis8" -> OtherServers.redis8();
                    default -> OtherServers.valkey();
                });
    }

    @Test
    @EnabledIfSystemProperty(named = "chaos", matches = ".+")
    void requestedSeedViolatesNoInvariant() throws Exception {
        assertPasses(ChaosOptions.parse(System.getProperty("chaos").split(" ", -1)), RedisServer.version());
    }

    private static void assertPasses(ChaosOptions options, RedisBinary server) throws Exception {
        assertThat(Sandbox.run(options, server)).isEmpty();
    }
}
