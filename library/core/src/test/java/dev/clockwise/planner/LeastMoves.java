package dev.clockwise.planner;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Computes the minimum number of pieces (such as slots) that must move so that every node and zone has its ideal share,
 * rounded down or up.
 *
 * <p>Within a zone, each node must first be filled to its rounded-down share. If the zone's total exceeds what its
 * nodes can then keep, the remainder must also move in. Dynamic programming chooses which zones to round up.
 * {@link #bruteForceCount} finds the same result by exhaustive search.
 */
final class LeastMoves {

    private final List<Node> nodes;
    private final Map<String, Integer> held;
    private final int pieces;

    /** Takes the target nodes, all of positive weight, and the current piece counts by node ID. */
    LeastMoves(List<Node> nodes, Map<String, Integer> held, int pieces) {
        this.nodes = nodes;
        this.held = held;
        this.pieces = pieces;
    }

    /** Groups the nodes by zone. A node without a zone forms its own group. */
    Collection<List<Node>> zones() {
        Map<String, List<Node>> zones = new LinkedHashMap<>();
        for (Node node : nodes) {
            String zone = node.zone() == null ? "node " + node.id() : "zone " + node.zone();
            zones.computeIfAbsent(zone, name -> new ArrayList<>()).add(node);
        }
        return zones.values();
    }

    /** Returns the group's ideal number of pieces, rounded down. */
    int floor(List<Node> group) {
        return divided(group)[0].intValueExact();
    }

    /** Returns the group's ideal number of pieces, rounded up. */
    int ceiling(List<Node> group) {
        return floor(group) + divided(group)[1].signum();
    }

    private BigInteger[] divided(List<Node> group) {
        return weight(group).multiply(BigInteger.valueOf(pieces)).divideAndRemainder(weight(nodes));
    }

    private static BigInteger weight(List<Node> group) {
        BigDecimal sum = group.stream().map(Node::weight).reduce(BigDecimal.ZERO, BigDecimal::add);
        return sum.movePointRight(Node.MAX_WEIGHT_DECIMALS).toBigIntegerExact();
    }

    /** Returns the minimum number of moves, using dynamic programming. */
    int count() {
        Collection<List<Node>> zones = zones();
        int up = pieces - zones.stream().mapToInt(this::floor).sum();
        long[] least = new long[up + 1]; // indexed by the number of zones rounded up
        Arrays.fill(least, 1, least.length, Integer.MAX_VALUE);
        for (List<Node> zone : zones) {
            for (int raised = up; raised >= 0; raised--) {
                long down = least[raised] + moves(zone, floor(zone));
                long raise = raised > 0 && ceiling(zone) > floor(zone)
                        ? least[raised - 1] + moves(zone, ceiling(zone))
                        : Integer.MAX_VALUE;
                least[raised] = Math.min(down, raise);
            }
        }
        return Math.toIntExact(least[up]);
    }

    /** Returns the minimum number of pieces that the zone's nodes must receive to end up with {@code total}. */
    private int moves(List<Node> zone, int total) {
        int deficit = 0;
        int fitting = 0;
        for (Node node : zone) {
            int has = held.getOrDefault(node.id(), 0);
            int least = floor(List.of(node));
            deficit += Math.max(0, least - has);
            fitting += Math.max(least, Math.min(has, ceiling(List.of(node))));
        }
        return deficit + Math.max(0, total - fitting);
    }

    /** Returns the minimum number of moves over all valid assignments, given the current owner ID of each piece. */
    int bruteForceCount(List<String> owners) {
        int least = Integer.MAX_VALUE;
        int[] assigned = new int[pieces];
        do {
            if (isWithinRounding(assigned)) {
                int moved = (int) IntStream.range(0, pieces)
                        .filter(piece -> !nodes.get(assigned[piece]).id().equals(owners.get(piece)))
                        .count();
                least = Math.min(least, moved);
            }
        } while (advance(assigned));
        return least;
    }

    private boolean advance(int[] assigned) {
        for (int piece = 0; piece < pieces; piece++) {
            if (++assigned[piece] < nodes.size()) {
                return true;
            }
            assigned[piece] = 0;
        }
        return false;
    }

    private boolean isWithinRounding(int[] assigned) {
        return nodes.stream().allMatch(node -> isWithinRounding(List.of(node), assigned))
                && zones().stream().allMatch(zone -> isWithinRounding(zone, assigned));
    }

    private boolean isWithinRounding(List<Node> group, int[] assigned) {
        long has = IntStream.of(assigned)
                .filter(number -> group.contains(nodes.get(number)))
                .count();
        return has >= floor(group) && has <= ceiling(group);
    }
}
