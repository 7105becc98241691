package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures building a placement, adding a node and removing a node. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class MembershipBenchmark {

    /** The number of nodes. */
    @Param({"10", "100", "1000", "10000"})
    public int nodes;

    /** The implementation under test. Guava only copies its array of nodes. */
    @Param({
        "RING",
        "SLOTS",
        "HASH_RING",
        "HASH_RING_SLOTS",
        "HASH_RING_JUMP_BACK",
        "SPYMEMCACHED",
        "XMEMCACHED",
        "JEDIS",
        "FOLSOM",
        "GRPC",
        "TREE_MAP",
        "SORTED_ARRAY",
        "JUMP_BACK_ANCHOR",
        "GUAVA"
    })
    public ContenderType contender = ContenderType.RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender implementation;

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        implementation = contender.create(nodes);
    }

    /** Reverts an in-place change, outside the measured time. */
    @TearDown(Level.Invocation)
    public void undo() {
        implementation.undo();
    }

    /**
     * Builds the placement from scratch.
     *
     * @return the new placement
     */
    @Benchmark
    public Contender build() {
        return implementation.rebuild();
    }

    /**
     * Adds a node.
     *
     * @return the updated placement
     */
    @Benchmark
    public Contender join() {
        return implementation.addNode();
    }

    /**
     * Removes the middle node.
     *
     * @return the updated placement
     */
    @Benchmark
    public Contender leave() {
        return implementation.removeNode();
    }
}
