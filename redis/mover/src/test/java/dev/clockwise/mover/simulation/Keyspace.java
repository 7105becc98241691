package dev.clockwise.mover.simulation;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data and data commands of one database of a {@link ModelServer}: strings, lists, and the replication script's
 * hashes. A list is stored as its concatenated tokens, such as {@code (7)(12)}, and an empty value means that the key
 * is absent. Keys expire lazily, on access.
 */
final class Keyspace {
    /** This list reports a large size, so it is copied in chunks and its writes are paused. */
    static final String BIG_LIST_KEY = "list-big";

    private static final long BIG_LIST_BYTES = 4_000_000;
    private static final long NO_EXPIRY = -1;
    private static final int PAGE_SIZE = 5;
    private static final Pattern TOKEN_BOUNDARY = Pattern.compile("(?<=\\))");
    private static final StoredValue ABSENT = new StoredValue("none", "", -2);

    /** The RDB version and checksum at the end of a DUMP payload. */
    private static final String DUMP_FOOTER = "\13\0checksum";

    /** A key's entry. The expiry is as in PEXPIRETIME: an absolute time in milliseconds, -1 if none, -2 if absent. */
    record StoredValue(String type, String value, long expiry, Map<String, String> fields) {
        StoredValue(String type, String value, long expiry) {
            this(type, value, expiry, Map.of());
        }
    }

    private final Simulator simulator;
    private final Consumer<@Nullable String> onKeyChanged;
    private final NavigableMap<String, StoredValue> entries = new TreeMap<>();

    Keyspace(Simulator simulator, Consumer<@Nullable String> onKeyChanged) {
        this.simulator = simulator;
        this.onKeyChanged = onKeyChanged;
    }

    /** Executes a data command and returns its RESP reply, or null for nil. */
    @Nullable
    String execute(Command command) {
        String key = command.args().size() > 1 ? command.arg(1) : "";
        return switch (command.name()) {
            case "GET" -> exists(key) ? Resp.bulkString(valueOf(key)) : null;
            case "MGET" ->
                Resp.array(command.argsFrom(1).stream()
                        .map(name -> exists(name) ? Resp.bulkString(valueOf(name)) : "$-1\r\n")
                        .toList());
            case "GETRANGE" ->
                find(key).type().equals("list") ? Resp.error("WRONGTYPE") : Resp.bulkString(valueOf(key));
            case "PEXPIRETIME" -> Resp.integer(find(key).expiry());
            case "LRANGE" ->
                Resp.bulkStringArray(elements(key)
                        .limit(command.longArg(3) + 1)
                        .skip(command.longArg(2))
                        .toList());
            case "SET" ->
                put(key, "string", command.arg(2), command.args().contains("PXAT") ? command.longArg(4) : NO_EXPIRY);
            case "MSET" -> setAll(command.argsFrom(1));
            case "RESTORE" -> restore(command);
            case "APPEND" -> append(key, "string", command.arg(2));
            case "RPUSH" -> append(key, "list", String.join("", command.argsFrom(2)));
            case "BLPOP" -> pop(key);
            case "DEL", "UNLINK" ->
                Resp.integer(command.argsFrom(1).stream().filter(this::remove).count());

            case "DBSIZE" -> Resp.integer(entries.size());
            // SCAN has no key: its first argument, held in "key", is the cursor.
            case "SCAN" -> scan(entries.navigableKeySet(), key);
            case "SSCAN" -> scan(new TreeSet<>(fields(key).keySet()), command.arg(2));
            case "DUMP" -> exists(key) ? Resp.bulkString(valueOf(key) + DUMP_FOOTER) : null;
            case "OBJECT" -> Resp.error("ERR the model has no eviction policy");
            case "HGET" ->
                Optional.ofNullable(fields(key).get(command.arg(2)))
                        .map(Resp::bulkString)
                        .orElse(null);
            case "PTTL" -> Resp.integer(ttlMillis(find(key)));
            case "EXISTS" ->
                Resp.integer(command.argsFrom(1).stream().filter(this::exists).count());
            case "HGETALL" ->
                Resp.bulkStringArray(fields(key).entrySet().stream()
                        .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
                        .toList());
            case "HKEYS" -> Resp.bulkStringArray(List.copyOf(fields(key).keySet()));
            case "HMGET" ->
                Resp.array(command.argsFrom(2).stream()
                        .map(fields(key)::get)
                        .map(value -> value == null ? "$-1\r\n" : Resp.bulkString(value))
                        .toList());
            case "HSET" -> setFields(key, command.argsFrom(2));
            case "HDEL" -> removeFields(key, command.argsFrom(2));
            case Command.READ_KEYS ->
                Resp.array(command.scriptKeys().stream()
                        .limit(PAGE_SIZE)
                        .map(name -> readForCopy(name, command))
                        .toList());
            default ->
                throw new UnsupportedOperationException("the model server lacks the command " + command + ": add it");
        };
    }

    private long ttlMillis(StoredValue entry) {
        return entry.expiry() < 0 ? entry.expiry() : entry.expiry() - simulator.currentTimeMillis();
    }

    void expireIfDue(String key) {
        long expiry = entries.getOrDefault(key, ABSENT).expiry();
        if (expiry >= 0 && expiry <= simulator.currentTimeMillis()) {
            entries.remove(key);
            onKeyChanged.accept(key);
        }
    }

    long nowSeconds() {
        return simulator.nanoTime() / Simulator.SECONDS;
    }

    private StoredValue find(String key) {
        expireIfDue(key);
        return entries.getOrDefault(key, ABSENT);
    }

    boolean exists(String key) {
        return !valueOf(key).isEmpty();
    }

