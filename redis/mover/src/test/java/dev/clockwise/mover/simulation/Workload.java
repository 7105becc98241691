package dev.clockwise.mover.simulation;

import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.testkit.KeyHistory;
import dev.clockwise.testkit.KeyHistory.Call;
import dev.clockwise.testkit.KeyHistory.Kind;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates client requests and records every reply in its key's {@link KeyHistory}, which checks linearizability. Each
 * write carries a unique token, such as {@code (7)}, so a value shows which writes produced it.
 *
 * <p>Requests come in bursts around protocol steps and faults. Bursts use only a few hot keys, because a write makes
 * the mover copy its key again, which would hide many bugs if all keys were hot.
 */
final class Workload {
    /** The longest TTL that a client sets. */
    static final long MAX_TTL_NANOS = 2 * Simulator.SECONDS;

    /** A router that has missed a failover must still return each write acknowledged this long before a read. */
    static final long MAX_STALENESS_NANOS = 5 * Simulator.SECONDS;

    /** The only key of the last database. It is written only by bursts, so that the database fills during a move. */
    static final String LATE_KEY = "k1@2";

    /** Limits concurrency, because the linearizability check would otherwise take too long. */
    private static final int MAX_CLIENTS_PER_ROUTER_AND_KEY = 2;

    /** The number of leading entries of {@link #keys} that are strings. The rest are lists. */
    private static final int STRING_KEY_COUNT = 5;

    /** The guarantee that replies are checked against. */
    enum Consistency {
        /** All requests are linearizable, and keys expire on time. */
        UNREPLICATED,
        /** All requests are linearizable, but a copy may expire late. */
        QUORUM_READS,
        /** Writes are linearizable. A read sees every write acknowledged up to its router's topology version. */
        PRIMARY_READS
    }

    /** The tokens that were set with an expiry. */
    final List<String> expiringTokens = new ArrayList<>();

    /** Selects the keys for which non-quorum reads currently have no guarantee. */
    Predicate<String> skipReadCheck = key -> false;

    /** The keys, as {@code NAME} in database 0 and {@code NAME@DATABASE} elsewhere. */
    final List<String> keys = new ArrayList<>(List.of("k1", "k2", "k3", "k4", "k5", "list1", "list2"));

    final List<String> errors = new ArrayList<>();

    /** Whether another client reads each key as soon as a write is acknowledged. Only such a read can use a replica. */
    boolean readsAfterWrites;

    private final Simulator simulator;
    private final List<Deployment.RunningRouter> routers;
    private final ProtocolInterceptor interceptor;
    private final ModelStore store;
    private final Consistency consistency;
    private final List<String> hotKeys = new ArrayList<>();
    private final Map<String, KeyHistory> histories = new TreeMap<>();
    private final Map<String, Long> historyStarts = new TreeMap<>();
    private final List<String> activeClients = new ArrayList<>();
    private final List<String> wrongReplies = new ArrayList<>();
    private int tokenCount;

    Workload(
            Simulator simulator,
            List<Deployment.RunningRouter> routers,
            ProtocolInterceptor interceptor,
            ModelStore store,
            Consistency consistency) {
        this.store = store;
        this.consistency = consistency;
        this.simulator = simulator;
        this.routers = routers;
        this.interceptor = interceptor;
        IntStream.range(0, 4).forEach(i -> hotKeys.add(simulator.oneOf(keys)));
        if (simulator.chance(25)) {
            keys.add(Keyspace.BIG_LIST_KEY);
            hotKeys.addAll(Collections.nCopies(3, Keyspace.BIG_LIST_KEY));
        }
        if (store.latest().topology().databases() > 1) {
            for (List<String> names : List.of(keys, hotKeys)) {
                names.addAll(names.stream().map(name -> name + "@1").toList());
                names.add(LATE_KEY);
            }
        }
    }

    static String nameOf(String key) {
        return key.split("@", -1)[0];
    }

    static int databaseOf(String key) {
        return key.contains("@") ? Integer.parseInt(key.split("@", -1)[1]) : 0;
    }

    boolean isIdle() {
        return activeClients.isEmpty();
    }

    Optional<String> findViolation() {
        return histories.entrySet().stream()
                .flatMap(entry ->
                        entry.getValue().violation().map(text -> "key " + entry.getKey() + ": " + text).stream())
                .findFirst()
                .or(() -> wrongReplies.stream().findFirst());
    }

