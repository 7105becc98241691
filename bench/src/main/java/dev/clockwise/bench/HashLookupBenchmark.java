package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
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
        "CLOCKWISE_JUMP_BACK",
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
    public ContenderType contender = ContenderType.RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender implementation;

    private final HashSequence hashes = new HashSequence();

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        implementation = contender.create(nodes);
    }

    /** Measures throughput with independent lookups. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void owner(Blackhole blackhole) {
        for (long hash : hashes.precomputed()) {
            blackhole.consume(implementation.ownerOfHash(hash));
        }
    }

    /** Measures latency: each lookup depends on the result of the previous one. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void ownerLatency(Blackhole blackhole) {
        for (int i = 0; i < HashSequence.COUNT; i++) {
            Object owner = implementation.ownerOfHash(hashes.nextDependent());
            hashes.advance(owner);
            blackhole.consume(owner);
        }
    }
}
