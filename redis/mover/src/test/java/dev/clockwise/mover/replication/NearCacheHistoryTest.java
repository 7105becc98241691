package dev.clockwise.mover.replication;

import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.router.internal.hot.NearCache;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One hot counter is read and written through two routers with near caches, under faults, a move and a failover. */
@Tag("long")
class NearCacheHistoryTest {

    private static final int READS = 100_000;
    private static final int PIPELINE = 8;
    private static final long LEASE_NANOS = NearCacheOptions.DEFAULT.lease().toNanos();
    private static final byte[] KEY = "hot".getBytes(UTF_8);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** When each value was acknowledged. */
    private final Map<Long, Long> acknowledgedAt = new ConcurrentHashMap<>();

    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** Excludes writes while a node is killed. An in-flight write may be read and then lost, even without a cache. */
    private final ReadWriteLock killLock = new ReentrantReadWriteLock(true);

    private volatile boolean stopped;

    @Test
    void readsAreMonotonicSeeOwnWritesAndAreStaleForAtMostTheLease() throws Exception {
        List<RedisServer> servers = new ArrayList<>();
        List<FaultProxy> proxies = new ArrayList<>();
        List<TestRouter> routers = new ArrayList<>();
        List<Thread> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                servers.add(fleet.startServer());
                proxies.add(fleet.add(FaultProxy.start(servers.get(i).port())));
            }
            for (int i = 0; i < 2; i++) {
                routers.add(fleet.newRouter(TestFleet.nodes(
                                proxies.stream().map(FaultProxy::port).toList()))
                        .nearCache(NearCacheOptions.DEFAULT)
                        .start());
            }
            move(routers.get(0), topology -> topology.withReplicas(2));
            for (TestRouter router : routers) {
                cache(router).setKeys(List.of(KEY));
                for (int writeEvery : List.of(20, Integer.MAX_VALUE)) {
                    clients.add(new Thread(() -> runClient(router, writeEvery), "client"));
                }
            }
            clients.forEach(Thread::start);
            for (int round = 0; round < 4; round++) {
                awaitHits(routers);
                FaultProxy primary = proxies.get(primaryIndex(routers.get(0)));
                primary.isolateClient("HELLO");
                until(() -> !cache(routers.get(1)).isCaching(KEY));
                primary.setFault(NetworkFault.NONE);
                awaitHits(routers);
                killTracking(servers.get(primaryIndex(routers.get(0))));
            }
            String initialOwner = routers.get(0).owner("hot");
            move(routers.get(0), topology -> topology.minus(initialOwner));
            awaitHits(routers);
            killLock.writeLock().lock();
            try {
                servers.get(primaryIndex(routers.get(0))).close();
                until(() -> routers.stream()
                        .allMatch(router -> !router.revision()
                                .replication()
                                .orElseThrow()
                                .notInSync()
                                .isEmpty()));
            } finally {
                killLock.writeLock().unlock();
            }
            awaitHits(routers);
            until(() -> reads.get() >= READS);
        } finally {
            stopped = true;
            for (Thread client : clients) {
                client.join();
            }
        }
        assertThat(violations).isEmpty();
    }

    private static NearCache cache(TestRouter router) {
        return requireNonNull(router.redisRouter().nearCache());
    }

    private static int primaryIndex(TestRouter router) {
        return router.owner("hot").charAt(0) - 'a';
    }

    /** Waits until both caches have served more hits while the key is being written. */
    private void awaitHits(List<TestRouter> routers) {
        long initialWrites = writes.get();
        for (TestRouter router : routers) {
            long hits = cache(router).meter().hits();
            until(() -> !violations.isEmpty()
                    || (cache(router).meter().hits() > hits + 2000 && writes.get() > initialWrites + 10));
        }
    }

    private void move(TestRouter router, UnaryOperator<Topology> change) {
        try (TopologySource source = TopologySource.open(fleet.topologyFile());
                Mover mover = Mover.open(source, MoveOptions.of("test").withWaitForPersistence(false))) {
            Topology before = source.current().topology();
            MoveOutcome outcome = mover.replicate(before, change.apply(before));
            assertThat(outcome.problem()).isNull();
            router.awaitVersion(outcome.revision().version());
        }
    }

    private static void killTracking(RedisServer server) throws IOException {
        try (TestClient direct = server.connect()) {
            Matcher tracking = Pattern.compile("(?m)^id=(\\d+) .* flags=\\w*t").matcher(direct.call("CLIENT LIST"));
            while (tracking.find()) {
                direct.call("CLIENT KILL ID " + tracking.group(1));
            }
        }
    }

    private void runClient(TestRouter router, int writeEvery) {
        try (TestClient connection = router.openClient()) {
            long minExpected = 0;
            for (int round = 1; !stopped; round++) {
                minExpected = round % writeEvery == 0 ? Math.max(minExpected, write(connection)) : minExpected;
                long start = System.nanoTime();
                connection.send("GET hot\r\n".repeat(PIPELINE).getBytes(UTF_8));
                for (int i = 0; i < PIPELINE; i++) {
                    minExpected = check(new String(connection.read(), UTF_8), minExpected, start);
                }
                LockSupport.parkNanos(200_000);
            }
        } catch (IOException | RuntimeException e) {
            violations.add(e.toString());
        }
    }

    /** Returns the new value, or 0 if it is unknown. */
    private long write(TestClient connection) throws IOException {
        if (!killLock.readLock().tryLock()) {
            return 0;
        }
        try {
            String reply = connection.call("INCR hot");
            long value =
                    reply.startsWith(":") ? Long.parseLong(reply.substring(1).strip()) : 0;
            acknowledgedAt.put(value, System.nanoTime());
            writes.incrementAndGet();
            return value;
        } finally {
            killLock.readLock().unlock();
        }
    }

    /** Records a violation if the reply is stale, and returns the minimum value that the client may read next. */
    private long check(String reply, long minExpected, long start) {
        if (reply.startsWith("-")) {
            return minExpected;
        }
        reads.incrementAndGet();
        long value = reply.startsWith("$-1")
                ? 0
                : Long.parseLong(reply.lines().toList().get(1));
        Long replacedAt = acknowledgedAt.get(value + 1);
        if (value < minExpected) {
            violations.add("read " + value + " after its own write or read of " + minExpected);
        } else if (replacedAt != null && start - replacedAt > LEASE_NANOS) {
            violations.add("read " + value + ", which was replaced " + (start - replacedAt) + " ns before");
        }
        return Math.max(minExpected, value);
    }
}
