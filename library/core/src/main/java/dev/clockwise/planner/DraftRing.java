package dev.clockwise.planner;

import dev.clockwise.Position;
import dev.clockwise.placement.Arcs;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/** The arcs of a ring while they are cut and handed over. Neighbours of one owner are joined. For one thread. */
final class DraftRing {

    /** The {@code length} positions up to and including {@code end}, which is the owner's token. */
    record OwnedArc(BigInteger end, BigInteger length, String owner) {}

    static final Comparator<OwnedArc> SHORTEST_FIRST =
            Comparator.comparing(OwnedArc::length).thenComparing(OwnedArc::end);

    private final BigInteger space;
    private final Map<BigInteger, OwnedArc> byStart = new HashMap<>();
    private final Map<BigInteger, OwnedArc> byEnd = new HashMap<>();
    private final Map<String, NavigableSet<OwnedArc>> byOwner = new HashMap<>();

    /** A ring of so many positions, without arcs. */
    DraftRing(BigInteger space) {
        this.space = space;
    }

    static DraftRing of(Arcs arcs) {
        DraftRing ring = new DraftRing(arcs.space().size());
        BigInteger last = BigInteger.ONE.negate();
        for (int cell = 0; cell < arcs.cells(); cell++) {
            BigInteger end = arcs.end(cell).toBigInteger();
            ring.add(end, end.subtract(last), arcs.owner(cell).id());
            last = end;
        }
        return ring;
    }

    BigInteger space() {
        return space;
    }

    int count() {
        return byEnd.size();
    }

    /** The arcs of a node, the shortest first. */
    NavigableSet<OwnedArc> ownedBy(String id) {
        return byOwner.computeIfAbsent(id, each -> new TreeSet<>(SHORTEST_FIRST));
    }

    List<Position> tokens(String id) {
        return ownedBy(id).stream().map(arc -> Position.of(arc.end)).sorted().toList();
    }

    String ownerBefore(OwnedArc arc) {
        return Objects.requireNonNull(byEnd.get(start(arc))).owner;
    }

    String ownerAfter(OwnedArc arc) {
        return Objects.requireNonNull(byStart.get(arc.end)).owner;
    }

    /** Gives {@code length} positions of an arc to another node. The last {@code kept} positions lie behind them. */
    void hand(OwnedArc arc, BigInteger length, BigInteger kept, String target) {
        remove(arc);
        BigInteger end = arc.end.subtract(kept);
        add(arc.end, kept, arc.owner);
        add(end, length, target);
        add(end.subtract(length), arc.length.subtract(kept).subtract(length), arc.owner);
    }

    /** Gives a node positions that have no owner yet. */
    void add(BigInteger end, BigInteger length, String owner) {
        OwnedArc arc = new OwnedArc(wrapped(end), length, owner);
        OwnedArc before = byEnd.get(start(arc));
        OwnedArc after = byStart.get(arc.end);
        if (before != null && before.owner.equals(owner)) {
            remove(before);
            add(end, length.add(before.length), owner);
        } else if (after != null && after.owner.equals(owner)) {
            remove(after);
            add(after.end, length.add(after.length), owner);
        } else if (length.signum() > 0) {
            byStart.put(start(arc), arc);
            byEnd.put(arc.end, arc);
            ownedBy(owner).add(arc);
        }
    }

    private void remove(OwnedArc arc) {
        byStart.remove(start(arc));
        byEnd.remove(arc.end);
        ownedBy(arc.owner).remove(arc);
    }

    /** The position just before an arc. */
    private BigInteger start(OwnedArc arc) {
        return wrapped(arc.end.subtract(arc.length));
    }

    /** Nearly all positions lie in the space already, and a division is slow. */
    private BigInteger wrapped(BigInteger position) {
        return position.signum() >= 0 && position.compareTo(space) < 0 ? position : position.mod(space);
    }
}
