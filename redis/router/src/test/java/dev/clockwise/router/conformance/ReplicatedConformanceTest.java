package dev.clockwise.router.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs the conformance suite on three servers with two copies of each key. */
class ReplicatedConformanceTest extends CommandConformance {

    private final Map<String, TestClient> servers = new TreeMap<>();
    private @Nullable ReplicatedRouter router;

    @Override
    TestRouter startRouter() throws Exception {
        router = fleet.startReplicated(3, 2);
        for (Node node : router.topology().nodes()) {
            servers.put(node.id(), fleet.add(fleet.server(node.id()).connect()));
        }
        return router;
    }

    /** Checks that each key is on its holders only, and that the replicas equal the primary. */
    @Override
    void verifyServers() throws IOException {
        Map<String, Map<String, Copy>> copiesByKey = new TreeMap<>();
        for (Map.Entry<String, TestClient> server : servers.entrySet()) {
            for (String key : Replies.strings(server.getValue(), "KEYS *")) {
                if (!key.startsWith("clockwise:")) {
                    copiesByKey
                            .computeIfAbsent(key, absent -> new TreeMap<>())
                            .put(server.getKey(), read(server.getValue(), key));
                }
            }
        }
        copiesByKey.forEach((key, copies) -> {
            List<String> holders = requireNonNull(router).holders(key.getBytes(ISO_8859_1));
            assertThat(copies).as("copies of %s", key).hasSize(2).containsOnlyKeys(holders);
            assertThat(copies.get(holders.get(1))).as("replica of %s", key).isEqualTo(copies.get(holders.get(0)));
        });
    }

    private record Copy(String type, Object value, boolean expires) {}

    /** Reads by type, because equal values can have different {@code DUMP} payloads. */
    private static Copy read(TestClient server, String key) throws IOException {
        String type = server.call("TYPE " + key).strip();
        Object value = switch (type) {
            case "+string" -> server.call("GET " + key);
            case "+list" -> server.call("LRANGE " + key + " 0 -1");
            case "+zset" -> server.call("ZRANGE " + key + " 0 -1 WITHSCORES");
            case "+stream" -> server.call("XRANGE " + key + " - +");
            case "+set" -> Set.copyOf(Replies.strings(server, "SMEMBERS " + key));
            case "+hash" -> Replies.map(server, "HGETALL " + key);
            default -> throw new AssertionError("key " + key + " has the unexpected type " + type);
        };
        return new Copy(type, value, !server.call("PTTL " + key).equals(":-1\r\n"));
    }
}
