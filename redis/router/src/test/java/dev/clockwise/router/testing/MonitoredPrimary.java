package dev.clockwise.router.testing;

import static dev.clockwise.testkit.Waits.until;

import dev.clockwise.Node;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.SentinelServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A primary with two replicas, monitored by three Sentinels. Only the Sentinels require a password. */
public final class MonitoredPrimary {
    private static final String PASSWORD = "s3 cret";

    public final List<RedisServer> servers = new ArrayList<>();

    /** The port of an unreachable Sentinel, and then the {@link #ports} of the running ones. */
    private final List<Integer> listedPorts = FreePorts.take(4);

    private final List<Integer> ports = listedPorts.subList(1, 4);

    /** Starts the servers and Sentinels in a fleet. A primary fails over after being silent for the given time. */
    public MonitoredPrimary(TestFleet fleet, int downAfterMillis) throws Exception {
        RedisServer primary = fleet.startServer("--repl-diskless-sync-delay", "0");
        servers.add(primary);
        for (int i = 0; i < 2; i++) {
            servers.add(fleet.startServer(
                    "--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", "" + primary.port()));
        }
        servers.subList(1, 3).forEach(replica -> awaitStream(primary, replica));
        for (int port : ports) {
            fleet.startSentinel(
                    port,
                    primary,
                    "requirepass \"" + PASSWORD + "\"",
                    "sentinel down-after-milliseconds shop " + downAfterMillis,
                    "sentinel failover-timeout shop 4000",
                    ports.stream()
                            .filter(other -> other != port)
                            .map(SentinelServer::knownSentinel)
                            .collect(Collectors.joining("\n")));
        }
        for (int sentinel : List.of(0, 1, 2)) {
            until(() -> askSentinel(sentinel, "SENTINEL REPLICAS shop")
                    .matches("(?s)(.*master-link-status\\s+\\$2\\s+ok){2}.*"));
        }
    }

    /** Waits until writes reach the replica, which can be a second after it reports its link as up. */
    public static void awaitStream(RedisServer primary, RedisServer replica) {
        until(() -> replica.call("INFO replication").contains("master_link_status:up"));
        primary.call("SET probe 1");
        until(() -> replica.call("EXISTS probe").equals(":1\r\n"));
        primary.call("DEL probe");
    }

    public String askSentinel(int number, String line) throws IOException {
        try (TestClient client = new TestClient(ports.get(number))) {
            client.ask("AUTH", PASSWORD);
            return client.call(line);
        }
    }

    /** Returns the Sentinel URI for the given primary name, without credentials. */
    public String address(String name) {
        return SentinelServer.address(listedPorts).replace(SentinelServer.PRIMARY_NAME, name);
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
}
