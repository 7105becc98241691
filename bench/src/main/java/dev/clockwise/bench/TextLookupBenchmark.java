package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.util.Arrays;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures the owner lookup for string keys. The heap is touched in advance, as in a long-running process. Otherwise,
 * page faults would dominate a short run of any implementation that allocates.
 */
@Fork(jvmArgsAppend = {"-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch"})
public class TextLookupBenchmark extends LookupState {

    /** The implementation under test. */
    @Param
    public ContenderType contender = ContenderType.RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender implementation;

    private final String[] asciiKeys = Keys.randomStrings(KEY_COUNT);
    private final String[] nonAsciiKeys =
            Arrays.stream(asciiKeys).map(text -> "ключ-" + text.substring(5)).toArray(String[]::new);

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        implementation = contender.create(nodes);
    }

    /** Looks up 16-character ASCII keys. */
    @Benchmark
    @OperationsPerInvocation(KEY_COUNT)
    public void owner(Blackhole blackhole) {
        for (String key : asciiKeys) {
            blackhole.consume(implementation.owner(key));
        }
    }

    /** Looks up 16-character keys with four non-ASCII characters. */
    @Benchmark
    @OperationsPerInvocation(KEY_COUNT)
    public void ownerOfNonAsciiKey(Blackhole blackhole) {
        for (String key : nonAsciiKeys) {
            blackhole.consume(implementation.owner(key));
        }
    }
}
