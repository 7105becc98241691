package dev.clockwise.mover.audit;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.mover.copy.Content;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares the in-sync copies of keys while clients write. A key that looks different is only a suspect. It is a difference if
 * none of its copies has changed at two later looks: each write makes them equal. Not thread-safe.
 */
final class CopyComparison {

    private static final long MOST_BYTES = 128 << 20;
    private static final int BYTES_BESIDE_A_KEY = 320;
    private static final int EXAMPLES = 5;

    /** So many keys are read by their elements at a time. */
    private static final int SIDE_BY_SIDE = 16;

    private static final int LATER_LOOKS = 2;
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final Nodes nodes;
    private final Function<byte[], List<Server>> inSync;

    /** For each key its copies, the primary's first. */
    private final Map<Value.Text, List<Copy>> suspects = new LinkedHashMap<>();

    private long room = MOST_BYTES;
    private long compared;
    private long unconfirmed;

    private record Copy(Server at, Content content) {}

    /** {@code inSync} gives the in-sync holders of a key, its primary first. */
    CopyComparison(Nodes nodes, Function<byte[], List<Server>> inSync) {
        this.nodes = nodes;
        this.inSync = inSync;
    }

    /** Takes keys that a server has. A key is compared when its primary has it, and else when a replica does. */
    void add(Server server, List<byte[]> keys) {
        Map<Server, List<byte[]>> byPrimary = new HashMap<>();
        for (byte[] key : keys) {
            List<Server> holders = inSync.apply(key);
            if (holders.size() > 1 && holders.contains(server) && !suspects.containsKey(new Value.Text(key))) {
                byPrimary
                        .computeIfAbsent(holders.get(0), any -> new ArrayList<>())
                        .add(key);
            }
        }
        Set<Value.Text> due = new LinkedHashSet<>();
        byPrimary.forEach((primary, some) -> primary.attempt(() ->
                (primary.equals(server) ? some : missing(primary, some)).forEach(key -> due.add(new Value.Text(key)))));
        compared += due.size();
        unequalByElements(unequal(due, Content::quickly).keySet(), this::remember);
    }

    private static List<byte[]> missing(Server server, List<byte[]> keys) {
        List<Value> found = server.client.askEach("EXISTS", keys);
        return IntStream.range(0, keys.size())
                .filter(i -> server.client.number(found.get(i)) == 0)
                .mapToObj(keys::get)
                .toList();
    }

    private void remember(Value.Text key, List<Copy> copies) {
        room -= key.bytes().length + BYTES_BESIDE_A_KEY;
        if (room >= 0) {
            suspects.put(key, copies);
        } else {
            unconfirmed++;
        }
    }

    /** Looks at the suspects again. Call it after the walk. */
    void confirm() {
        for (int look = 0; look < LATER_LOOKS && !suspects.isEmpty(); look++) {
            nodes.pause(PAUSE.toNanos()).join();
            Set<Value.Text> unchanged = new HashSet<>();
            unequalByElements(suspects.keySet(), (key, copies) -> {
                if (copies.equals(suspects.get(key))) {
                    unchanged.add(key);
                }
            });
            suspects.keySet().retainAll(unchanged);
        }
    }

    private void unequalByElements(Collection<Value.Text> keys, BiConsumer<Value.Text, List<Copy>> found) {
        List<Value.Text> all = List.copyOf(keys);
        for (int from = 0; from < all.size(); from += SIDE_BY_SIDE) {
            unequal(all.subList(from, Math.min(all.size(), from + SIDE_BY_SIDE)), Content::exactly)
                    .forEach(found);
        }
    }

    /** Reads all holders side by side. It leaves out a server that has failed. */
    private Map<Value.Text, List<Copy>> unequal(
            Collection<Value.Text> keys,
            BiFunction<AsyncNodeClient, List<byte[]>, CompletableFuture<List<Content>>> reader) {
        Map<Server, List<byte[]>> byServer = new HashMap<>();
        for (Value.Text key : keys) {
            inSync.apply(key.bytes())
                    .forEach(at -> byServer.computeIfAbsent(at, any -> new ArrayList<>())
                            .add(key.bytes()));
        }
        Map<Server, CompletableFuture<List<Content>>> reads = new HashMap<>();
        byServer.forEach((at, some) ->
                at.attempt(() -> reads.put(at, nodes.inLoop(() -> reader.apply(at.client.line(), some)))));
        Map<Server, Iterator<Content>> replies = new HashMap<>();
        reads.forEach((at, read) ->
                at.attempt(() -> replies.put(at, at.client.await("EVAL", read).iterator())));
        Map<Value.Text, List<Copy>> unequal = new LinkedHashMap<>();
        for (Value.Text key : keys) {
            List<Copy> copies = inSync.apply(key.bytes()).stream()
                    .filter(replies::containsKey)
                    .map(at ->
                            new Copy(at, Objects.requireNonNull(replies.get(at)).next()))
                    .toList();
            if (!Content.agree(copies.stream().map(Copy::content).toList())) {
                unequal.put(key, copies);
            }
        }
        return unequal;
    }

    List<byte[]> differing() {
        return suspects.keySet().stream().map(Value.Text::bytes).toList();
    }

    Divergence result() {
        return new Divergence(
                compared,
                suspects.size(),
                suspects.values().stream()
                        .filter(copies -> copies.get(0).content().isAbsent())
                        .count(),
                unconfirmed,
                suspects.entrySet().stream()
                        .limit(EXAMPLES)
                        .map(each -> describe(each.getKey().bytes(), each.getValue()))
                        .toList());
    }

    private static String describe(byte[] key, List<Copy> copies) {
        Content original = copies.get(0).content();
        Copy other = copies.stream()
                .filter(each -> !each.content().equals(original))
                .findFirst()
                .orElseThrow();
        Content copy = other.content();
        String how;
        if (copy.isAbsent() || original.isAbsent()) {
            how = copy.isAbsent() ? "is missing" : "exists only";
        } else if (copy.type().equals(original.type()) && copy.digest() == original.digest()) {
            how = copy.expires() ? "has an expiry only" : "has no expiry";
        } else {
            how = "has another value";
        }
        return Wording.cut(Wording.key(key, 0, key.length), 80) + " " + how + " at replica "
                + other.at().client.node().quotedId() + " (primary "
                + copies.get(0).at().client.node().quotedId() + ")";
    }
}
