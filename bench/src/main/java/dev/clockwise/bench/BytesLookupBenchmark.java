package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the owner lookup for 16-byte keys. */
public class BytesLookupBenchmark extends LookupState {

    /** The implementations that support byte array keys. */
    @Param({
        "RING",
        "SLOTS",
        "JEDIS",
        "FOLSOM",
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

    private final byte[][] keys = Arrays.stream(Keys.randomStrings(KEY_COUNT))
            .map(text -> text.getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        implementation = contender.create(nodes);
    }

    /** Looks up every key once. */
    @Benchmark
    @OperationsPerInvocation(KEY_COUNT)
    public void owner(Blackhole blackhole) {
        for (byte[] key : keys) {
            blackhole.consume(implementation.owner(key));
        }
    }
}
