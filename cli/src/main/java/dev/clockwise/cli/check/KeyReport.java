package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What key accesses show about a placement.
 *
 * @param accesses how many there were
 * @param distinct about how many different keys
 * @param isTagged whether the key hash has a hash tag, so that keys with one hashed part lie together
 * @param distinctParts about how many different hashed parts: as many as there are keys where it has none
 * @param heaviestPart the hashed part of most accesses, which no placement divides; null where none is known to be
 *     heavy
 * @param ring the shares of the placement
 * @param counted how the accesses fell on the nodes
 * @param keys the heaviest keys, the heaviest first
 * @param keyError what their bounds may differ by
 * @param prefixes the heaviest prefixes and hash tags, but those of which a longer one or a key has nearly all accesses
 * @param prefixError what their bounds may differ by
 */
record KeyReport(
        long accesses,
        long distinct,
        boolean isTagged,
        long distinctParts,
        @Nullable HeavyKey heaviestPart,
        Balance ring,
        Balance counted,
        List<HeavyKey> keys,
        long keyError,
        List<HeavyKey> prefixes,
        long prefixError) {

    /**
     * A key or a prefix that is accessed often.
     *
     * @param key the key or prefix
     * @param least the lower bound of its accesses
     * @param most the upper bound
     * @param node the node that takes most of them; {@link Node#NONE} if that is not known
     * @param there at least so many go to that node
     */
    record HeavyKey(SketchKey key, long least, long most, Node node, long there) {

        /** Whether this is a prefix of {@code other}, and {@code other} has nearly all of its accesses. */
        boolean isCoveredBy(HeavyKey other) {
            return key.isPrefixOf(other.key) && other.least >= least - least / 20;
        }
    }

    /** Where most of the skew comes from. */
    enum Cause {
        /** The shares of the placement. */
        RING,
        /** Keys that are accessed more than others. */
        KEYS,
        /** So few different keys that chance does not even them out. */
        CHANCE;

        /** The word: {@code ring}, {@code keys}, {@code chance}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** So many accesses as a part of all. */
    Share part(long count) {
        return Share.of(count, accesses);
    }

    /** What a key is known to take of the accesses, over what its node should take in all. */
    Share ofItsNode(HeavyKey key) {
        return part(key.least()).over(idealOf(key));
    }

    /** What the weights ask for of the node that takes the most of a key; all, where that is not known. */
    Share idealOf(HeavyKey key) {
        return ring.nodes().stream()
                .filter(each -> each.node().isActive()
                        && each.node().id().equals(key.node().id()))
                .findFirst()
                .map(Balance.NodeShare::ideal)
                .orElse(Share.of(1, 1));
    }

    /** The max/mean that chance alone can give on perfectly even shares. */
    double chance() {
        return byChance(counted, distinctParts, Balance.NodeShare::ideal);
    }

    /** The max/mean that chance can give on the real shares. */
    double ringAndChance() {
        return byChance(ring, distinctParts, Balance.NodeShare::share);
    }

    /** Whether the keys of the heaviest part alone are all that their node should take, or more. */
    private boolean isNodeFilled() {
        return heaviestPart != null
                && !heaviestPart.node().isNone()
                && ofItsNode(heaviestPart).compareTo(Share.of(1, 1)) >= 0;
    }

    /** Whether a single key has the accesses of the heaviest part; otherwise a hash tag ties several together. */
    boolean isOneKey() {
        if (!isTagged || heaviestPart == null || keys.isEmpty()) {
            return !isTagged;
        }
        HeavyKey key = keys.get(0);
        return key.least() >= heaviestPart.least()
                && key.node().id().equals(heaviestPart.node().id());
    }

    /** The keys are the cause if one fills its node, or if ring and chance cannot explain the skew. */
    Cause cause() {
        if (isNodeFilled() || counted.maxOverMean().toDouble() > ringAndChance()) {
            return Cause.KEYS;
        }
        return ring.maxOverMean().toDouble() >= chance() ? Cause.RING : Cause.CHANCE;
    }

    /** The cause with its figures, in one line. */
    String verdict() {
        String figures = "Accesses have max/mean " + Wording.ratio(counted.maxOverMean()) + "; the ring alone gives "
                + Wording.ratio(ring.maxOverMean()) + ", chance alone at most "
                + Wording.ratio(chance()) + ", both at most "
                + Wording.ratio(ringAndChance());
        String filled = filled();
        return cause() + (filled.isEmpty() ? "" : ": " + filled) + ". " + figures;
    }

    /** That a key or tag fills its node alone, with its figure; empty where none does. */
    private String filled() {
        return heaviestPart == null || !isNodeFilled()
                ? ""
                : (isOneKey() ? "one key alone takes " : "one hash tag alone takes ")
                        + Wording.ratio(ofItsNode(heaviestPart)) + " of what its node should take in all";
    }

    /**
     * The max/mean that chance passes at most one time in twenty, if all keys are accessed alike. This is Bernstein's
     * inequality for each node, with the 5 % divided among the nodes.
     */
    static double byChance(Balance balance, long distinct, Function<Balance.NodeShare, Share> share) {
        double keys = (double) distinct;
        List<Balance.NodeShare> active =
                balance.nodes().stream().filter(each -> each.node().isActive()).toList();
        double log = Math.log(active.size() / 0.05);
        double most = 0;
        for (Balance.NodeShare each : active) {
            double part = share.apply(each).toDouble();
            double mean = keys * part;
            double above = log / 3 + Math.sqrt(log * log / 9 + 2 * log * mean * (1 - part));
            double bound = Math.min(keys, mean + above);
            most = Math.max(most, part == 0 ? 0 : bound / keys / each.ideal().toDouble());
        }
        return most;
    }
}
