package dev.clockwise.consumers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The release under test: a checkout in which {@code ./release} has run. */
final class Release {

    static final Path CHECKOUT = Path.of(property("clockwise.release"));
    static final Path REPOSITORY = CHECKOUT.resolve("dist/target/repository");
    static final String VERSION = property("clockwise.version");

    private Release() {}

    /** Returns a system property that the POM must set. */
    static String property(String name) {
        return Objects.requireNonNull(System.getProperty(name), name);
    }

    /** Runs the release's command-line tool, and fails unless it succeeds. */
    static void runClockwise(Path directory, String... arguments) throws IOException, InterruptedException {
        List<String> jar =
                List.of("-jar", CHECKOUT.resolve("cli/target/clockwise.jar").toString());
        LoggedProcess.startJava(
                        directory,
                        Stream.concat(jar.stream(), Stream.of(arguments)).toList())
                .awaitSuccess();
    }
}
