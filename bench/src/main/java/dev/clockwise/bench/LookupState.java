package dev.clockwise.bench;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Shared state for lookup benchmarks. Each invocation loops over all keys, because JMH's overhead per invocation can
 * exceed the time of a single lookup.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public abstract class LookupState {

    /** The number of distinct keys; a power of two. */
    static final int KEY_COUNT = 1 << 14;

    /** The number of nodes. */
    @Param({"10", "100", "1000", "10000"})
    public int nodes;
}
