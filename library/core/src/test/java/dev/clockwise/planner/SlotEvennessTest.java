package dev.clockwise.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures the balance (max/mean) of planned quotas after joins, leaves and weight changes, over 200 seeds. */
@Tag("long")
class SlotEvennessTest {

    private static final int SEEDS = 200;

    @ParameterizedTest
    @CsvSource({"16384, 10, 1.0004", "16384, 100, 1.0010", "65536, 10, 1.0001", "65536, 100, 1.0010"})
    void equalNodesDifferByAtMostOneSlot(int slots, int nodes, double maxRatio) {
        double[] ratios = ratios(slots, nodes, false);
        assertThat(ratios[0]).isEqualTo(ratios[SEEDS - 1]);
        assertThat(ratios[0]).isBetween(maxRatio - 0.0001, maxRatio);
    }

    @ParameterizedTest
    @CsvSource({"16384, 1000, 1.0376", "65536, 1000, 1.0071"})
    @Tag("exhaustive")
    void thousandEqualNodesAreBalanced(int slots, int nodes, double maxRatio) {
        equalNodesDifferByAtMostOneSlot(slots, nodes, maxRatio);
    }

    @ParameterizedTest
    @CsvSource({
        "16384, 10, 1.001, 1.002, 1.003",
        "16384, 100, 1.016, 1.025, 1.030",
        "65536, 10, 1.0003, 1.0005, 1.0006",
        "65536, 100, 1.004, 1.007, 1.010"
    })
    void weightsFromHalfToFourAreBalanced(int slots, int nodes, double mean, double p95, double maxRatio) {
        double[] ratios = ratios(slots, nodes, true);
        assertThat(Arrays.stream(ratios).average().orElseThrow()).isBetween(1.0, mean);
        assertThat(ratios[SEEDS * 95 / 100]).isLessThan(p95);
        assertThat(ratios[SEEDS - 1]).isLessThan(maxRatio);
    }

    @ParameterizedTest
    @CsvSource({"16384, 1000, 1.12, 1.17, 1.25", "65536, 1000, 1.031, 1.042, 1.060"})
    @Tag("exhaustive")
    void thousandWeightedNodesAreBalanced(int slots, int nodes, double mean, double p95, double maxRatio) {
        weightsFromHalfToFourAreBalanced(slots, nodes, mean, p95, maxRatio);
    }

    /** Returns the largest ratio of quota to ideal share for each seed, in ascending order. */
    private static double[] ratios(int slots, int nodes, boolean weighted) {
        SplittableRandom seeds = new SplittableRandom(slots + nodes);
        double[] ratios = new double[SEEDS];
        for (int seed = 0; seed < SEEDS; seed++) {
            ratios[seed] = ratio(seeds.split(), slots, nodes, weighted);
        }
        Arrays.sort(ratios);
        return ratios;
    }

    private static double ratio(SplittableRandom random, int slots, int count, boolean weighted) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(Node.of("n" + i).withWeight(weight(random, weighted)));
        }
        int[] quotas = Quotas.of(nodes, slots, new int[count]);
        for (int change = 0; change < 3; change++) {
            int changedIndex = random.nextInt(count);
            boolean joins = random.nextBoolean();
            Node before = joins ? Node.of("new-" + change) : nodes.get(changedIndex);
            nodes.set(changedIndex, before.withWeight(weight(random, weighted)));
            quotas[changedIndex] = joins ? 0 : quotas[changedIndex];
            quotas = Quotas.of(nodes, slots, quotas);
        }
        double sum =
                nodes.stream().mapToDouble(node -> node.weight().doubleValue()).sum();
        double maxRatio = 0;
        for (int i = 0; i < count; i++) {
            double idealSlots = slots * nodes.get(i).weight().doubleValue() / sum;
            maxRatio = Math.max(maxRatio, quotas[i] / idealSlots);
        }
        return maxRatio;
    }

    private static BigDecimal weight(SplittableRandom random, boolean weighted) {
        return weighted ? BigDecimal.valueOf(500 + random.nextInt(3_501), 3) : BigDecimal.ONE;
    }
}
