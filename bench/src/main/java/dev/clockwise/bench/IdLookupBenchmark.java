package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.UUID;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.infra.Blackhole;

/** Measures the owner lookup for ten-digit numbers, for their precomputed decimal strings, and for UUIDs. */
@Fork(jvmArgsAppend = {"-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch"})
@OperationsPerInvocation(LookupState.KEY_COUNT)
public class IdLookupBenchmark extends LookupState {

    @Param({"RING", "SLOTS", "HASH_RING", "HASH_RING_SLOTS", "HASH_RING_JUMP_BACK", "JUMP_BACK", "GUAVA", "TREE_MAP"})
    public ContenderType contender = ContenderType.HASH_RING;

    @SuppressWarnings("NullAway.Init") // initialized by setUp
    private Contender implementation;

    private final long[] numbers = new long[KEY_COUNT];
    private final String[] decimals = new String[KEY_COUNT];
    private final UUID[] uuids = new UUID[KEY_COUNT];

    @Setup
    public void setUp() {
        SplittableRandom random = new SplittableRandom(1);
        Arrays.setAll(numbers, i -> random.nextLong(1_000_000_000L, 10_000_000_000L));
        Arrays.setAll(decimals, i -> Long.toString(numbers[i]));
        Arrays.setAll(uuids, i -> new UUID(random.nextLong(), random.nextLong()));
        implementation = contender.create(nodes);
    }

    @Benchmark
    public void longKey(Blackhole blackhole) {
        for (long key : numbers) {
            blackhole.consume(implementation.owner(key));
        }
    }

    @Benchmark
    public void decimalKey(Blackhole blackhole) {
        for (String key : decimals) {
            blackhole.consume(implementation.owner(key));
        }
    }

    @Benchmark
    public void uuidKey(Blackhole blackhole) {
        for (UUID key : uuids) {
            blackhole.consume(implementation.owner(key));
        }
    }
}
