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
 * Clients that write counters, hashes, lists and transactions through several routers, and keep what was acknowledged. All
 * clients share the keys. Thread-safe.
 */
public final class Ledger implements AutoCloseable {

    private static final int KEYS = 40;

    /** What the clients know of one number that they increment. */
    private static final class Counter {

        final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        final AtomicInteger unknown = new AtomicInteger();
        final Map<Long, Long> acknowledgedAtNanos = new ConcurrentHashMap<>();
    }

    /** By the command that reads the number. */
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    /** For each list, whether each token was acknowledged. A token whose push was refused is not here. */
    private final Map<String, Map<String, Boolean>> tokens = new ConcurrentHashMap<>();

    private final Set<String> gone = ConcurrentHashMap.newKeySet();
    private final Set<String> expiring = ConcurrentHashMap.newKeySet();
    private final Queue<String> wrongs = new ConcurrentLinkedQueue<>();
    private final Map<Integer, AtomicLong> goodRounds = new ConcurrentHashMap<>();
    private final AtomicLong errors = new AtomicLong();
    private final AtomicLong ids = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;
    private volatile boolean transactions = true;

    private volatile @Nullable Duration maxStaleness;

    private final Connector connector;
    private final Duration roundInterval;

    /** Connects to the router with a number, such as its port. */
    public interface Connector {
        TestClient connect(int router) throws IOException;
    }

    /** Creates the workload for routers on loopback. */
    Ledger(List<Integer> ports) {
        this(ports, Replies::connect, Duration.ofMillis(10));
    }

    /** Creates the workload for any routers. Each client pauses for {@code roundInterval} after every few commands. */
    public Ledger(List<Integer> ports, Connector connector, Duration roundInterval) {
        this.connector = connector;
        this.roundInterval = roundInterval;
        ports.forEach(port -> goodRounds.put(port, new AtomicLong()));
    }

    /** Makes the clients read counters too. A read must include each write that was acknowledged this long before it. */
    Ledger withCheckedReads(Duration staleness) {
        maxStaleness = staleness;
        return this;
    }

    /** Omits the transactions, which need hash tags. */
    Ledger withoutTransactions() {
        transactions = false;
        return this;
    }

    /** Starts two clients at each router. They run until {@link #close}, and can then be started again. */
    public void start() {
        over = false;
        for (int port : goodRounds.keySet()) {
            for (int i = 0; i < 2; i++) {
                Thread thread = new Thread(new Client(port, new Random(31L * threads.size()))::run, "ledger");
                threads.add(thread);
                thread.start();
            }
        }
    }

    /** Waits until each of these routers has acknowledged all writes of some more rounds. */
    void awaitWrites(List<Integer> ports) {
        for (int port : ports) {
            AtomicLong rounds = requireNonNull(goodRounds.get(port));
            long goal = rounds.get() + 30;
            Program.until("writes through port " + port, () -> rounds.get() >= goal);
        }
    }

    /** Returns how many commands were refused or had an unknown outcome so far. */
    long errors() {
        return errors.get();
    }

    private final class Client {

        private final int port;
        private final Random random;
        private boolean good;

        Client(int port, Random random) {
            this.port = port;
            this.random = random;
        }

        void run() {
            while (!over) {
                try (TestClient talk = connector.connect(port)) {
                    while (!over) {
                        good = true;
                        round(talk);
                        requireNonNull(goodRounds.get(port)).addAndGet(good ? 1 : 0);
                        LockSupport.parkNanos(roundInterval.toNanos());
                    }
                } catch (IOException routerIsGone) {
                    LockSupport.parkNanos(100_000_000);
                } catch (RuntimeException e) {
                    wrongs.add(e.toString());
                }
            }
        }

        private void round(TestClient talk) throws IOException {
            int n = random.nextInt(KEYS);
            long id = ids.incrementAndGet();
            count(talk, List.of("INCR counter" + n), "GET counter" + n);
            checkRead(talk, "GET counter" + n);
            checkRead(talk, "HGET hash" + random.nextInt(KEYS) + " f0");
            count(talk, List.of("HINCRBY hash" + n + " f" + id % 3 + " 1"), "HGET hash" + n + " f" + id % 3);
            if (transactions) {
                count(
                        talk,
                        List.of("MULTI", "INCR {t" + n + "}a", "HINCRBY {t" + n + "}b f 1", "EXEC"),
                        "GET {t" + n + "}a",
                        "HGET {t" + n + "}b f");
            }

            Map<String, Boolean> pushed = tokens.computeIfAbsent("list" + n, none -> new ConcurrentHashMap<>());
            pushed.put("t" + id, false);
            String reply = ask(talk, List.of("RPUSH list" + n + " t" + id));
            pushed.compute("t" + id, (token, before) -> Replies.isRefusal(reply) ? null : isAcknowledged(reply));

            if (isAcknowledged(ask(talk, List.of("SET deleted" + id + " v")))
                    && isAcknowledged(ask(talk, List.of("DEL deleted" + id)))) {
                gone.add("deleted" + id);
            }
            if (id % 4 == 0 && isAcknowledged(ask(talk, List.of("SET brief" + id + " v PX 200")))) {
                gone.add("brief" + id);
            } else if (id % 4 == 1 && isAcknowledged(ask(talk, List.of("SET lasting" + id + " v EX 3600")))) {
                expiring.add("lasting" + id);
            }
        }

