package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.util.List;

/**
 * Nodes ranked for each position as another system does it: its rendezvous or its numbering.
 *
 * @param keyHash how a key becomes a position, in a space of at most 2^64
 * @param ranking the ranking
 */
public record RankedRule(PositionHash keyHash, Ranking ranking) implements PlacementRule {

    /**
     * Checks the space.
     *
     * @throws IllegalArgumentException if it is larger than 2^64
     */
    public RankedRule {
        RendezvousRule.requireNarrow("a ranking", keyHash.space());
    }

    @Override
    public String type() {
        return "ranking";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash, ranking.canonical());
    }

    @Override
    public Footprint footprint(Topology topology) {
        List<Node> listed = Listing.active(topology);
        listed.forEach(ranking::weight);
        Ranking.Ranker unused = ranking.ranker(listed); // refuses what cannot be ranked
        long active = ActiveNodes.activeIn(topology);
        return new Footprint(active, Footprint.array(active, Integer.BYTES));
    }

    @Override
    public Placement place(Topology topology) {
        ActiveNodes members = new ActiveNodes(topology);
        RankedOwnership expected =
                new RankedOwnership(keyHash.space(), members, Listing.active(topology), ranking, false);
        Walk walk =
                new Walk("the node that ranks first for it", position -> expected.places(position.low(), new byte[0]));
        return new PositionPlacement(topology, keyHash, expected, footprint(topology), walk);
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
