package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.planner.Planner;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All that the checks look at.
 *
 * @param options the options that name the topology on a command line, such as {@code -t topology.yaml}
 * @param placement the placement of the topology
 * @param balance its shares
 * @param maxBalance the greatest max/mean that is wanted
 * @param utilization how full the nodes are now, in per cent
 * @param sizes what nodes can take relative to each other, by id; empty without {@code --size}
 * @param keys the accesses; null without {@code --keys}
 * @param load the measured load; null without {@code --load}
 */
record CheckInput(
        String options,
        Placement placement,
        Balance balance,
        BigDecimal maxBalance,
        BigDecimal utilization,
        Map<String, BigDecimal> sizes,
        @Nullable KeyReport keys,
        @Nullable LoadReport load) {

    /** This input with the load of every active node, by id. An empty map means that nothing was measured. */
    CheckInput withLoad(Map<String, BigDecimal> measured) {
        LoadReport report = measured.isEmpty() ? null : LoadReport.of(this, measured);
        return new CheckInput(options, placement, balance, maxBalance, utilization, sizes, keys, report);
    }

    Topology topology() {
        return placement.topology();
    }

    /** The active nodes with their shares, in the order of ids. */
    List<Balance.NodeShare> active() {
        return balance.nodes().stream().filter(each -> each.node().isActive()).toList();
    }

    /** The active node that is furthest above what its weight asks for. */
    Balance.NodeShare fullest() {
        return Collections.max(active(), Comparator.comparing(Balance.NodeShare::ratio));
    }

    /** {@link #maxBalance} as an exact fraction. */
    Share wanted() {
        return share(maxBalance);
    }

    /** {@link #maxBalance} as the limit of a finding. */
    String balanceLimit() {
        return "max/mean " + maxBalance.toPlainString() + " (--balance)";
    }

    /** The command that tries other placements on these nodes. */
    String compareCommand() {
        return "clockwise compare " + options + " --within " + maxBalance.toPlainString();
    }

    /** Whether weights decide the shares. They do not in jump, or if the points are given by hand. */
    boolean hasWeights() {
        PlacementRule rule = topology().rule();
        boolean byHand =
                rule.spaceOfGivenPoints().isPresent() && Planner.of(rule).isEmpty();
        return !byHand && !(rule instanceof JumpRule);
    }

    /** What a node can take relative to the others. Without {@code --size} this is its weight. */
    BigDecimal size(Node node) {
        return sizes.isEmpty() ? node.weight() : sizes.getOrDefault(node.id(), BigDecimal.ONE);
    }

    /** Returns the part of all load that a node should take, by its {@link #size}. */
    Function<Node, Share> targets() {
        Share all = share(active().stream().map(each -> size(each.node())).reduce(BigDecimal.ZERO, BigDecimal::add));
        return node -> share(size(node)).over(all);
    }

    /** A decimal as an exact fraction. It must not be negative. */
    static Share share(BigDecimal decimal) {
        int scale = Math.max(0, decimal.scale());
        return Share.of(decimal.setScale(scale).unscaledValue(), BigInteger.TEN.pow(scale));
    }
}
