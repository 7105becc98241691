package dev.clockwise.bench;

import dev.clockwise.Node;
import dev.clockwise.bench.contender.Points;
import dev.clockwise.bench.contender.Points.Point;
import dev.clockwise.bench.structure.Structure;
import dev.clockwise.bench.structure.StructureType;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Compares data structures for ring lookup, using the same points and precomputed positions. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class StructureBenchmark {

    private static final int VERIFICATION_ROUNDS = 100_000;

    /** The total number of points, at 160 per node. */
    @Param({"1600", "16000", "160000", "1600000"})
    public int points;

    /** The data structure under test. */
    @Param
    public StructureType structure = StructureType.CLOCKWISE;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Structure ring;

    private final HashSequence hashes = new HashSequence();

    /** Builds the structure and verifies it against a binary search. */
    @Setup
    public void setUp() {
        List<Node> nodes = BenchmarkNodes.numbered(points / Points.PER_NODE);
        List<Point> sorted = Points.sorted(nodes);
        ring = structure.create(nodes, sorted);
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < VERIFICATION_ROUNDS; i++) {
            verifyOwner(sorted, nodes, random.nextLong());
            Point point = sorted.get(random.nextInt(sorted.size()));
            verifyOwner(sorted, nodes, Points.flipSignBit(point.position()) + random.nextInt(-1, 2));
        }
        verifyOwner(sorted, nodes, 0);
        verifyOwner(sorted, nodes, -1);
    }

    private void verifyOwner(List<Point> sorted, List<Node> nodes, long position) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).position() < Points.flipSignBit(position)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Node owner = nodes.get(sorted.get(low % sorted.size()).node());
        if (!ring.owner(position).equals(owner)) {
            throw new IllegalStateException(structure + " returned " + ring.owner(position) + " for position "
                    + Long.toUnsignedString(position) + ", expected " + owner);
        }
    }

    /** Measures throughput with independent lookups. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void owner(Blackhole blackhole) {
        for (long hash : hashes.precomputed()) {
            blackhole.consume(ring.owner(hash));
        }
    }

    /** Measures latency: each lookup depends on the result of the previous one. */
    @Benchmark
    @OperationsPerInvocation(HashSequence.COUNT)
    public void ownerLatency(Blackhole blackhole) {
        for (int i = 0; i < HashSequence.COUNT; i++) {
            Node owner = ring.owner(hashes.nextDependent());
            hashes.advance(owner);
            blackhole.consume(owner);
        }
    }
}
