package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The routes of mcrouter, as far as they say by which hash a pool gives its servers keys. Not thread-safe.
 */
final class McrouterRoutes {

    /**
     * A route that gives a pool's servers their keys.
     *
     * @param function the hash function; null where none is named
     * @param salt what is put after each key before it is hashed; null where nothing is
     * @param weights those that the route gives; null where it gives none
     * @param tags those that the route gives; null where it gives none
     * @param unread the mappings whose other fields nothing was made of
     */
    record Use(
            Place place,
            @Nullable Word function,
            @Nullable Word salt,
            @Nullable Value weights,
            @Nullable Value tags,
            List<Mapping> unread) {

        Use(Place place, @Nullable Word function, List<Mapping> unread) {
            this(place, function, null, null, null, unread);
        }

        private boolean agrees(Use other) {
            return text(function).equals(text(other.function))
                    && text(salt).equals(text(other.salt))
                    && texts(weights).equals(texts(other.weights))
                    && texts(tags).equals(texts(other.tags));
        }

        private static List<String> texts(@Nullable Value value) {
            return value instanceof Sequence list
                    ? list.items().stream()
                            .map(item -> item instanceof Scalar scalar ? scalar.text() : "")
                            .toList()
                    : List.of();
        }

        private static String text(@Nullable Word word) {
            return word == null ? "" : word.text();
        }
    }

    /** What a HashRoute hashes by unless it says otherwise; a PoolRoute asks its pool first. */
    private static final String CH3 = "Ch3";

    /** Fields of routes to a pool, and of their hashes, that are read. */
    private static final Set<String> READ =
            Set.of("type", "pool", "hash", "children", "hashFunc", "salt", "weights", "tags", "name");

    /** Fields of routes to a pool that place no key. */
    private static final Set<String> HARMLESS = Set.of(
            "asynclog", "dynamicStats", "maxOutstanding", "priority", "rates", "shadowPolicy", "shadows", "slowWarmup");

    /** Routes that change a key before a pool hashes it. */
    private static final List<String> CHANGE_KEYS = List.of("ModifyKeyRoute", "KeySplitRoute", "ShardSplitRoute");

    private final Map<String, List<Use>> uses = new LinkedHashMap<>();
    private final Map<Word, Mapping> inline = new LinkedHashMap<>();
    private final Set<String> others = new LinkedHashSet<>();
    private boolean routed;

    /** Reads all routes of a configuration. */
    void read(Mapping root) {
        for (String name : List.of("route", "routes", "named_handles")) {
            Value tree = root.find(name);
            if (tree != null) {
                routed = true;
                visit(tree);
            }
        }
    }

    /** Pools that are described in routes. */
    Map<Word, Mapping> inline() {
        return inline;
    }

    /** The route that uses a pool by a hash; null, and the reason in the pool, where none does. */
    @Nullable
    Use use(Pool pool, Word name) {
        List<Use> found = uses.getOrDefault(name.text(), List.of());
        if (!others.isEmpty()) {
            pool.note(
                    name.place(),
                    "routes around the pools were left out, which decide the pools that a request goes to: "
                            + Wording.list(List.copyOf(others), 8));
        }
        CHANGE_KEYS.stream()
                .filter(others::contains)
                .forEach(route ->
                        pool.warn(name.place(), route + " was left out: it may change the key that is hashed"));
        if (found.isEmpty()) {
            if (routed) {
                pool.refuse(name.place(), "no PoolRoute or HashRoute uses it");
                return null;
            }
            pool.warn(
                    name.place(),
                    "no route is here to name the hash: the pool is taken to be used by a plain PoolRoute");
            return new Use(name.place(), null, List.of());
        }
        for (Use use : found) {
            if (!use.agrees(found.get(0))) {
                pool.warn(
                        use.place,
                        "the pool is used with another hash, salt, weights or tags here, which was left out");
            }
        }
        found.get(0).unread.forEach(mapping -> leaveOut(pool, mapping, READ, HARMLESS));
        return found.get(0);
    }

