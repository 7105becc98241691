package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Runs {@code clockwise assess} on a machine that may be busy. */
final class Assessments {
    private static final int MAX_SAMPLES = 3;
    private static final String GAP_WARNING = "ran in the gaps of the sample";

    private Assessments() {}

    /**
     * Returns the report of a sample that exits with 0, and sets the ports in its {@code server.yaml} to 0. Repeats a sample
     * that a stall has cut short, because its gaps keep the keys of transactions together.
     *
     * @param out the directory that the command names in {@code --out}
     * @param sample runs the command under traffic until it ends
     */
    static String reportOf(Path out, Callable<ChildProcess> sample) throws Exception {
        Path serverFile = out.resolve("server.yaml");
        for (int samples = 1; ; samples++) {
            String report = sample.call().awaitExit(output -> output.contains(GAP_WARNING) ? 1 : 0);
            if (samples == MAX_SAMPLES || !report.contains("The sample was cut short")) {
                assertThat(report).doesNotContain(GAP_WARNING);
                // A test in another JVM may have been given the same ports.
                Files.writeString(
                        serverFile, Files.readString(serverFile).replaceAll("(127\\.0\\.0\\.1):\\d+", "$1:0"));
                return report;
            }
            Files.delete(out.resolve("topology.yaml"));
            Files.delete(serverFile);
        }
    }
}
