package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.ExpectedOwnership;
import dev.clockwise.placement.RingArcs;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.topology.text.Wording;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Does the hash have enough values? */
final class HashCheck implements Check {

    /** The limit for the expected number of colliding points. */
    private static final double MOST_COLLISIONS = 0.1;

    /** With so many hash values, one value is 1 % of a node's share. */
    private static final long LEAST_VALUES = 100;

    /** If each value falls to a node by chance, a share of so many values varies by 1 %. */
    private static final long LEAST_VALUES_BY_CHANCE = 10_000;

    @Override
    public List<Finding> findings(CheckInput input) {
        if (input.active().size() < 2) {
            return List.of();
        }
        return partOfTheRing(input).or(() -> collisions(input)).or(() -> coarseShares(input)).stream()
                .toList();
    }

    private static Optional<Finding> partOfTheRing(CheckInput input) {
        PositionHash keys = input.placement().keyHash();
        if (!(input.placement().ownership() instanceof RingArcs)
                || count(keys).equals(keys.space().size())) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingName.NARROW_HASH,
                "keys reach only a part of the ring: " + values(keys),
                keys.range().doubleValue(),
                keys.space() + " positions, all of the ring",
                "use a key hash that is as wide as the ring, in every client; all keys move once"));
    }

    private static Optional<Finding> collisions(CheckInput input) {
        if (!(form(input) instanceof RingRule ring) || !ring.hasLabels()) {
            return Optional.empty();
        }
        long points = input.placement().footprint().points();
        double collisions =
                points * (points - 1.0) / 2 / count(ring.pointHash()).doubleValue();
        if (collisions <= MOST_COLLISIONS) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingName.NARROW_HASH,
                Wording.plural(points, "point") + " on " + values(ring.pointHash()) + ": " + Wording.ratio(collisions)
                        + " collisions are expected",
                collisions,
                MOST_COLLISIONS + " expected collisions",
                unlessDialect(input, wider(ring.pointHash()) + ", or fewer points; all keys move once")));
    }

    private static Optional<Finding> coarseShares(CheckInput input) {
        PositionHash keys = input.placement().keyHash();
        Share smallest = Collections.min(
                input.active().stream().map(Balance.NodeShare::ideal).toList());
        BigInteger values = count(keys).multiply(smallest.numerator()).divide(smallest.denominator());
        long least = input.placement().ownership() instanceof ExpectedOwnership ? LEAST_VALUES_BY_CHANCE : LEAST_VALUES;
        if (values.compareTo(BigInteger.valueOf(least)) >= 0) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingName.NARROW_HASH,
                "the smallest node gets only " + Wording.count(values.longValue()) + " of " + values(keys),
                values.doubleValue(),
                Wording.count(least) + " values a node, so that shares are right to 1 %",
                unlessDialect(input, finer(form(input), keys))));
    }

    private static String finer(PlacementRule rule, PositionHash keys) {
        if (rule instanceof SlotTableRule) {
            return "use fewer nodes, or a placement with more slots; all keys move once";
        }
        return isWide(keys)
                ? "raise the smallest weight, or drain its node with weight 0"
                : wider(keys) + ", or fewer nodes; all keys move once";
    }

    /** A remedy that changes the rule. A dialect gets another remedy, because its system fixes the rule. */
    static String unlessDialect(CheckInput input, String remedy) {
        return input.topology().rule() instanceof DialectRule
                ? "accept it, or leave this dialect: see docs/leaving.md"
                : remedy;
    }

    /** How to give a hash 2^64 values. */
    static String wider(PositionHash hash) {
        return hash.cut().bytes() < Long.BYTES ? "use hash: xxh3_64 with space: 2^64" : "use space: 2^64";
    }

    /** Whether a hash has 2^64 values or more. */
    static boolean isWide(PositionHash hash) {
        return count(hash).bitLength() > Long.SIZE;
    }

    private static String values(PositionHash hash) {
        BigInteger count = count(hash);
        boolean isPower = count.bitCount() == 1 && count.bitLength() > 16;
        return (isPower ? "2^" + (count.bitLength() - 1) : count.toString()) + " hash values (" + hash.function() + ", "
                + hash.cut().bytes() + " bytes, space " + hash.space() + ")";
    }

    private static BigInteger count(PositionHash hash) {
        return hash.range().min(hash.space().size());
    }

    private static PlacementRule form(CheckInput input) {
        return input.topology().rule().resolve(input.topology());
    }
}
