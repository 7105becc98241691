package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.Clockwise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Past releases, which {@code .ci/build-baseline} builds from the git history. A missing commit fails the test. */
public final class BaselineRelease {

    private static final String RELEASE_1_0_COMMIT = "d7a391f3";
    private static final String RELEASE_1_1_COMMIT = "a845301c";
    private static final String RELEASE_1_2_COMMIT = "6764603e";

    private BaselineRelease() {}

    /** Returns the command that runs the last release. */
    static List<String> command() throws IOException, InterruptedException {
        return build();
    }

    /** Returns the command that runs release 1.2.0, which announces no feature level. */
    static List<String> commandOfRelease12() throws IOException, InterruptedException {
        return build(RELEASE_1_2_COMMIT);
    }

    /** Returns the command that runs release 1.1.0, whose known faults show that the chaos test can fail. */
    public static List<String> commandOfRelease11() throws IOException, InterruptedException {
        return build(RELEASE_1_1_COMMIT);
    }

    /** Returns the command that runs release 1.0.0, which supports neither outage records nor moves into a cluster. */
    static List<String> commandOfFirstRelease() throws IOException, InterruptedException {
        return build(RELEASE_1_0_COMMIT);
    }

    private static List<String> build(String... arguments) throws IOException, InterruptedException {
        Process build = new ProcessBuilder(ChildProcess.withArguments(List.of("../.ci/build-baseline"), arguments))
                .redirectErrorStream(true)
                .start();
        List<String> output = build.inputReader(UTF_8).lines().toList();
        assertThat(build.waitFor()).as("exit code of the build: %s", output).isZero();
        String lastLine =
                output.get(output.size() - 1).replace("\u001b[0m", ""); // Maven ends its output with a colour reset
        Path jar = Path.of(lastLine, "clockwise.jar");
        return ChildProcess.javaCommand(jar.toString(), Clockwise.class);
    }
}
