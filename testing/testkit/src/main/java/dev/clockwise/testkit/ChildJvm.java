package dev.clockwise.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line of a JVM that a test starts. Such a JVM lives for seconds, so its options minimize the cost of
 * starting. The root POM gives the tests' own JVM the same ones, and explains them. All results are modifiable lists.
 */
public final class ChildJvm {

    private static final List<String> SHORT_LIVED = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    /**
     * Further options for a JVM that encrypts many megabytes. Only the optimizing compiler uses the processor's AES
     * instructions, so it gets the ciphers, and a node limit of 1 keeps it from all other methods.
     */
    public static final List<String> FAST_CIPHERS = List.of(
            "-XX:TieredStopAtLevel=4",
            "-XX:-C1ProfileBranches",
            "-XX:-C1ProfileCalls",
            "-XX:-C1ProfileVirtualCalls",
            "-XX:-C1ProfileInlinedCalls",
            "-XX:-C1ProfileCheckcasts",
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=MaxNodeLimit,*::*,1",
            "-XX:CompileCommand=MaxNodeLimit,com.sun.crypto.provider.*::*,80000",
            "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.02");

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
