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
 * The clients. They come in bursts when something happens, and note each reply in the history of its key.
 *
 * <p>Only some keys are hot. A write makes the mover copy a key again, so hot keys alone would hide many faults.
 */
final class Traffic {
    /** No key with an expiry lives longer. */
    static final long LONGEST_LIFE = 2 * World.SECONDS;

    /** A router that has missed a failover must still return each write that was acknowledged this long before a read. */
    static final long MAX_STALENESS = 5 * World.SECONDS;

    /** So many clients of one router use one key at a time. With more, the check of a history takes too long. */
    private static final int CROWD = 2;

    /** The first keys are strings. */
    private static final int STRINGS = 5;

    /** What the replies must satisfy. */
    enum Promise {
        /** They are linearizable, and a key expires on time. */
        ONE_COPY,
        /** They are linearizable. A copy may expire late. */
        QUORUM_READS,
        /** Writes are linearizable. A read has each write that was acknowledged under its router's version or before. */
        PRIMARY_READS
    }

    /** The tokens that were set with an expiry. */
    final List<String> expiring = new ArrayList<>();

    /** The keys of which a plain read promises nothing now. */
    Predicate<String> unreliable = key -> false;

    final List<String> keys = new ArrayList<>(List.of("k1", "k2", "k3", "k4", "k5", "list1", "list2"));
    final List<String> errors = new ArrayList<>();

    /** Whether another client reads each key as soon as a write is acknowledged. Only such a read can use a replica. */
    boolean readsAfterWrites;

    private final World world;
    private final List<Cast.RunningRouter> routers;
    private final Tampering sabotage;
    private final ModelStore store;
    private final Promise promise;
    private final List<String> hot = new ArrayList<>();
    private final Map<String, KeyHistory> histories = new TreeMap<>();
    private final Map<String, Long> historyStarts = new TreeMap<>();
    private final List<String> visits = new ArrayList<>();
    private final List<String> wrongReplies = new ArrayList<>();
    private int tokens;

    Traffic(World world, List<Cast.RunningRouter> routers, Tampering sabotage, ModelStore store, Promise promise) {
        this.store = store;
        this.promise = promise;
        this.world = world;
        this.routers = routers;
        this.sabotage = sabotage;
        IntStream.range(0, 4).forEach(each -> hot.add(world.oneOf(keys)));
        if (world.chance(25)) {
            keys.add(Keyspace.BIG);
            hot.addAll(Collections.nCopies(3, Keyspace.BIG));
        }
    }

    boolean isIdle() {
        return visits.isEmpty();
    }

    Optional<String> violation() {
        return histories.entrySet().stream()
                .flatMap(each -> each.getValue().violation().map(text -> "key " + each.getKey() + ": " + text).stream())
                .findFirst()
                .or(() -> wrongReplies.stream().findFirst());
    }

    /** Some commands on hot keys, within the next milliseconds. */
    void burst() {
        for (int i = 0; i < 4; i++) {
            world.after(
                    world.below(6000) * World.MICROS, () -> visit(world.oneOf(routers), world.oneOf(hot), Visit::any));
        }
    }

    void pipelineTransactions() {
        visit(world.oneOf(routers), world.oneOf(keys), Visit::pipelineTransactions);
    }

    void writeAll() {
        keys.forEach(key -> visit(world.oneOf(routers), key, Visit::write));
    }

    void deleteAll() {
        keys.forEach(key -> visit(world.oneOf(routers), key, Visit::delete));
    }

    void readAll() {
        routers.forEach(router -> keys.forEach(key -> visit(router, key, Visit::read)));
    }

    void write(Cast.RunningRouter router, String key) {
        visit(router, key, Visit::write);
    }

    void delete(Cast.RunningRouter router, String key) {
        visit(router, key, Visit::delete);
    }

    void read(Cast.RunningRouter router, String key) {
        visit(router, key, Visit::read);
    }

    /** Writes two strings by one command, and reads them by another. */
    void setAndGetTwo(Cast.RunningRouter router) {
        int first = world.below(STRINGS);
        String second = keys.get((first + 1 + world.below(STRINGS - 1)) % STRINGS);
        visit(router, keys.get(first), visit -> visit.setAndGetWith(second));
    }

