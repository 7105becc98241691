package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.cli.Clockwise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The release that upgrades are tested from. {@code .ci/build-baseline} names its commit and builds it. */
final class BaselineRelease {

    private BaselineRelease() {}

    /** Returns the command that runs the release. Skips the calling test if the git history lacks the release. */
    static List<String> command() throws IOException, InterruptedException {
        Process build = new ProcessBuilder("../.ci/build-baseline")
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader(UTF_8).lines().toList();
        assertThat(build.waitFor()).as("exit code of the build: %s", output).isZero();
        String lastLine =
                output.get(output.size() - 1).replace("\u001b[0m", ""); // Maven ends its output with a colour reset
        assumeFalse(lastLine.startsWith("skipped: "), lastLine);
        Path jar = Path.of(lastLine, "clockwise.jar");
        return Program.java(jar.toString(), Clockwise.class);
    }
}