    /** Schedules a few random requests for hot keys within the next few milliseconds. */
    void burst() {
        for (int i = 0; i < 4; i++) {
            simulator.schedule(
                    simulator.nextInt(6000) * Simulator.MICROS,
                    () -> startClient(
                            simulator.oneOf(routers), simulator.oneOf(hotKeys), KeyClient::sendRandomRequest));
        }
    }

    void pipelineTransactions() {
        startClient(simulator.oneOf(routers), simulator.oneOf(keys), KeyClient::pipelineTransactions);
    }

    void writeAll() {
        keys.forEach(key -> startClient(
                simulator.oneOf(routers), key, key.equals(LATE_KEY) ? KeyClient::delete : KeyClient::write));
    }

    void deleteAll() {
        keys.forEach(key -> startClient(simulator.oneOf(routers), key, KeyClient::delete));
    }

    void readAll() {
        routers.forEach(router -> keys.forEach(key -> startClient(router, key, KeyClient::read)));
    }

    void write(Deployment.RunningRouter router, String key) {
        startClient(router, key, KeyClient::write);
    }

    void delete(Deployment.RunningRouter router, String key) {
        startClient(router, key, KeyClient::delete);
    }

    void read(Deployment.RunningRouter router, String key) {
        startClient(router, key, KeyClient::read);
    }

    /** Writes two string keys with MSET, and reads them with MGET. */
    void setAndGetTwo(Deployment.RunningRouter router) {
        int first = simulator.nextInt(STRING_KEY_COUNT);
        String second = keys.get((first + 1 + simulator.nextInt(STRING_KEY_COUNT - 1)) % STRING_KEY_COUNT);
        startClient(router, keys.get(first), client -> client.setAndGetWith(second));
    }

    void pop(Deployment.RunningRouter router, String listKey) {
        startClient(router, listKey, KeyClient::pop);
    }

    /** Deletes a key, and forgets its history. */
    void resetKey(String key) {
        histories.remove(key);
        historyStarts.put(key, simulator.nanoTime());
        delete(simulator.oneOf(routers), key);
    }

    void flush() {
        flush(simulator.oneOf(routers));
    }

    void flush(Deployment.RunningRouter router) {
        boolean oneDatabase = keys.contains(LATE_KEY) && simulator.chance(50);
        startClient(router, oneDatabase ? "*@" + simulator.nextInt(2) : "*", client -> client.flush(oneDatabase));
    }

    /** Records a value read directly from the key's owner as an instantaneous read. */
    void recordStoredValue(String key, String value) {
        recordCall(key, new Call(Kind.READ, value, simulator.nanoTime(), simulator.nanoTime()));
    }

    KeyHistory history(String key) {
        return histories.computeIfAbsent(key, unused -> new KeyHistory());
    }

    private String nextToken() {
        return "(" + ++tokenCount + ")";
    }

    /** Returns a string, or the joined elements of a list. */
    private static String textOf(Value reply) {
        return reply instanceof Value.Values items
                ? items.values().stream().map(Value::toString).collect(Collectors.joining())
                : reply instanceof Value.Nothing ? "" : reply.toString();
    }

    private void recordCall(String key, Call call) {
        history(key).add(call);
    }

    private void startClient(Deployment.RunningRouter router, String key, Consumer<KeyClient> action) {
        String routerAndKey = router.process() + " " + key;
        if (Collections.frequency(activeClients, routerAndKey) < MAX_CLIENTS_PER_ROUTER_AND_KEY) {
            activeClients.add(routerAndKey);
            action.accept(new KeyClient(
                    new SimulatedClient(simulator, router, () -> activeClients.remove(routerAndKey)), router, key));
        }
    }

    /**
     * A short-lived client that sends requests for one key, typically a pipelined write and read, and records the
     * replies.
     */
    private final class KeyClient {
        private final SimulatedClient client;
        private final Deployment.RunningRouter runningRouter;
        private final SimulatedProcess router;
        private final long routerVersion;
        private final String key;
        private final boolean isList;
        private final String token = nextToken();
        private final long startNanos = simulator.nanoTime();
        private @Nullable Call previousCall;

