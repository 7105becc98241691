package dev.clockwise.bench;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Shared state for lookup benchmarks. Each invocation loops over all keys, because JMH's overhead per invocation is as
 * large as some lookups.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public abstract class LookupState {

    /** The number of distinct keys; a power of two. */
    static final int KEYS = 1 << 14;

    /** The number of nodes. */
    @Param({"10", "100", "1000", "10000"})
    public int nodes;
}
