package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.ActiveNodes;
import dev.clockwise.internal.placement.LookupTracer;
import dev.clockwise.internal.placement.MaglevTable;
import dev.clockwise.internal.placement.PositionPlacement;
import dev.clockwise.internal.placement.ResidueRuns;
import dev.clockwise.internal.placement.ResidueTable;
import dev.clockwise.internal.placement.Residues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maglev hashing. Nodes take turns claiming entries in a prime-sized table, each following its own permutation. A key
 * belongs to the entry at its position modulo the table size.
 *
 * <p>Balance is nearly perfect: nodes of equal weight differ by at most one entry. In exchange, a change also moves
 * some keys between unchanged nodes ({@link dev.clockwise.Movement#needless}), on average 0.25% of all keys for a join
 * or leave with ten nodes. With fewer than 100 entries per node, one entry exceeds 1% of a node's share and most
 * movement is needless. Removing a node may change more than one member of a preference list.
 *
 * <p>A node's turns are proportional to its weight, so a very light node may get no entries. It then owns nothing and
 * comes last in preference lists. Changing the table size changes the mapping, and a hash space smaller than the table
 * leaves entries unused.
 *
 * <p>Lookups are O(1), each entry uses 2 bytes, and building takes expected O(table × log(table × nodes)) time.
 * Immutable and thread-safe. Specified in {@code specs/formats/maglev-v1.md}. See Eisenbud et al., "Maglev: A Fast and
 * Reliable Software Network Load Balancer", NSDI 2016, section 3.4.
 *
 * @param keyHash maps keys to positions; XXH3-64 by default
 * @param table the table size, a prime; 65,537 by default
 */
public record MaglevRule(PositionHash keyHash, int table) implements NativeRule {

    /** The default table size, which uses 128 KB. */
    public static final int DEFAULT_TABLE = 65_537;

    /** The maximum table size, the largest prime below 2^22. */
    public static final int MAX_TABLE = 4_194_301;

    /** Maglev with the default table size and key hash. */
    public static final MaglevRule NATIVE = new MaglevRule(PositionHash.NATIVE, DEFAULT_TABLE);

    /**
     * Validates the table size.
     *
     * @throws IllegalArgumentException if it is not prime or exceeds {@value #MAX_TABLE}
     */
    public MaglevRule {
        if (table > MAX_TABLE || !isPrime(table)) {
            throw new IllegalArgumentException("maglev table size must be a prime from 2 to " + MAX_TABLE + " (was "
                    + table + "): the nearest is " + nearestPrime(table));
        }
    }

    /**
     * Creates a rule with the given table size and the default key hash.
     *
     * @throws IllegalArgumentException if {@code table} is not prime or exceeds {@value #MAX_TABLE}
     */
    public static MaglevRule ofTable(int table) {
        return new MaglevRule(PositionHash.NATIVE, table);
    }

    private static boolean isPrime(int number) {
        for (int divisor = 2; divisor * divisor <= number; divisor++) {
            if (number % divisor == 0) {
                return false;
            }
        }
        return number >= 2;
    }

    /** Returns the nearest valid prime, preferring the larger on a tie. */
    private static int nearestPrime(int number) {
        int clamped = Math.max(2, Math.min(number, MAX_TABLE));
        int distance = 0;
        while (!isPrime(clamped + distance) && !isPrime(clamped - distance)) {
            distance++;
        }
        return isPrime(clamped + distance) ? clamped + distance : clamped - distance;
    }

    @Override
    public MaglevRule withSalt(@Nullable String salt) {
        return new MaglevRule(keyHash.withSalt(salt), table);
    }

    @Override
    public String type() {
        return "maglev";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash, "table=" + table);
    }

    @Override
    public Footprint footprint(Topology topology) {
        long active = ActiveNodes.countIn(topology);
        if (active > table) {
            throw new IllegalArgumentException(
                    "the node count must not exceed the maglev table size (was " + active + ", table size " + table
                            + "): use a larger prime, at least 100 × the node count; nothing was built");
        }
        return active < 2
                ? new Footprint(active, Footprint.array(active + 1, Long.BYTES))
                : ResidueTable.footprint(table, active);
    }

    @Override
    public Placement place(Topology topology) {
        Footprint footprint = footprint(topology);
        ActiveNodes activeNodes = new ActiveNodes(topology);
        Residues residues = activeNodes.count() < 2
                ? ResidueRuns.singleOwner(keyHash.space(), activeNodes)
                : new ResidueTable(keyHash.space(), activeNodes, MaglevTable.of(activeNodes.active(), table));
        return new PositionPlacement(
                topology, keyHash, residues, footprint, LookupTracer.ofTable(residues, activeNodes, table));
    }
}
