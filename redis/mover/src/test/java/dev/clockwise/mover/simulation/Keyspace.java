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

/** The keys of a server: strings, lists of tokens, and the hashes of the script. A key expires only when somebody looks at it. */
final class Keyspace {
    /** A list of this name claims to be big, so it is copied in pieces and its writes are paused. */
    static final String BIG = "list-big";

    private static final long BIG_BYTES = 4_000_000;
    private static final long NEVER = -1;
    private static final int PAGE = 5;
    private static final Pattern BETWEEN_TOKENS = Pattern.compile("(?<=\\))");
    private static final Stored ABSENT = new Stored("none", "", -2);

    /** The version of the format and the checksum, which end the reply of DUMP. */
    private static final String DUMP_FOOTER = "\13\0checksum";

    record Stored(String type, String value, long expiry, Map<String, String> fields) {
        Stored(String type, String value, long expiry) {
            this(type, value, expiry, Map.of());
        }
    }

    private final World world;
    private final Consumer<@Nullable String> changed;
    private final NavigableMap<String, Stored> keys = new TreeMap<>();

    Keyspace(World world, Consumer<@Nullable String> changed) {
        this.world = world;
        this.changed = changed;
    }

    /** The reply; null for nil. */
    @Nullable
    String run(Command command) {
        String key = command.words().size() > 1 ? command.word(1) : "";
        return switch (command.name()) {
            case "GET" -> has(key) ? Resp.text(valueOf(key)) : null;
            case "MGET" ->
                Resp.array(command.from(1).stream()
                        .map(each -> has(each) ? Resp.text(valueOf(each)) : "$-1\r\n")
                        .toList());
            case "GETRANGE" -> find(key).type().equals("list") ? Resp.error("WRONGTYPE") : Resp.text(valueOf(key));
            case "PEXPIRETIME" -> Resp.number(find(key).expiry());
            case "LRANGE" ->
                Resp.texts(elements(key)
                        .limit(command.number(3) + 1)
                        .skip(command.number(2))
                        .toList());
            case "SET" ->
                put(key, "string", command.word(2), command.words().contains("PXAT") ? command.number(4) : NEVER);
            case "MSET" -> setAll(command.from(1));
            case "RESTORE" -> restore(command);
            case "APPEND" -> append(key, "string", command.word(2));
            case "RPUSH" -> append(key, "list", String.join("", command.from(2)));
            case "BLPOP" -> pop(key);
            case "DEL", "UNLINK" ->
                Resp.number(command.from(1).stream().filter(this::remove).count());
            case "FLUSHALL" -> flush();
            case "DBSIZE" -> Resp.number(keys.size());
            case "SCAN" -> scan(keys.navigableKeySet(), key);
            case "SSCAN" -> scan(new TreeSet<>(fields(key).keySet()), command.word(2));
            case "DUMP" -> has(key) ? Resp.text(valueOf(key) + DUMP_FOOTER) : null;
            case "HGET" ->
                Optional.ofNullable(fields(key).get(command.word(2)))
                        .map(Resp::text)
                        .orElse(null);
            case "EXISTS" ->
                Resp.number(command.from(1).stream().filter(this::has).count());
            case "HGETALL" ->
                Resp.texts(fields(key).entrySet().stream()
                        .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
                        .toList());
            case "HMGET" ->
                Resp.array(command.from(2).stream()
                        .map(fields(key)::get)
                        .map(value -> value == null ? "$-1\r\n" : Resp.text(value))
                        .toList());
            case "HSET" -> setFields(key, command.from(2));
            case "HDEL" -> removeFields(key, command.from(2));
            case Command.READ_KEYS ->
                Resp.array(command.scriptKeys().stream()
                        .limit(PAGE)
                        .map(each -> read(each, command))
                        .toList());
            default ->
                throw new UnsupportedOperationException("the model server lacks the command " + command + ": add it");
        };
    }

    void expireIfDue(String key) {
        long expiry = keys.getOrDefault(key, ABSENT).expiry();
        if (expiry >= 0 && expiry <= world.millis()) {
            keys.remove(key);
            changed.accept(key);
        }
    }

    long seconds() {
        return world.nanoTime() / World.SECONDS;
    }

    private Stored find(String key) {
        expireIfDue(key);
        return keys.getOrDefault(key, ABSENT);
    }

    boolean has(String key) {
        return !valueOf(key).isEmpty();
    }

    String valueOf(String key) {
        return find(key).value();
    }

