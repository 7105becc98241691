package dev.clockwise.cli.chaos;

import dev.clockwise.cli.trial.ChildProcess;
import dev.clockwise.cli.trial.RespCalls;
import dev.clockwise.testkit.KeyHistory;
import dev.clockwise.testkit.KeyHistory.Call;
import dev.clockwise.testkit.KeyHistory.Kind;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Clients that append unique tokens to shared keys through every router, and read them back. The keys change every few
 * seconds, because the cost of checking a history grows quickly with its length.
 *
 * <p>Writers also pipeline transactions and plain appends. A transaction appends its token in two parts, so a partial or
 * interleaved one leaves a malformed token. It uses one key, because replication guarantees nothing across keys.
 */
final class AppendWorkload implements AutoCloseable {
    /** Each router has one writer and one reader for each slot, so that a blocked key does not delay the others. */
    private static final int SLOTS = 8;

    private static final long GENERATION_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_PAUSE_MILLIS = 600;
    private static final int PIPELINE_LENGTH = 3;

    private enum Outcome {
        ACKNOWLEDGED,
        REFUSED,
        UNKNOWN
    }

    private record Key(int database, String name) {}

    /** {@code text} is the token of a write, or the value of a read. */
    private record Operation(Machine router, Key key, Kind kind, String text, Outcome outcome, long start, long end) {}

    /** A plain command, or the commands of a transaction. */
    private record Request(String token, List<String> commands) {}

    /** For each pipelined token, the last acknowledged token before it in its pipeline. */
    private final Map<String, String> predecessors = new ConcurrentHashMap<>();

    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Queue<String> unexpectedReplies = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong tokens = new AtomicLong();
    private final long startNanos = System.nanoTime();
    private volatile boolean closed;

