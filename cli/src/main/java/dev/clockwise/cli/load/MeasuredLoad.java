package dev.clockwise.cli.load;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The measured rate of commands that reach each node.
 *
 * @param ratesByNode commands per second by active node id
 * @param hotKeys the hot keys that are not absorbed by a near cache
 */
public record MeasuredLoad(Map<String, Double> ratesByNode, List<BusyKey> hotKeys) {

    /** Returns the total commands per second. */
    public double totalRate() {
        return ratesByNode.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** Returns a warning if a single key has at least the mean node load, which changing weights cannot fix. */
    public Optional<String> hotKeyWarning() {
        double mean = totalRate() / ratesByNode.size();
        return hotKeys.stream()
                .filter(key -> rateAtNode(key) >= mean)
                .max(Comparator.comparingDouble(this::rateAtNode))
                .map(key -> "Changing weights will not help: key " + key.displayName() + " alone receives "
                        + Formatting.count(Math.round(rateAtNode(key)))
                        + " commands per second, and the mean node load is " + Formatting.count(Math.round(mean)) + ". "
                        + (key.remedy().equals(BusyKey.NEAR_CACHE)
                                ? "Serve it from the near cache"
                                : "Split it into several keys")
                        + " (docs/guides/hot-keys.md).");
    }

    private double rateAtNode(BusyKey key) {
        return Math.min(key.commandsPerSecond(), ratesByNode.getOrDefault(key.node(), 0.0));
    }

    /**
     * Forecasts the load of each active node after a movement. Hot keys whose names are known take their load to their
     * new owner. All other load is assumed to be uniform over a node's keys.
     */
    public Map<String, Double> forecast(Movement movement) {
        Map<String, Double> uniformLoad = new HashMap<>(ratesByNode);
        Map<String, Double> expected = new HashMap<>(ratesByNode);
        for (BusyKey key : hotKeys) {
            byte[] name = key.name();
            if (name != null && key.hasCompleteName()) {
                // The key's rate is sampled, so it can exceed the node's exact rate.
                double rate = Math.min(key.commandsPerSecond(), uniformLoad.getOrDefault(key.node(), 0.0));
                uniformLoad.merge(key.node(), -rate, Double::sum);
                expected.merge(key.node(), -rate, Double::sum);
                expected.merge(movement.after().owner(name).id(), rate, Double::sum);
            }
        }
        Map<String, Double> shares = new HashMap<>();
        Balance.of(movement.before())
                .nodes()
                .forEach(nodeShare ->
                        shares.put(nodeShare.node().id(), nodeShare.share().toDouble()));
        for (Flow flow : movement.flows()) {
            String from = flow.from().id();
            double rate =
                    uniformLoad.getOrDefault(from, 0.0) * flow.share().toDouble() / shares.getOrDefault(from, 1.0);
            expected.merge(from, -rate, Double::sum);
            expected.merge(flow.to().id(), rate, Double::sum);
        }
        Map<String, Double> expectedByActiveNode = new LinkedHashMap<>();
        movement.after().topology().nodes().stream()
                .filter(Node::isActive)
                .forEach(node ->
                        expectedByActiveNode.put(node.id(), Math.max(0, expected.getOrDefault(node.id(), 0.0))));
        return expectedByActiveNode;
    }
}
