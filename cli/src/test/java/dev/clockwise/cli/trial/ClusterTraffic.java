package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.Router;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.fleet.FleetOptions;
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

/** Clients that raise counters and append to lists through a router, several commands at a time, and check every reply. */
final class ClusterTraffic implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int IN_FLIGHT = 3;

    private final ClusterSource source;
    private final Router router;
    private final int[] counts;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean stopped;

    /** Writes so many counters and as many lists, and goes on writing them. */
    ClusterTraffic(String cluster, int keys) {
        source = ClusterSource.open(cluster, ClusterTraffic::patient);
        router = Router.connect(source, FleetOptions.of(patient(NodeOptions.of("trial"))));
        counts = new int[keys];
        write(IntStream.range(0, keys).toArray());
        for (int client = 0; client < CLIENTS; client++) {
            int own = client;
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        Random random = new Random(own);
                        while (!stopped) {
                            write(random.ints(10, 0, keys / CLIENTS)
                                    .map(key -> key * CLIENTS + own)
                                    .toArray());
                            LockSupport.parkNanos(5_000_000);
                        }
                    },
                    task -> new Thread(task, "trial-client").start()));
        }
    }

    private static NodeOptions patient(NodeOptions options) {
        return options.withConnectTimeout(Program.PATIENCE).withReplyTimeout(Program.PATIENCE);
    }

    private void write(int[] keys) {
        Map<CompletableFuture<Value>, String> expected = new LinkedHashMap<>();
        for (int key : keys) {
            for (int i = 0; i < IN_FLIGHT; i++) {
                String next = Integer.toString(++counts[key]);
                expected.put(router.send("INCR", "counter:" + key), next);
                expected.put(router.send("RPUSH", "list:" + key, next), next);
            }
        }
        expected.forEach((reply, number) -> assertThat(reply.join()).hasToString(number));
    }

    /** Stops the clients. No reply was wrong, and each key has all its writes in order. Gives the number of keys. */
    int finish() {
        stopped = true;
        clients.forEach(CompletableFuture::join);
        for (int key = 0; key < counts.length; key++) {
            assertThat(router.get("counter:" + key).join()).contains("" + counts[key]);
            assertThat(router.send("LRANGE", "list:" + key, "0", "-1").join())
                    .hasToString(IntStream.rangeClosed(1, counts[key])
                            .boxed()
                            .toList()
                            .toString());
        }
        assertThat(IntStream.of(counts).sum()).isGreaterThan(counts.length * IN_FLIGHT);
        return 2 * counts.length;
    }

    @Override
    public void close() {
        stopped = true;
        router.close();
        source.close();
    }
}
