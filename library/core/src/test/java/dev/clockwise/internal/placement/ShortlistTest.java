package dev.clockwise.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.Property;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Compares the owners and lists that are selected from shortlists with those of a complete {@link RankOrder}, in fleets
 * that are large enough for a shortlist to omit most nodes.
 */
class ShortlistTest {

    private static final List<String> EXTREME_WEIGHTS = List.of("0.000000001", "0.001", "1", "1000000000");

    private static List<Node> nodes(SplittableRandom random) {
        int weighting = random.nextInt(4);
        int zones = random.nextInt(5);
        boolean hasTinyZone = random.nextInt(4) == 0;
        List<Node> nodes = new ArrayList<>();
        for (int i = 10 + random.nextInt(150); i > 0; i--) {
            BigDecimal weight = switch (weighting) {
                case 0 -> BigDecimal.ONE;
                case 1 -> BigDecimal.valueOf(1 + random.nextInt(2));
                case 2 -> BigDecimal.valueOf(1 + random.nextInt(1_000_000), 3);
                default -> new BigDecimal(EXTREME_WEIGHTS.get(random.nextInt(EXTREME_WEIGHTS.size())));
            };
            String zone = zones == 0 ? null : "z" + (hasTinyZone && i == 3 ? "tiny" : random.nextInt(zones));
            nodes.add(Node.of("n" + i).withWeight(weight).withZone(zone));
        }
        return nodes;
    }

    private static int[] completeList(RendezvousScores scores, long input, int owner, int size) {
        int[] list = new int[size];
        ActiveNodes nodes = scores.activeNodes();
        nodes.writePreferenceList(new RankOrder(scores, input, owner), 0, nodes.count(), list, size);
        return list;
    }

    private static void assertLists(Placement placement, int size, boolean ownersRankFirst) {
        Slots slots = (Slots) Ownership.of(placement);
        RendezvousScores scores = new RendezvousScores(slots.activeNodes());
        int[] actual = new int[size];
        for (int slot = 0; slot < slots.cells(); slot++) {
            slots.writeOwnerNumbers(slot, actual, size);
            int owner = ownersRankFirst ? Shortlist.BEST : slots.ownerNumber(slot);
            assertThat(actual).isEqualTo(completeList(scores, slot, owner, size));
        }
    }

    @Test
    void rendezvousMatchesTheCompleteRanking() {
        Property.check("shortlists do not change a ranking", 40, random -> {
            RendezvousScores scores =
                    new RendezvousScores(new ActiveNodes(Topology.of(RendezvousRule.NATIVE, nodes(random))));
            for (long input : random.longs(300).toArray()) {
                int[] list = new int[1 + random.nextInt(8)];
                scores.writePreferenceList(Shortlist.BEST, input, list, list.length, 1);
                assertThat(list).isEqualTo(completeList(scores, input, Shortlist.BEST, list.length));
                assertThat(scores.bestNode(input)).isEqualTo(list[0]);
            }
        });
    }

    /** Among 4,000 equal nodes, the two highest draws share their upper bits for about one input in 300. */
    @Test
    void drawsWithEqualUpperBitsAreRankedByTheirLowerBits() {
        List<Node> nodes =
                IntStream.range(0, 4_000).mapToObj(i -> Node.of("n" + i)).toList();
        RendezvousScores scores = new RendezvousScores(new ActiveNodes(Topology.of(RendezvousRule.NATIVE, nodes)));
        for (int input = 0; input < 3_000; input++) {
            assertThat(scores.bestNode(input)).isEqualTo(new RankOrder(scores, input, Shortlist.BEST).nodeAt(0));
        }
    }

    @Test
    void anOverflowingShortlistStillFindsTheBestNode() {
        List<Node> nodes =
                IntStream.range(0, 200).mapToObj(i -> Node.of("n" + i)).toList();
        RendezvousScores scores = new RendezvousScores(new ActiveNodes(Topology.of(RendezvousRule.NATIVE, nodes)));
        Shortlist shortlist = new Shortlist();
        for (int input = 0; input < 50; input++) {
            shortlist.reset(input, Long.MAX_VALUE);
            IntStream.range(0, nodes.size()).forEach(node -> shortlist.add(scores, node));
            assertThat(shortlist.best(scores)).isEqualTo(scores.bestNode(input));
        }
    }

    @Test
    void computedAndDerivedTablesMatchTheCompleteRanking() {
        Property.check("shortlists do not change a table", 25, random -> {
            boolean hasCapacity = random.nextInt(4) == 0;
            SlotsRule rule = SlotsRule.ofBits(9 + random.nextInt(3));
            int copies = 2 + random.nextInt(4);
            Topology topology = Topology.of(hasCapacity ? rule.withCapacity(BigDecimal.ONE) : rule, nodes(random))
                    .withReplicas(copies);
            Topology changed = topology;
            for (int i = random.nextInt(4); i >= 0; i--) {
                Node node = changed.nodes().get(random.nextInt(changed.nodes().size()));
                changed = switch (random.nextInt(4)) {
                    case 0 ->
                        changed.plus(
                                Node.of("added" + i).withWeight(node.weight()).withZone("z" + i));
                    case 1 -> changed.minus(node.id());
                    case 2 -> changed.with(node.withZone("z" + i));
                    default -> changed.with(node.withWeight(3));
                };
            }
            Placement before = Placement.of(topology);
            Placement after = before.changedTo(changed);
            Movement.between(before, after).copies(copies); // computes the old lists together, and derives the new ones
            assertLists(before, copies, !hasCapacity);
            assertLists(after, copies, !hasCapacity);
        });
    }
}
