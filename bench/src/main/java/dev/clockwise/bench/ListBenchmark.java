package dev.clockwise.bench;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.bench.contender.ClockwiseContender;
import dev.clockwise.bench.contender.Contenders;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the lookup of a key's first three nodes (its preference list). */
public class ListBenchmark extends LookupState {

    private static final int COPIES = 3;

    /** The placement under test. The other libraries do not support preference lists. */
    @Param({"RING", "SLOTS"})
    public Contenders contender = Contenders.RING;

    /** Whether the preference lists are precomputed. */
    @Param({"false", "true"})
    public boolean kept;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Placement placement;

    private final String[] texts = Keys.texts(KEYS);
    private final HashSequence hashes = new HashSequence();
    private final Node[] owners = new Node[COPIES];

    /** Builds the placement under test. */
    @Setup
    public void setUp() {
        Placement base = ((ClockwiseContender) contender.of(nodes)).placement();
        placement = kept ? base.withLists(COPIES) : base;
    }

    /** Looks up precomputed hashes, filling a reusable array. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void intoOfHash(Blackhole lists) {
        for (long hash : hashes.precomputed()) {
            placement.ownersAt(hash, owners);
            lists.consume(owners[COPIES - 1]);
        }
    }

    /** Looks up 16-character keys, filling a reusable array. */
    @Benchmark
    @OperationsPerInvocation(KEYS)
    public void intoOfText(Blackhole lists) {
        for (String key : texts) {
            placement.owners(key, owners);
            lists.consume(owners[COPIES - 1]);
        }
    }

    /** Looks up 16-character keys, returning a list. */
    @Benchmark
    @OperationsPerInvocation(KEYS)
    public void listOfText(Blackhole lists) {
        for (String key : texts) {
            lists.consume(placement.owners(key, COPIES));
        }
    }
}
