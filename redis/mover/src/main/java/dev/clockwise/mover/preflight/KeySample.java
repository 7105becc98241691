package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A look at the first keys of a server. To look at all would take about as long as the move. So the walk goes further only
 * if small keys do not explain the server's memory: then there are big ones.
 */
final class KeySample {

    private static final int USUAL = 1_000;
    private static final int SEARCH = 1_000_000;
    private static final long UNEXPLAINED_BYTES = 8 << 20;

    private final BlockingNodeClient client;
    private final MovingKeys moving;
    private final String server;
    private final long total;

    /** The servers that take part. The first of them among a key's holders counts the key. */
    private final Set<String> sources;

    /** The keys seen that are copied, by the server that takes them. */
    private final Map<String, Long> leaving = new HashMap<>();

    private final List<BigKey> big = new ArrayList<>();
    private long inTheWay;
    private double smallBytes;

    /** Nothing is asked yet. The server has {@code total} keys. */
    KeySample(BlockingNodeClient client, MovingKeys moving, Sides sides, long total) {
        this.sources = sides.sources().stream().map(MovingKeys::server).collect(Collectors.toSet());
        this.client = client;
        this.moving = moving;
        this.server = MovingKeys.server(client.node());
        this.total = total;
    }

    /** Walks. The server's keys take {@code bytes} of memory. */
    void take(long bytes, boolean allKeys) {
        List<byte[]> first = client.nextKeys();
        smallBytes = client.await("MEMORY", sizes(first)).stream()
                .mapToLong(size -> size instanceof Value.Number number ? number.number() : 0)
                .filter(size -> size <= BigKey.BYTES)
                .average()
                .orElse(0);
        count(first);
        boolean unexplained = bytes - smallBytes * total > Math.max(UNEXPLAINED_BYTES, bytes / 10);
        while (client.hasKeys(allKeys ? Long.MAX_VALUE : unexplained ? SEARCH : USUAL)) {
            count(client.nextKeys());
        }
    }

    private CompletableFuture<List<Value>> sizes(List<byte[]> keys) {
        List<CompletableFuture<Value>> sizes = keys.stream()
                .map(key -> client.line().ask("MEMORY", "USAGE", key))
                .toList();
        return CompletableFuture.allOf(sizes.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> sizes.stream().map(CompletableFuture::join).toList());
    }

    private void count(List<byte[]> keys) {
        List<byte[]> copied = new ArrayList<>();
        for (byte[] key : keys) {
            List<String> targets = targets(key);
            if (isSource(key)) {
                targets.forEach(target -> leaving.merge(target, 1L, Long::sum));
                if (!targets.isEmpty() || moving.copiesAfter() > 1) {
                    copied.add(key);
                }
            } else if (targets.contains(server)) {
                inTheWay++;
            }
        }
        big.addAll(client.await("EVAL", BigKey.among(client.line(), copied)));
    }

    private boolean isSource(byte[] key) {
        return moving.fromServers(key).stream()
                .filter(sources::contains)
                .limit(1)
                .anyMatch(server::equals);
    }

    /** The servers that gain a key. */
    private List<String> targets(byte[] key) {
        List<String> holders = moving.fromServers(key);
        return moving.toServers(key).stream()
                .filter(each -> !holders.contains(each))
                .toList();
    }

    /** Whether all keys were seen. Else the figures are estimates. */
    boolean isWhole() {
        return client.sawAll();
    }

    /** The big keys seen that the move copies. */
    List<BigKey> bigToCopy() {
        return big.stream().filter(key -> !targets(key.key()).isEmpty()).toList();
    }

    /** The big keys seen that the move copies, or that have replicas after it. */
    List<BigKey> big() {
        return big;
    }

    /** So many keys lie here already, although the server is yet to gain them. */
    long inTheWay() {
        return scaled(inTheWay);
    }

    long bytesInTheWay() {
        return Math.round(inTheWay() * smallBytes);
    }

    long keysTo(Node target) {
        return scaled(leaving.getOrDefault(MovingKeys.server(target), 0L));
    }

    long bytesTo(Node target) {
        String there = MovingKeys.server(target);
        return Math.round(keysTo(target) * smallBytes)
                + big.stream()
                        .filter(key -> targets(key.key()).contains(there))
                        .mapToLong(BigKey::bytes)
                        .sum();
    }

    private long scaled(long seen) {
        return isWhole() || seen == 0 ? seen : Math.round((double) seen * total / client.seen());
    }
}
