package dev.clockwise.cli.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.cli.ClockwiseJvm;
import dev.clockwise.cli.trial.ChildProcess;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Starts {@link ChaosRun} as the first process of new network and process namespaces. The run cannot reach anything
 * outside them, and the kernel removes its processes, interfaces and firewall rules when it ends.
 */
final class Sandbox {
    private static final String PRIVILEGE_PROBE =
            "ip link add name one type veth peer name two && nft add table ip probe";

    private Sandbox() {}

    /** Skips the calling test if this process may not create the namespaces, or fails it if peers are required. */
    static void requireAvailable() throws IOException, InterruptedException {
        Stream.of("unshare", "nsenter", "ip", "nft", "etcd")
                .forEach(name -> Peer.named(name).require());
        Process probe = isolated(List.of("sh", "-c", PRIVILEGE_PROBE)).start();
        String output = probe.inputReader(UTF_8).lines().findFirst().orElse("");
        if (probe.waitFor() != 0) {
            String reason =
                    "the chaos test needs root or unprivileged user namespaces, and in a container --privileged ("
                            + output + ")";
            if (Peer.areRequired()) {
                throw new AssertionError(reason);
            }
            Assumptions.abort(reason);
        }
    }

    /** Runs the chaos test and prints its progress. Returns its report, which is empty if it has passed. */
    static String run(ChaosOptions options, RedisBinary server) throws IOException, InterruptedException {
        Path parent = Files.createDirectories(Path.of("target", "chaos").toAbsolutePath());
        Path directory = Files.createTempDirectory(parent, options.backend() + "-" + options.seed() + "-");
        List<String> clockwise = ClockwiseJvm.command("-XX:-UsePerfData", "-Xmx256m");
        Files.write(directory.resolve(Testbed.COMMAND_FILE), clockwise);
        List<String> command = ChildProcess.javaCommand(
                ChaosRun.class, "-Dchaos.directory=" + directory, "-Dchaos.server=" + server.path());
        Process process = isolated(
                        ChildProcess.withArguments(command, options.toString().split(" ", -1)))
                .start();
        try {
            StringBuilder output = new StringBuilder();
            process.inputReader(UTF_8).lines().forEach(line -> {
                System.out.println(line);
                output.append(line).append('\n');
            });
            return process.waitFor() == 0 ? "" : "the chaos run failed:\n" + output;
        } finally {
            process.destroyForcibly().waitFor();
            deleteEtcdFiles(directory);
        }
    }

    /** Each etcd member preallocates more than 100 MB. The logs and the servers' data stay for a diagnosis. */
    private static void deleteEtcdFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().contains(".etcd/member/wal/"))
                    .toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static ProcessBuilder isolated(List<String> command) {
        List<String> line = new ArrayList<>(List.of("unshare", "--net", "--pid", "--mount-proc", "--kill-child"));
        if (!System.getProperty("user.name").equals("root")) {
            line.add("--map-root-user");
        }
        line.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        return builder;
    }
}
