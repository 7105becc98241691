package dev.clockwise.router.testing;

import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A real primary with two replicas, monitored by three Sentinels. Only the Sentinels require a password. */
public final class WatchedPrimary implements AutoCloseable {

    private static final String PASSWORD = "s3 cret";

    public final List<RedisServer> servers = new ArrayList<>();
    private final List<Integer> freePorts = FreePorts.take(4);
    private final List<Integer> ports = freePorts.subList(0, 3);
    private final int deadSentinelPort = freePorts.get(3);
    private final List<Process> sentinels = new ArrayList<>();

    public WatchedPrimary(Path folder, int downAfterMillis) throws Exception {
        servers.add(RedisServer.start("--repl-diskless-sync-delay", "0"));
        int primary = servers.get(0).port();
        for (int i = 0; i < 2; i++) {
            servers.add(RedisServer.start("--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", "" + primary));
        }
        for (RedisServer replica : servers.subList(1, 3)) {
            awaitStream(servers.get(0), replica);
        }
        for (int port : ports) {
            // Configure the other Sentinels explicitly, because automatic discovery takes seconds.
            StringBuilder text =
                    new StringBuilder("port " + port + "\nbind 127.0.0.1\ndir " + folder + "\nrequirepass \"" + PASSWORD
                            + "\"\nsentinel myid " + id(port) + "\nsentinel monitor shop 127.0.0.1 " + primary
                            + " 2\nsentinel down-after-milliseconds shop " + downAfterMillis
                            + "\nsentinel failover-timeout shop 4000\n");
            ports.stream()
                    .filter(other -> other != port)
                    .forEach(other ->
                            text.append("sentinel known-sentinel shop 127.0.0.1 " + other + " " + id(other) + "\n"));
            Path file = Files.writeString(folder.resolve(port + ".conf"), text);
            sentinels.add(new ProcessBuilder(RedisServer.version().path().toString(), file.toString(), "--sentinel")
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve(port + ".log").toFile())
                    .start());
        }
        for (int i = 0; i < ports.size(); i++) {
            int sentinel = i;
            until(() ->
                    askSentinel(sentinel, "SENTINEL REPLICAS shop").split("master-link-status\\s+\\$2\\s+ok", -1).length
                            == 3);
        }
    }

    /** Waits until writes reach the replica, which can be a second after it reports its link as up. */
    public static void awaitStream(RedisServer primary, RedisServer replica) throws IOException {
        until(() -> ask(replica, "INFO replication").contains("master_link_status:up"));
        ask(primary, "SET probe 1");
        until(() -> ask(replica, "EXISTS probe").equals(":1\r\n"));
        ask(primary, "DEL probe");
    }

    private static String id(int port) {
        return "0".repeat(35) + (100_000 + port + "").substring(1);
    }

    public static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(condition);
    }

    public static String ask(RedisServer server, String line) throws IOException {
        try (TestClient client = server.connect()) {
            return client.call(line);
        }
    }

    public String askSentinel(int number, String line) throws IOException {
        try (TestClient client = new TestClient(ports.get(number))) {
            client.send("AUTH", PASSWORD);
            client.read();
            return client.call(line);
        }
    }

    /** Returns the Sentinel URI for the given primary name, without credentials. */
    public String address(String name) {
        return "redis-sentinel://127.0.0.1:" + deadSentinelPort + ","
                + String.join(
                        ",", ports.stream().map(port -> "127.0.0.1:" + port).toList()) + "/" + name;
    }

    /** Returns a node for this primary. Its address also lists one unreachable Sentinel. */
    public Node node(String id) {
        return Node.of(id).withAddress(address("shop") + "?sentinel-password=" + PASSWORD.replace(" ", "%20"));
    }

    /** Returns the current primary according to the last Sentinel. */
    public RedisServer primary() throws IOException {
        String reply = askSentinel(2, "SENTINEL GET-MASTER-ADDR-BY-NAME shop");
        return servers.stream()
                .filter(server -> reply.endsWith("\n" + server.port() + "\r\n"))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until the Sentinels have replaced this primary, and returns its successor. */
    public RedisServer awaitSuccessor(RedisServer old) throws IOException {
        until(() -> !primary().equals(old));
        return primary();
    }

    /** Starts a planned failover without waiting for it to finish. */
    public void failOver() {
        until(() -> askSentinel(0, "SENTINEL FAILOVER shop").startsWith("+OK"));
    }

    @Override
    public void close() {
        sentinels.forEach(sentinel -> sentinel.destroyForcibly().onExit().join());
        servers.forEach(RedisServer::close);
    }
}
