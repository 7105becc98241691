package dev.clockwise.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.HashRing;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A {@link HashRing} gives the same answers as its placement, for every rule. */
public interface HashRingContract extends PlacementSubject {

    @Test
    default void hashRingAgreesWithItsPlacement() {
        check("a HashRing agrees with its placement", 4, random -> {
            HashRing<Node> ring = HashRing.of(topologies().next(random, 1), node -> node);
            random.longs(10).forEach(number -> assertAgreement(ring, "key:" + number));
        });
    }

    /** Checks each kind of lookup on a ring whose values are its own nodes. */
    static void assertAgreement(HashRing<Node> ring, String key) {
        Placement placement = ring.placement();
        assertThat(ring.locate(key)).isEqualTo(placement.owner(key));
        assertThat(ring.locate(key, 3)).isEqualTo(placement.owners(key, 3));

        List<Node> tested = new ArrayList<>();
        assertThat(ring.locateFirst(key, node -> !tested.add(node))).isEmpty();
        assertThat(tested).isEqualTo(placement.owners(key, placement.nodes().size()));
        Node last = tested.get(tested.size() - 1);
        assertThat(ring.locateFirst(key, last::equals)).contains(last);
    }
}
