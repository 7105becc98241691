package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.movement.ExactMovement;
import dev.clockwise.placement.Residues;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.Optional;

/** What one node moves under modulo. Keys flow between nearly all pairs of nodes, so the flows are not listed. */
final class ModuloChange {

    private ModuloChange() {}

    /**
     * The exact movement between the placements with and without a node, in either direction.
     *
     * @return empty unless both are modulo, with a common period that is short enough to walk
     */
    static Optional<NodeMovement> of(Placement with, Placement without, String id) {
        if (!(with.ownership() instanceof Residues larger) || !(without.ownership() instanceof Residues smaller)) {
            return Optional.empty();
        }
        Optional<Balance.NodeShare> changed = Balance.of(with).nodes().stream()
                .filter(each -> each.node().isActive() && each.node().id().equals(id))
                .findFirst();
        return changed.flatMap(node -> ExactMovement.moved(with, without).map(moved -> {
            Share needless = moved.minusOrZero(node.share());
            int partners = partners(larger, smaller, id);
            return new NodeMovement(moved, node.ideal(), needless, null, partners, Method.EXACT);
        }));
    }

    /** How many nodes own the node's positions when it is not there. */
    private static int partners(Residues with, Residues without, String id) {
        BigInteger n = BigInteger.valueOf(with.modulus());
        BigInteger m = BigInteger.valueOf(without.modulus());
        long period = n.divide(n.gcd(m)).multiply(m).min(with.space().size()).longValueExact();
        BitSet partners = new BitSet();
        for (long residue = 0; residue < Math.min(with.modulus(), period); residue++) {
            if (with.owner(with.cellAt(residue)).id().equals(id)) {
                for (long at = residue; at < period; at += with.modulus()) {
                    partners.set(without.ownerNumber(without.cellAt(at)));
                }
            }
        }
        return partners.cardinality();
    }
}
