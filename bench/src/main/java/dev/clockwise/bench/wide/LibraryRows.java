package dev.clockwise.bench.wide;

import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Times a {@link LibraryCall} and its reference at two sizes, and prints a row for {@code bench/wide}. The four take
 * turns in short rounds, so that they meet the same interference. Each result is that of its fastest round.
 */
public final class LibraryRows {

    private static final int KEY_COUNT = 1 << 14;
    private static final long MIN_ROUND_NANOS = 10_000_000;
    private static final int MIN_ROUNDS = 3;

    private static final String[] KEYS = new SplittableRandom(1)
            .longs(KEY_COUNT)
            .mapToObj(HexFormat.of()::toHexDigits)
            .toArray(String[]::new);

    /** Keeps the latest result reachable, so that the compiler cannot omit its allocation. */
    private final Object[] lastResult = new Object[1];

    private final Function<String, ?> call;
    private long callsPerRound = 1;
    private double fastestSeconds = Double.MAX_VALUE;

    private LibraryRows(Function<String, ?> call) {
        this.call = call;
    }

    /**
     * Without arguments, prints the name of each call. Otherwise measures one, for which the JVM should be new, because the
     * JIT compiler specializes the library's code for the placements that it has seen.
     *
     * @param arguments the call's name and the minimum number of seconds to run
     */
    public static void main(String[] arguments) {
        for (LibraryCall call : LibraryCalls.all()) {
            if (arguments.length == 0) {
                System.out.println(call.name());
            } else if (call.name().equals(arguments[0])) {
                measure(call, Double.parseDouble(arguments[1]));
            }
        }
    }

    private static void measure(LibraryCall call, double seconds) {
        List<LibraryRows> timers = IntStream.of(call.size(), 10 * call.size())
                .boxed()
                .flatMap(size -> Stream.of(
                        call.ours().apply(size), call.reference().call().apply(size)))
                .map(LibraryRows::new)
                .toList();
        long end = System.nanoTime() + (long) (seconds * 1e9);
        for (int round = 0; round < MIN_ROUNDS || System.nanoTime() < end; round++) {
            timers.forEach(LibraryRows::runRound);
        }
        System.out.println(String.join("\t", call.name(), call.reference().name(), call.size() + " " + call.unit())
                + timers.stream().map(timer -> "\t" + timer.fastestSeconds).collect(Collectors.joining()));
    }

    private void runRound() {
        long nanos = time();
        while (nanos < MIN_ROUND_NANOS) {
            callsPerRound *= 2;
            nanos = time();
        }
        fastestSeconds = Math.min(fastestSeconds, nanos / 1e9 / callsPerRound);
    }

    private long time() {
        long start = System.nanoTime();
        for (long i = 0; i < callsPerRound; i++) {
            lastResult[0] = call.apply(KEYS[(int) i & (KEY_COUNT - 1)]);
        }
        return System.nanoTime() - start;
    }
}
