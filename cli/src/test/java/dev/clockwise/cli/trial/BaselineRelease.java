package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The last release, which {@code .ci/build-baseline} builds from the git history. A missing commit fails the test. */
final class BaselineRelease {

    private BaselineRelease() {}

    /** Returns the command that runs the release. */
    static List<String> command() throws IOException, InterruptedException {
        Process build = new ProcessBuilder("../.ci/build-baseline")
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader(UTF_8).lines().toList();
        assertThat(build.waitFor()).as("exit code of the build: %s", output).isZero();
        String lastLine =
                output.get(output.size() - 1).replace("\u001b[0m", ""); // Maven ends its output with a colour reset
        Path jar = Path.of(lastLine, "clockwise.jar");
        return ChildJvm.java("-XX:-UsePerfData", "-Xmx512m", "-jar", jar.toString());
    }
}
