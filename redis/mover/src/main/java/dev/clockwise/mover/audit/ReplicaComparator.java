package dev.clockwise.mover.audit;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.mover.value.ValueDigest;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.EvictionScope;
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

/**
 * Compares the in-sync copies of keys while clients are writing. A mismatch may be caused by a write in flight, so it
 * is reported only if none of the key's copies has changed at two later checks. Not thread-safe.
 */
final class ReplicaComparator {

    private static final long MAX_SUSPECT_MEMORY_BYTES = 128 << 20;
    private static final int KEY_OVERHEAD_BYTES = 320;
    private static final int MAX_EXAMPLES = 5;

    /** The number of keys that are read element by element at the same time. */
    private static final int MAX_CONCURRENT_KEYS = 16;

    private static final int RECHECKS = 2;
    private static final Duration RECHECK_DELAY = Duration.ofMillis(300);

    private final NodeClientFactory clientFactory;
    private final Function<byte[], List<Server>> inSyncServers;

    /** The copies of each mismatched key, starting with the primary's. */
    private final Map<Value.Text, List<Copy>> suspects = new LinkedHashMap<>();

    private long remainingBytes = MAX_SUSPECT_MEMORY_BYTES;
    private long compared;
    private long unconfirmed;
    private long evicted;

    private record Copy(Server server, ValueDigest content) {
        boolean mayBeEvicted(boolean expires) {
            return content.isAbsent()
                    && (expires ? server.evicted != EvictionScope.NONE : server.evicted == EvictionScope.ALL_KEYS);
        }
    }

    /** Creates a comparator. {@code inSyncServers} returns a key's in-sync servers, starting with the primary. */
    ReplicaComparator(NodeClientFactory clientFactory, Function<byte[], List<Server>> inSyncServers) {
        this.clientFactory = clientFactory;
        this.inSyncServers = inSyncServers;
    }

    /**
     * Compares keys that were scanned on a server. Keys found on a replica are compared only if all earlier servers
     * lack them, which avoids duplicates.
     */
    void add(Server server, List<byte[]> keys) {
        List<byte[]> remaining = keys.stream()
                .filter(key -> {
                    List<Server> servers = inSyncServers.apply(key);
                    return servers.size() > 1 && servers.contains(server) && !suspects.containsKey(new Value.Text(key));
                })
                .toList();
        Set<Value.Text> toCompare = new LinkedHashSet<>();
        // Asking about one rank at a time takes one request per server, rather than one per combination of servers.
        for (int rank = 0; !remaining.isEmpty(); rank++) {
            Map<Server, List<byte[]>> byServer = new HashMap<>();
            for (byte[] key : remaining) {
                byServer.computeIfAbsent(inSyncServers.apply(key).get(rank), unused -> new ArrayList<>())
                        .add(key);
            }
            Objects.requireNonNullElse(byServer.remove(server), List.<byte[]>of())
                    .forEach(key -> toCompare.add(new Value.Text(key)));
            byServer.forEach((earlier, group) -> earlier.runIfAvailable(() -> removeExisting(earlier, group)));
            remaining = byServer.entrySet().stream()
                    .filter(group -> group.getKey().problem == null)
                    .flatMap(group -> group.getValue().stream())
                    .toList();
        }
        compared += toCompare.size();
        findMismatchesByElements(
                findMismatches(toCompare, ValueDigest::readByDump).keySet(), this::addSuspect);
    }

    private static void removeExisting(Server server, List<byte[]> keys) {
        Iterator<Value> found = server.client.callForEachKey("EXISTS", keys).iterator();
        keys.removeIf(key -> server.client.requireInteger(found.next()) > 0);
    }

    private void addSuspect(Value.Text key, List<Copy> copies) {
        remainingBytes -= key.bytes().length + KEY_OVERHEAD_BYTES;
        if (remainingBytes >= 0) {
            suspects.put(key, copies);
        } else {
            unconfirmed++;
        }
    }