    void pop(Cast.RunningRouter router, String list) {
        visit(router, list, Visit::pop);
    }

    /** Deletes a key, and forgets its history. */
    void beginAnew(String key) {
        histories.remove(key);
        historyStarts.put(key, world.nanoTime());
        delete(world.oneOf(routers), key);
    }

    void flush() {
        flush(world.oneOf(routers));
    }

    void flush(Cast.RunningRouter router) {
        visit(router, "*", Visit::flush);
    }

    /** Notes what the owner of a key really holds. */
    void found(String key, String value) {
        note(key, new Call(Kind.READ, value, world.nanoTime(), world.nanoTime()));
    }

    KeyHistory history(String key) {
        return histories.computeIfAbsent(key, first -> new KeyHistory());
    }

    private String nextToken() {
        return "(" + ++tokens + ")";
    }

    /** Returns a string, or the joined elements of a list. */
    private static String textOf(Value reply) {
        return reply instanceof Value.Values items
                ? items.values().stream().map(Value::toString).collect(Collectors.joining())
                : reply instanceof Value.Nothing ? "" : reply.toString();
    }

    private void note(String key, Call call) {
        history(key).add(call);
    }

    private void visit(Cast.RunningRouter router, String key, Consumer<Visit> work) {
        String place = router.program() + " " + key;
        if (Collections.frequency(visits, place) < CROWD) {
            visits.add(place);
            work.accept(new Visit(new Client(world, router, () -> visits.remove(place)), router, key));
        }
    }

    /** What one client does with one key. Most send a write and a read in one pipeline. */
    private final class Visit {
        private final Client client;
        private final Cast.RunningRouter running;
        private final Program router;
        private final long version;
        private final String key;
        private final boolean list;
        private final String token = nextToken();
        private final long start = world.nanoTime();
        private @Nullable Call last;

        Visit(Client client, Cast.RunningRouter router, String key) {
            this.client = client;
            this.running = router;
            this.router = router.program();
            this.version = router.fleet().table().version();
            this.key = key;
            this.list = key.startsWith("list");
        }

        void any() {
            switch (world.below(10)) {
                case 0 -> read();
                case 1 -> delete();
                case 2 -> pipelineTransactions();
                case 3 -> watchedTransaction();
                case 4, 5 -> {
                    if (list) {
                        pop();
                    } else {
                        client.ask("SET " + key + " " + token, reply -> wrote(Kind.SET, token, reply));
                    }
                }
                default -> write();
            }
        }

        void write() {
            if (!list && world.chance(20)) {
                setWithExpiry();
            } else {
                client.ask(appending(token), reply -> {
                    if (sabotage.sendsAgain(reply)) {
                        client.ask(appending(token), second -> wrote(Kind.APPEND, token, second));
                    } else {
                        wrote(Kind.APPEND, token, reply);
                    }
                });
            }
            read();
        }

        /** After an error, either key may have been written. */
        void setAndGetWith(String otherKey) {
            Visit other = new Visit(client, running, otherKey);
            client.ask("MSET " + key + " " + token + " " + otherKey + " " + other.token, reply -> {
                for (Visit each : List.of(this, other)) {
                    if (each.failed(reply)) {
                        note(each.key, new Call(Kind.SET, each.token, start, KeyHistory.UNKNOWN));
                    } else {
                        each.ran(Kind.SET, each.token);
                    }
                }
            });
            client.ask("MGET " + key + " " + otherKey, reply -> {
                for (int i = 0; !failed(reply) && i < 2; i++) {
                    Visit each = i == 0 ? this : other;
                    Value value = ((Value.Values) reply).values().get(i);
                    if (!each.failed(value)) {
                        each.ran(Kind.READ, value instanceof Value.Nothing ? "" : value.toString());
                    }
                }
            });
        }

        private String appending(String text) {
            return (list ? "RPUSH " : "APPEND ") + key + " " + text;
        }

        private String reading() {
            return list ? "LRANGE " + key + " 0 9999" : "GET " + key;
        }

