package dev.clockwise.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures how string lookups vary between JVMs, in a plain loop without JMH or any JVM option. Each JVM also times an
 * arithmetic loop between its rounds. If that loop is slow too, the machine is the cause.
 */
public final class PlainLoop {
    private static final int JVMS = 20;
    private static final int NODES = 100;
    private static final int KEYS = 16_384;
    private static final int LOOKUPS_PER_ROUND = 1 << 20;
    private static final int ROUNDS = 15;
    private static final List<ContenderType> CONTENDERS = List.of(
            ContenderType.HASH_RING_SLOTS,
            ContenderType.HASH_RING,
            ContenderType.JUMP_BACK_ON_BYTES,
            ContenderType.JUMP_BACK_ON_CHARS);

    /** The medians over one JVM's rounds, in nanoseconds per iteration. */
    private record Result(double lookup, double arithmetic) {}

    private PlainLoop() {}

    /** Runs the benchmark. The arguments are options for the measured JVMs. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<ContenderType, List<Result>> results = new EnumMap<>(ContenderType.class);
        for (int jvm = 0; jvm < JVMS; jvm++) {
            for (ContenderType contender : CONTENDERS) {
                results.computeIfAbsent(contender, key -> new ArrayList<>()).add(runJvm(contender, arguments));
            }
        }
        MarkdownTable table = new MarkdownTable(
                List.of("ns per lookup", "Fastest JVM", "Median", "Slowest", "Its arithmetic, relative to the median"));
        results.forEach((contender, jvms) -> {
            jvms.sort(Comparator.comparingDouble(Result::lookup));
            Result slowest = jvms.get(JVMS - 1);
            double arithmetic =
                    median(jvms.stream().mapToDouble(Result::arithmetic).toArray());
            table.addRow(List.of(
                    contender.title(),
                    format(jvms.get(0).lookup()),
                    format(jvms.get(JVMS / 2).lookup()),
                    format(slowest.lookup()),
                    format(slowest.arithmetic() / arithmetic)));
        });
        System.out.print(table);
    }

    private static Result runJvm(ContenderType contender, String[] options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of(options));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), Measurement.class.getName(), contender.name()));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String[] fields = new String(process.getInputStream().readAllBytes(), UTF_8).split(" ", -1);
        if (process.waitFor() != 0) {
            throw new IOException("the measurement of " + contender + " failed");
        }
        return new Result(Double.parseDouble(fields[0]), Double.parseDouble(fields[1]));
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    /** The measured JVM. */
    public static final class Measurement {

        private Measurement() {}

        /** Prints a {@link Result} for the contender that the argument names, and a checksum that keeps the loops alive. */
        @SuppressWarnings("ReferenceEquality") // cheaper than any other use of the result
        public static void main(String[] arguments) {
            Contender contender = ContenderType.valueOf(arguments[0]).create(NODES);
            String[] keys = Keys.randomStrings(KEYS);
            Object firstOwner = contender.owner(keys[0]);
            double[] lookups = new double[ROUNDS];
            double[] arithmetic = new double[ROUNDS];
            long checksum = 0;
            for (int round = 0; round < ROUNDS; round++) {
                long start = System.nanoTime();
                for (int i = 0; i < LOOKUPS_PER_ROUND; i++) {
                    checksum += contender.owner(keys[i % KEYS]) == firstOwner ? 1 : 0;
                }
                long middle = System.nanoTime();
                checksum += mix(checksum);
                lookups[round] = (middle - start) / (double) LOOKUPS_PER_ROUND;
                arithmetic[round] = (System.nanoTime() - middle) / (double) LOOKUPS_PER_ROUND;
            }
            System.out.print(median(lookups) + " " + median(arithmetic) + " " + checksum);
        }

        /** Has four independent chains, so that it slows down if another thread shares the CPU core. */
        private static long mix(long seed) {
            long a = seed;
            long b = seed + 1;
            long c = seed + 2;
            long d = seed + 3;
            for (int i = 0; i < 4 * LOOKUPS_PER_ROUND; i++) {
                a = Long.rotateLeft(a, 5) + i;
                b = Long.rotateLeft(b, 7) ^ i;
                c = Long.rotateLeft(c, 11) - i;
                d = Long.rotateLeft(d, 13) + i;
            }
            return a + b + c + d;
        }
    }
}
