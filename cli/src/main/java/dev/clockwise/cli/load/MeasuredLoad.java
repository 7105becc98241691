package dev.clockwise.cli.load;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.topology.text.Wording;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commands a second that reach the nodes.
 *
 * @param nodes by the id of each active node
 * @param keys the hot keys whose commands reach their nodes
 */
public record MeasuredLoad(Map<String, Double> nodes, List<BusyKey> keys) {

    /** The load of all nodes. */
    public double total() {
        return nodes.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** One line that names the key, if that alone has a node's fair load. Then no weight helps. */
    public Optional<String> blame() {
        double mean = total() / nodes.size();
        return keys.stream()
                .filter(key -> reaching(key) >= mean)
                .max(Comparator.comparingDouble(this::reaching))
                .map(key -> "No weight will help: key " + key.shown() + " alone has "
                        + Wording.count(Math.round(reaching(key)))
                        + " commands a second, and a node's fair load is " + Wording.count(Math.round(mean)) + ". "
                        + (key.remedy().equals(BusyKey.NEAR_CACHE)
                                ? "Let the near cache answer it"
                                : "Split it into sub-keys")
                        + " (docs/hot-keys.md).");
    }

    private double reaching(BusyKey key) {
        return Math.min(key.commands(), nodes.getOrDefault(key.node(), 0.0));
    }

    /**
     * The load of each active node after a movement. A key with a name goes to its new owner. The rest of a node's load is
     * taken to be spread evenly over its share.
     */
    public Map<String, Double> after(Movement movement) {
        Map<String, Double> spread = new HashMap<>(nodes);
        Map<String, Double> expected = new HashMap<>(nodes);
        for (BusyKey key : keys) {
            byte[] name = key.name();
            if (name != null && name.length == key.length()) {
                // A sampled rate can exceed a counted one.
                double rate = Math.min(key.commands(), spread.getOrDefault(key.node(), 0.0));
                spread.merge(key.node(), -rate, Double::sum);
                expected.merge(key.node(), -rate, Double::sum);
                expected.merge(movement.after().owner(name).id(), rate, Double::sum);
            }
        }
        Map<String, Double> shares = new HashMap<>();
        Balance.of(movement.before())
                .nodes()
                .forEach(each -> shares.put(each.node().id(), each.share().toDouble()));
        for (Flow flow : movement.flows()) {
            String from = flow.from().id();
            double rate = spread.getOrDefault(from, 0.0) * flow.share().toDouble() / shares.getOrDefault(from, 1.0);
            expected.merge(from, -rate, Double::sum);
            expected.merge(flow.to().id(), rate, Double::sum);
        }
        Map<String, Double> active = new LinkedHashMap<>();
        movement.after().topology().nodes().stream()
                .filter(Node::isActive)
                .forEach(node -> active.put(node.id(), Math.max(0, expected.getOrDefault(node.id(), 0.0))));
        return active;
    }
}
