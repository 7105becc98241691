package dev.clockwise.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line of a JVM that a test starts. Such a JVM lives for seconds, so its options minimize the cost of
 * starting. The root POM also gives them to the tests' own JVM, and explains them. All results are modifiable lists.
 */
public final class ChildJvm {

    private static final List<String> SHORT_LIVED = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private ChildJvm() {}

    /** Returns this JVM's executable with options. The given ones come last, and override the defaults. */
    public static List<String> java(String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SHORT_LIVED);
        command.addAll(List.of(options));
        return command;
    }

    /** Returns the command that runs a class on this JVM's class path. The caller appends the program's arguments. */
    public static List<String> command(Class<?> mainClass, String... options) {
        List<String> command = java(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass.getName()));
        return command;
    }
}