    AppendWorkload(List<Machine> routers, int databases) {
        for (Machine router : routers) {
            for (int slot = 0; slot < SLOTS; slot++) {
                for (Kind kind : List.of(Kind.APPEND, Kind.READ)) {
                    // Two slots use the same key names in different databases.
                    String prefix = "append:" + (databases > 1 ? slot / 2 : slot) + ":";
                    int database = slot % databases;
                    threads.add(new Thread(() -> runClient(router, database, prefix, kind)));
                }
            }
        }
        threads.forEach(Thread::start);
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private void runClient(Machine router, int database, String prefix, Kind kind) {
        RandomGenerator random = ThreadLocalRandom.current();
        while (!closed) {
            try (TestClient client = Testbed.connect(router)) {
                select(client, database);
                while (!closed) {
                    // Readers also visit the previous keys, whose last writes are older than any permitted staleness.
                    long generation = elapsedNanos() / GENERATION_NANOS - (kind == Kind.READ ? random.nextInt(2) : 0);
                    call(client, router, new Key(database, prefix + Math.max(0, generation)), kind);
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_PAUSE_MILLIS)));
                }
            } catch (IOException routerIsDown) {
                failures.add(router + ": " + routerIsDown);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MAX_PAUSE_MILLIS));
            }
        }
    }

    private void select(TestClient client, int database) throws IOException {
        String reply = client.call("SELECT " + database);
        if (!reply.equals("+OK\r\n")) {
            unexpectedReplies.add("SELECT " + database + " was answered with " + reply.strip());
        }
    }

    private Request newRequest(String key, Kind kind) {
        String prefix = "(" + tokens.incrementAndGet();
        String token = prefix + ")";
        String append = "APPEND " + key + " ";
        if (kind == Kind.READ) {
            return new Request(token, List.of("GET " + key));
        }
        return new Request(
                token,
                ThreadLocalRandom.current().nextBoolean()
                        ? List.of(append + token)
                        : List.of("MULTI", append + prefix, append + ")", "EXEC"));
    }

    private void call(TestClient client, Machine router, Key key, Kind kind) throws IOException {
        boolean pipelined = kind == Kind.APPEND && ThreadLocalRandom.current().nextInt(3) == 0;
        Queue<Request> unanswered = Stream.generate(() -> newRequest(key.name(), kind))
                .limit(pipelined ? PIPELINE_LENGTH : 1)
                .collect(Collectors.toCollection(ArrayDeque::new));
        long start = elapsedNanos();
        try {
            RespCalls.sendAll(
                    client,
                    unanswered.stream()
                            .flatMap(each -> each.commands().stream())
                            .toList());
            while (!unanswered.isEmpty()) {
                String reply = "";
                for (int left = unanswered.element().commands().size(); left > 0; left--) {
                    reply = RespCalls.readReply(client);
                }
                Request request = unanswered.remove();
                Outcome outcome = classify(router, request, kind, reply);
                String text = kind == Kind.READ ? String.join("", RespCalls.flatten(reply)) : request.token();
                operations.add(new Operation(router, key, kind, text, outcome, start, elapsedNanos()));
                if (outcome == Outcome.ACKNOWLEDGED) {
                    unanswered.forEach(later -> predecessors.put(later.token(), request.token()));
                }
            }
        } finally {
            unanswered.forEach(each -> operations.add(
                    new Operation(router, key, kind, each.token(), Outcome.UNKNOWN, start, elapsedNanos())));
        }
    }

    /** Returns the outcome that a request's last reply reports, and records failures and unexpected replies. */
    private Outcome classify(Machine router, Request request, Kind kind, String reply) {
        String writeReply = request.commands().size() == 1 ? ":\\d+\r\n" : "\\*2\r\n(:\\d+\r\n){2}";
        if (kind == Kind.READ ? reply.startsWith("$") : reply.matches(writeReply)) {
            return Outcome.ACKNOWLEDGED;
        }
        failures.add(router + ": " + reply.strip());
        if (RespCalls.isRefusal(reply)) {
            return Outcome.REFUSED;
        }
        if (!reply.startsWith("-OUTCOMEUNKNOWN ")) {
            unexpectedReplies.add(router + " answered " + request.commands() + " with " + reply.strip());
        }
        return Outcome.UNKNOWN;
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(LockSupport::unpark);
        ChildProcess.waitUntil("the end of the clients", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    /** Returns the error replies and connection failures so far. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Reads each key once more. Call this after {@link #close}, once the router serves all keys. */
    void readAll(Machine router) throws IOException {
        try (TestClient client = Testbed.connect(router)) {
            for (Key key : operations.stream().map(Operation::key).distinct().toList()) {
                select(client, key.database());
                call(client, router, key, Kind.READ);
            }
        }
    }

    /** Returns the violations of the backend's guarantees. */
    List<String> check(Backend.Guarantees guarantees, Duration maxStaleness) {
        List<String> violations = new ArrayList<>(unexpectedReplies);
        operations.stream()
                .collect(Collectors.groupingBy(Operation::key, LinkedHashMap::new, Collectors.toList()))
                .forEach((key, history) -> findMisappliedWrite(history)
                        .or(() -> guarantees.mayLoseWrites(key.name())
                                ? Optional.empty()
                                : findStale(history, maxStaleness))
                        .ifPresent(violation -> violations.add(
                                "key " + key.name() + " in database " + key.database() + ": " + violation)));
        return violations;
    }

    /** Finds a write that was applied twice, in part, out of order or despite its refusal, which no fault excuses. */
    private Optional<String> findMisappliedWrite(List<Operation> history) {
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
                        return Optional.of(read.router() + " returned " + token
                                + ", which was refused, or applied twice or in part");
                    }
                    String predecessor = predecessors.get(token);
                    if (predecessor != null
                            && remaining.contains(predecessor)
                            && read.text().contains(predecessor)) {
                        return Optional.of(read.router() + " returned " + token + " before " + predecessor
                                + ", which was sent first");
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
                history.observe(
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
