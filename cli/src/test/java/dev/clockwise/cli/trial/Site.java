package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.ClockwiseJvm;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.local.Watchdog;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Five Redis servers, of which the fifth joins and leaves, and all else that a trial has started. */
final class Site implements AutoCloseable {

    static final String JOINER = "node-5";

    final List<RedisServer> servers = new ArrayList<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Program> programs = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Path folder;

    record Router(Program program, int port) {}

    Site() throws IOException {
        folder = own(Watchdog.forDirectory("clockwise-trial-")).directory();
    }

    /** Closes this with the site, the last one first. */
    <T extends AutoCloseable> T own(T part) {
        opened.push(part);
        return part;
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    Program start(String name, List<String> command) throws IOException {
        Program program = own(new Program(name, folder, command));
        programs.add(program);
        return program;
    }

    /** Returns their ports. */
    List<Integer> startServers() throws IOException, InterruptedException {
        return startServers(RedisServer.version());
    }

    List<Integer> startServers(RedisBinary binary, String... options) throws IOException, InterruptedException {
        return startServers(5, binary, options);
    }

    List<Integer> startServers(int count, RedisBinary binary, String... options)
            throws IOException, InterruptedException {
        while (servers.size() < count) {
            servers.add(own(RedisServer.start(binary, options)));
        }
        return servers.stream().map(RedisServer::port).toList();
    }

    /** Publishes the first topology, of four nodes. The ports are those of the five servers, or of their proxies. */
    void publish(String source, List<Integer> ports) {
        ports.forEach(
                port -> nodes.add(Node.of("node-" + (nodes.size() + 1)).withAddress("redis://127.0.0.1:" + port)));
        try (Store store = Stores.open(source)) {
            StoreSource.create(store, Revision.of(1, topology(4)), "first", false);
        }
    }

    Topology topology(int size) {
        return Topology.of(SlotsRule.NATIVE, nodes.subList(0, size));
    }

    String addressOfJoiner() {
        return requireNonNull(nodes.get(4).address());
    }

    /** The keys of a server, counted from 0, among so many nodes. */
    Predicate<String> keysOf(int server, int size) {
        Placement placement = Placement.of(topology(size));
        String id = nodes.get(server).id();
        return key -> placement.owner(key).id().equals(id);
    }

    Predicate<String> movingKeys() {
        return keysOf(4, 5);
    }

    long keysAt(int server) throws IOException {
        try (TestClient talk = servers.get(server).connect()) {
            talk.send(
                    "EVAL",
                    "return redis.call('DBSIZE') - redis.call('EXISTS', unpack(KEYS))",
                    "2",
                    Fence.KEY,
                    ReservedKeys.REPLICATION);
            return talk.readNumber();
        }
    }

    /** Starts {@code clockwise up}. The settings are fields of its cluster, each behind a comma. */
    Router startRouter(String name, int port, String source, String settings) throws IOException {
        return startRouter(clockwise(), name, port, source, settings);
    }

    /** Starts {@code up} with the given command, such as that of an older release. */
    Router startRouter(List<String> command, String name, int port, String source, String settings) throws IOException {
        Path document = Files.writeString(
                file(name + ".yaml"),
                "clockwise: 1\nadmin: off\nthreads: 1\nclusters: [{ name: " + name + ", listen: \"127.0.0.1:" + port
                        + "\", topology: \"" + source + "\"" + settings + " }]\n");
        return new Router(start(name, Program.with(command, "up", "-c", document.toString())), port);
    }

    /** Starts {@code clockwise move} to four or five nodes. */
    Program startMove(String source, int size, String... options) throws IOException {
        List<String> change = size == 5
                ? List.of("--add", JOINER, "--address", JOINER + "=" + addressOfJoiner())
                : List.of("--remove", JOINER);
        return startMove(source, Program.with(change, options).toArray(String[]::new));
    }

    /** Starts {@code clockwise move} with any change. */
    Program startMove(String source, String... options) throws IOException {
        return start("move", Program.with(Program.with(clockwise(), "move", "-t", source, "--yes", "--json"), options));
    }

    /** Starts any verb. */
    Program startClockwise(String... arguments) throws IOException {
        return start(arguments[0], Program.with(clockwise(), arguments));
    }

    /** The benchmark names the launcher, so that it measures what users run. */
    static List<String> clockwise() {
        String launcher = System.getProperty("clockwise.launcher");
        return launcher == null ? ClockwiseJvm.command("-XX:-UsePerfData", "-Xms64m", "-Xmx512m") : List.of(launcher);
    }

    /** The last lines of all programs. */
    @Override
    public String toString() {
        return programs.stream().map(Program::toString).collect(Collectors.joining());
    }

    @Override
    public void close() {
        IllegalStateException failure = new IllegalStateException("a part of the site was not closed");
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                failure.addSuppressed(e);
            }
        }
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
