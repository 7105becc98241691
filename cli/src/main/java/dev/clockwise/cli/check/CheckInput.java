package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.JumpBackRule;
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
 * The input shared by all checks.
 *
 * @param topologyArguments the command-line options that select the topology, such as {@code -t topology.yaml}
 * @param placement the placement of the topology
 * @param balance the node shares of the placement
 * @param maxBalance the highest acceptable ratio of a node's share to its target share (max/mean)
 * @param utilization the current node utilization, in percent
 * @param sizes relative node capacities by id; empty without {@code --size}
 * @param accessLog the access log statistics; null without {@code --keys}
 * @param load the measured load; null without {@code --load} or {@code --admin}
 */
record CheckInput(
        String topologyArguments,
        Placement placement,
        Balance balance,
        BigDecimal maxBalance,
        BigDecimal utilization,
        Map<String, BigDecimal> sizes,
        @Nullable AccessLogReport accessLog,
        @Nullable LoadReport load) {

    /** Returns a copy with the given load by node id. An empty map means that load was not measured. */
    CheckInput withLoad(Map<String, BigDecimal> measured) {
        LoadReport report = measured.isEmpty() ? null : LoadReport.of(this, measured);
        return new CheckInput(topologyArguments, placement, balance, maxBalance, utilization, sizes, accessLog, report);
    }

    Topology topology() {
        return placement.topology();
    }

    /** Returns the active nodes and their shares, sorted by id. */
    List<Balance.NodeShare> activeShares() {
        return balance.nodes().stream()
                .filter(nodeShare -> nodeShare.node().isActive())
                .toList();
    }

    /** Returns the active node with the highest ratio of actual share to target share. */
    Balance.NodeShare mostLoaded() {
        return Collections.max(activeShares(), Comparator.comparing(Balance.NodeShare::ratio));
    }

    /** Returns {@link #maxBalance} as an exact fraction. */
    Share maxBalanceRatio() {
        return toFraction(maxBalance);
    }

    /** Formats {@link #maxBalance} as the limit of a finding. */
    String balanceLimit() {
        return "max/mean " + maxBalance.toPlainString() + " (--balance)";
    }

    /** Returns the command line that compares other placements on these nodes. */
    String compareCommand() {
        return "clockwise compare " + topologyArguments + " --within " + maxBalance.toPlainString();
    }

    /** Returns whether weights determine the shares. They do not for jump, jumpback or manual points. */
    boolean usesWeights() {
        PlacementRule rule = topology().rule();
        boolean hasManualPoints =
                rule.spaceOfGivenPoints().isPresent() && Planner.of(rule).isEmpty();
        return !hasManualPoints && !(rule instanceof JumpRule || rule instanceof JumpBackRule);
    }

    /** Returns a node's relative capacity, which is its weight unless {@code --size} is given. */
    BigDecimal size(Node node) {
        return sizes.isEmpty() ? node.weight() : sizes.getOrDefault(node.id(), BigDecimal.ONE);
    }

    /** Returns a function from a node to the fraction of total load it should receive, based on its {@link #size}. */
    Function<Node, Share> targetShares() {
        Share totalSize = toFraction(activeShares().stream()
                .map(nodeShare -> size(nodeShare.node()))
                .reduce(BigDecimal.ZERO, BigDecimal::add));
        return node -> toFraction(size(node)).over(totalSize);
    }

    /** Converts a non-negative decimal to an exact fraction. */
    static Share toFraction(BigDecimal decimal) {
        int scale = Math.max(0, decimal.scale());
        return Share.of(decimal.setScale(scale).unscaledValue(), BigInteger.TEN.pow(scale));
    }
}
