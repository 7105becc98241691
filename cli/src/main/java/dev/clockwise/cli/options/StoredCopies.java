package dev.clockwise.cli.options;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.text.Formatting;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The distribution of all copies of the keys over the nodes.
 *
 * @param sharesById the share of the keys that each node stores
 * @param balance each node's share of all copies, compared with its weight
 */
public record StoredCopies(Map<String, Share> sharesById, Balance balance) {

    public static StoredCopies of(Placement placement, int replicas) {
        Map<String, Share> stored = KeyShares.storedByNode(placement, replicas);
        Share total = stored.values().stream().reduce(Share.ZERO, Share::plus);
        Map<String, Share> ofTotal = new HashMap<>();
        stored.forEach((id, share) -> ofTotal.put(id, share.over(total)));
        return new StoredCopies(stored, Balance.of(placement, KeyShares.storedMethod(placement), ofTotal));
    }

    public Share storedBy(Balance.NodeShare node) {
        return sharesById.getOrDefault(node.node().id(), Share.ZERO);
    }

    /** Returns the nodes whose ratio exceeds a limit by more than the sampling error, highest ratio first. */
    public Stream<Balance.NodeShare> above(Share limit) {
        return balance.nodes().stream()
                .filter(node -> node.ratio().toDouble() * (1 - relativeError(node)) > limit.toDouble())
                .sorted(Comparator.comparing(Balance.NodeShare::ratio).reversed());
    }

    /** Returns four standard deviations of a counted share, as a fraction of that share. */
    private double relativeError(Balance.NodeShare node) {
        double share = storedBy(node).toDouble();
        return balance.method() == Method.EXACT || share == 0
                ? 0
                : 4 * Math.sqrt((1 - share) / share / KeyShares.SAMPLE);
    }

    public String remedy() {
        return balance.nodes().stream().anyMatch(node -> node.node().zone() != null)
                ? "add or replace nodes so that all zones have the same total weight, and their nodes similar weights"
                : "give the nodes similar weights, or use more nodes or points";
    }

    public String describe(Balance.NodeShare node) {
        return "node " + node.node().quotedId() + " stores " + Formatting.percent(storedBy(node)) + " of the keys, "
                + Formatting.ratio(node.ratio()) + " times its target (" + balance.method() + ")";
    }
}
