package dev.clockwise.placement;

import dev.clockwise.Explanation.Step;
import dev.clockwise.Explanation.Verdict;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Topology;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the places of a lookup, for an explanation. Their order is the {@link NodeOrder} that preference lists follow.
 *
 * @param words how the first place is found, to follow "the position belongs to"
 * @param places the places from a position on; asked only where a node is active, and only as far as needed
 */
record Walk(String words, Function<Position, Stream<Walk.Place>> places) {

    /** A step that has no verdict yet. */
    record Place(@Nullable Position position, Node node, String name, List<String> beaten) {
        Place(Node node, String name) {
            this(null, node, name, List.of());
        }
    }

    /** The steps from a position on, until every node of its list was met. */
    List<Step> steps(Position position, PreferenceList list) {
        return list.isEmpty() ? List.of() : steps(places.apply(position), list);
    }

    static List<Step> steps(Stream<Place> places, PreferenceList list) {
        List<Step> steps = new ArrayList<>();
        Set<Node> seen = new HashSet<>();
        Iterator<Place> next = places.iterator();
        while (!seen.containsAll(list)) {
            Place place = next.next();
            Verdict verdict = switch (list.indexOf(place.node)) {
                case -1 -> Verdict.SAME_ZONE;
                case 0 -> Verdict.OWNER;
                default -> Verdict.COPY;
            };
            steps.add(new Step(
                    place.position,
                    place.node,
                    place.name,
                    seen.add(place.node) ? verdict : Verdict.SAME_NODE,
                    place.beaten));
        }
        return steps;
    }

    /** A compiled ring keeps no names of points. So it is compiled once more, with the points at hand. */
    static Walk ofRing(RingRule rule, Topology topology, ActiveNodes members) {
        return new Walk(rule.boundary().words(), position -> {
            RingPoints points = new RingPoints(rule, topology, members);
            int[] ranks =
                    points.count() == 0 ? new int[0] : ranksFrom(position, new ArcCompiler(rule, points), members);
            Stream<Place> places = IntStream.of(ranks).mapToObj(rank -> {
                boolean wins = rank == 0 || !points.position(rank - 1).equals(points.position(rank));
                List<String> beaten = IntStream.range(rank + 1, wins ? points.endOfTie(rank) : rank)
                        .mapToObj(points::name)
                        .toList();
                return new Place(points.position(rank), members.node(points.owner(rank)), points.name(rank), beaten);
            });
            return Stream.concat(places, others(members, IntStream.of(ranks).map(points::owner), "without a point"));
        });
    }

    private static int[] ranksFrom(Position position, ArcCompiler compiler, ActiveNodes members) {
        RingArcs arcs = compiler.compile(members);
        int cell = arcs.cellAt(position);
        IntUnaryOperator rankAt = step -> compiler.point(arcs.entryAt(cell, step));
        // The two cells of the arc that wraps follow each other. Their point is reported once.
        return IntStream.range(0, arcs.cells() + arcs.losers())
                .filter(step -> step == 0 || rankAt.applyAsInt(step) != rankAt.applyAsInt(step - 1))
                .map(rankAt)
                .toArray();
    }

    /** Along a table of so many entries, until each node with an entry was met. */
    static Walk ofTable(Residues table, ActiveNodes members, int entries) {
        return new Walk("the node of its entry, which is its position modulo " + entries, position -> {
            int cell = table.cellAt(position);
            BitSet met = new BitSet();
            int steps = 0;
            for (int step = 0; step < table.cells(); step++) {
                steps = met.get(table.numberAt(cell, step)) ? steps : step + 1;
                met.set(table.numberAt(cell, step));
            }
            long first = position.remainder(entries);
            Stream<Place> places = IntStream.range(0, steps)
                    .mapToObj(step ->
                            new Place(members.node(table.numberAt(cell, step)), "entry " + (first + step) % entries));
            return Stream.concat(places, others(members, met.stream(), "without an entry"));
        });
    }

    private static Stream<Place> others(ActiveNodes members, IntStream met, String name) {
        BitSet others = new BitSet();
        others.set(0, members.count());
        met.forEach(others::clear);
        return others.stream().mapToObj(number -> new Place(members.node(number), name));
    }

    static Walk ofModulo(Residues runs) {
        return new Walk(
                "the node of its residue modulo " + runs.modulus(),
                position -> IntStream.range(0, runs.cells())
                        .mapToObj(step -> new Place(
                                runs.nodes().get(runs.numberAt(runs.cellAt(position), step)),
                                step == 0
                                        ? "residue " + position.remainder(runs.modulus())
                                        : "next in the order of ids")));
    }

    /** The owner of the slot, then the ranking. {@code reason} reports why the owner may not rank first. */
    static Walk ofSlots(Arcs slots, ActiveNodes members, int shift, String reason) {
        return new Walk("the node of its slot", position -> {
            long slot = position.low() >>> shift;
            String name = "slot " + slot + ", ";
            int owner = slots.ownerNumber(slots.cellAt(position));
            Stream<Place> draws = draws(members, slot, name);
            return new Scores(members).first(slot) == owner
                    ? draws
                    : Stream.concat(Stream.of(new Place(members.node(owner), name + reason)), draws);
        });
    }

    /** The nodes by their rendezvous draws for a number. */
    static Stream<Place> draws(ActiveNodes members, long number, String prefix) {
        Scores scores = new Scores(members);
        Scores.RankOrder ranking = scores.ranking(number);
        return IntStream.range(0, members.count())
                .mapToObj(rank -> new Place(
                        members.node(ranking.at(rank)),
                        String.format(
                                Locale.ROOT,
                                "%srank %d, draw 0x%016x",
                                prefix,
                                rank + 1,
                                scores.draw(number, ranking.at(rank)))));
    }
}
