package dev.clockwise;

import dev.clockwise.movement.CopySweep;
import dev.clockwise.movement.ExactMovement;
import dev.clockwise.movement.ExpectedMovement;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.Partition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a change of the topology moves: which keys get another owner, from which node to which.
 *
 * <p>A movement is exact ({@link #between}), expected by theory ({@link #expected}), or counted over the user's keys
 * ({@link #counting}). {@link #bestMethod} reports which of them is possible, and {@link #of} chooses one of the first two.
 * The package {@code
 * dev.clockwise.movement} computes the flows.
 *
 * <p>Nodes are the same when their ids are. Keys that move between {@linkplain #isUnchanged unchanged} nodes are {@link
 * #needless()}. Immutable and thread-safe.
 *
 * <pre>{@code
 * Movement move = Movement.between(ring, ring.plus(Node.of("cache-4"))); // exact: all of it to cache-4
 * }</pre>
 */
public final class Movement {

    /** The most flows that are listed where any node may send keys to any other. */
    private static final long MAX_FLOWS = 1 << 22;

    private static final Comparator<Flow> LARGEST_FIRST = Comparator.comparing(Flow::share)
            .reversed()
            .thenComparing(flow -> flow.from().id(), Node.ID_ORDER)
            .thenComparing(flow -> flow.to().id(), Node.ID_ORDER);

    private final Placement before;
    private final Placement after;
    private final Method method;
    private final List<Flow> flows;
    private final List<Arc> arcs;

    Movement(Placement before, Placement after, Method method, List<Flow> flows, List<Arc> arcs) {
        this.before = before;
        this.after = after;
        this.method = method;
        this.flows = flows.stream()
                .filter(flow -> !flow.from().id().equals(flow.to().id())
                        && !flow.share().isZero())
                .sorted(LARGEST_FIRST)
                .toList();
        this.arcs = arcs;
    }

    /**
     * The best way to know the movement between two placements.
     *
     * <ul>
     *   <li>{@link Method#EXACT} needs one key hash. Either both sides have arcs (rings, slots), or their owners repeat
     *       after at most 2^24 positions (modulo, maglev).
     *   <li>{@link Method#EXPECTED}: the key hashes differ, a side draws for each key (rendezvous, jump), or the two
     *       sides are independent (a ring and modulo).
     *   <li>{@link Method#COUNTED}: nothing else is possible. This also holds beyond 2^22 pairs of nodes, unless the
     *       movement is exact by arcs.
     * </ul>
     */
    public static Method bestMethod(Placement before, Placement after) {
        boolean comparable = before.keyHash().equals(after.keyHash())
                && before.ownership() instanceof Partition
                && after.ownership() instanceof Partition;
        if (comparable && haveArcs(before, after)) {
            return Method.EXACT;
        }
        if (pairs(before, after) > MAX_FLOWS) {
            return Method.COUNTED;
        }
        if (comparable && ExactMovement.hasShortPeriod(before, after)) {
            return Method.EXACT;
        }
        return !comparable || ExpectedMovement.areIndependent(before, after) ? Method.EXPECTED : Method.COUNTED;
    }

    /** Whether the {@linkplain #bestMethod best method} is exact. */
    public static boolean isExact(Placement before, Placement after) {
        return bestMethod(before, after) == Method.EXACT;
    }

    /**
     * The exact movement if it is possible, else the expected one. {@link #method} reports which it is.
     *
     * @throws IllegalArgumentException if keys must be {@linkplain #counting counted}
     */
    public static Movement of(Placement before, Placement after) {
        return isExact(before, after) ? between(before, after) : expected(before, after);
    }

    /**
     * The exact movement. O(points of both): two rings of 160,000 points take some tens of milliseconds.
     *
     * @throws IllegalArgumentException if the {@linkplain #bestMethod best method} is another
     */
    public static Movement between(Placement before, Placement after) {
        requireOneHash(before, after);
        require(Method.EXACT, before, after);
        ExactMovement exact = ExactMovement.of(before, after);
        return new Movement(before, after, Method.EXACT, exact.flows(), exact.arcs());
    }

    /**
     * The movement that theory expects. Rendezvous and jump have their own formulas. Other sides are taken as
     * independent: the flow from a to b is the share of a before times the share of b after. O(pairs of nodes).
     *
     * @throws IllegalArgumentException if the {@linkplain #bestMethod best method} is another
     */
    public static Movement expected(Placement before, Placement after) {
        require(Method.EXPECTED, before, after);
        return new Movement(before, after, Method.EXPECTED, ExpectedMovement.of(before, after), List.of());
    }

    private static void require(Method asked, Placement before, Placement after) {
        Method best = bestMethod(before, after);
        if (best == asked) {
            return;
        }
        String movement = "the movement between " + types(before, after);
        if (best != Method.COUNTED) {
            throw new IllegalArgumentException(movement + " is " + best + ", not " + asked + ": use Movement.of");
        }
        if (pairs(before, after) > MAX_FLOWS) {
            throw new IllegalArgumentException("a movement in which any node may send keys to any other lists at most "
                    + MAX_FLOWS + " flows (was " + pairs(before, after) + " pairs of nodes): count keys instead");
        }
        throw new IllegalArgumentException(movement
                + " cannot be computed (their owners do not repeat within 2^24 positions): count keys instead");
    }

    private static boolean haveArcs(Placement before, Placement after) {
        return before.ownership() instanceof Arcs && after.ownership() instanceof Arcs;
    }

    private static long pairs(Placement before, Placement after) {
        return (1L + before.topology().nodes().size())
                * (1L + after.topology().nodes().size());
    }

    private static String types(Placement before, Placement after) {
        return before.topology().rule().type() + " and "
                + after.topology().rule().type();
    }

    private static void requireOneHash(Placement before, Placement after) {
        if (!before.keyHash().equals(after.keyHash())) {
            throw new IllegalArgumentException("exact movement needs one key hash on both sides (was "
                    + before.keyHash() + " and " + after.keyHash() + "): use expected or counting");
        }
    }

    /** A counter of the user's keys, for any two placements. */
    public static KeyMovement counting(Placement before, Placement after) {
        return new KeyMovement(before, after);
    }

    /** The placement before. */
    public Placement before() {
        return before;
    }

    /** The placement after. */
    public Placement after() {
        return after;
    }

    /** How the shares were obtained. */
    public Method method() {
        return method;
    }

    /** The share of keys that change owner. */
    public Share moved() {
        return sum(flows);
    }

    /** What moves from node to node, the largest first; only what changes owner. */
    public List<Flow> flows() {
        return flows;
    }

    /** Where the node's keys go, the largest part first. */
    public List<Flow> heirs(String id) {
        return flows.stream().filter(flow -> flow.from().id().equals(id)).toList();
    }

    /** Where the node's new keys come from, the largest part first. */
    public List<Flow> donors(String id) {
        return flows.stream().filter(flow -> flow.to().id().equals(id)).toList();
    }

    /** The share of keys that move between {@linkplain #isUnchanged unchanged} nodes: what nobody asked for. */
    public Share needless() {
        return sum(needlessFlows());
    }

    /**
     * The flows between {@linkplain #isUnchanged unchanged} nodes, the largest first. O(nodes and points of both +
     * flows).
     */
    public List<Flow> needlessFlows() {
        Set<String> unchanged = new HashSet<>();
        for (Node node : after.topology().nodes()) {
            if (isUnchanged(node.id())) {
                unchanged.add(node.id());
            }
        }
        return flows.stream()
                .filter(flow -> unchanged.contains(flow.from().id())
                        && unchanged.contains(flow.to().id()))
                .toList();
    }

    /**
     * Whether the node is on both sides with the same weight and zone. Its points must be equal too, if the user names
     * them on both sides; points of a planner do not count. Its attributes must be equal if the rule is the same.
     */
    public boolean isUnchanged(String id) {
        boolean named = hasPointsOfTheUser(before) && hasPointsOfTheUser(after);
        boolean reported = before.topology().rule().equals(after.topology().rule());
        Optional<Node> was = asked(before, id, named, reported);
        Optional<Node> is = asked(after, id, named, reported);
        return was.isPresent() && is.isPresent() && was.get().placedAs(is.get());
    }

    private static boolean hasPointsOfTheUser(Placement placement) {
        PlacementRule rule = placement.topology().rule();
        return rule.spaceOfGivenPoints().isPresent() && !rule.isPlanned();
    }

    private static Optional<Node> asked(Placement placement, String id, boolean withPoints, boolean withAttributes) {
        return placement
                .topology()
                .node(id)
                .map(node -> withPoints ? node : node.withPoints(List.of()))
                .map(node -> withAttributes ? node : node.withoutAttributes());
    }

    /**
     * The least share that any placement must move for this change, were it perfectly even: what weights give to nodes
     * beyond what they gave before.
     */
    public Share ideal() {
        Map<String, Share> was = idealShares(before.topology());
        Share sum = Share.ZERO;
        for (Map.Entry<String, Share> is : idealShares(after.topology()).entrySet()) {
            sum = sum.plus(is.getValue().minusOrZero(was.getOrDefault(is.getKey(), Share.ZERO)));
        }
        return sum;
    }

    /**
     * What {@code modulo} over the same nodes and the key hash of after would move: the baseline, always
     * exact. Empty if the common period of the two moduli passes 2^24: count keys then.
     */
    public Optional<Share> modulo() {
        ModuloRule rule = new ModuloRule(after.keyHash());
        if (!rule.canPlace(before.topology()) || !rule.canPlace(after.topology())) {
            return Optional.empty();
        }
        return ExactMovement.moved(rule.place(before.topology()), rule.place(after.topology()));
    }

    private static Map<String, Share> idealShares(Topology topology) {
        Map<String, Share> shares = new TreeMap<>();
        Balance.idealShares(topology).forEach((node, share) -> shares.put(node.id(), share));
        return shares;
    }

    /**
     * Every arc, moved or not, in the order of positions: disjoint, covering the space, the wrap included once. Each is
     * as long as its two owners allow. Empty where arcs are not known: for counted and expected movements, and for
     * modulo and maglev.
     */
    public List<Arc> arcs() {
        return arcs;
    }

    /** The arcs whose keys change owner. */
    public List<Arc> movedArcs() {
        return arcs().stream().filter(Arc::isMoved).toList();
    }

    /**
     * What a change does to preference lists of {@code copies} nodes: which copies are created, kept and dropped.
     * O(points of both × the length of a walk).
     *
     * @throws IllegalArgumentException if the key hashes differ, a side has no arcs, or copies is not positive
     */
    public CopyMovement copies(int copies) {
        return copies(copies, copies);
    }

    /** Like {@link #copies(int)}, for a change that also sets another number of copies. */
    public CopyMovement copies(int copiesBefore, int copiesAfter) {
        int fewest = Math.min(copiesBefore, copiesAfter);
        if (fewest < 1) {
            throw new IllegalArgumentException("copies must be 1 or more (was " + fewest + ")");
        }
        requireOneHash(before, after);
        if (!haveArcs(before, after)) {
            throw new IllegalArgumentException("the movement of copies needs arcs on both sides (was "
                    + types(before, after) + "): name two rings or tables of slots");
        }
        return CopySweep.of(before, copiesBefore, after, copiesAfter);
    }

    private static Share sum(List<Flow> flows) {
        Share sum = Share.ZERO;
        for (Flow flow : flows) {
            sum = sum.plus(flow.share());
        }
        return sum;
    }

    @Override
    public String toString() {
        return moved().toPercent(1) + " moves (" + method + "): " + before + " → " + after;
    }
}
