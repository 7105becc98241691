package dev.clockwise.internal.movement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpectedMovementTest {

    private static final List<Node> NODES =
            List.of(Node.of("a"), Node.of("b").withWeight(2), Node.of("c").withWeight(3));

    private static final Placement RENDEZVOUS = Placement.of(Topology.of(RendezvousRule.NATIVE, NODES));

    @Test
    void aJoinMovesTheShareOfTheJoiner() {
        assertThat(ExpectedMovement.movedShare(RENDEZVOUS, RENDEZVOUS.plus(Node.of("d"))))
                .isEqualTo(Share.of(1, 7));
    }

    @Test
    void betweenIndependentPlacementsTheMovedShareIsTheSumOfTheFlows() {
        Placement ring =
                Placement.of(Topology.of(RingRule.NATIVE, NODES)).minus("a").plus(Node.of("d"));
        Share sum = ExpectedMovement.of(ring, RENDEZVOUS).stream()
                .filter(flow -> !flow.from().id().equals(flow.to().id()))
                .map(flow -> flow.share())
                .reduce(Share.ZERO, Share::plus);
        assertThat(sum).isGreaterThan(Share.of(1, 2));
        assertThat(ExpectedMovement.movedShare(ring, RENDEZVOUS)).isEqualTo(sum);
    }
}
