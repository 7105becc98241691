package dev.clockwise.planner;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.Boundary;
import dev.clockwise.placement.RingRule;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;

/**
 * Plans a ring whose points, the tokens, are in the document.
 *
 * <p>For the type {@code tokens}, every share ends within 2 % of what the weight asks for. A ring that was adopted from
 * another system may stay as uneven as it is, up to 50 %. If the ring was within these bounds before, nodes that keep
 * their weight exchange no keys. The planner aims at 40 tokens a node. It does not even out the copies.
 *
 * <p>Deterministic, immutable and thread-safe. After Miranda et al., "Random slicing", DOI 10.1145/2632230.
 */
public final class TokenPlanner implements Planner {

    /** The planner of the type {@code tokens}, and of adopted rings. */
    public static final TokenPlanner DEFAULT = new TokenPlanner();

    private static final int TOKENS_PER_NODE = 40;
    private static final int LEAST_BITS = 24;
    private static final Share TOLERANCE = Share.of(2, 100);
    private static final Share GREATEST_TOLERANCE = Share.of(1, 2);
    private static final Share ONE = Share.of(1, 1);

    private TokenPlanner() {}

    /** Whether a ring can be planned: it has given points, and keys spread evenly over 2^24 to 2^64 positions. */
    static boolean plans(RingRule rule) {
        BigInteger size = rule.keyHash().space().size();
        return rule.hasGivenPoints()
                && rule.boundary() == Boundary.AT_OR_AFTER
                && size.bitCount() == 1
                && size.bitLength() > LEAST_BITS
                && rule.keyHash().space().isNarrow()
                && rule.keyHash().range().compareTo(size) >= 0;
    }

    @Override
    public Topology plan(Topology before, Topology wanted) {
        RingRule rule = ruleOf(before);
        if (!rule.keyHash().equals(ruleOf(wanted).keyHash())) {
            throw new IllegalArgumentException("the topology must be placed by " + rule + " (was by " + wanted.rule()
                    + "): change the rule first; nothing was planned");
        }
        DraftRing ring = ring(Placement.of(before), wanted, rule);
        List<Node> nodes = wanted.nodes().stream()
                .map(node -> node.withPoints(ring.tokens(node.id())))
                .toList();
        return Topology.of(wanted.rule(), nodes).withReplicas(wanted.replicas()).withEpoch(wanted.epoch());
    }

    private static RingRule ruleOf(Topology topology) {
        if (topology.rule() instanceof RingRule rule && plans(rule)) {
            return rule;
        }
        throw new IllegalArgumentException("tokens are planned for placements of type tokens (was "
                + topology.rule().type()
                + "): change the rule, or start from a topology without nodes; nothing was planned");
    }

    private static DraftRing ring(Placement before, Topology wanted, RingRule rule) {
        List<Node> active = wanted.nodes().stream().filter(Node::isActive).toList();
        int tokens = TOKENS_PER_NODE * active.size();
        DraftRing ring = DraftRing.of((Arcs) before.ownership());
        if (active.stream().allMatch(node -> ring.ownedBy(node.id()).isEmpty())) {
            return FirstTokens.of(active, ring.space(), tokens);
        }
        Share tolerance = rule.isTokens() ? TOLERANCE : unevenness(Balance.of(before));
        new GreedyPass(ring, Holding.of(ring, before.topology(), wanted, tolerance), tokens).run();
        return ring;
    }

    private static Share unevenness(Balance balance) {
        Share worst = Collections.max(
                List.of(TOLERANCE, balance.maxOverMean().minusOrZero(ONE), ONE.minusOrZero(balance.minOverMean())));
        return Collections.min(List.of(worst, GREATEST_TOLERANCE));
    }
}
