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

/** Two real nodes behind a router, and a third that a move adds. */
final class GrowingFleet implements AutoCloseable {

    /** Keys that only make the copy last. */
    static final int FILLERS = 1000;

    private final Path folder;
    private final List<RedisServer> nodes = new ArrayList<>();
    private final List<Program> programs = new ArrayList<>();
    private int port;

    GrowingFleet(Path folder) {
        this.folder = folder;
    }

    /** Starts with these settings and no others. The row of the software in docs/reference/frameworks.md must have each. */
    void start(String software, String... settings) throws Exception {
        String row = Files.readAllLines(Path.of("../docs/reference/frameworks.md")).stream()
                .filter(line -> line.startsWith("| " + software + " |"))
                .findFirst()
                .orElseThrow();
        List<String> options = new ArrayList<>(List.of("--maxmemory", "100mb"));
        StringBuilder placement = new StringBuilder("type: slots, tag: \"{}\"");
        StringBuilder cluster = new StringBuilder("name: cache, listen: 127.0.0.1:0, topology: topology.yaml");
        for (String setting : settings) {
            assertThat(row).contains("`" + setting + "`");
            if (setting.startsWith("notify-keyspace-events ")) {
                options.addAll(List.of(("--" + setting).split(" ", -1)));
            } else {
                (setting.startsWith("tagPrefixes:") ? placement : cluster)
                        .append(", ")
                        .append(setting);
            }
        }
        for (int i = 0; i < 3; i++) {
            nodes.add(RedisServer.start(options.toArray(String[]::new)));
        }
        Files.writeString(topology(), """
                clockwise: 1
                placement: { %s }
                nodes:
                  - { id: node-1, address: "%s" }
                  - { id: node-2, address: "%s" }
                """.formatted(placement, address(0), address(1)));
        Path document = Files.writeString(
                folder.resolve("server.yaml"), "clockwise: 1\nadmin: off\nclusters:\n  - { " + cluster + " }\n");
        String serving = clockwise("up", "-c", document.toString()).awaitLine("serving");
        port = Integer.parseInt(serving.replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
        try (TestClient client = new TestClient(port)) {
            assertThat(client.call(IntStream.range(0, FILLERS)
                            .mapToObj(i -> " filler:" + i + " x")
                            .collect(Collectors.joining("", "MSET", ""))))
                    .startsWith("+OK");
        }
    }

    int port() {
        return port;
    }

    Path topology() {
        return folder.resolve("topology.yaml");
    }

    private String address(int node) {
        return "redis://127.0.0.1:" + nodes.get(node).port();
    }

    /** Starts a program, which ends with the fleet. */
    Program run(String name, List<String> command) throws IOException {
        Program program = new Program(name, folder, command);
        programs.add(program);
        return program;
    }

    private Program clockwise(String verb, String... arguments) throws IOException {
        return run(verb, Program.with(Program.with(Program.java(Clockwise.class), verb), arguments));
    }

    /**
     * Adds the third node, and repeats the round before, during and after that.
     *
     * @param listing a command such as {@code KEYS bull:*}, which must find something at an old node before the move,
     *     and at the new node after it
     */
    void growDuring(Executable round, String listing) throws Throwable {
        round.execute();
        assertThat(count(0, listing) + count(1, listing)).as(listing).isPositive();
        // With this id and weight, the new node gets the tag prefixes of all cases.
        moveDuring(round, "--add", "new", "--address", "new=" + address(2), "--weight", "new=8");
        assertThat(count(2, listing)).as("%s at the new node", listing).isPositive();
    }

    /** Repeats the round during a move, and once after it. */
    void moveDuring(Executable round, String... change) throws Throwable {
        String[] arguments = Stream.concat(
                        Stream.of("-t", topology().toString(), "--yes", "--patience=10", "--throttle=1500keys/s"),
                        Stream.of(change))
                .toArray(String[]::new);
        Program move = clockwise("move", arguments);
        do {
            round.execute();
        } while (move.isAlive());
        assertThat(move.awaitSuccess()).containsPattern("Moved [1-9]");
        round.execute();
    }

    /** Stores each key on two nodes. */
    void replicate() throws IOException, InterruptedException {
        clockwise("move", "-t", topology().toString(), "--yes", "--patience=10", "--replicas=2")
                .awaitSuccess();
    }

    /** Kills the server that owns a key. */
    void killOwnerOf(String key) {
        String id = Placement.of(TopologyDocument.read(topology())).owner(key).id();
        nodes.get(id.equals("node-1") ? 0 : 1).close();
    }

    private long count(int node, String listing) throws IOException {
        try (TestClient client = nodes.get(node).connect()) {
            String reply = client.call(listing);
            return Long.parseLong(reply.substring(1, reply.indexOf('\r')));
        }
    }

    @Override
    public void close() {
        programs.forEach(Program::close);
        nodes.forEach(RedisServer::close);
    }
}
