package dev.clockwise.cli.check;

import dev.clockwise.KeyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.Odds;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A change that a check tries out: the node that it needs, and what would move. */
final class Trial {

    /**
     * Keys that are counted where flows between all pairs of nodes are too many: within 0.3 % nineteen times in twenty.
     */
    private static final int COUNTED_KEYS = 100_000;

    private Trial() {}

    static Movement between(Placement before, Placement after) {
        return Movement.bestMethod(before, after) != Method.COUNTED ? Movement.of(before, after) : counted(before, after);
    }

    /**
     * The same of two sides that know the nodes by other texts: where owners are drawn, what is expected would take the
     * draws of a node for the same ones on both sides, so keys are counted.
     */
    static Movement measured(Placement before, Placement after) {
        return before.ownership() instanceof Odds ? counted(before, after) : between(before, after);
    }

    private static Movement counted(Placement before, Placement after) {
        KeyMovement counter = Movement.counting(before, after);
        for (int i = 0; i < COUNTED_KEYS; i++) {
            counter.add(("key:" + i).getBytes(StandardCharsets.US_ASCII));
        }
        return counter.movement();
    }

    /** An id that no node of the topology has, made from {@code id}. */
    static String unusedId(Topology topology, String id) {
        String unused = id.length() < Node.MAX_ID_BYTES / 4 ? id + "-new" : "new";
        while (topology.node(unused).isPresent()) {
            unused += "-new";
        }
        return unused;
    }

    /** A node of this id, otherwise like {@code node}. */
    static Node renamed(Node node, String id) {
        Node renamed = Node.of(id)
                .withAddress(node.address())
                .withWeight(node.weight())
                .withZone(node.zone())
                .withPoints(node.points());
        for (Map.Entry<String, String> attribute : node.attributes().entrySet()) {
            renamed = renamed.withAttribute(attribute.getKey(), attribute.getValue());
        }
        return renamed;
    }

    /** A node that is not there yet, of the weight of the first active one. */
    static Node joiner(Topology topology) {
        BigDecimal weight = topology.nodes().stream()
                .filter(Node::isActive)
                .map(Node::weight)
                .findFirst()
                .orElse(BigDecimal.ONE);
        return Node.of(unusedId(topology, "joiner")).withWeight(weight);
    }
}
