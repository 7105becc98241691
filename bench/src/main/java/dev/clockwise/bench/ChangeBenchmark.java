package dev.clockwise.bench;

import dev.clockwise.Balance;
import dev.clockwise.CopyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures building a ring and computing its exact movement and balance, with 160 points per node. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class ChangeBenchmark {

    /** The number of nodes. */
    @Param({"100", "1000"})
    public int nodes;

    private Topology topology = Topology.of();
    private Placement before = Placement.of(topology);
    private Placement withExtraNode = before;
    private Placement withExtraPoints = before;

    /** Builds a base ring, a ring with one more node, and a ring with one more point per node. */
    @Setup
    public void setUp() {
        topology = Topology.of(RingRule.NATIVE, BenchmarkNodes.numbered(nodes));
        before = Placement.of(topology);
        withExtraNode = before.plus(Node.of("joiner"));
        withExtraPoints = Placement.of(topology.withRule(RingRule.ofPoints(161)));
    }

    /**
     * Builds a ring.
     *
     * @return the ring
     */
    @Benchmark
    public Placement build() {
        return Placement.of(topology);
    }

    /**
     * Computes the exact key movement when one node is added, broken down by node pair and by ring arc.
     *
     * @return the share of keys moved
     */
    @Benchmark
    public Share movementOnAddNode() {
        return Movement.between(before, withExtraNode).moved();
    }

    /**
     * Computes the exact movement when the number of points per node changes.
     *
     * @return the share of keys moved
     */
    @Benchmark
    public Share movementOnRuleChange() {
        return Movement.between(before, withExtraPoints).moved();
    }

    /**
     * Computes the exact replica movement for three copies when one node is added.
     *
     * @return the replica movement
     */
    @Benchmark
    public CopyMovement replicaMovementOnAddNode() {
        return Movement.between(before, withExtraNode).copies(3);
    }

    /**
     * Computes the exact node shares.
     *
     * @return the balance
     */
    @Benchmark
    public Balance balance() {
        return Balance.of(before);
    }
}
