package dev.clockwise.bench.limits;

import dev.clockwise.testkit.ProcessMemory;
import dev.clockwise.testkit.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs {@code clockwise up} as a child process in front of local Redis servers. Not thread-safe. */
public final class RouterProcess implements AutoCloseable {

    private static final String READY_LINE_PREFIX = "serving Redis clients on 127.0.0.1:";

    private final Process process;
    private final BufferedReader stdout;
    private final int port;

    /**
     * Starts the router and waits until it is listening.
     *
     * @param launcher the path of the {@code clockwise} launcher
     * @param directory the directory for the topology file
     * @param options additional options for {@code up}
     * @throws IOException if the router exits during startup
     */
    public RouterProcess(Path launcher, Path directory, List<Integer> nodePorts, String... options) throws IOException {
        StringBuilder document = new StringBuilder("clockwise: 1\nepoch: 1\nplacement: { type: ring }\nnodes:\n");
        for (int nodePort : nodePorts) {
            document.append("  - { id: node-")
                    .append(nodePort)
                    .append(", address: \"redis://127.0.0.1:")
                    .append(nodePort)
                    .append("\" }\n");
        }
        Path topology = Files.writeString(directory.resolve("topology.yaml"), document);
        List<String> command =
                new ArrayList<>(List.of(launcher.toString(), "up", "-t", topology.toString(), "--port", "0"));
        command.addAll(List.of(options));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        stdout = process.inputReader(StandardCharsets.UTF_8);
        String line = stdout.readLine();
        while (line != null && !line.startsWith(READY_LINE_PREFIX)) {
            line = stdout.readLine();
        }
        if (line == null) {
            throw new IOException(launcher + " up (the router) exited during startup");
        }
        port = Integer.parseInt(line.substring(READY_LINE_PREFIX.length()).replaceFirst("[^0-9].*", ""));
    }

    /** Returns the client port. */
    public int port() {
        return port;
    }

    /** Opens a client connection. */
    public TestClient connect() throws IOException {
        return new TestClient(port);
    }

    ProcessMemory memory() throws IOException {
        return ProcessMemory.of(process.toHandle());
    }

    /** Returns the CPU time used so far. */
    public Duration cpuTime() {
        return process.toHandle().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            process.onExit().get(20, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException notStopped) {
            process.destroyForcibly().onExit().join();
        } catch (InterruptedException e) {
            process.destroyForcibly().onExit().join();
            Thread.currentThread().interrupt();
        }
        stdout.close();
    }
}