        /** Each read names one number that the lines increment. */
        private void count(TestClient talk, List<String> lines, String... reads) throws IOException {
            List<Counter> some = Stream.of(reads)
                    .map(read -> counters.computeIfAbsent(read, none -> new Counter()))
                    .toList();
            some.forEach(counter -> counter.unknown.incrementAndGet());
            String reply = ask(talk, lines);
            for (int i = 0; i < some.size() && (Replies.isRefusal(reply) || isAcknowledged(reply)); i++) {
                some.get(i).unknown.decrementAndGet();
                if (isAcknowledged(reply)
                        && !some.get(i)
                                .acknowledged
                                .add(Long.parseLong(Replies.flat(reply).get(i)))) {
                    wrongs.add(lines + " gave a number for the second time: " + reply);
                }
                if (isAcknowledged(reply)) {
                    some.get(i)
                            .acknowledgedAtNanos
                            .put(Long.parseLong(Replies.flat(reply).get(i)), System.nanoTime());
                }
            }
        }

        private void checkRead(TestClient talk, String read) throws IOException {
            Duration staleness = maxStaleness;
            Counter counter = counters.get(read);
            if (staleness == null || counter == null) {
                return;
            }
            long cutoffNanos = System.nanoTime() - staleness.toNanos();
            long minimum = counter.acknowledgedAtNanos.entrySet().stream()
                    .filter(write -> write.getValue() - cutoffNanos <= 0)
                    .mapToLong(Map.Entry::getKey)
                    .max()
                    .orElse(0);
            String reply = ask(talk, List.of(read));
            if (isAcknowledged(reply)
                    && Replies.flat(reply).stream().mapToLong(Long::parseLong).sum() < minimum) {
                wrongs.add(read + " returned " + reply + " after " + minimum + " was acknowledged");
            }
        }

        /** The reply to the last line. */
        private String ask(TestClient talk, List<String> lines) throws IOException {
            Replies.request(talk, lines);
            String reply = "";
            for (int i = 0; i < lines.size(); i++) {
                reply = Replies.next(talk);
            }
            if (!isAcknowledged(reply) && !Replies.isRefusal(reply) && !reply.startsWith("-OUTCOMEUNKNOWN ")) {
                wrongs.add(lines + " gave " + reply);
            }
            good &= isAcknowledged(reply);
            errors.addAndGet(isAcknowledged(reply) ? 0 : 1);
            return reply;
        }
    }

    private static boolean isAcknowledged(String reply) {
        return !reply.startsWith("-");
    }

    /** Ends the clients, and waits for their last replies. */
    @Override
    public void close() {
        over = true;
        Program.until("the end of the clients", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    /** No acknowledged write is lost or doubled at this router. Call it after {@link #close}. */
    public void verify(int port) throws IOException {
        assertThat(wrongs).isEmpty();
        try (TestClient talk = connector.connect(port)) {
            for (Map.Entry<String, Counter> entry : counters.entrySet()) {
                Set<Long> acknowledged = entry.getValue().acknowledged;
                long value = Replies.flat(talk.call(entry.getKey())).stream()
                        .mapToLong(Long::parseLong)
                        .sum();
                assertThat(value)
                        .as(entry.getKey())
                        .isGreaterThanOrEqualTo(acknowledged.stream().reduce(0L, Math::max))
                        .isBetween(
                                (long) acknowledged.size(),
                                (long) acknowledged.size()
                                        + entry.getValue().unknown.get());
            }
            for (Map.Entry<String, Map<String, Boolean>> list : tokens.entrySet()) {
                Map<String, Boolean> pushed = list.getValue();
                List<String> found = Replies.flat(talk.call("LRANGE " + list.getKey() + " 0 -1"));
                assertThat(found).as(list.getKey()).doesNotHaveDuplicates().isSubsetOf(pushed.keySet());
                assertThat(pushed.keySet().stream().filter(pushed::get))
                        .as(list.getKey())
                        .isSubsetOf(found);
            }
            assertThat(gone).isNotEmpty();
            Program.until(
                    "the expiry of the brief keys",
                    () -> talk.call("KEYS brief*").equals("*0\r\n"));
            assertThat(talk.call("EXISTS " + String.join(" ", gone))).isEqualTo(":0\r\n");
            for (String key : expiring) {
                assertThat(talk.call("TTL " + key)).as(key).matches(":[1-9][0-9]*\r\n");
            }
        }
    }
}
