package dev.clockwise.dialect;

import dev.clockwise.HashRing;
import dev.clockwise.Node;
import dev.clockwise.contract.HashRingContract;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DialectHashRingTest {

    static Stream<Recorded> recordingsWithNodes() {
        return RecordedOwnersTest.cases().filter(recorded -> !recorded.nodes().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("recordingsWithNodes")
    void hashRingAgreesWithItsPlacement(Recorded recorded) {
        HashRing<Node> ring = HashRing.of(recorded.topology(), node -> node);
        for (int i = 0; i < 5; i++) {
            HashRingContract.assertAgreement(ring, "key:" + i);
        }
    }
}
