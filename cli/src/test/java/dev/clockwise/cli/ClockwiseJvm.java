package dev.clockwise.cli;

import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.topology.internal.text.Formatting;
import java.io.File;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command line that runs {@code clockwise}, or a test program that uses its classes, in a JVM of its own.
 *
 * <p>The JVM uses the class path of the tests. {@code ./verify} also names the jar that it has built, in the system
 * property {@code clockwise.jar}, because the JVM starts faster with that jar's class archive.
 */
public final class ClockwiseJvm {

    private static final @Nullable String JAR = System.getProperty("clockwise.jar");

    private ClockwiseJvm() {}

    /** Returns a modifiable command line, to which the caller appends the verb and its arguments. */
    public static List<String> command(String... jvmOptions) {
        if (JAR == null) {
            return command(Clockwise.class, jvmOptions);
        }
        List<String> command = java(jvmOptions);
        command.addAll(List.of("-jar", JAR));
        return command;
    }

    /** Returns a modifiable command line that runs any class of the tests. */
    public static List<String> command(Class<?> mainClass, String... jvmOptions) {
        String classPath = (JAR == null ? "" : JAR + File.pathSeparator) + System.getProperty("java.class.path");
        List<String> command = java(jvmOptions);
        command.addAll(List.of("-cp", classPath, mainClass.getName()));
        return command;
    }

    /** Quotes a command line for a shell. */
    public static String shellCommand(List<String> command) {
        return command.stream().map(Formatting::shellQuote).collect(Collectors.joining(" "));
    }

    private static List<String> java(String... jvmOptions) {
        List<String> command = ChildJvm.java(jvmOptions);
        command.add("--enable-native-access=ALL-UNNAMED");
        if (JAR != null) {
            // The launcher writes this archive. The JVM ignores it if it is missing or outdated.
            String archive = JAR.replace("clockwise.jar", "clockwise-" + Runtime.version() + ".jsa");
            command.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off"));
        }
        return command;
    }
}