    String valueOf(String key) {
        return find(key).value();
    }

    private Stream<String> elements(String key) {
        return exists(key) ? TOKEN_BOUNDARY.splitAsStream(valueOf(key)) : Stream.empty();
    }

    void set(String key, String value) {
        put(key, "string", value, NO_EXPIRY);
    }

    boolean remove(String key) {
        boolean existed = exists(key);
        if (existed) {
            set(key, "");
        }
        return existed;
    }

    /** Returns a hash's fields, sorted by name. A set is stored as a hash with empty values. */
    Map<String, String> fields(String key) {
        return find(key).fields();
    }

    void setFields(String key, Map<String, String> updates) {
        Map<String, String> fields = new TreeMap<>(fields(key));
        fields.putAll(updates);
        // A hash's data is in its fields. The second "hash" is a placeholder value, because exists() treats an empty
        // value as an absent key.
        entries.put(key, new StoredValue("hash", "hash", NO_EXPIRY, Collections.unmodifiableMap(fields)));
    }

    private String setFields(String key, List<String> pairs) {
        int sizeBefore = fields(key).size();
        for (int i = 0; i < pairs.size(); i += 2) {
            setField(key, pairs.get(i), pairs.get(i + 1));
        }
        return Resp.integer(fields(key).size() - (long) sizeBefore);
    }

    private String removeFields(String key, List<String> names) {
        Map<String, String> remaining = new TreeMap<>(fields(key));
        long removed =
                names.stream().filter(name -> remaining.remove(name) != null).count();
        entries.remove(key);
        if (!remaining.isEmpty()) {
            setFields(key, remaining);
        }
        return Resp.integer(removed);
    }

    int size() {
        return entries.size();
    }

    void setField(String key, String field, String value) {
        setFields(key, Map.of(field, value));
    }

    /** Returns one key's part of the reply to the replication script's {@code take} operation. */
    List<String> take(String key) {
        StoredValue entry = find(key);
        boolean isString = entry.type().equals("string");
        long ttlMillis = ttlMillis(entry);
        return isString && ttlMillis == NO_EXPIRY
                ? List.of(Resp.bulkString(entry.value()))
                : List.of(
                        Resp.integer(ttlMillis),
                        Resp.bulkString(isString ? "string" : "dump"),
                        Resp.bulkString(entry.value()));
    }

    /**
     * Stores a value read by {@link #take}, or deletes the key if the TTL shows that it was absent or expired. The TTL
     * is relative to the current time, as in PTTL.
     */
    void put(String key, boolean isString, long ttlMillis, String value) {
        if (ttlMillis == 0 || ttlMillis == ABSENT.expiry()) {
            remove(key);
        } else {
            put(
                    key,
                    isString ? "string" : "list",
                    value,
                    ttlMillis == NO_EXPIRY ? NO_EXPIRY : simulator.currentTimeMillis() + ttlMillis);
        }
    }

    Map<String, StoredValue> snapshot() {
        return new TreeMap<>(entries);
    }

    void load(Map<String, StoredValue> snapshot) {
        entries.clear();
        entries.putAll(snapshot);
    }

    /** Stores a value with an absolute expiry time in milliseconds, not a TTL. An empty value deletes the key. */
    private String put(String key, String type, String value, long expiry) {
        entries.compute(key, (unused, old) -> value.isEmpty() ? null : new StoredValue(type, value, expiry));
        onKeyChanged.accept(key);
        return Resp.OK;
    }

    private String setAll(List<String> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            set(pairs.get(i), pairs.get(i + 1));
        }
        return Resp.OK;
    }

    private String restore(Command command) {
        if (exists(command.arg(1)) && !command.args().contains("REPLACE")) {
            return Resp.error("BUSYKEY Target key name already exists.");
        }
        return put(command.arg(1), "list", command.arg(3), NO_EXPIRY);
    }

    private String append(String key, String type, String suffix) {
        put(key, type, valueOf(key) + suffix, Math.max(NO_EXPIRY, find(key).expiry()));
        return Resp.integer(
                type.equals("list") ? elements(key).count() : valueOf(key).length());
    }

    private String pop(String key) {
        String first = elements(key).findFirst().orElseThrow();
        put(key, "list", valueOf(key).substring(first.length()), NO_EXPIRY);
        return Resp.bulkStringArray(List.of(key, first));
    }

    void flush() {
        entries.clear();
        onKeyChanged.accept(null);
    }

    /** Returns one page of a scan. The cursor is the last name of the previous page. */
    private static String scan(NavigableSet<String> names, String cursor) {
        List<String> page =
                names.tailSet(cursor, false).stream().limit(PAGE_SIZE).toList();
        return Resp.array(
                Resp.bulkString(page.size() < PAGE_SIZE ? "0" : page.get(PAGE_SIZE - 1)), Resp.bulkStringArray(page));
    }

    /** Returns one key's part of the reply to the mover's read script. */
    String readForCopy(String key, Command script) {
        StoredValue entry = find(key);
        String type = Resp.bulkString(entry.type());
        String expiry = Resp.integer(entry.expiry());
        boolean isString = entry.type().equals("string");
        long bytes = key.equals(BIG_LIST_KEY) ? BIG_LIST_BYTES : entry.value().length();
        if (exists(key) && bytes > script.longArg(script.args().size() - 1)) {
            return Resp.array(
                    type, expiry, Resp.integer(isString ? 0 : elements(key).count()), Resp.integer(bytes));
        }
        return isString && entry.expiry() == NO_EXPIRY
                ? Resp.bulkString(entry.value())
                : Resp.array(type, expiry, Resp.bulkString(entry.value()));
    }
}
