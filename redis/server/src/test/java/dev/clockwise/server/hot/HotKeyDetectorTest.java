package dev.clockwise.server.hot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.clockwise.Node;
import dev.clockwise.router.hot.KeySampleSink;
import dev.clockwise.router.hot.Sampler;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests hot key detection on a simulated clock, with the router's sampling intervals. */
class HotKeyDetectorTest {

    private static final Node NODE = Node.of("a");
    private static final long SECOND = 1_000_000_000;

    private long now;
    private int commandsUntilSample = 1;
    private Set<SampledKey> cached = Set.of();
    private final SplittableRandom random = new SplittableRandom(1);
    private final HotKeyDetector detector = new HotKeyDetector(() -> now);

    /** Simulates {@code rate} commands per second, and updates the hot keys after each quarter of a second. */
    private void send(int rate, int quarters, Supplier<String> keys, Supplier<KeySampleSink.Access> access) {
        for (int quarter = 0; quarter < quarters; quarter++) {
            long start = now;
            for (int i = 0; i < rate / 4; i++) {
                if (--commandsUntilSample == 0) {
                    commandsUntilSample = random.nextInt(1, 2 * Sampler.MEAN_INTERVAL);
                    now = start + i * SECOND / rate;
                    detector.add(keys.get().getBytes(UTF_8), access.get(), NODE, Sampler.MEAN_INTERVAL);
                }
            }
            now = start + SECOND / 4;
            cached = detector.updateHotKeys(cached);
        }
    }

    private void read(int rate, int quarters, Supplier<String> keys) {
        send(rate, quarters, keys, () -> KeySampleSink.Access.CACHEABLE);
    }

    private Supplier<String> keysWithHotShare(double part) {
        return () -> random.nextDouble() < part ? "star" : "key:" + random.nextInt(1_000_000);
    }

    private static String name(KeyLoad load) {
        return new String(load.key().leadingBytes(), UTF_8);
    }

    @Test
    void findsTopTenKeysInZipfWorkload() {
        double[] sums = new double[1_000_000];
        Arrays.setAll(sums, i -> 1.0 / (i + 1));
        Arrays.parallelPrefix(sums, Double::sum);
        read(500_000, 40, () -> "key:" + (-1 - Arrays.binarySearch(sums, random.nextDouble() * sums[sums.length - 1])));

        List<KeyLoad> busiest = detector.busiest(10);
        assertThat(busiest.stream().map(HotKeyDetectorTest::name))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 10).mapToObj(i -> "key:" + i).toList());
        assertThat(busiest.get(0).commandsPerSecond()).isCloseTo(500_000 / sums[sums.length - 1], withinPercentage(10));
        assertThat(detector.nodeRates().get("a")).isCloseTo(500_000, withinPercentage(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 500_000})
    void aKeyWithATenthOfTheLoadIsHotWithinTwoSeconds(int rate) {
        read(rate, 60, keysWithHotShare(0));
        assertThat(cached).isEmpty();
        read(rate, 8, keysWithHotShare(0.1));

        KeyLoad first = detector.busiest(1).get(0);
        assertThat(name(first)).isEqualTo("star");
        assertThat(first.remedy()).isEqualTo(KeyLoad.Remedy.NEAR_CACHE);
        assertThat(first.shareOfNodeLoad()).isBetween(0.05, 0.15);
        assertThat(cached).containsExactly(first.key());
    }

    @Test
    void aKeyCoolsOnlyWellBelowTheRateThatMadeItHot() {
        read(100_000, 40, keysWithHotShare(0.008));
        read(100_000, 8, keysWithHotShare(0.05));
        assertThat(cached).hasSize(1);
        read(100_000, 80, keysWithHotShare(0.008));
        assertThat(cached).hasSize(1);
        read(100_000, 12, keysWithHotShare(0));
        assertThat(cached).hasSize(1);
        read(0, 24, keysWithHotShare(0));
        assertThat(cached).isEmpty();
        read(0, 48, keysWithHotShare(0));
        assertThat(detector.busiest(10)).isEmpty();
    }

    @Test
    void aKeyThatIsWrittenOftenOrIsVeryLongNeedsSubKeys() {
        String longKey = "x".repeat(10_000);
        send(
                50_000,
                8,
                keysWithHotShare(0.5),
                () -> random.nextBoolean() ? KeySampleSink.Access.WRITE : KeySampleSink.Access.CACHEABLE);
        read(50_000, 4, () -> longKey);

        assertThat(detector.busiest(2)).extracting(KeyLoad::remedy).containsOnly(KeyLoad.Remedy.SUB_KEYS);
        assertThat(detector.busiest(2))
                .extracting(load -> load.key().leadingBytes().length)
                .containsOnly(4, SampledKey.MAX_RETAINED_BYTES);
        assertThat(cached).isEmpty();
    }

    @Test
    void aMuchHotterKeyTakesThePlaceOfAnother() {
        Supplier<String> many = () -> "warm" + random.nextInt(100);
        read(200_000, 12, many);
        assertThat(cached).hasSize(64);
        read(400_000, 8, () -> random.nextBoolean() ? "star" : many.get());
        assertThat(cached).hasSize(64).contains(new SampledKey("star".getBytes(UTF_8)));
    }
}
