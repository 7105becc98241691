package dev.clockwise;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.placement.RingRule;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalanceTest {

    /** Nodes a, b and c own 1, 2 and 1 of the four positions, and have weights 1, 1 and 2. Node d is drained. */
    private final Placement fourPositionRing = Placement.of(Topology.of(
            RingRule.TOKENS.withSpace(Space.bits(2)),
            List.of(
                    Node.of("a").withPoints(List.of(Position.of(0))),
                    Node.of("b").withPoints(List.of(Position.of(2))),
                    Node.of("c").withWeight(2).withPoints(List.of(Position.of(3))),
                    Node.of("d").withWeight(0))));

    @Test
    void comparesActualWithIdealShares() {
        Balance balance = Balance.of(fourPositionRing);
        assertThat(balance.method()).isEqualTo(Method.EXACT);
        assertThat(balance.nodes())
                .extracting(Balance.NodeShare::share)
                .containsExactly(Share.of(1, 4), Share.of(1, 2), Share.of(1, 4), Share.ZERO);
        assertThat(balance.nodes())
                .extracting(Balance.NodeShare::ideal)
                .containsExactly(Share.of(1, 4), Share.of(1, 4), Share.of(1, 2), Share.ZERO);
        assertThat(balance.nodes())
                .extracting(Balance.NodeShare::ratio)
                .containsExactly(Share.of(1, 1), Share.of(2, 1), Share.of(1, 2), Share.ZERO);
        assertThat(balance.maxOverMean()).isEqualTo(Share.of(2, 1));
        assertThat(balance.minOverMean()).isEqualTo(Share.of(1, 2));
        assertThat(balance).hasToString("max/mean 2.000, min/mean 0.500 (exact)");
    }

    @Test
    void countedSharesAreFractionsOfKeyCount() {
        KeyBalance keyCounter = Balance.counting(fourPositionRing);
        long keysOwnedByB = 0;
        for (byte[] key : Keys.users(1_000)) {
            keyCounter.add(key, 0, key.length);
            keysOwnedByB += fourPositionRing.owner(key).id().equals("b") ? 1 : 0;
        }
        Balance balance = keyCounter.balance();
        assertThat(keyCounter.keys()).isEqualTo(1_000);
        assertThat(keyCounter.keysOf("b")).isEqualTo(keysOwnedByB).isBetween(400L, 600L);
        assertThat(keyCounter.keysOf("d")).isZero();
        assertThat(keyCounter.keysOf("nobody")).isZero();
        assertThat(balance.method()).isEqualTo(Method.COUNTED);
        assertThat(balance.nodes().get(1).share()).isEqualTo(Share.of(keysOwnedByB, 1_000));
        assertThat(balance.nodes().get(3).share()).isEqualTo(Share.ZERO);
    }

    @Test
    void mergedCountersEqualSingleCounter() {
        KeyBalance singleCounter = Balance.counting(fourPositionRing);
        KeyBalance mergedCounter = Balance.counting(fourPositionRing);
        KeyBalance otherCounter = Balance.counting(fourPositionRing);
        int keyIndex = 0;
        for (byte[] key : Keys.users(1_000)) {
            singleCounter.add(key);
            (keyIndex++ % 3 == 0 ? mergedCounter : otherCounter).add(key);
        }
        mergedCounter.addAll(otherCounter);
        mergedCounter.addAll(Balance.counting(fourPositionRing));
        assertThat(mergedCounter.keys()).isEqualTo(1_000);
        assertThat(mergedCounter.balance().nodes())
                .isEqualTo(singleCounter.balance().nodes());
        assertThat(mergedCounter.keysOf("b"))
                .isEqualTo(singleCounter.keysOf("b"))
                .isPositive();
        assertThat(mergedCounter.keysOf("d")).isZero();
    }

    @Test
    void noKeysGiveZeroShares() {
        Balance balance = Balance.counting(fourPositionRing).balance();
        assertThat(balance.nodes()).allMatch(each -> each.share().isZero());
        assertThat(balance.maxOverMean()).isEqualTo(Share.ZERO);
    }

    @Test
    void methodsAreNamedInLowerCase() {
        assertThat(Method.values()).extracting(Method::toString).containsExactly("exact", "expected", "counted");
    }

    /** Uses the default ring settings and no planner. */
    @Test
    void nativeRingOfTenNodesHasExpectedBalance() {
        Node[] nodes = new Node[10];
        for (int i = 0; i < 10; i++) {
            nodes[i] = Node.of("cache-" + i);
        }
        assertThat(Balance.of(Placement.ring(nodes))).hasToString("max/mean 1.116, min/mean 0.812 (exact)");
    }
}
