package dev.clockwise.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line that runs {@code clockwise} in a JVM of its own.
 *
 * <p>The JVM uses the class path of the tests. {@code ./verify} names the jar that it has built in the system property
 * {@code clockwise.jar} instead, because the JVM starts faster with that jar's class archive.
 */
public final class ClockwiseJvm {

    private ClockwiseJvm() {}

    /** Returns a modifiable command line, to which the caller appends the verb and its arguments. */
    public static List<String> command(String... jvmOptions) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of(jvmOptions));
        String jar = System.getProperty("clockwise.jar");
        if (jar == null) {
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), Clockwise.class.getName()));
        } else {
            // The launcher writes this archive. The JVM ignores it if it is missing or outdated.
            String archive = jar.replace("clockwise.jar", "clockwise-" + Runtime.version() + ".jsa");
            command.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off", "-jar", jar));
        }
        return command;
    }
}
