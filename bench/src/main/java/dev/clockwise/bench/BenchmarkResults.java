package dev.clockwise.bench;

import java.io.PrintStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs JMH benchmarks and stores the time and allocation of each. Not thread-safe. */
final class BenchmarkResults {

    private static final String ALLOCATION_METRIC = "gc.alloc.rate.norm";

    private final Map<String, Result> resultsByKey = new HashMap<>();
    private final PrintStream log;

    /**
     * The result over all iterations.
     *
     * @param nanos the time per operation in the best iteration
     * @param bytes the bytes allocated per operation
     */
    record Result(double nanos, double bytes) {}

    /**
     * JMH run settings.
     *
     * @param forks the number of JVMs per benchmark
     * @param warmupIterations the number of warmup iterations
     * @param iterations the number of measured iterations
     * @param iterationMillis the minimum duration of each iteration
     */
    record RunSettings(int forks, int warmupIterations, int iterations, int iterationMillis) {}

    /** Creates an empty set of results. JMH's output goes to {@code log}. */
    BenchmarkResults(PrintStream log) {
        this.log = log;
    }

    /**
     * Runs benchmarks and stores their results.
     *
     * @param pattern a regex for the benchmark method names
     * @param parameter the JMH parameter to vary
     * @param values the values of that parameter
     */
    void run(String pattern, RunSettings settings, String parameter, List<Integer> values) throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include(pattern)
                .param(parameter, values.stream().map(String::valueOf).toArray(String[]::new))
                .forks(settings.forks)
                .warmupIterations(settings.warmupIterations)
                .warmupTime(TimeValue.milliseconds(settings.iterationMillis))
                .measurementIterations(settings.iterations)
                .measurementTime(TimeValue.milliseconds(settings.iterationMillis))
                .timeUnit(TimeUnit.NANOSECONDS)
                .addProfiler(GCProfiler.class)
                .shouldFailOnError(true);

        Collection<RunResult> results =
                new Runner(options.build(), OutputFormatFactory.createFormatInstance(log, VerboseMode.NORMAL)).run();
        for (RunResult result : results) {
            String benchmark = result.getParams().getBenchmark();
            StringBuilder key = new StringBuilder(
                    benchmark.substring(benchmark.lastIndexOf('.', benchmark.lastIndexOf('.') - 1) + 1));
            for (String name : result.getParams().getParamsKeys()) {
                key.append(' ').append(result.getParams().getParam(name));
            }
            resultsByKey.put(key.toString(), summarize(result));
        }
    }

    @SuppressWarnings("rawtypes") // JMH's API uses raw types
    private static Result summarize(RunResult run) {
        double nanos = Double.MAX_VALUE;
        double bytes = Double.MAX_VALUE;
        for (BenchmarkResult fork : run.getBenchmarkResults()) {
            for (IterationResult iteration : fork.getIterationResults()) {
                nanos = Math.min(nanos, iteration.getPrimaryResult().getScore());
                for (var secondary : iteration.getSecondaryResults().entrySet()) {
                    if (secondary.getKey().endsWith(ALLOCATION_METRIC)) {
                        bytes = Math.min(bytes, secondary.getValue().getScore());
                    }
                }
            }
        }
        return new Result(nanos, bytes);
    }

    /**
     * Returns the stored result of a benchmark, if it was run.
     *
     * @param benchmark the benchmark name, as {@code Class.method}
     * @param parameters the values of its JMH parameters, in alphabetical order of the parameter names
     */
    Optional<Result> find(String benchmark, Object... parameters) {
        StringBuilder key = new StringBuilder(benchmark);
        for (Object parameter : parameters) {
            key.append(' ').append(parameter);
        }
        return Optional.ofNullable(resultsByKey.get(key.toString()));
    }

    /** Formats a number with about three significant digits and at most two decimal places. */
    static String format(double number) {
        int decimals = number < 9.995 ? 2 : number < 99.95 ? 1 : 0;
        return String.format(Locale.ROOT, "%,." + decimals + "f", number);
    }
}
