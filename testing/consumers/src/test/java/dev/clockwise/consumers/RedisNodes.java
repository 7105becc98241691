package dev.clockwise.consumers;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three Redis servers, which become the nodes {@code n0}, {@code n1} and {@code n2}. */
final class RedisNodes implements AutoCloseable {

    static final int COUNT = 3;

    /** Self-signed and valid for localhost. It serves as the CA, the server certificate and the client certificate. */
    static final Path CERTIFICATE = Release.CHECKOUT.resolve("redis/server/src/test/resources/tls/server.crt");

    static final Path KEY = CERTIFICATE.resolveSibling("server.key");

    private final List<RedisServer> servers = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();

    private RedisNodes() {}

    static RedisNodes start() throws IOException, InterruptedException {
        RedisNodes nodes = new RedisNodes();
        for (int i = 0; i < COUNT; i++) {
            nodes.servers.add(RedisServer.start());
            nodes.addresses.add("redis://127.0.0.1:" + nodes.server(i).port());
        }
        return nodes;
    }

    /** Starts servers that are addressed by host name, and require TLS with a client certificate. */
    static RedisNodes startWithTls() throws IOException, InterruptedException {
        RedisNodes nodes = new RedisNodes();
        for (int port : FreePorts.take(COUNT)) {
            nodes.servers.add(RedisServer.start(
                    "--tls-port", "" + port,
                    "--tls-cert-file", CERTIFICATE.toString(),
                    "--tls-key-file", KEY.toString(),
                    "--tls-ca-cert-file", CERTIFICATE.toString(),
                    "--maxmemory", "100mb"));
            nodes.addresses.add("rediss://localhost:" + port);
        }
        return nodes;
    }

    RedisServer server(int index) {
        return servers.get(index);
    }

    String address(int index) {
        return addresses.get(index);
    }

    /** Returns a topology document with hash tags and the first {@code nodeCount} nodes. */
    String topology(int nodeCount) {
        return IntStream.range(0, nodeCount)
                .mapToObj(i -> "  - { id: n" + i + ", address: '" + address(i) + "' }\n")
                .collect(Collectors.joining("", "clockwise: 1\nplacement: { type: slots, tag: '{}' }\nnodes:\n", ""));
    }

    /** Returns how many keys that start with {@code key:} each server holds. */
    List<Integer> keyCounts() throws IOException {
        List<Integer> counts = new ArrayList<>();
        for (RedisServer server : servers) {
            try (TestClient client = server.connect()) {
                String reply = client.call("KEYS key:*");
                counts.add(Integer.parseInt(reply.substring(1, reply.indexOf('\r'))));
            }
        }
        return counts;
    }

    @Override
    public void close() {
        servers.forEach(RedisServer::close);
    }
}