    private Stream<String> elements(String key) {
        return has(key) ? BETWEEN_TOKENS.splitAsStream(valueOf(key)) : Stream.empty();
    }

    void set(String key, String value) {
        put(key, "string", value, NEVER);
    }

    boolean remove(String key) {
        boolean present = has(key);
        if (present) {
            set(key, "");
        }
        return present;
    }

    /** The fields of a hash, in their order. A set is a hash without values. */
    Map<String, String> fields(String key) {
        return find(key).fields();
    }

    void setFields(String key, Map<String, String> more) {
        Map<String, String> fields = new TreeMap<>(fields(key));
        fields.putAll(more);
        keys.put(key, new Stored("hash", "hash", NEVER, Collections.unmodifiableMap(fields)));
    }

    private String setFields(String key, List<String> pairs) {
        int before = fields(key).size();
        for (int i = 0; i < pairs.size(); i += 2) {
            setField(key, pairs.get(i), pairs.get(i + 1));
        }
        return Resp.number(fields(key).size() - (long) before);
    }

    private String removeFields(String key, List<String> names) {
        Map<String, String> remaining = new TreeMap<>(fields(key));
        long removed =
                names.stream().filter(name -> remaining.remove(name) != null).count();
        keys.remove(key);
        if (!remaining.isEmpty()) {
            setFields(key, remaining);
        }
        return Resp.number(removed);
    }

    int size() {
        return keys.size();
    }

    void setField(String key, String field, String value) {
        setFields(key, Map.of(field, value));
    }

    /** What the step take answers for one key. */
    List<String> take(String key) {
        Stored found = find(key);
        boolean string = found.type().equals("string");
        long left = found.expiry() < 0 ? found.expiry() : found.expiry() - world.millis();
        return string && left == NEVER
                ? List.of(Resp.text(found.value()))
                : List.of(Resp.number(left), Resp.text(string ? "string" : "dump"), Resp.text(found.value()));
    }

    /** Stores what was taken with so many milliseconds left. */
    void put(String key, boolean string, long left, String value) {
        if (left == 0 || left == ABSENT.expiry()) {
            remove(key);
        } else {
            put(key, string ? "string" : "list", value, left == NEVER ? NEVER : world.millis() + left);
        }
    }

    Map<String, Stored> snapshot() {
        return new TreeMap<>(keys);
    }

    void load(Map<String, Stored> snapshot) {
        keys.clear();
        keys.putAll(snapshot);
    }

    private String put(String key, String type, String value, long expiry) {
        keys.compute(key, (same, old) -> value.isEmpty() ? null : new Stored(type, value, expiry));
        changed.accept(key);
        return Resp.OK;
    }

    private String setAll(List<String> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            set(pairs.get(i), pairs.get(i + 1));
        }
        return Resp.OK;
    }

    private String restore(Command command) {
        if (has(command.word(1)) && !command.words().contains("REPLACE")) {
            return Resp.error("BUSYKEY Target key name already exists.");
        }
        return put(command.word(1), "list", command.word(3), NEVER);
    }

    private String append(String key, String type, String more) {
        put(key, type, valueOf(key) + more, Math.max(NEVER, find(key).expiry()));
        return Resp.number(
                type.equals("list") ? elements(key).count() : valueOf(key).length());
    }

    private String pop(String key) {
        String first = elements(key).findFirst().orElseThrow();
        put(key, "list", valueOf(key).substring(first.length()), NEVER);
        return Resp.texts(List.of(key, first));
    }

    private String flush() {
        keys.clear();
        changed.accept(null);
        return Resp.OK;
    }

    /** The cursor is the last key of a page. */
    private static String scan(NavigableSet<String> names, String cursor) {
        List<String> page = names.tailSet(cursor, false).stream().limit(PAGE).toList();
        return Resp.array(Resp.text(page.size() < PAGE ? "0" : page.get(PAGE - 1)), Resp.texts(page));
    }

    /** What the copier's script answers for one key. */
    String read(String key, Command script) {
        Stored found = find(key);
        String type = Resp.text(found.type());
        String expiry = Resp.number(found.expiry());
        boolean string = found.type().equals("string");
        long bytes = key.equals(BIG) ? BIG_BYTES : found.value().length();
        if (has(key) && bytes > script.number(script.words().size() - 1)) {
            return Resp.array(
                    type, expiry, Resp.number(string ? 0 : elements(key).count()), Resp.number(bytes));
        }
        return string && found.expiry() == NEVER
                ? Resp.text(found.value())
                : Resp.array(type, expiry, Resp.text(found.value()));
    }
}
