package dev.clockwise.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.memory.SoakClient.Kind;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * 2,000 clients of every kind at a router with 256 MiB. Node c is killed and replaced, and node d joins and leaves. Clients
 * of nodes a and b must notice nothing. It runs for a minute, or for {@code -Dsoak.minutes}.
 */
@Tag("long")
@Tag("exhaustive")
class SoakTest {
    private static final int CLIENTS = 2000;
    private static final int THREADS = 20;
    private static final int STEP_SECONDS = 3;
    private static final List<Kind> COMMON_KINDS = List.of(
            Kind.PIPELINE,
            Kind.TRANSACTION,
            Kind.BLOCKING,
            Kind.CHANNEL,
            Kind.HALF_CLOSER,
            Kind.GARBAGE,
            Kind.ON_DYING_NODE);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> servers = new ArrayList<>();
    private final List<SoakClient> clients = new ArrayList<>();
    private final CountDownLatch finished = new CountDownLatch(1);
    private long epoch;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void concurrentClientsDoNotAffectEachOther() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            while (servers.size() < 4) {
                servers.add(fleet.startServer());
            }
            try (SmallRouter router = new SmallRouter(fleet.folder(), nextTopology(4), 2)) {
                soak(router, threads);
            }
        } finally {
            finished.countDown();
            threads.shutdownNow();
            servers.forEach(RedisServer::close);
            for (SoakClient client : clients) {
                client.close();
            }
        }
    }

    private static Kind kindOf(int client) {
        if (client == 2) {
            return Kind.OVERSIZED_REPLY;
        }
        return switch (client % 100) {
            case 0 -> Kind.INCOMPLETE_REQUEST;
            case 1 -> Kind.SLOW_READER;
            default -> COMMON_KINDS.get(client % COMMON_KINDS.size());
        };
    }

    private void soak(SmallRouter router, ExecutorService threads) throws Exception {
        Placement placement = Placement.of(nextTopology(4));
        for (int i = 0; i < CLIENTS; i++) {
            Kind kind = kindOf(i);
            clients.add(new SoakClient(
                    kind,
                    router.port(),
                    key(placement, "k" + i, kind == Kind.ON_DYING_NODE ? "cd" : "ab"),
                    key(placement, "none" + i, "ab")));
        }
        List<Future<?>> driverTasks = new ArrayList<>();
        for (int from = 0; from < CLIENTS; from += CLIENTS / THREADS) {
            List<SoakClient> clientGroup = clients.subList(from, from + CLIENTS / THREADS);
            driverTasks.add(threads.submit(() -> drive(router, clientGroup)));
        }
        List<Integer> heapSamples = new ArrayList<>();
        List<Integer> bufferSamples = new ArrayList<>();
        int steps = Integer.getInteger("soak.minutes", 1) * 60 / STEP_SECONDS;
        for (int step = 0; step < steps && !finished.await(STEP_SECONDS, TimeUnit.SECONDS); step++) {
            disturb(router, step);
            SmallRouter.Used usage = router.used();
            heapSamples.add(usage.heap());
            bufferSamples.add(usage.buffers());
        }
        finished.countDown();
        for (Future<?> each : driverTasks) {
            each.get();
        }
        System.out.println("soak: "
                + clients.stream().mapToLong(SoakClient::replies).sum() + " replies, at most "
                + router.peakResidentMebibytes() + " MiB resident, MiB of heap: " + heapSamples + ", of buffers: "
                + bufferSamples);
        assertThat(clients).allMatch(client -> client.turns() > 1);
        // A leak raises the minimum heap usage. Buffer usage depends on the clients, so it is checked after they have
        // disconnected.
        assertThat(Collections.min(heapSamples.subList(steps * 3 / 4, steps)))
                .as("the heap is flat: %s", heapSamples)
                .isLessThanOrEqualTo(Collections.min(heapSamples.subList(steps / 4, steps / 2)) + 4);
        for (SoakClient client : clients) {
            client.close();
        }
        try (TestClient connection = router.openClient()) {
            while (connection
                            .call("CLIENT LIST")
                            .lines()
                            .filter(line -> line.startsWith("id="))
                            .count()
                    > 1) {
                Thread.onSpinWait();
            }
            int remainingMebibytes = router.usedMebibytes();
            System.out.println("soak: " + remainingMebibytes + " MiB in use after the clients have left");
            assertThat(remainingMebibytes).isLessThan(40);
            assertThat(connection.call("SET " + key(placement, "last", "c") + " " + "v".repeat(30 << 20)))
                    .as("the new node serves, and there is room")
                    .isEqualTo("+OK\r\n");
        }
    }

    private void disturb(SmallRouter router, int step) throws IOException, InterruptedException {
        switch (step % 4) {
            case 0 -> servers.get(2).close();
            case 1 -> {
                servers.set(2, fleet.startServer());
                router.change(nextTopology(4));
            }
            case 2 -> router.change(nextTopology(3));
            default -> router.change(nextTopology(4));
        }
    }

    private void drive(SmallRouter router, List<SoakClient> clientGroup) {
        SoakClient currentClient = clientGroup.get(0);
        try (TestClient partner = router.openClient()) {
            while (finished.getCount() > 0) {
                for (SoakClient client : clientGroup) {
                    currentClient = client;
                    client.turn(partner);
                }
            }
            for (SoakClient client : clientGroup) {
                currentClient = client;
                client.check(partner);
            }
        } catch (IOException | AssertionError e) {
            throw new AssertionError(currentClient.kind + " in turn " + currentClient.turns(), e);
        } finally {
            finished.countDown();
        }
    }

    private Topology nextTopology(int nodes) {
        return Topology.of(
                        RingRule.NATIVE.withTag(HashTag.BRACES),
                        TestFleet.nodes(servers.stream()
                                .limit(nodes)
                                .map(RedisServer::port)
                                .toList()))
                .withEpoch(++epoch);
    }

    /** A key that one of these nodes owns. */
    private static String key(Placement placement, String name, String nodes) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "{" + name + "." + i + "}")
                .filter(key -> nodes.contains(placement.owner(key).id()))
                .findFirst()
                .orElseThrow();
    }
}
