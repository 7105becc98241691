package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.cli.Clockwise;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** The deployment for framework tests: a router in front of two Redis servers, and a spare server for a move to add. */
final class FrameworkFixture implements AutoCloseable {

    /** The number of extra keys that prolong the copy phase, so that the workload overlaps it. */
    static final int FILLER_KEYS = 1000;

    private static final String CLUSTER = "name: cache, listen: 127.0.0.1:0, topology: topology.yaml";

    private final Path directory;
    private final List<RedisServer> nodes = new ArrayList<>();
    private final List<ChildProcess> processes = new ArrayList<>();
    private int port;

    /** The database of the framework's cache: 1 if the topology has several. */
    private int database;

    FrameworkFixture(Path directory) {
        this.directory = directory;
    }

    /**
     * Starts the servers and the router with exactly the given settings. Asserts that the framework's row in
     * docs/reference/choosing-keys.md lists each of them.
     */
    void start(String framework, String... settings) throws Exception {
        String documentedRow = Files.readAllLines(Path.of("../docs/reference/choosing-keys.md")).stream()
                .filter(line -> line.startsWith("| " + framework + " |"))
                .findFirst()
                .orElseThrow();
        List<String> serverOptions = new ArrayList<>(List.of("--maxmemory", "100mb"));
        StringBuilder placement = new StringBuilder("type: slots, tag: \"{}\"");
        StringBuilder cluster = new StringBuilder(CLUSTER);
        String databases = "";
        for (String setting : settings) {
            assertThat(documentedRow).contains("`" + setting + "`");
            if (setting.startsWith("notify-keyspace-events ")) {
                serverOptions.addAll(List.of(("--" + setting).split(" ", -1)));
            } else if (setting.startsWith("databases:")) {
                databases = setting;
                database = 1;
            } else {
                (setting.startsWith("tagPrefixes:") ? placement : cluster)
                        .append(", ")
                        .append(setting);
            }
        }
        for (int i = 0; i < 3; i++) {
            nodes.add(RedisServer.start(serverOptions.toArray(String[]::new)));
        }
        Files.writeString(topologyFile(), """
                clockwise: 1
                placement: { %s }
                %s
                nodes:
                  - { id: node-1, address: "%s" }
                  - { id: node-2, address: "%s" }
                """.formatted(placement, databases, address(0), address(1)));
        startRouter(cluster.toString());
    }

    /** Starts the router on one existing server, and a spare server. Only the filler keys are sharded. */
    void startUnsharded(String existingAddress) throws Exception {
        nodes.add(RedisServer.start("--maxmemory", "100mb"));
        Files.writeString(topologyFile(), """
                clockwise: 1
                placement: { type: slots, tag: "{}", shardPrefixes: ["filler:"], unshardedNode: existing }
                nodes:
                  - { id: existing, address: "%s" }
                """.formatted(existingAddress));
        startRouter(CLUSTER);
    }

    /** Adds the spare server while the workload runs, and then moves the unsharded keys to it. */
    void moveUnshardedKeysWhileRunning(Executable workloadRound, String listCommand) throws Throwable {
        moveWhileRunning(workloadRound, "--add=new", "--address=new=" + address(0));
        moveWhileRunning(workloadRound, "--unsharded-node=new");
        assertThat(countResults(0, listCommand)).as(listCommand).isPositive();
    }

    private void startRouter(String cluster) throws Exception {
        Path configFile = Files.writeString(
                directory.resolve("server.yaml"), "clockwise: 1\nadmin: off\nclusters:\n  - { " + cluster + " }\n");
        String servingLine = startClockwise("up", "-c", configFile.toString()).awaitLine("serving");
        port = Integer.parseInt(servingLine.replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
        try (TestClient client = new TestClient(port)) {
            assertThat(client.call(IntStream.range(0, FILLER_KEYS)
                            .mapToObj(i -> " filler:" + i + " x")
                            .collect(Collectors.joining("", "MSET", ""))))
                    .startsWith("+OK");
        }
    }

    int port() {
        return port;
    }

    Path topologyFile() {
        return directory.resolve("topology.yaml");
    }

    private String address(int node) {
        return "redis://127.0.0.1:" + nodes.get(node).port();
    }

    /** Starts a process that is killed when this fixture closes. */
    ChildProcess startProcess(String name, List<String> command) throws IOException {
        ChildProcess process = new ChildProcess(name, directory, command);
        processes.add(process);
        return process;
    }

    private ChildProcess startClockwise(String verb, String... arguments) throws IOException {
        return startProcess(
                verb,
                ChildProcess.withArguments(
                        ChildProcess.withArguments(ChildProcess.javaCommand(Clockwise.class), verb), arguments));
    }

    /**
     * Adds the spare server, and runs the workload before, during and after the move.
     *
     * @param listCommand a command such as {@code KEYS bull:*} that shows that the framework's data moved: it must
     * return results on an original node before the move, and on the new node afterward
     */
    void addNodeWhileRunning(Executable workloadRound, String listCommand) throws Throwable {
        workloadRound.execute();
        assertThat(countResults(0, listCommand) + countResults(1, listCommand))
                .as(listCommand)
                .isPositive();
        // With this id and weight, the new node owns the tag prefixes of all tested frameworks.
        moveWhileRunning(workloadRound, "--add", "new", "--address", "new=" + address(2), "--weight", "new=8");
        assertThat(countResults(2, listCommand))
                .as("%s at the new node", listCommand)
                .isPositive();
    }

    /** Runs the workload repeatedly during a move, and once more afterward. */
    void moveWhileRunning(Executable workloadRound, String... moveOptions) throws Throwable {
        String[] arguments = Stream.concat(
                        Stream.of("-t", topologyFile().toString(), "--yes", "--patience=10", "--throttle=1500keys/s"),
                        Stream.of(moveOptions))
                .toArray(String[]::new);
        ChildProcess move = startClockwise("move", arguments);
        do {
            workloadRound.execute();
        } while (move.isAlive());
        assertThat(move.awaitSuccess()).containsPattern("Moved [1-9]");
        workloadRound.execute();
    }

    /** Stores each key on two nodes. */
    void enableReplication() throws IOException, InterruptedException {
        startClockwise("move", "-t", topologyFile().toString(), "--yes", "--patience=10", "--replicas=2")
                .awaitSuccess();
    }

    /** Kills the server that owns a key. */
    void killOwnerOf(String key) {
        String id =
                Placement.of(TopologyDocument.read(topologyFile())).owner(key).id();
        nodes.get(id.equals("node-1") ? 0 : 1).close();
    }

    private long countResults(int node, String listCommand) throws IOException {
        try (TestClient client = nodes.get(node).connect()) {
            client.call("SELECT " + database);
            String reply = client.call(listCommand);
            return Long.parseLong(reply.substring(1, reply.indexOf('\r')));
        }
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
        nodes.forEach(RedisServer::close);
    }
}
