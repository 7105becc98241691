package dev.clockwise.dialect;

import dev.clockwise.HashRing;
import dev.clockwise.Node;
import dev.clockwise.contract.HashRingContract;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
class DialectHashRingTest {

    /** Listing every node in preference order takes seconds above this size. */
    private static final int MAX_SMALL_NODES = 1000;

    static Stream<Recorded> smallRecordings() {
        return RecordedOwnersTest.cases()
                .filter(recorded ->
                        !recorded.nodes().isEmpty() && recorded.nodes().size() <= MAX_SMALL_NODES);
    }

    static Stream<Recorded> largeRecordings() {
        return RecordedOwnersTest.cases().filter(recorded -> recorded.nodes().size() > MAX_SMALL_NODES);
    }

    @ParameterizedTest
    @MethodSource("largeRecordings")
    @Tag("exhaustive")
    void largeHashRingAgreesWithItsPlacement(Recorded recorded) {
        hashRingAgreesWithItsPlacement(recorded);
    }

    @ParameterizedTest
    @MethodSource("smallRecordings")
    void hashRingAgreesWithItsPlacement(Recorded recorded) {
        HashRing<Node> ring = HashRing.of(recorded.topology(), node -> node);
        for (int i = 0; i < 5; i++) {
            HashRingContract.assertAgreement(ring, "key:" + i);
        }
    }
}
