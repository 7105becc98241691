package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write counters, hashes, lists and transactions through several routers, and record which writes were
 * acknowledged. {@link #verify} then checks that none was lost or applied twice. Unlike in {@link ModelWorkload},
 * clients write the same keys concurrently. Thread-safe.
 */
public final class DurabilityWorkload implements AutoCloseable {

    private static final int KEYS_PER_TYPE = 40;

    /** The recorded increments of one counter. */
    private static final class Counter {

        final Set<Long> acknowledgedValues = ConcurrentHashMap.newKeySet();
        final AtomicInteger unknownOutcomes = new AtomicInteger();
        final Map<Long, Long> acknowledgedAtNanos = new ConcurrentHashMap<>();
    }

    /** The counters, keyed by the command that reads them. */
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    /** For each list, maps each pushed token to whether it was acknowledged. Rejected pushes are omitted. */
    private final Map<String, Map<String, Boolean>> pushedTokens = new ConcurrentHashMap<>();

    private final Set<String> deletedOrExpiredKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> keysWithLongTtl = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Map<Integer, AtomicLong> successfulRounds = new ConcurrentHashMap<>();
    private final AtomicLong errorCount = new AtomicLong();
    private final AtomicLong roundIds = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;
    private volatile boolean useTransactions = true;
    private volatile boolean useScripts;

    private volatile @Nullable Duration maxStaleness;

    private final Connector connector;
    private final Duration roundInterval;

    /** Connects to the router identified by a number, such as its port. */
    public interface Connector {
        TestClient connect(int router) throws IOException;
    }

    /** Creates the workload for routers on loopback. */
    DurabilityWorkload(List<Integer> ports) {
        this(ports, RespCalls::connect, Duration.ofMillis(40));
    }

    /** Creates the workload for any routers. Each client pauses for {@code roundInterval} after every few commands. */
    public DurabilityWorkload(List<Integer> ports, Connector connector, Duration roundInterval) {
        this.connector = connector;
        this.roundInterval = roundInterval;
        ports.forEach(port -> successfulRounds.put(port, new AtomicLong()));
    }

    /** Makes the clients read counters too. A read must include each write that was acknowledged this long before it. */
    DurabilityWorkload withCheckedReads(Duration staleness) {
        maxStaleness = staleness;
        return this;
    }

    /** Omits the transactions, which need hash tags. */
    DurabilityWorkload withoutTransactions() {
        useTransactions = false;
        return this;
    }

    /** Adds a script that increments a counter which it does not declare. Redis Cluster does not support that in a move. */
    public DurabilityWorkload withScripts() {
        useScripts = true;
        return this;
    }

    /** Starts two clients at each router. They run until {@link #close}, and can then be started again. */
    public void start() {
        stopped = false;
        for (int port : successfulRounds.keySet()) {
            for (int i = 0; i < 2; i++) {
                Thread thread =
                        new Thread(new Worker(port, new Random(31L * threads.size()))::run, "durability-workload");
                threads.add(thread);
                thread.start();
            }
        }
    }

    /** Waits until 15 more rounds have completed without errors through each of the given routers. */
    void awaitWrites(List<Integer> ports) {
        for (int port : ports) {
            AtomicLong rounds = requireNonNull(successfulRounds.get(port));
            long targetRounds = rounds.get() + 15;
            ChildProcess.waitUntil("writes through port " + port, () -> rounds.get() >= targetRounds);
        }
    }

    /** Returns how many commands were refused or had an unknown outcome so far. */
    long errorCount() {
        return errorCount.get();
    }

    private final class Worker {

        private final int port;
        private final Random random;
        private boolean roundSucceeded;

        Worker(int port, Random random) {
            this.port = port;
            this.random = random;
        }

        void run() {
            while (!stopped) {
                try (TestClient client = connector.connect(port)) {
                    while (!stopped) {
                        roundSucceeded = true;
                        runRound(client);
                        requireNonNull(successfulRounds.get(port)).addAndGet(roundSucceeded ? 1 : 0);
                        LockSupport.parkNanos(roundInterval.toNanos());
                    }
                } catch (IOException routerUnavailable) {
                    LockSupport.parkNanos(100_000_000);
                } catch (RuntimeException e) {
                    violations.add(e.toString());
                }
            }
        }

        private void runRound(TestClient client) throws IOException {
            int keyIndex = random.nextInt(KEYS_PER_TYPE);
            long id = roundIds.incrementAndGet();
            incrementAndRecord(client, List.of("INCR counter" + keyIndex), "GET counter" + keyIndex);
            checkRead(client, "GET counter" + keyIndex);
            checkRead(client, "HGET hash" + random.nextInt(KEYS_PER_TYPE) + " f0");
            incrementAndRecord(
                    client,
                    List.of("HINCRBY hash" + keyIndex + " f" + id % 3 + " 1"),
                    "HGET hash" + keyIndex + " f" + id % 3);
            if (useTransactions) {
                incrementAndRecord(
                        client,
                        List.of("MULTI", "INCR {t" + keyIndex + "}a", "HINCRBY {t" + keyIndex + "}b f 1", "EXEC"),
                        "GET {t" + keyIndex + "}a",
                        "HGET {t" + keyIndex + "}b f");
            }
            if (useScripts) {
                incrementAndRecord(
                        client,
                        List.of("EVAL return(redis.call('INCR',KEYS[1]..'n')) 1 {s" + keyIndex + "}"),
                        "GET {s" + keyIndex + "}n");
            }

            Map<String, Boolean> pushed =
                    pushedTokens.computeIfAbsent("list" + keyIndex, unused -> new ConcurrentHashMap<>());
            pushed.put("t" + id, false);
            String reply = execute(client, List.of("RPUSH list" + keyIndex + " t" + id));
            pushed.compute("t" + id, (token, before) -> RespCalls.isRefusal(reply) ? null : isAcknowledged(reply));

            if (isAcknowledged(execute(client, List.of("SET deleted" + id + " v")))
                    && isAcknowledged(execute(client, List.of("DEL deleted" + id)))) {
                deletedOrExpiredKeys.add("deleted" + id);
            }
            if (id % 4 == 0 && isAcknowledged(execute(client, List.of("SET brief" + id + " v PX 200")))) {
                deletedOrExpiredKeys.add("brief" + id);
            } else if (id % 4 == 1 && isAcknowledged(execute(client, List.of("SET lasting" + id + " v EX 3600")))) {
                keysWithLongTtl.add("lasting" + id);
            }
        }

        /**
         * Sends commands that increment counters, and records the outcome. Each read command identifies one counter.
         */
        private void incrementAndRecord(TestClient client, List<String> commands, String... readCommands)
                throws IOException {
            List<Counter> affected = Stream.of(readCommands)
                    .map(readCommand -> counters.computeIfAbsent(readCommand, unused -> new Counter()))
                    .toList();
            affected.forEach(counter -> counter.unknownOutcomes.incrementAndGet());
            String reply = execute(client, commands);
            for (int i = 0; i < affected.size() && (RespCalls.isRefusal(reply) || isAcknowledged(reply)); i++) {
                affected.get(i).unknownOutcomes.decrementAndGet();
                if (isAcknowledged(reply)
                        && !affected.get(i)
                                .acknowledgedValues
                                .add(Long.parseLong(RespCalls.flatten(reply).get(i)))) {
                    violations.add(commands + " returned a duplicate counter value: " + reply);
                }
                if (isAcknowledged(reply)) {
                    affected.get(i)
                            .acknowledgedAtNanos
                            .put(Long.parseLong(RespCalls.flatten(reply).get(i)), System.nanoTime());
                }
            }
        }

        private void checkRead(TestClient client, String readCommand) throws IOException {
            Duration staleness = maxStaleness;
            Counter counter = counters.get(readCommand);
            if (staleness == null || counter == null) {
                return;
            }
            long cutoffNanos = System.nanoTime() - staleness.toNanos();
            long minimum = counter.acknowledgedAtNanos.entrySet().stream()
                    .filter(write -> write.getValue() - cutoffNanos <= 0)
                    .mapToLong(Map.Entry::getKey)
                    .max()
                    .orElse(0);
            String reply = execute(client, List.of(readCommand));
            if (isAcknowledged(reply)
                    && RespCalls.flatten(reply).stream()
                                    .mapToLong(Long::parseLong)
                                    .sum()
                            < minimum) {
                violations.add(readCommand + " returned " + reply + " after " + minimum + " was acknowledged");
            }
        }

        /** Sends the commands as a pipeline, and returns the last reply. */
        private String execute(TestClient client, List<String> commands) throws IOException {
            RespCalls.sendAll(client, commands);
            String reply = "";
            for (int i = 0; i < commands.size(); i++) {
                reply = RespCalls.readReply(client);
            }
            if (!isAcknowledged(reply) && !RespCalls.isRefusal(reply) && !reply.startsWith("-OUTCOMEUNKNOWN ")) {
                violations.add(commands + " returned " + reply);
            }
            roundSucceeded &= isAcknowledged(reply);
            errorCount.addAndGet(isAcknowledged(reply) ? 0 : 1);
            return reply;
        }
    }

    private static boolean isAcknowledged(String reply) {
        return !reply.startsWith("-");
    }

    /** Stops the clients, and waits for their last replies. */
    @Override
    public void close() {
        stopped = true;
        ChildProcess.waitUntil(
                "all clients have stopped", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    /**
     * Asserts, by reading through a router, that no acknowledged write was lost or duplicated. Call {@link #close}
     * first.
     */
    public void verify(int port) throws IOException {
        assertThat(violations).isEmpty();
        try (TestClient client = connector.connect(port)) {
            for (Map.Entry<String, Counter> entry : counters.entrySet()) {
                Set<Long> acknowledgedValues = entry.getValue().acknowledgedValues;
                long value = RespCalls.flatten(client.call(entry.getKey())).stream()
                        .mapToLong(Long::parseLong)
                        .sum();
                assertThat(value)
                        .as(entry.getKey())
                        .isGreaterThanOrEqualTo(acknowledgedValues.stream().reduce(0L, Math::max))
                        .isBetween(
                                (long) acknowledgedValues.size(),
                                (long) acknowledgedValues.size()
                                        + entry.getValue().unknownOutcomes.get());
            }
            for (Map.Entry<String, Map<String, Boolean>> list : pushedTokens.entrySet()) {
                Map<String, Boolean> pushed = list.getValue();
                List<String> actual = RespCalls.flatten(client.call("LRANGE " + list.getKey() + " 0 -1"));
                assertThat(actual).as(list.getKey()).doesNotHaveDuplicates().isSubsetOf(pushed.keySet());
                assertThat(pushed.keySet().stream().filter(pushed::get))
                        .as(list.getKey())
                        .isSubsetOf(actual);
            }
            assertThat(deletedOrExpiredKeys).isNotEmpty();
            ChildProcess.waitUntil(
                    "the keys with a short TTL have expired",
                    () -> client.call("KEYS brief*").equals("*0\r\n"));
            assertThat(client.call("EXISTS " + String.join(" ", deletedOrExpiredKeys)))
                    .isEqualTo(":0\r\n");
            for (String key : keysWithLongTtl) {
                assertThat(client.call("TTL " + key)).as(key).matches(":[1-9][0-9]*\r\n");
            }
        }
    }
}
