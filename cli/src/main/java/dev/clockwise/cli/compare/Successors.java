package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Leaves.Leave;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.KeyMeasure;
import dev.clockwise.placement.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds who takes the keys of each lost node, in one pass over the arcs or slots. The heir is the second node of a key's
 * preference list. Zones are ignored, because they order copies but decide no owner.
 */
final class Successors {

    /** What of a lost node falls to one heir. */
    private static final class Part {
        private final int heir;
        private final KeyMeasure.Tally tally;
        private long arcs;

        Part(int heir, KeyMeasure.Tally tally) {
            this.heir = heir;
            this.tally = tally;
        }
    }

    private final Arcs spans;
    private final List<Balance.NodeShare> nodes = new ArrayList<>();
    private final List<Map<Integer, Part>> parts = new ArrayList<>();
    private final Function<Node, Share> size;
    private final List<Balance.NodeShare> fullestFirst;

    Successors(Placement placement, Function<Node, Share> size) {
        this.spans = (Arcs) (placement.ownership() instanceof Slots ? placement : withoutZones(placement)).ownership();
        this.size = size;
        for (Balance.NodeShare each : Balance.of(placement).nodes()) {
            if (each.node().isActive()) {
                nodes.add(each);
                parts.add(new HashMap<>());
            }
        }
        fullestFirst = new ArrayList<>(nodes);
        fullestFirst.sort(
                Comparator.comparing(each -> each.share().over(size.apply(each.node())), Comparator.reverseOrder()));
        divide(KeyMeasure.of(placement.keyHash()));
    }

    /** Whether one pass is right for this placement, and takes seconds at most. A slot ranks every node. */
    static boolean knows(Placement placement) {
        return Candidates.isMinimal(placement.topology().rule())
                && placement.ownership() instanceof Arcs spans
                && (!(spans instanceof Slots)
                        || (long) spans.cells() * spans.nodes().size() <= 1L << 27);
    }

    /** What the loss of each active node moves. There must be at least two. */
    static List<Leave> of(Placement placement) {
        Successors heirs = new Successors(placement, node -> Share.of(node.scaledWeight(), 1));
        return IntStream.range(0, heirs.nodes.size()).mapToObj(heirs::leave).toList();
    }

    List<Loss> losses() {
        return IntStream.range(0, nodes.size()).mapToObj(this::loss).toList();
    }

    private static Placement withoutZones(Placement placement) {
        Topology topology = placement.topology();
        if (topology.nodes().stream().allMatch(node -> node.zone() == null)) {
            return placement;
        }
        List<Node> nodes =
                topology.nodes().stream().map(node -> node.withZone(null)).toList();
        return Placement.of(Topology.of(topology.rule(), nodes));
    }

    private void divide(KeyMeasure measure) {
        Map<String, Integer> numbers = new HashMap<>();
        spans.nodes().forEach(node -> numbers.put(node.id(), numbers.size()));
        int last = spans.cells() - 1;
        int ownerBefore = spans.ownerNumber(last);
        int heirBefore = heir(last, numbers);
        for (int cell = 0; cell <= last; cell++) {
            int owner = spans.ownerNumber(cell);
            int heir = heir(cell, numbers);
            Part part = parts.get(owner).computeIfAbsent(heir, number -> new Part(number, measure.tally()));
            part.tally.add(spans.start(cell), spans.end(cell));
            part.arcs += owner == ownerBefore && heir == heirBefore ? 0 : 1;
            ownerBefore = owner;
            heirBefore = heir;
        }
    }

    private int heir(int cell, Map<String, Integer> numbers) {
        return spans instanceof Slots slots
                ? slots.heirNumber(cell)
                : numbers.getOrDefault(spans.owners(cell, 2).get(1).id(), -1);
    }

    /** After a loss, the fullest node is an heir, or the one that was fullest before. */
    private Loss loss(int lost) {
        List<Balance.NodeShare> after = new ArrayList<>(fullestFirst.subList(0, 2));
        after.remove(nodes.get(lost));
        for (Part part : parts.get(lost).values()) {
            Balance.NodeShare heir = nodes.get(part.heir);
            after.add(new Balance.NodeShare(heir.node(), heir.share().plus(part.tally.share()), heir.ideal()));
        }
        return Loss.of(nodes.get(lost).node(), after, size);
    }

    private Leave leave(int lost) {
        Balance.NodeShare leaver = nodes.get(lost);
        Map<Integer, Part> heirs = parts.get(lost);
        long arcs = heirs.values().stream().mapToLong(part -> part.arcs).sum();
        Share weight = size.apply(leaver.node());
        Share otherWeights = weight.over(leaver.ideal()).minusOrZero(weight);
        NodeMovement moves =
                new NodeMovement(leaver.share(), leaver.ideal(), Share.ZERO, arcs, heirs.size(), Method.EXACT);
        return new Leave(leaver.node(), moves, loss(lost).load().times(otherWeights));
    }
}
