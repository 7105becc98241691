package dev.clockwise.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Balance;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How even maglev is, and what its changes move needlessly, over many sets of ids. */
@Tag("long")
class MaglevSpreadTest {

    private static final int SEEDS = 200;

    /** Random ids, and for each seed one of them that changes. */
    private record Sample(List<Node> nodes, Node changing) {
        static Sample of(int seed, int count) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Node> nodes = random.longs(count)
                    .mapToObj(bits -> Node.of("node-" + Long.toHexString(bits)))
                    .toList();
            return new Sample(nodes, nodes.get(random.nextInt(count)));
        }

        Topology topology() {
            return Topology.of(MaglevRule.NATIVE, nodes);
        }

        Placement placement() {
            return Placement.of(topology());
        }
    }

    /** Ten nodes of one weight, for each seed. */
    private static final List<Sample> TEN =
            IntStream.range(0, SEEDS).mapToObj(seed -> Sample.of(seed, 10)).toList();

    private static final List<Placement> PLACED =
            TEN.stream().map(Sample::placement).toList();

    private static int[] entries(Placement placement) {
        ResidueTable table = (ResidueTable) placement.ownership();
        int[] entries = new int[table.nodes().size()];
        for (int cell = 0; cell < table.cells(); cell++) {
            entries[table.ownerNumber(cell)]++;
        }
        return entries;
    }

    /** Equal weights take turns, so entries differ by one at most; the greatest share follows, whatever the ids. */
    @Test
    void equalWeightsDifferByOneEntry() {
        PLACED.forEach(MaglevSpreadTest::assertEven);
        for (int seed = 0; seed < 20; seed++) {
            assertEven(Sample.of(seed, 2 + seed * seed).placement());
        }
    }

    private static void assertEven(Placement placement) {
        int count = placement.ownership().nodes().size();
        assertThat(entries(placement)).containsOnly(65_537 / count, 65_537 / count + 1);
        double most = (65_537 / count + 1) * count / 65_537.0;
        assertThat(Balance.of(placement).maxOverMean().toDouble()).isBetween(most - 1e-9, most + 1e-9);
    }

    /**
     * T rounds give a node of weight w between ⌊(T − 1)·w/W⌋ and ⌊T·w/W⌋ entries. They sum to 65,537, so that (T −
     * 1)·S/W − n is less than that, and T·S/W not, S being the sum of the n weights and W the greatest.
     */
    @Test
    void weightsAreMetToWithinAFewEntries() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Node> nodes = new ArrayList<>();
            for (Node node : Sample.of(seed, 1 + random.nextInt(100)).nodes()) {
                nodes.add(node.withWeight(1 + random.nextInt(1_000)));
            }
            nodes.add(Node.of("heaviest").withWeight(1_000));
            Placement placement = Placement.of(Topology.of(MaglevRule.NATIVE, nodes));
            int[] entries = entries(placement);
            long sum = placement.ownership().nodes().stream()
                    .mapToLong(node -> node.weight().longValueExact())
                    .sum();
            for (int i = 0; i < entries.length; i++) {
                long weight = placement.ownership().nodes().get(i).weight().longValueExact();
                double asked = 65_537.0 * weight / sum;
                assertThat((double) entries[i]).isBetween(asked - 2, asked + 1 + entries.length * 1_000.0 / sum);
            }
        }
    }

    /** The share that changes move needlessly, by seed, sorted. */
    private static double[] needless(Function<Sample, Topology> change) {
        return IntStream.range(0, SEEDS)
                .mapToDouble(seed -> needless(PLACED.get(seed), change.apply(TEN.get(seed))))
                .sorted()
                .toArray();
    }

    private static double needless(Placement before, Topology after) {
        Movement movement = Movement.between(before, Placement.of(after));
        Share asked = movement.moved().minusOrZero(movement.needless());
        assertThat(asked.toDouble())
                .as("what moves to or from the node that changes")
                .isBetween(movement.ideal().toDouble() - 1e-4, movement.ideal().toDouble() + 1e-4);
        return movement.needless().toDouble();
    }

    /**
     * The mean lies within four standard errors of that of 2,000 other seeds, which chance misses once in 10,000 times.
     *
     * @param mean that of the other seeds
     * @param deviation the standard deviation of one seed among them
     */
    private static void assertMean(double[] needless, double mean, double deviation) {
        double error = deviation / Math.sqrt(SEEDS);
        assertThat(needless[0]).as("every change moves some keys needlessly").isPositive();
        assertThat(Arrays.stream(needless).average().orElseThrow()).isBetween(mean - 4 * error, mean + 4 * error);
    }

    @Test
    void aLeaveMovesSomeKeysBetweenOthers() {
        assertMean(needless(sample -> sample.topology().minus(sample.changing().id())), 0.002422, 0.000930);
    }

    @Test
    void aJoinMovesSomeKeysBetweenOthers() {
        assertMean(needless(sample -> sample.topology().plus(Node.of("node-new"))), 0.002595, 0.000792);
    }

    @Test
    void aDoubledWeightMovesSomeKeysBetweenOthers() {
        assertMean(needless(sample -> sample.topology().with(sample.changing().withWeight(2))), 0.002001, 0.000701);
    }
}
