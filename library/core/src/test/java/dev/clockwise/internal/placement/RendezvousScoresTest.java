package dev.clockwise.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Ids;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.testkit.Property;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the node ranking with the reference implementation, {@link PlainRanking}. */
class RendezvousScoresTest {

    private static ActiveNodes randomMembers(SplittableRandom random, boolean weighted) {
        List<Node> nodes = new ArrayList<>();
        for (String id : Ids.distinct(random, 1 + random.nextInt(30))) {
            BigDecimal weight = random.nextInt(5) == 0
                    ? new BigDecimal("0.000000001")
                    : BigDecimal.valueOf(1 + random.nextInt(5_000), random.nextInt(4));
            nodes.add(weighted ? Node.of(id).withWeight(weight) : Node.of(id));
        }
        return new ActiveNodes(Topology.of(RendezvousRule.NATIVE, nodes));
    }

    @Test
    void rankingMatchesSpecification() {
        Property.check("the ranking is that of the rule", 60, random -> {
            ActiveNodes members = randomMembers(random, random.nextInt(4) > 0);
            RendezvousScores scores = new RendezvousScores(members);
            for (int i = 0; i < 20; i++) {
                long number = random.nextBoolean() ? random.nextLong() : random.nextInt(70_000);
                List<Node> expected = PlainRanking.of(members.active(), number);
                RankOrder ranking = new RankOrder(scores, number, Shortlist.BEST);
                assertThat(IntStream.range(0, members.count())
                                .map(ranking::nodeAt)
                                .mapToObj(members::node)
                                .toList())
                        .isEqualTo(expected);
                assertThat(members.node(scores.bestNode(number))).isEqualTo(expected.get(0));
                for (int rank = 1; rank < members.count(); rank++) {
                    int before = ranking.nodeAt(rank - 1);
                    int after = ranking.nodeAt(rank);
                    assertThat(scores.ranksBefore(number, before, after)).isTrue();
                    assertThat(scores.ranksBefore(number, after, before)).isFalse();
                    assertThat(scores.nextAfter(number, before)).isEqualTo(after);
                }
            }
        });
    }

    @Test
    void aPromotedNodeComesFirstAndTheOthersKeepTheirOrder() {
        Property.check("a promoted node comes first", 40, random -> {
            ActiveNodes members = randomMembers(random, true);
            RendezvousScores scores = new RendezvousScores(members);
            long number = random.nextLong();
            int owner = random.nextInt(members.count());
            List<Node> expected = new ArrayList<>(PlainRanking.of(members.active(), number));
            expected.remove(members.node(owner));
            expected.add(0, members.node(owner));
            int[] list = new int[members.count()];
            scores.writePreferenceList(owner, number, list, list.length, 1);
            assertThat(members.toPreferenceList(list, list.length)).isEqualTo(expected);
        });
    }

    @Test
    void logarithmsMatchBigIntegerReference() {
        Property.check("logarithms are those of big integers", 400, random -> {
            long x = (random.nextLong() >>> random.nextInt(64)) | 1;
            long log = Log2.negativeLog(x);
            assertThat(BigInteger.valueOf(log)).isEqualTo(PlainRanking.negatedLog(PlainRanking.unsigned(x)));
            assertThat(log)
                    .isBetween(Log2.negativeLogLowerBound(x), Log2.negativeLogLowerBound(x) + Log2.MAX_BOUND_ERROR);
            double expectedLog = 64 - Math.log(PlainRanking.unsigned(x).doubleValue()) / Math.log(2);
            assertThat(log * 0x1.0p-48 - expectedLog).isBetween(-1e-13, 1e-13 + 0x1.0p-47);
        });
    }

    @Test
    void logarithmsAreCorrectAtExtremes() {
        // The result is 64 - log2(x) for an unsigned x, in fixed point with 48 fraction bits.
        assertThat(Log2.negativeLog(1)).isEqualTo(64L << 48);
        assertThat(Log2.negativeLog(2)).isEqualTo(63L << 48);
        assertThat(Log2.negativeLog(Long.MIN_VALUE)).isEqualTo(1L << 48);
        assertThat(Log2.negativeLog(-1)).isEqualTo(1);
        assertThat(Log2.negativeLog(3)).isEqualTo((63L << 48) - 164_652_306_267_094L);
    }

    @Test
    void negatedLogarithmIsNonIncreasing() {
        Property.check("logarithms are monotone", 400, random -> {
            long x = (random.nextLong() >>> random.nextInt(63)) | 1;
            long step = 1 + random.nextInt(3) * 2L;
            if (Long.compareUnsigned(x + step, x) > 0) {
                assertThat(Log2.negativeLog(x + step)).isLessThanOrEqualTo(Log2.negativeLog(x));
            }
        });
    }
}
