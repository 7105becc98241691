package dev.clockwise.bench;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.hash.HashFunction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures building libmemcached's ketama ring, compared with only computing the MD5 digests for its points. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class KetamaBuildBenchmark {

    private static final int LABELS_PER_SERVER = 40;

    /** The number of servers. */
    @Param({"1000"})
    public int nodes;

    private Topology topology = Topology.of();
    private byte[][] labels = new byte[0][];

    /** Creates the topology and the strings that are hashed for its points. */
    @Setup
    public void prepare() {
        List<String> servers = IntStream.range(0, nodes)
                .mapToObj(i -> "cache-" + i + ".example.com")
                .toList();
        topology = Topology.of(
                Dialects.named("libmemcached-ketama-weighted").orElseThrow().rule(),
                servers.stream().map(Node::of).toList());
        labels = servers.stream()
                .flatMap(server -> IntStream.range(0, LABELS_PER_SERVER).mapToObj(i -> server + "-" + i))
                .map(label -> label.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /** Builds the ring. */
    @Benchmark
    public Placement ring() {
        return Placement.of(topology);
    }

    /** Computes the same MD5 digests without building a ring. */
    @Benchmark
    public int digestsOnly() {
        int sum = 0;
        for (byte[] label : labels) {
            sum += HashFunction.MD5.digest(label, 0, label.length)[0];
        }
        return sum;
    }
}