        private void setWithExpiry() {
            long millis = (start + world.between(5 * World.MILLIS, LONGEST_LIFE)) / World.MILLIS;
            long due = millis * World.MILLIS;
            expiring.add(token);
            client.ask("SET " + key + " " + token + " PXAT " + millis, reply -> {
                wrote(Kind.SET, token, reply);
                long end = reply instanceof Value.Error || promise != Promise.ONE_COPY
                        ? KeyHistory.UNKNOWN
                        : Math.max(due, world.nanoTime());
                note(key, new Call(Kind.EXPIRE, token, due, end));
            });
        }

        void delete() {
            client.ask("DEL " + key, reply -> wrote(Kind.DELETE, "", reply));
        }

        /** After an error, some servers may be flushed all the same. */
        void flush() {
            client.ask("FLUSHALL", reply -> {
                long end = failed(reply) ? KeyHistory.UNKNOWN : world.nanoTime();
                keys.forEach(each -> note(each, new Call(Kind.DELETE, "", start, end)));
            });
        }

        void pop() {
            client.ask("BLPOP " + key + " 0.2", reply -> {
                if (reply instanceof Value.Nothing) {
                    ran(Kind.READ, "");
                } else {
                    wrote(
                            Kind.POP,
                            reply instanceof Value.Values pair
                                    ? pair.values().get(1).toString()
                                    : "",
                            reply);
                }
            });
        }

        private void watchedTransaction() {
            client.ask("WATCH " + key, reply -> {
                if (!failed(reply)) {
                    read(value -> transaction(token, value));
                }
            });
        }

        /** Sends transactions, plain writes and reads without waiting. The history requires them to run in this order. */
        void pipelineTransactions() {
            for (int i = 0; i < 4; i++) {
                String next = nextToken();
                switch (world.below(5)) {
                    case 0 -> read();
                    case 1 -> client.ask(appending(next), reply -> wrote(Kind.APPEND, next, reply));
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
                    list ? List.of(appended) : List.of(appended.substring(0, split), appended.substring(split));
            client.ask("MULTI", reply -> {});
            parts.forEach(part -> client.ask(appending(part), reply -> {}));
            client.ask(reading(), reply -> {});
            client.ask("EXEC", reply -> {
                if (reply instanceof Value.Error) {
                    wrote(Kind.APPEND, appended, reply);
                } else if (reply instanceof Value.Values results
                        && results.values().size() == parts.size() + 1
                        && textOf(results.values().get(parts.size())).endsWith(appended)) {
                    ran(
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

        private void read(Consumer<String> then) {
            client.ask(reading(), reply -> {
                if (!failed(reply)) {
                    String value = textOf(reply);
                    ran(Kind.READ, value);
                    then.accept(value);
                }
            });
        }

        /** Only two errors leave the outcome unknown. After any other, the write must never show. */
        private void wrote(Kind kind, String text, Value reply) {
            if (!failed(reply)) {
                ran(kind, text);
            } else if (reply.toString().startsWith("OUTCOMEUNKNOWN")
                    || reply.toString().startsWith("CLOSED")) {
                note(key, new Call(kind, text, start, KeyHistory.UNKNOWN));
            }
        }

        private void ran(Kind kind, String text) {
            if (kind != Kind.READ || promise != Promise.PRIMARY_READS) {
                last = new Call(kind, text, start, world.nanoTime(), last);
                note(key, last);
                if (readsAfterWrites && !routers.isEmpty()) {
                    visit(world.oneOf(routers), key, Visit::read);
                }
            } else if (!unreliable.test(key)) {
                if (version == store.newest().version()) {
                    history(key).glimpse("at " + router, text, start, world.nanoTime());
                } else if (running.fleet().options().replication().lostKeys() == LostKeys.FAIL
                        && store.wasReplacedBefore(version, start - MAX_STALENESS)
                        && start - MAX_STALENESS > historyStarts.getOrDefault(key, 0L)) {
                    history(key).glimpse("at the outdated " + router, text, start - MAX_STALENESS, world.nanoTime());
                }
            }
        }

        private boolean failed(Value reply) {
            return reply instanceof Value.Error error && errors.add(key + ": " + error.text());
        }
    }
}
