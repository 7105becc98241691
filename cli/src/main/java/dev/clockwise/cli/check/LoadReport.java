package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.internal.text.Formatting;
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
 * The measured node load and the weights that would balance it. Each proposed weight is {@code weight * target / load}.
 *
 * @param nodes the active nodes, sorted by id
 * @param proposal the effect of the new weights, or null if none are proposed
 * @param noProposalReason why no weights are proposed; empty if there is a proposal
 */
record LoadReport(List<NodeLoad> nodes, @Nullable Proposal proposal, String noProposalReason) {

    /** The largest factor by which a proposed weight can differ from the current weight. */
    static final BigDecimal MAX_WEIGHT_FACTOR = BigDecimal.valueOf(4);

    /** Rounds weights to three significant digits, because load measurements are no more precise than that. */
    private static final MathContext WEIGHT_PRECISION = new MathContext(3);

    /** A node with its actual and target fractions of the load, and its proposed weight. */
    record NodeLoad(Node node, Share load, Share target, BigDecimal weight) {

        double ratio() {
            return load.over(target).toDouble();
        }

        private NodeLoad withCorrectedWeight() {
            int decimals = Node.MAX_WEIGHT_DECIMALS;
            BigDecimal newWeight = weight.divide(BigDecimal.valueOf(ratio()), WEIGHT_PRECISION)
                    .setScale(decimals, RoundingMode.HALF_UP)
                    .max(weight.divide(MAX_WEIGHT_FACTOR, decimals, RoundingMode.UP))
                    .min(weight.multiply(MAX_WEIGHT_FACTOR))
                    .min(Node.MAX_WEIGHT);
            return new NodeLoad(node, load, target, node.withWeight(newWeight).weight());
        }
    }

    /**
     * The share of keys that the new weights move, the {@code plan} command that previews them, and the {@code --size}
     * option for the next check.
     */
    record Proposal(Share moved, Method method, String command, String sizeOption) {}

    static LoadReport of(CheckInput input, Map<String, BigDecimal> measured) {
        Share totalLoad = CheckInput.toFraction(measured.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add));
        Function<Node, Share> target = input.targetShares();
        List<NodeLoad> current = new ArrayList<>();
        for (Balance.NodeShare entry : input.activeShares()) {
            Node node = entry.node();
            BigDecimal load =
                    Objects.requireNonNull(measured.get(node.id()), "missing load for node " + node.quotedId());
            current.add(
                    new NodeLoad(node, CheckInput.toFraction(load).over(totalLoad), target.apply(node), node.weight()));
        }
        if (current.stream().allMatch(entry -> entry.ratio() >= 0.95 && entry.ratio() <= 1.05)) {
            return new LoadReport(current, null, "each node is within 5 % of its target load");
        }
        if (input.topology().sharding().isPresent()) {
            return new LoadReport(current, null, "weights do not move the load of unsharded keys");
        }
        if (!input.usesWeights()) {
            return new LoadReport(current, null, "this placement ignores weights");
        }
        List<NodeLoad> corrected =
                current.stream().map(NodeLoad::withCorrectedWeight).toList();
        if (corrected.equals(current)) {
            return new LoadReport(current, null, "the weights are at their limits");
        }
        try {
            Proposal proposal = propose(input, corrected);
            return proposal.moved().isZero()
                    ? new LoadReport(current, null, "the new weights would not move any keys")
                    : new LoadReport(corrected, proposal, "");
        } catch (IllegalArgumentException e) {
            return new LoadReport(current, null, "this placement does not support the required weights");
        }
    }

    private static Proposal propose(CheckInput input, List<NodeLoad> loads) {
        Topology before = input.topology();
        List<Node> nodes = new ArrayList<>(before.nodes());
        nodes.removeIf(Node::isActive);
        StringBuilder command = new StringBuilder("clockwise plan " + input.topologyArguments());
        List<String> sizes = new ArrayList<>();
        for (NodeLoad entry : loads) {
            Node node = entry.node();
            nodes.add(node.withWeight(entry.weight()));
            sizes.add(node.id() + "=" + input.size(node).toPlainString());
            if (entry.weight().compareTo(node.weight()) != 0) {
                command.append(" --weight ")
                        .append(Formatting.shellQuote(
                                node.id() + "=" + entry.weight().toPlainString()));
            }
        }
        Topology reweighted = Topology.of(before.rule(), nodes).withReplicas(before.replicas());
        Topology after = Planner.of(before.rule())
                .map(entry -> entry.plan(before, reweighted))
                .orElse(reweighted);
        Movement movement =
                ChangeSimulator.movement(input.placement(), input.placement().changedTo(after));
        String sizeOption = "--size " + Formatting.shellQuote(String.join(",", sizes));
        return new Proposal(movement.moved(), movement.method(), command.toString(), sizeOption);
    }

    /** Returns the node with the highest ratio of load to target. */
    NodeLoad mostLoaded() {
        return Collections.max(nodes, Comparator.comparingDouble(NodeLoad::ratio));
    }
}
