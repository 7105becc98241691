package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.Contenders;
import java.util.Arrays;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the owner lookup for string keys. */
public class TextLookupBenchmark extends LookupState {

    /** The implementation under test. */
    @Param
    public Contenders contender = Contenders.RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender placement;

    private final String[] texts = Keys.texts(KEYS);
    private final String[] nonAsciiTexts =
            Arrays.stream(texts).map(text -> "ключ-" + text.substring(5)).toArray(String[]::new);

    /** Builds the implementation under test. */
    @Setup
    public void setUp() {
        placement = contender.of(nodes);
    }

    /** Looks up 16-character ASCII keys. */
    @Benchmark
    @OperationsPerInvocation(KEYS)
    public void owner(Blackhole owners) {
        for (String key : texts) {
            owners.consume(placement.owner(key));
        }
    }

    /** Looks up 16-character keys with four non-ASCII characters. */
    @Benchmark
    @OperationsPerInvocation(KEYS)
    public void ownerBeyondAscii(Blackhole owners) {
        for (String key : nonAsciiTexts) {
            owners.consume(placement.owner(key));
        }
    }
}
