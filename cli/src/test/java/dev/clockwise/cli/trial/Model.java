package dev.clockwise.cli.trial;

import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What all servers together must hold. It shares no code with router and mover, but for the placement. */
final class Model {

    private static final int BATCH = 500;
    private static final int HOT_KEYS = 500;
    private static final int LONGEST = 8;

    private final List<Key> keys = new ArrayList<>();
    private final List<Key> bigKeys = new ArrayList<>();
    private final Set<String> unsettled = ConcurrentHashMap.newKeySet();
    private final AtomicLong items = new AtomicLong(100_000_000);
    private String touchOfBigKey = "PING";

    Model(int count) {
        growTo(count);
    }

    /** Adds small keys, of all kinds in turn. Returns their names. */
    Set<String> growTo(int count) {
        List<Kind> kinds = List.of(Kind.values());
        int before = keys.size();
        for (int i = before; i < count; i++) {
            Kind kind = kinds.get(i % kinds.size());
            keys.add(key(kind + ":" + i, kind, 1 + i % 3));
        }
        return keys.stream().skip(before).map(key -> key.name).collect(Collectors.toSet());
    }

    long size() {
        return keys.size();
    }

    /** Adds one big collection of each kind, under a name that moves. */
    void addBigKeys(int size, Predicate<String> moves) {
        for (Kind kind : EnumSet.range(Kind.LIST, Kind.STREAM)) {
            Stream<String> names = Stream.iterate(0, i -> i + 1).map(i -> kind + ":big:" + i);
            bigKeys.add(key(names.filter(moves).findFirst().orElseThrow(), kind, size));
        }
        keys.addAll(bigKeys);
        Key list = bigKeys.stream()
                .filter(key -> key.kind == Kind.LIST)
                .findFirst()
                .orElseThrow();
        touchOfBigKey = "LTRIM " + list.name + " 0 -1";
    }

    /** A write on the big list that changes nothing. */
    String touchOfBigKey() {
        return touchOfBigKey;
    }

    private Key key(String name, Kind kind, int size) {
        return new Key(name, kind, Stream.generate(this::newItem).limit(size).toList());
    }

    String newItem() {
        return Long.toString(items.incrementAndGet());
    }

    /** Takes a key that nobody has. Half of them are from a few hot keys, which change slowly. */
    Key take(SplittableRandom random) {
        while (true) {
            long index =
                    random.nextBoolean() ? items.get() / 50 + random.nextInt(HOT_KEYS) : random.nextInt(keys.size());
            Key key = !bigKeys.isEmpty() && random.nextInt(200) == 0
                    ? bigKeys.get(random.nextInt(bigKeys.size()))
                    : keys.get((int) (index % keys.size()));
            if (key.take()) {
                return key;
            }
        }
    }

    /** What a client does next with its key. It reads before it deletes, so that no loss is hidden. */
    List<Action> actions(Key key, SplittableRandom random) {
        Action add = key.kind.add(key.name, newItem());
        Action read = key.kind.read(key.name);
        if (bigKeys.contains(key)) {
            return List.of(add);
        }
        int dice = random.nextInt(20);
        if (dice == 0 || key.items().size() >= LONGEST) {
            return List.of(read, Action.delete(key.name));
        }
        if (dice == 1) {
            return List.of(Action.transaction(add, read));
        }
        if (dice < 6) {
            return key.kind == Kind.LIST && !key.items().isEmpty() ? List.of(Action.pop(key.name)) : List.of(read);
        }
        return dice < 12 ? List.of(add, read) : List.of(add);
    }

    /** A key outside the model may be left at its owner, because a command on it failed. */
    void mayRemain(String name) {
        unsettled.add(name);
    }

    List<Key> bigKeysInDoubt() {
        return bigKeys.stream().filter(Key::isInDoubt).toList();
    }

    long keysInDoubt() {
        return keys.stream().filter(Key::isInDoubt).count();
    }

    /** Writes the keys of one server. */
    void fill(RedisServer server, Predicate<String> owns) throws IOException {
        try (TestClient talk = Replies.connect(server.port())) {
            for (List<Key> batch : batches(owns)) {
                List<String> lines = new ArrayList<>();
                batch.forEach(key -> key.items()
                        .forEach(item ->
                                lines.addAll(key.kind.add(key.name, item).lines())));
                Replies.request(talk, lines);
                for (int i = 0; i < lines.size(); i++) {
                    talk.read();
                }
            }
        }
    }

    /** Reads all of one server, while no client runs. Returns how it differs from the model. */
    List<String> differences(RedisServer server, Predicate<String> owns) throws IOException {
        return differences(server.port(), owns);
    }

    List<String> differences(int port, Predicate<String> owns) throws IOException {
        List<String> wrongs = new ArrayList<>();
        try (TestClient talk = Replies.connect(port)) {
            Set<String> others = new HashSet<>(Replies.flat(talk.call("KEYS *")));
            for (List<Key> batch : batches(owns)) {
                Replies.request(
                        talk,
                        batch.stream()
                                .flatMap(key -> Stream.of(
                                        key.kind.read(key.name).lines().get(0), "TTL " + key.name))
                                .toList());
                for (Key key : batch) {
                    others.remove(key.name);
                    key.judge(key.kind.read(key.name), Replies.next(talk)).ifPresent(wrongs::add);
                    long seconds = talk.readNumber();
                    if (seconds != -2
                            && (key.kind == Kind.EXPIRING ? seconds < 80_000 || seconds > 86_500 : seconds != -1)) {
                        wrongs.add(key.name + " has the TTL " + seconds);
                    }
                }
            }
            others.removeIf(name -> ReservedKeys.ALL.contains(name) || (unsettled.contains(name) && owns.test(name)));
            others.forEach(name -> wrongs.add(name + " does not belong at port " + port));
        }
        return wrongs;
    }

    private List<List<Key>> batches(Predicate<String> owns) {
        List<Key> owned = keys.stream().filter(key -> owns.test(key.name)).toList();
        return IntStream.iterate(0, from -> from < owned.size(), from -> from + BATCH)
                .mapToObj(from -> owned.subList(from, Math.min(owned.size(), from + BATCH)))
                .toList();
    }
}
