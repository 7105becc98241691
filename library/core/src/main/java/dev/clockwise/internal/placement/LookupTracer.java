package dev.clockwise.internal.placement;

import dev.clockwise.Explanation.Step;
import dev.clockwise.Explanation.Verdict;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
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
 * Lists the candidates that a lookup considers, for an {@code Explanation}. They follow the same {@link NodeOrder} as
 * preference lists.
 *
 * @param description describes how the first candidate is found; completes the phrase "the position belongs to"
 * @param candidates lazily produces the candidates for a position; called only if a node is active
 */
public record LookupTracer(String description, Function<Position, Stream<LookupTracer.Candidate>> candidates) {

    /** A node that the lookup considers, before it is marked as chosen or skipped. */
    public record Candidate(@Nullable Position position, Node node, String name, List<String> beaten) {
        Candidate(Node node, String name) {
            this(null, node, name, List.of());
        }
    }

    /** Returns the steps from a position until every node in its preference list has been visited. */
    List<Step> steps(Position position, PreferenceList list) {
        return list.isEmpty() ? List.of() : steps(candidates.apply(position), list);
    }

    static List<Step> steps(Stream<Candidate> candidates, PreferenceList list) {
        List<Step> steps = new ArrayList<>();
        Set<Node> seen = new HashSet<>();
        Iterator<Candidate> iterator = candidates.iterator();
        while (!seen.containsAll(list)) {
            Candidate candidate = iterator.next();
            Verdict verdict = switch (list.indexOf(candidate.node)) {
                case -1 -> Verdict.SAME_ZONE;
                case 0 -> Verdict.OWNER;
                default -> Verdict.COPY;
            };
            steps.add(new Step(
                    candidate.position,
                    candidate.node,
                    candidate.name,
                    seen.add(candidate.node) ? verdict : Verdict.SAME_NODE,
                    candidate.beaten));
        }
        return steps;
    }

    /** Creates a tracer for a ring. It recompiles the ring, because a compiled ring does not retain point names. */
    public static LookupTracer ofRing(RingRule rule, Topology topology, ActiveNodes activeNodes) {
        return new LookupTracer(rule.boundary().words(), position -> {
            RingPoints points = new RingPoints(rule, topology, activeNodes);
            int[] ranks = points.count() == 0
                    ? new int[0]
                    : pointsInWalkOrder(position, new ArcCompiler(rule, points), activeNodes);
            Stream<Candidate> candidates = IntStream.of(ranks).mapToObj(rank -> {
                boolean wins = rank == 0 || !points.position(rank - 1).equals(points.position(rank));
                List<String> beaten = IntStream.range(rank + 1, wins ? points.endOfTie(rank) : rank)
                        .mapToObj(points::name)
                        .toList();
                return new Candidate(
                        points.position(rank), activeNodes.node(points.owner(rank)), points.name(rank), beaten);
            });
            return Stream.concat(
                    candidates, unvisited(activeNodes, IntStream.of(ranks).map(points::owner), "without a point"));
        });
    }

    private static int[] pointsInWalkOrder(Position position, ArcCompiler compiler, ActiveNodes activeNodes) {
        RingArcs arcs = compiler.compile(activeNodes);
        int cell = arcs.cellAt(position);
        IntUnaryOperator rankAt = step -> compiler.point(arcs.entryAt(cell, step));
        // The wrapping arc spans two consecutive cells; report its point only once.
        return IntStream.range(0, arcs.cells() + arcs.losers())
                .filter(step -> step == 0 || rankAt.applyAsInt(step) != rankAt.applyAsInt(step - 1))
                .map(rankAt)
                .toArray();
    }

    /** Creates a tracer that follows a lookup table until every node with an entry has been visited. */
    public static LookupTracer ofTable(Residues table, ActiveNodes activeNodes, int entries) {
        return new LookupTracer("the node of its entry, which is its position modulo " + entries, position -> {
            int cell = table.cellAt(position);
            BitSet visited = new BitSet();
            int steps = 0;
            for (int step = 0; step < table.cells(); step++) {
                steps = visited.get(table.numberAt(cell, step)) ? steps : step + 1;
                visited.set(table.numberAt(cell, step));
            }
            long first = position.remainder(entries);
            Stream<Candidate> candidates = IntStream.range(0, steps)
                    .mapToObj(step -> new Candidate(
                            activeNodes.node(table.numberAt(cell, step)), "entry " + (first + step) % entries));
            return Stream.concat(candidates, unvisited(activeNodes, visited.stream(), "without an entry"));
        });
    }

    private static Stream<Candidate> unvisited(ActiveNodes activeNodes, IntStream visited, String name) {
        BitSet others = new BitSet();
        others.set(0, activeNodes.count());
        visited.forEach(others::clear);
        return others.stream().mapToObj(index -> new Candidate(activeNodes.node(index), name));
    }

    public static LookupTracer ofModulo(Residues runs) {
        return new LookupTracer(
                "the node of its residue modulo " + runs.modulus(),
                position -> IntStream.range(0, runs.cells())
                        .mapToObj(step -> new Candidate(
                                runs.nodes().get(runs.numberAt(runs.cellAt(position), step)),
                                step == 0 ? "residue " + position.remainder(runs.modulus()) : "next in id order")));
    }

    /**
     * Creates a tracer that lists a slot's owner and then all nodes in rendezvous order.
     *
     * @param reason the text shown if the slot's owner is not its highest-ranked node
     */
    public static LookupTracer ofSlots(Arcs slots, ActiveNodes activeNodes, int shift, String reason) {
        return new LookupTracer("the node of its slot", position -> {
            long slot = position.low() >>> shift;
            String name = "slot " + slot + ", ";
            int owner = slots.ownerNumber(slots.cellAt(position));
            Stream<Candidate> rankedCandidates = rendezvousCandidates(activeNodes, slot, name);
            return new RendezvousScores(activeNodes).bestNode(slot) == owner
                    ? rankedCandidates
                    : Stream.concat(Stream.of(new Candidate(activeNodes.node(owner), name + reason)), rankedCandidates);
        });
    }

    /** Returns all active nodes in rendezvous order for a position or slot number. */
    public static Stream<Candidate> rendezvousCandidates(ActiveNodes activeNodes, long input, String prefix) {
        RendezvousScores scores = new RendezvousScores(activeNodes);
        RankOrder ranking = new RankOrder(scores, input, Shortlist.BEST);
        return IntStream.range(0, activeNodes.count())
                .mapToObj(rank -> new Candidate(
                        activeNodes.node(ranking.nodeAt(rank)),
                        String.format(
                                Locale.ROOT,
                                "%srank %d, draw 0x%016x",
                                prefix,
                                rank + 1,
                                scores.draw(input, ranking.nodeAt(rank)))));
    }
}
