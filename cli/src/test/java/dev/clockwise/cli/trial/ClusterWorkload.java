package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Clients that increment counters and append to lists in a Redis Cluster through an embedded router. Each client has
 * its own keys, so it can predict and check every reply.
 */
final class ClusterWorkload implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int PIPELINED_WRITES_PER_KEY = 3;

    private final ClusterSource source;
    private final Router router;
    private final int[] writeCounts;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean stopped;

    /** Creates {@code counterCount} counters and as many lists, and starts the clients. */
    ClusterWorkload(String clusterUri, int counterCount) {
        source = ClusterSource.open(clusterUri, ClusterWorkload::withLongTimeouts);
        router = Router.connect(source, FleetOptions.of(withLongTimeouts(NodeOptions.of("trial"))));
        writeCounts = new int[counterCount];
        write(IntStream.range(0, counterCount).toArray());
        for (int client = 0; client < CLIENTS; client++) {
            int clientIndex = client;
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        Random random = new Random(clientIndex);
                        while (!stopped) {
                            write(random.ints(10, 0, counterCount / CLIENTS)
                                    .map(key -> key * CLIENTS + clientIndex)
                                    .toArray());
                            LockSupport.parkNanos(20_000_000);
                        }
                    },
                    task -> new Thread(task, "trial-client").start()));
        }
    }

    private static NodeOptions withLongTimeouts(NodeOptions options) {
        return options.withConnectTimeout(ChildProcess.TIMEOUT).withReplyTimeout(ChildProcess.TIMEOUT);
    }

    private void write(int[] keys) {
        Map<CompletableFuture<Value>, String> expected = new LinkedHashMap<>();
        for (int key : keys) {
            for (int i = 0; i < PIPELINED_WRITES_PER_KEY; i++) {
                String next = Integer.toString(++writeCounts[key]);
                expected.put(router.send("INCR", "counter:" + key), next);
                expected.put(router.send("RPUSH", "list:" + key, next), next);
            }
        }
        expected.forEach((reply, expectedReply) -> assertThat(reply.join()).hasToString(expectedReply));
    }

    /**
     * Stops the clients, and asserts that every reply was correct and that each key has all its writes in order.
     * Returns the number of keys.
     */
    int stopAndVerify() {
        stopped = true;
        clients.forEach(CompletableFuture::join);
        for (int key = 0; key < writeCounts.length; key++) {
            assertThat(router.get("counter:" + key).join()).contains("" + writeCounts[key]);
            assertThat(router.send("LRANGE", "list:" + key, "0", "-1").join())
                    .hasToString(IntStream.rangeClosed(1, writeCounts[key])
                            .boxed()
                            .toList()
                            .toString());
        }
        assertThat(IntStream.of(writeCounts).sum()).isGreaterThan(writeCounts.length * PIPELINED_WRITES_PER_KEY);
        return 2 * writeCounts.length;
    }

    @Override
    public void close() {
        stopped = true;
        router.close();
        source.close();
    }
}
