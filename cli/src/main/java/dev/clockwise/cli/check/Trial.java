package dev.clockwise.cli.check;

import dev.clockwise.KeyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Tries a change for the figure of a finding: how many keys would move? */
final class Trial {

    /** So many keys give a share to within 0.3 %, nineteen times in twenty. */
    private static final int COUNTED_KEYS = 100_000;

    private Trial() {}

    static Movement between(Placement before, Placement after) {
        return Movement.bestMethod(before, after) != Method.COUNTED
                ? Movement.of(before, after)
                : counted(before, after);
    }

    static Movement counted(Placement before, Placement after) {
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
}
