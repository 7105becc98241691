package dev.clockwise.cli.chaos;

import dev.clockwise.cli.trial.Program;
import dev.clockwise.cli.trial.Replies;
import dev.clockwise.testkit.KeyHistory;
import dev.clockwise.testkit.KeyHistory.Call;
import dev.clockwise.testkit.KeyHistory.Kind;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Clients that append unique tokens to shared keys through every router, and read them back. The keys change every few
 * seconds, because the cost of checking a history grows quickly with its length.
 */
final class AppendWorkload implements AutoCloseable {
    /** Each router has one writer and one reader for each slot, so that a blocked key does not delay the others. */
    private static final int SLOTS = 8;

    private static final long GENERATION_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_PAUSE_MILLIS = 600;

    private enum Outcome {
        ACKNOWLEDGED,
        REFUSED,
        UNKNOWN
    }

    /** {@code text} is the token of a write, or the value of a read. */
    private record Operation(
            Machine router, String key, Kind kind, String text, Outcome outcome, long start, long end) {}

    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Queue<String> unexpectedReplies = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong tokens = new AtomicLong();
    private final long startNanos = System.nanoTime();
    private volatile boolean closed;

    AppendWorkload(List<Machine> routers) {
        for (Machine router : routers) {
            for (int slot = 0; slot < SLOTS; slot++) {
                for (Kind kind : List.of(Kind.APPEND, Kind.READ)) {
                    String prefix = "append:" + slot + ":";
                    threads.add(new Thread(() -> runClient(router, prefix, kind)));
                }
            }
        }
        threads.forEach(Thread::start);
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private void runClient(Machine router, String prefix, Kind kind) {
        RandomGenerator random = ThreadLocalRandom.current();
        while (!closed) {
            try (TestClient client = Testbed.connect(router)) {
                while (!closed) {
                    // Readers also visit the previous keys, whose last writes are older than any permitted staleness.
                    long generation = elapsedNanos() / GENERATION_NANOS - (kind == Kind.READ ? random.nextInt(2) : 0);
                    call(client, router, prefix + Math.max(0, generation), kind);
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_PAUSE_MILLIS)));
                }
            } catch (IOException routerIsDown) {
                failures.add(router + ": " + routerIsDown);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MAX_PAUSE_MILLIS));
            }
        }
    }

    private void call(TestClient client, Machine router, String key, Kind kind) throws IOException {
        String text = "(" + tokens.incrementAndGet() + ")";
        Outcome outcome = Outcome.UNKNOWN;
        long start = elapsedNanos();
        try {
            String reply = client.call(kind == Kind.READ ? "GET " + key : "APPEND " + key + " " + text);
            if (reply.startsWith("-")) {
                failures.add(router + ": " + reply.strip());
            }
            if (!reply.startsWith("-")) {
                outcome = Outcome.ACKNOWLEDGED;
                text = kind == Kind.READ ? String.join("", Replies.flat(reply)) : text;
            } else if (Replies.isRefusal(reply)) {
                outcome = Outcome.REFUSED;
            } else if (!reply.startsWith("-OUTCOMEUNKNOWN ")) {
                unexpectedReplies.add(router + " answered " + kind + " " + key + " with " + reply.strip());
            }
        } finally {
            operations.add(new Operation(router, key, kind, text, outcome, start, elapsedNanos()));
        }
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(LockSupport::unpark);
        Program.until("the end of the clients", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    /** Returns the error replies and connection failures so far. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Reads each key once more. Call this after {@link #close}, once the router serves all keys. */
    void readAll(Machine router) throws IOException {
        try (TestClient client = Testbed.connect(router)) {
            for (String key : operations.stream().map(Operation::key).distinct().toList()) {
                call(client, router, key, Kind.READ);
            }
        }
    }

    /** Returns the violations of the backend's guarantees. */
    List<String> check(Backend.Guarantees guarantees, Duration maxStaleness) {
        List<String> violations = new ArrayList<>(unexpectedReplies);
        operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
                .forEach((key, history) -> findPhantom(history)
                        .or(() -> guarantees.mayLoseWrites(key) ? Optional.empty() : findStale(history, maxStaleness))
                        .ifPresent(violation -> violations.add("key " + key + ": " + violation)));
        return violations;
    }

    /** Finds a write that was applied twice or despite its refusal, which no fault excuses. */
    private static Optional<String> findPhantom(List<Operation> history) {
        Set<String> sent = history.stream()
                .filter(operation -> operation.kind() == Kind.APPEND && operation.outcome() != Outcome.REFUSED)
                .map(Operation::text)
                .collect(Collectors.toSet());
        for (Operation read : history) {
            if (read.kind() == Kind.READ
                    && read.outcome() == Outcome.ACKNOWLEDGED
                    && !read.text().isEmpty()) {
                Set<String> remaining = new HashSet<>(sent);
                for (String token : read.text().split("(?=\\()", -1)) {
                    if (!remaining.remove(token)) {
                        return Optional.of(
                                read.router() + " returned " + token + ", which was refused or applied twice");
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Checks that writes are linearizable, and that each read includes those acknowledged {@code maxStaleness} earlier. */
    private static Optional<String> findStale(List<Operation> operations, Duration maxStaleness) {
        KeyHistory history = new KeyHistory();
        for (Operation each : operations) {
            if (each.kind() == Kind.APPEND && each.outcome() == Outcome.UNKNOWN) {
                history.add(new Call(Kind.APPEND, each.text(), each.start(), KeyHistory.UNKNOWN));
            } else if (each.outcome() == Outcome.ACKNOWLEDGED
                    && (each.kind() == Kind.APPEND || maxStaleness.isZero())) {
                history.add(new Call(each.kind(), each.text(), each.start(), each.end()));
            } else if (each.outcome() == Outcome.ACKNOWLEDGED) {
                history.glimpse(
                        "stale read at " + each.router(),
                        each.text(),
                        each.start() - maxStaleness.toNanos(),
                        each.end());
            }
        }
        return history.violation();
    }

    @Override
    public String toString() {
        Map<Outcome, Long> counts = operations.stream()
                .collect(Collectors.groupingBy(Operation::outcome, TreeMap::new, Collectors.counting()));
        return counts.toString().toLowerCase(Locale.ROOT);
    }
}