    /** Rechecks the mismatches. Call this after the scan. */
    void recheckMismatches() {
        for (int recheck = 0; recheck < RECHECKS && !suspects.isEmpty(); recheck++) {
            clientFactory.delay(RECHECK_DELAY.toNanos()).join();
            Set<Value.Text> unchanged = new HashSet<>();
            findMismatchesByElements(suspects.keySet(), (key, copies) -> {
                if (copies.equals(suspects.get(key))) {
                    unchanged.add(key);
                }
            });
            suspects.keySet().retainAll(unchanged);
        }
    }

    private void findMismatchesByElements(Collection<Value.Text> keys, BiConsumer<Value.Text, List<Copy>> onMismatch) {
        List<Value.Text> all = List.copyOf(keys);
        for (int from = 0; from < all.size(); from += MAX_CONCURRENT_KEYS) {
            findMismatches(
                            all.subList(from, Math.min(all.size(), from + MAX_CONCURRENT_KEYS)),
                            ValueDigest::readByElements)
                    .forEach(onMismatch);
        }
    }

    /**
     * Reads the keys from all their in-sync servers concurrently, skipping failed servers, and returns the keys whose
     * copies differ.
     */
    private Map<Value.Text, List<Copy>> findMismatches(
            Collection<Value.Text> keys,
            BiFunction<AsyncNodeClient, List<byte[]>, CompletableFuture<List<ValueDigest>>> reader) {
        Map<Server, List<byte[]>> byServer = new HashMap<>();
        for (Value.Text key : keys) {
            inSyncServers
                    .apply(key.bytes())
                    .forEach(server -> byServer.computeIfAbsent(server, unused -> new ArrayList<>())
                            .add(key.bytes()));
        }
        Map<Server, CompletableFuture<List<ValueDigest>>> reads = new HashMap<>();
        byServer.forEach((server, serverKeys) -> server.runIfAvailable(() -> reads.put(
                server, clientFactory.runOnEventLoop(() -> reader.apply(server.client.async(), serverKeys)))));
        Map<Server, Iterator<ValueDigest>> replies = new HashMap<>();
        reads.forEach((server, read) -> server.runIfAvailable(
                () -> replies.put(server, server.client.await("EVAL", read).iterator())));
        Map<Value.Text, List<Copy>> mismatches = new LinkedHashMap<>();
        for (Value.Text key : keys) {
            List<Copy> copies = inSyncServers.apply(key.bytes()).stream()
                    .filter(replies::containsKey)
                    .map(server -> new Copy(
                            server, Objects.requireNonNull(replies.get(server)).next()))
                    .toList();
            boolean expires = copies.stream().anyMatch(copy -> copy.content().expires());
            List<ValueDigest> kept = copies.stream()
                    .filter(copy -> !copy.mayBeEvicted(expires))
                    .map(Copy::content)
                    .toList();
            if (!ValueDigest.allEqual(kept)) {
                mismatches.put(key, copies);
            } else if (!kept.isEmpty() && kept.size() < copies.size()) {
                evicted++;
            }
        }
        return mismatches;
    }

    List<byte[]> differingKeys() {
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
                evicted,
                suspects.entrySet().stream()
                        .limit(MAX_EXAMPLES)
                        .map(item -> describe(item.getKey().bytes(), item.getValue()))
                        .toList());
    }

    private static String describe(byte[] key, List<Copy> copies) {
        ValueDigest original = copies.get(0).content();
        Copy other = copies.stream()
                .filter(item -> !item.content().equals(original))
                .findFirst()
                .orElseThrow();
        ValueDigest copy = other.content();
        String difference;
        if (copy.isAbsent() || original.isAbsent()) {
            difference = copy.isAbsent() ? "is missing" : "exists only";
        } else if (copy.type().equals(original.type()) && copy.digest() == original.digest()) {
            difference = copy.expires() ? "has an expiry only" : "has no expiry";
        } else {
            difference = "has a different value";
        }
        return Formatting.truncate(Formatting.key(key, 0, key.length), 80) + " " + difference + " at replica "
                + other.server().client.node().quotedId() + " (primary "
                + copies.get(0).server().client.node().quotedId() + ")";
    }
}
