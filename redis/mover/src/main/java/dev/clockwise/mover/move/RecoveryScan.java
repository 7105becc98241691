package dev.clockwise.mover.move;

import static dev.clockwise.wire.internal.reply.RespConversions.numberOf;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Counts the keys of each server, and those among them that a recovery would lose. Writes nothing. */
record RecoveryScan(MoveWaiter waiter, MoveConnections servers, Membership joining) {
    private static final int PAGE_KEYS = 1_000;

    /** The copies of a key do not expire at the same instant, so one with less time left is not counted as lost. */
    private static final long MIN_TTL_MILLIS = 2_000;

    /** Returns the counts by node id. The scans run one at a time, so that only one page of keys is in memory. */
    Map<String, RecoveryLoss.StoredKeys> count() {
        List<Holder> holders = List.copyOf(joining.holders());
        Map<Holder, Long> onlyCopies = new HashMap<>();
        holders.forEach(holder -> onlyCopies.put(holder, countOnlyCopies(holder)));
        Iterator<RecoveryLoss.StoredKeys> counts = waiter.awaitAll(
                        holders, holder -> readTotals(holder, Objects.requireNonNull(onlyCopies.get(holder))))
                .iterator();
        Map<String, RecoveryLoss.StoredKeys> byNode = new TreeMap<>();
        holders.forEach(holder -> byNode.put(holder.node().id(), counts.next()));
        return byNode;
    }

    private long countOnlyCopies(Holder holder) {
        AsyncNodeClient server = servers.connectionTo(holder.node());
        long onlyCopies = 0;
        for (ScanCursor scan = ScanCursor.ofKeys(); joining.mayLackCopies() && scan.hasNext(); ) {
            List<byte[]> keys =
                    scan.advance(waiter.await(server.execute((Object[]) scan.nextCommand(PAGE_KEYS)))).stream()
                            .map(RespConversions::bytesOf)
                            .toList();
            onlyCopies += Collections.frequency(waiter.awaitAll(keys, key -> wouldBeLost(holder, key)), true);
        }
        return onlyCopies;
    }

    private CompletableFuture<RecoveryLoss.StoredKeys> readTotals(Holder holder, long onlyCopies) {
        AsyncNodeClient server = servers.connectionTo(holder.node());
        return server.info("keyspace").thenCombine(server.execute("EXISTS", ReservedKeys.ALL), (keyspace, reserved) -> {
            Map<Integer, Long> byDatabase = keyspace.keysByDatabase();
            long all = byDatabase.values().stream().mapToLong(Long::longValue).sum();
            return new RecoveryLoss.StoredKeys(
                    Math.max(0, all - numberOf(reserved)), all - byDatabase.getOrDefault(0, 0L), onlyCopies);
        });
    }

    private CompletableFuture<Boolean> wouldBeLost(Holder holder, byte[] key) {
        ReplicaSet replicas = ReplicaSet.threadLocal().load(joining, key);
        Holder source = Objects.requireNonNull(replicas.bestCopy());
        if (ReservedKeys.contains(key) || replicas.completeCopy() != null || source.equals(holder)) {
            return CompletableFuture.completedFuture(false);
        }
        return ttlAt(source, key)
                .thenCompose(atSource -> atSource == -2
                        ? ttlAt(holder, key).thenApply(ttl -> ttl == -1 || ttl >= MIN_TTL_MILLIS)
                        : CompletableFuture.completedFuture(false));
    }

    /** Returns -2 for a missing key, and -1 for one without expiry. */
    private CompletableFuture<Long> ttlAt(Holder holder, byte[] key) {
        return servers.connectionTo(holder.node()).execute("PTTL", key).thenApply(RespConversions::numberOf);
    }
}
