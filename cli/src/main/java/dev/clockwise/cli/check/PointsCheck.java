package dev.clockwise.cli.check;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.placement.RingArcs;
import dev.clockwise.placement.RingRule;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the placement takes in memory, and points that own nothing. */
final class PointsCheck implements Check {

    /** Each client holds the placement, and holds two during a change. */
    private static final long MOST_BYTES = 64L << 20;

    /** Beyond this part of the greatest number of points a few joins more are refused. */
    private static final Share MOST_OF_CAP = Share.of(4, 5);

    private static final int NAMED = 3;

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Finding> findings = new ArrayList<>();
        addMemory(findings, input);
        if (input.placement().ownership() instanceof RingArcs arcs && arcs.losers() > 0) {
            findings.add(colliding(input, arcs));
        }
        return findings;
    }

    private static void addMemory(List<Finding> findings, CheckInput input) {
        Footprint footprint = input.placement().footprint();
        if (footprint.bytes() > MOST_BYTES) {
            findings.add(new Finding(
                    FindingName.RING_MEMORY,
                    Wording.count(footprint.bytes()) + " bytes for " + Wording.plural(footprint.points(), "point")
                            + ", twice that while it changes",
                    footprint.bytes(),
                    Wording.count(MOST_BYTES) + " bytes",
                    "lower the points or all weights, or use slots"));
        } else if (input.topology().rule() instanceof RingRule ring) {
            Share part = Share.of(footprint.points(), ring.maxPoints());
            if (part.compareTo(MOST_OF_CAP) > 0) {
                findings.add(new Finding(
                        FindingName.RING_MEMORY,
                        Wording.plural(footprint.points(), "point") + " of " + Wording.count(ring.maxPoints())
                                + " allowed: joins will soon be refused",
                        footprint.points(),
                        MOST_OF_CAP.toPercent(0) + " of maxPoints",
                        "lower the points or all weights, or raise maxPoints"));
            }
        }
    }

    private static Finding colliding(CheckInput input, RingArcs arcs) {
        Map<String, Integer> lost = new TreeMap<>(Node.ID_ORDER);
        for (int loser = 0; loser < arcs.losers(); loser++) {
            lost.merge(arcs.loser(loser).quotedId(), 1, Integer::sum);
        }
        List<String> named = lost.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(NAMED)
                .map(each -> each.getValue() + " of " + each.getKey())
                .toList();
        return new Finding(
                FindingName.COLLIDING_POINTS,
                "collisions hide " + Wording.plural(arcs.losers(), "point") + ": " + String.join(", ", named)
                        + (lost.size() > NAMED ? ", …" : ""),
                arcs.losers(),
                "0 points",
                remedy(input));
    }

    private static String remedy(CheckInput input) {
        PlacementRule rule = input.topology().rule();
        if (rule.spaceOfGivenPoints().isPresent()) {
            return "give each point to one node";
        }
        String remedy = rule instanceof RingRule ring && !HashCheck.isWide(ring.pointHash())
                ? HashCheck.wider(ring.pointHash()) + ", or fewer points"
                : "use labels that no two nodes share, such as {id}-{i}";
        return HashCheck.unlessDialect(input, remedy) + "; a few collisions are harmless";
    }
}