        KeyClient(SimulatedClient client, Deployment.RunningRouter router, String key) {
            this.client = client;
            this.runningRouter = router;
            this.router = router.process();
            this.routerVersion = router.fleet().table().version();
            this.key = key;
            this.isList = key.startsWith("list");
            if (databaseOf(key) > 0) {
                client.send("SELECT " + databaseOf(key), this::recordIfError);
            }
        }

        void sendRandomRequest() {
            switch (simulator.nextInt(10)) {
                case 0 -> read();
                case 1 -> delete();
                case 2 -> pipelineTransactions();
                case 3 -> watchedTransaction();
                case 4, 5 -> {
                    if (isList) {
                        pop();
                    } else {
                        client.send(
                                "SET " + nameOf(key) + " " + token, reply -> recordWriteReply(Kind.SET, token, reply));
                    }
                }
                default -> write();
            }
        }

        void write() {
            if (!isList && simulator.chance(20)) {
                setWithExpiry();
            } else {
                client.send(appendCommand(token), reply -> {
                    if (interceptor.shouldResend(reply)) {
                        client.send(
                                appendCommand(token), retryReply -> recordWriteReply(Kind.APPEND, token, retryReply));
                    } else {
                        recordWriteReply(Kind.APPEND, token, reply);
                    }
                });
            }
            read();
        }

        /** After an error, either key may have been written. */
        void setAndGetWith(String otherKey) {
            KeyClient other = new KeyClient(client, runningRouter, otherKey);
            client.send("MSET " + nameOf(key) + " " + token + " " + otherKey + " " + other.token, reply -> {
                for (KeyClient keyClient : List.of(this, other)) {
                    if (keyClient.recordIfError(reply)) {
                        recordCall(keyClient.key, new Call(Kind.SET, keyClient.token, startNanos, KeyHistory.UNKNOWN));
                    } else {
                        keyClient.recordSuccess(Kind.SET, keyClient.token);
                    }
                }
            });
            client.send("MGET " + nameOf(key) + " " + otherKey, reply -> {
                for (int i = 0; !recordIfError(reply) && i < 2; i++) {
                    KeyClient keyClient = i == 0 ? this : other;
                    Value value = ((Value.Values) reply).values().get(i);
                    if (!keyClient.recordIfError(value)) {
                        keyClient.recordSuccess(Kind.READ, value instanceof Value.Nothing ? "" : value.toString());
                    }
                }
            });
        }

        private String appendCommand(String text) {
            return (isList ? "RPUSH " : "APPEND ") + nameOf(key) + " " + text;
        }

        private String readCommand() {
            return isList ? "LRANGE " + nameOf(key) + " 0 9999" : "GET " + nameOf(key);
        }

        private void setWithExpiry() {
            long expiryMillis =
                    (startNanos + simulator.nextLogUniform(5 * Simulator.MILLIS, MAX_TTL_NANOS)) / Simulator.MILLIS;
            long expiryNanos = expiryMillis * Simulator.MILLIS;
            expiringTokens.add(token);
            client.send("SET " + nameOf(key) + " " + token + " PXAT " + expiryMillis, reply -> {
                recordWriteReply(Kind.SET, token, reply);
                long endNanos = reply instanceof Value.Error || consistency != Consistency.UNREPLICATED
                        ? KeyHistory.UNKNOWN
                        : Math.max(expiryNanos, simulator.nanoTime());
                recordCall(key, new Call(Kind.EXPIRE, token, expiryNanos, endNanos));
            });
        }

        void delete() {
            client.send("DEL " + nameOf(key), reply -> recordWriteReply(Kind.DELETE, "", reply));
        }

        /** Even after an error, some servers may have been flushed. */
        void flush(boolean oneDatabase) {
            client.send(oneDatabase ? "FLUSHDB" : "FLUSHALL", reply -> {
                long endNanos = recordIfError(reply) ? KeyHistory.UNKNOWN : simulator.nanoTime();
                keys.stream()
                        .filter(name -> !oneDatabase || databaseOf(name) == databaseOf(key))
                        .forEach(name -> recordCall(name, new Call(Kind.DELETE, "", startNanos, endNanos)));
            });
        }