    /** Reports the fields that are not read: one note for the harmless ones, a warning for each other. */
    static void leaveOut(Pool pool, Mapping mapping, Set<String> read, Set<String> harmless) {
        for (Word name : Fields.unread(mapping, read)) {
            if (harmless.contains(Fields.camel(name.text()))) {
                pool.ignore(name);
            } else {
                pool.unknown(name);
            }
        }
    }

    private void visit(Value tree) {
        if (tree instanceof Scalar scalar) {
            if (scalar.quoted()) {
                visitText(Word.of(scalar));
            }
        } else if (tree instanceof Sequence list) {
            list.items().forEach(this::visit);
        } else if (tree instanceof Mapping mapping) {
            visitMapping(mapping);
        }
    }

    /** {@code PoolRoute|name}, {@code HashRoute|Pool|name}, or such behind other routes. */
    private void visitText(Word word) {
        String[] parts = word.text().split("\\|", -1);
        for (int i = 0; i < parts.length - 1; i++) {
            boolean last = i == parts.length - 2;
            if (parts[i].equals("PoolRoute") && last) {
                add(parts[i + 1], new Use(word.place(), null, List.of()));
                return;
            }
            if (parts[i].equals("HashRoute") && i == parts.length - 3 && parts[i + 1].equals("Pool")) {
                add(parts[i + 2], new Use(word.place(), new Word(CH3, word.place()), List.of()));
                return;
            }
            if (parts[i].endsWith("Route")) {
                others.add(parts[i]);
            }
        }
    }

    private void visitMapping(Mapping route) {
        Word type = route.find("type") instanceof Scalar scalar ? Word.of(scalar) : null;
        if (type != null && type.is("PoolRoute")) {
            addPoolRoute(route);
            return;
        }
        if (type != null && type.is("HashRoute")) {
            Value children = route.find("children");
            if (children instanceof Scalar scalar && scalar.text().startsWith("Pool|")) {
                Use use = use(route, route);
                Word function = use.function == null ? new Word(CH3, route.place()) : use.function;
                add(
                        scalar.text().substring("Pool|".length()),
                        new Use(use.place, function, use.salt, use.weights, use.tags, use.unread));
                return;
            }
        }
        if (type != null) {
            others.add(type.text());
        }
        route.fields().forEach((name, field) -> {
            if (!name.equals("type")) {
                visit(field.value());
            }
        });
    }

    private void addPoolRoute(Mapping route) {
        Value pool = route.find("pool");
        if (pool == null) {
            throw route.place().error("a PoolRoute must have a pool (had none)");
        }
        Word name = pool instanceof Mapping mapping ? named(mapping) : Word.of(pool, "pool");
        if (pool instanceof Mapping mapping && mapping.find("servers") != null) {
            inline.put(name, mapping);
        }
        Value hash = route.find("hash");
        Use use = hash instanceof Scalar scalar
                ? new Use(scalar.place(), Word.of(scalar), List.of(route))
                : hash == null ? new Use(route.place(), null, List.of(route)) : use(route, hash.mapping("hash"));
        add(name.text(), use);
    }

    private static Word named(Mapping pool) {
        Value name = pool.find("name");
        if (name == null) {
            throw pool.place().error("a pool in a route must have a name (had none)");
        }
        return Word.of(name, "name");
    }

    private static Use use(Mapping route, Mapping hash) {
        return new Use(
                route.place(),
                Fields.word(hash, "hash_func"),
                Fields.word(hash, "salt"),
                hash.find("weights"),
                hash.find("tags"),
                route.equals(hash) ? List.of(route) : List.of(route, hash));
    }

    private void add(String pool, Use use) {
        uses.computeIfAbsent(pool, unused -> new ArrayList<>()).add(use);
    }
}
