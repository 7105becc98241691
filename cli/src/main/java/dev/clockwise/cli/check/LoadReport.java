package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.text.Wording;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The measured load, and weights that would make it even. A new weight is the old one divided by load over target.
 *
 * @param nodes every active node, in the order of ids
 * @param proposal what the new weights move; null if none are proposed
 * @param whyNone why no weights are proposed; empty if some are
 */
record LoadReport(List<NodeLoad> nodes, @Nullable Proposal proposal, String whyNone) {

    /** The most that one step multiplies or divides a weight by. */
    static final BigDecimal MOST_FACTOR = BigDecimal.valueOf(4);

    /** Measured load is not more precise than this. */
    private static final MathContext DIGITS = new MathContext(3);

    /** A node with its part of the load, the part that it should take, and its proposed weight. */
    record NodeLoad(Node node, Share load, Share target, BigDecimal weight) {

        double ratio() {
            return load.over(target).toDouble();
        }

        private NodeLoad corrected() {
            int decimals = Node.MAX_WEIGHT_DECIMALS;
            BigDecimal next = weight.divide(BigDecimal.valueOf(ratio()), DIGITS)
                    .setScale(decimals, RoundingMode.HALF_UP)
                    .max(weight.divide(MOST_FACTOR, decimals, RoundingMode.UP))
                    .min(weight.multiply(MOST_FACTOR))
                    .min(Node.MAX_WEIGHT);
            return new NodeLoad(node, load, target, node.withWeight(next).weight());
        }
    }

    /** What the new weights move, the command that plans them, and the {@code --size} option for the next check. */
    record Proposal(Share moved, Method method, String command, String sizeOption) {}

    static LoadReport of(CheckInput input, Map<String, BigDecimal> measured) {
        Share all = CheckInput.share(measured.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add));
        Function<Node, Share> target = input.targets();
        List<NodeLoad> now = new ArrayList<>();
        for (Balance.NodeShare each : input.active()) {
            Node node = each.node();
            BigDecimal load = Objects.requireNonNull(measured.get(node.id()), "no load of node " + node.quotedId());
            now.add(new NodeLoad(node, CheckInput.share(load).over(all), target.apply(node), node.weight()));
        }
        if (now.stream().allMatch(each -> each.ratio() >= 0.95 && each.ratio() <= 1.05)) {
            return new LoadReport(now, null, "each node is within 5 % of what it should take");
        }
        if (!input.hasWeights()) {
            return new LoadReport(now, null, "in this placement weights move nothing");
        }
        List<NodeLoad> next = now.stream().map(NodeLoad::corrected).toList();
        if (next.equals(now)) {
            return new LoadReport(now, null, "the weights are at their limits");
        }
        try {
            Proposal proposal = propose(input, next);
            return proposal.moved().isZero()
                    ? new LoadReport(now, null, "the new weights would move no key")
                    : new LoadReport(next, proposal, "");
        } catch (IllegalArgumentException e) {
            return new LoadReport(now, null, "this placement cannot take the weights that the load asks for");
        }
    }

    private static Proposal propose(CheckInput input, List<NodeLoad> loads) {
        Topology before = input.topology();
        List<Node> nodes = new ArrayList<>(before.nodes());
        nodes.removeIf(Node::isActive);
        StringBuilder command = new StringBuilder("clockwise plan " + input.options());
        List<String> sizes = new ArrayList<>();
        for (NodeLoad each : loads) {
            Node node = each.node();
            nodes.add(node.withWeight(each.weight()));
            sizes.add(node.id() + "=" + input.size(node).toPlainString());
            if (each.weight().compareTo(node.weight()) != 0) {
                command.append(" --weight ")
                        .append(Wording.shell(node.id() + "=" + each.weight().toPlainString()));
            }
        }
        Topology wanted = Topology.of(before.rule(), nodes).withReplicas(before.replicas());
        Topology after =
                Planner.of(before.rule()).map(each -> each.plan(before, wanted)).orElse(wanted);
        Movement movement = Trial.between(input.placement(), Placement.of(after));
        String sizeOption = "--size " + Wording.shell(String.join(",", sizes));
        return new Proposal(movement.moved(), movement.method(), command.toString(), sizeOption);
    }

    /** The node that is furthest above its target. */
    NodeLoad fullest() {
        return Collections.max(nodes, Comparator.comparingDouble(NodeLoad::ratio));
    }
}