        void pop() {
            client.send("BLPOP " + nameOf(key) + " 0.2", reply -> {
                if (reply instanceof Value.Nothing) {
                    recordSuccess(Kind.READ, "");
                } else {
                    recordWriteReply(
                            Kind.POP,
                            reply instanceof Value.Values pair
                                    ? pair.values().get(1).toString()
                                    : "",
                            reply);
                }
            });
        }

        private void watchedTransaction() {
            client.send("WATCH " + nameOf(key), reply -> {
                if (!recordIfError(reply)) {
                    read(value -> transaction(token, value));
                }
            });
        }

        /** Sends transactions, plain writes and reads without waiting. They must take effect in this order. */
        void pipelineTransactions() {
            for (int i = 0; i < 4; i++) {
                String next = nextToken();
                switch (simulator.nextInt(5)) {
                    case 0 -> read();
                    case 1 -> client.send(appendCommand(next), reply -> recordWriteReply(Kind.APPEND, next, reply));
                    default -> transaction(next, null);
                }
            }
        }

        /**
         * Appends a token and reads the key. A string gets the token in two parts, so a partial or interleaved
         * transaction leaves a value that no history explains.
         */
        private void transaction(String appended, @Nullable String watchedValue) {
            int split = appended.length() - 1;
            List<String> parts =
                    isList ? List.of(appended) : List.of(appended.substring(0, split), appended.substring(split));
            client.send("MULTI", reply -> {});
            parts.forEach(part -> client.send(appendCommand(part), reply -> {}));
            client.send(readCommand(), reply -> {});
            client.send("EXEC", reply -> {
                if (reply instanceof Value.Error) {
                    recordWriteReply(Kind.APPEND, appended, reply);
                } else if (reply instanceof Value.Values results
                        && results.values().size() == parts.size() + 1
                        && textOf(results.values().get(parts.size())).endsWith(appended)) {
                    recordSuccess(
                            Kind.APPEND_WATCHED,
                            watchedValue == null
                                    ? textOf(results.values().get(parts.size()))
                                    : watchedValue + appended);
                } else if (watchedValue == null || !(reply instanceof Value.Nothing)) {
                    wrongReplies.add("key " + key + ": the transaction of " + appended + " returned " + reply);
                }
            });
        }

        void read() {
            read(value -> {});
        }

        private void read(Consumer<String> onValue) {
            client.send(readCommand(), reply -> {
                if (!recordIfError(reply)) {
                    String value = textOf(reply);
                    recordSuccess(Kind.READ, value);
                    onValue.accept(value);
                }
            });
        }

        /**
         * Only OUTCOMEUNKNOWN and CLOSED leave the outcome open. After any other error, the write must never be
         * visible.
         */
        private void recordWriteReply(Kind kind, String text, Value reply) {
            if (!recordIfError(reply)) {
                recordSuccess(kind, text);
            } else if (reply.toString().startsWith("OUTCOMEUNKNOWN")
                    || reply.toString().startsWith("CLOSED")) {
                recordCall(key, new Call(kind, text, startNanos, KeyHistory.UNKNOWN));
            }
        }

        private void recordSuccess(Kind kind, String text) {
            if (kind != Kind.READ || consistency != Consistency.PRIMARY_READS) {
                previousCall = new Call(kind, text, startNanos, simulator.nanoTime(), previousCall);
                recordCall(key, previousCall);
                if (readsAfterWrites && !routers.isEmpty()) {
                    startClient(simulator.oneOf(routers), key, KeyClient::read);
                }
            } else if (!skipReadCheck.test(key)) {
                if (routerVersion == store.latest().version()) {
                    history(key).observe("at " + router, text, startNanos, simulator.nanoTime());
                } else if (runningRouter.fleet().options().replication().lostKeys() == LostKeys.FAIL
                        && store.wasReplacedBefore(routerVersion, startNanos - MAX_STALENESS_NANOS)
                        && startNanos - MAX_STALENESS_NANOS > historyStarts.getOrDefault(key, 0L)) {
                    history(key)
                            .observe(
                                    "at the outdated " + router,
                                    text,
                                    startNanos - MAX_STALENESS_NANOS,
                                    simulator.nanoTime());
                }
            }
        }

        /** Returns whether the reply is an error, and if so adds it to the workload's errors. */
        private boolean recordIfError(Value reply) {
            return reply instanceof Value.Error error && errors.add(key + ": " + error.text());
        }
    }
}
