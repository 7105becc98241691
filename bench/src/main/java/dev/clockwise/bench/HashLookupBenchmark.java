package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.Contenders;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the owner lookup for a precomputed hash. */
public class HashLookupBenchmark extends LookupState {

    /** The implementations that support lookup by hash. */
    @Param({
        "RING",
        "SLOTS",
        "SPYMEMCACHED",
        "XMEMCACHED",
        "GRPC",
        "TREE_MAP",
        "SORTED_ARRAY",
        "JUMP_BACK",
        "JUMP_BACK_ANCHOR",
        "GUAVA",
        "RENDEZVOUS"
    })
    public Contenders contender = Contenders.RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender placement;

    private final HashSequence hashes = new HashSequence();

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        placement = contender.of(nodes);
    }

    /** Measures throughput with independent lookups. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void owner(Blackhole owners) {
        for (long hash : hashes.precomputed()) {
            owners.consume(placement.ownerOfHash(hash));
        }
    }

    /** Measures latency: each lookup depends on the result of the previous one. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void ownerInTurn(Blackhole owners) {
        for (int i = 0; i < HashSequence.COUNT; i++) {
            Object owner = placement.ownerOfHash(hashes.nextDependent());
            hashes.advance(owner);
            owners.consume(owner);
        }
    }
}
