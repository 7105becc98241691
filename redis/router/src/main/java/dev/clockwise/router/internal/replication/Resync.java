package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.batch.BatchScheduler;
import dev.clockwise.router.internal.batch.CopyWindow;
import dev.clockwise.router.internal.batch.ParallelScan;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys that rejoining nodes, or the new replicas of a move, may lack (rule K12 in
 * specs/design/replication.md). If the primaries have complete hints (the names of the keys that a node has missed),
 * only those keys are copied. Otherwise, all keys are scanned.
 *
 * <p>A resync runs concurrently with client writes; per-key sequence numbers on the targets keep an older copy from
 * overwriting a newer one. Any process may run or repeat a resync. An instance is single-use, and confined to its
 * clients' event loop.
 */
public final class Resync {

    /** Number of pages and batches between progress reports. The reports keep other routers from taking over the resync. */
    private static final int STEPS_PER_REPORT = 16;

    /** Scanning a key costs less than half as much as reading it. */
    private static final int BATCHES_PER_PAGE = 2;

    /** The number of key names that all scans together may collect before they copy partial batches. */
    private static final int MAX_SELECTED_KEYS = 100_000;

    private static final byte[] HINTS = RespConversions.toArgument(ReservedKeys.REPLICATION + ":hints");

    /** Throttles a resync. */
    public interface Pacer {

        /** No rate limit. */
        Pacer UNTHROTTLED = (keys, bytes) -> CompletableFuture.completedFuture(null);

        /** The approximate server time per key, on the source or the target. */
        int MICROS_PER_KEY = 2;

        /** Returns the number of keys that are copied together. */
        default int batchSize() {
            return 100;
        }

        /** Returns a future that completes when the next batch may start. */
        CompletableFuture<?> afterBatch(int keys, long bytes);
    }

    /** How to handle a key whose last in-sync servers are down or have lost their data. */
    public enum OnLoss {
        /** Leaves the key unavailable. */
        KEEP,
        /** Copies the key from the node with the most recent data. */
        USE_BEST_COPY,
        /** Deletes the key, so that no stale value is served. */
        DELETE
    }

    private final Membership membership;
    private final OnLoss onLoss;
    private final ServerConditions conditions = new ServerConditions();
    private final Function<Holder, NodeClient> connector;
    private final Pacer pacer;
    private final Map<String, NodeClient> clients = new HashMap<>();
    private final ReplicaSet replicaSet = new ReplicaSet();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong scanned = new AtomicLong();
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private long steps;
    private long deleted;
    private boolean hinted;

    /** Creates a resync. {@code connector} is called once per server, and its clients must not reconnect. */
    public Resync(Membership membership, Function<Holder, NodeClient> connector, Pacer pacer, OnLoss onLoss) {
        this.onLoss = onLoss;
        this.membership = membership;
        this.connector = connector;
        this.pacer = pacer;
    }

    /** Returns the number of keys copied so far, including those that a scan repeated. Thread-safe. */
    public long copiedKeys() {
        return keys.get();
    }

    /** Returns the number of bytes copied so far. Thread-safe. */
    public long copiedBytes() {
        return bytes.get();
    }

    /** Returns the number of keys scanned so far. Thread-safe. */
    public long scannedKeys() {
        return scanned.get();
    }

    /** Returns the number of stale copies of lost keys that were deleted. */
    long deletedCopies() {
        return deleted;
    }

    /** Returns whether hinted handoff was used instead of a full scan. */
    boolean wasHinted() {
        return hinted;
    }

    private NodeClient clientFor(Holder holder) {
        return clients.computeIfAbsent(holder.server(), server -> connector.apply(holder));
    }

    /** Runs the resync on its clients' event loop. The future fails on the first error. */
    public CompletableFuture<Void> run(ScheduledExecutorService loop, LongSupplier nanoClock) {
        List<Holder> live =
                membership.holders().stream().filter(Holder::receivesWrites).toList();
        List<Holder> targets = live.stream()
                .filter(holder ->
                        !holder.isInSync() || membership.revision().next().isPresent() || membership.mayLackCopies())
                .toList();
        List<CompletableFuture<ReplicationScript.Report>> reports =
                live.stream().map(holder -> failFast(recordVersion(holder))).toList();
        CompletableFuture<?> unused = failFast(Futures.allOf(reports)
                .thenCompose(recorded -> {
                    hinted = membership.hintsSinceVersion() != 0
                            && reports.stream()
                                    .allMatch(pendingReport ->
                                            pendingReport.join().hintsComplete());
                    // Scan the targets' existing keys first; a later scan would also find the newly copied keys.
                    return hinted
                            ? scanAll(live, false, loop, nanoClock)
                            : scanAll(targets, true, loop, nanoClock)
                                    .thenCompose(done -> scanAll(live, false, loop, nanoClock));
                })
                .thenCompose(done -> requireCompleteScans(live))
                .thenAccept(result::complete));
        return result;
    }

    private CompletableFuture<ReplicationScript.Report> recordVersion(Holder holder) {
        CompletableFuture<ReplicationScript.Report> pendingReport =
                Incarnation.verify(clientFor(holder), membership, holder);
        return holder.member().isJoining()
                ? pendingReport.thenCompose(
                        report -> disconnectOldMovers(clientFor(holder)).thenApply(done -> report))
                : pendingReport;
    }

    /**
     * Kills the connections of older movers on a joining node (rule M2 in specs/design/resharding.md). Moves skip
     * out-of-sync nodes, so an earlier mover's cleanup may still be in flight and could delete keys that the node now
     * holds again.
     */
    private CompletableFuture<Void> disconnectOldMovers(NodeClient server) {
        return server.clients()
                .thenCompose(clients -> Futures.allOf(clients.stream()
                        .filter(client ->
                                client.name().isMover() && client.name().hasVersion())
                        .filter(client -> client.name().version() < membership.version())
                        .map(client -> server.execute("CLIENT", "KILL", "ID", client.id()))
                        .toList()));
    }

    /** Fails if a server was flushed or has evicted its hints. Either ends its scan early, without an error. */
    private CompletableFuture<Void> requireCompleteScans(List<Holder> live) {
        return Futures.allOf(live.stream()
                .map(holder -> Incarnation.verify(clientFor(holder), membership, holder)
                        .thenAccept(report -> {
                            if (hinted && !report.hintsComplete()) {
                                throw new ReplicationException(
                                        ReplicationException.Kind.RETRY, holder + " has lost its hints");
                            }
                        }))
                .toList());
    }

    private <T> CompletableFuture<T> failFast(CompletableFuture<T> step) {
        return step.whenComplete((done, error) -> {
            if (error != null) {
                result.completeExceptionally(ReplicationException.unwrap(error));
            }
        });
    }

    private CompletableFuture<Void> scanAll(
            List<Holder> holders, boolean asTarget, ScheduledExecutorService loop, LongSupplier nanoClock) {
        return Futures.allOf(holders.stream()
                .map(holder -> new Scan(
                        holder,
                        asTarget,
                        new BatchScheduler(loop, nanoClock, pacer.batchSize() * Pacer.MICROS_PER_KEY),
                        new CopyWindow(nanoClock, holders.size(), 1)))
                .map(scan -> failFast(scan.scheduler.run(scan::startNext)))
                .toList());
    }

    /** Scans one server. Selected keys are collected into full batches, because each script call has a high fixed cost. */
    private final class Scan {
        private final Holder holder;
        private final boolean asTarget;
        private final BatchScheduler scheduler;
        private final CopyWindow copyWindow;
        private final ParallelScan scan =
                new ParallelScan(hinted ? ScanCursor.ofElements("SSCAN", HINTS) : ScanCursor.ofKeys());

        /** The keys to copy, grouped by the other server, so that a batch does not fan out into many small calls. */
        private final Map<String, Set<Value>> selected = new LinkedHashMap<>();

        private int selectedCount;

        Scan(Holder holder, boolean asTarget, BatchScheduler scheduler, CopyWindow copyWindow) {
            this.holder = holder;
            this.asTarget = asTarget;
            this.scheduler = scheduler;
            this.copyWindow = copyWindow;
        }

        @Nullable
        CompletableFuture<?> startNext() {
            Set<Value> largest = selected.values().stream()
                    .max(Comparator.comparingInt(Set::size))
                    .orElse(Set.of());
            boolean needsKeys = !scan.isFinished()
                    && largest.size() < pacer.batchSize()
                    && selectedCount <= MAX_SELECTED_KEYS / membership.holders().size();
            boolean ready = needsKeys ? scan.canRequest() : !largest.isEmpty() && copyWindow.hasRoom();
            return ready && !result.isDone()
                    ? CompletableFuture.allOf(reportProgress(), needsKeys ? readPage() : copyBatch(largest))
                    : null;
        }

        /** Returns the client for reading from a source. Reads from the scanned server count against its window. */
        private NodeClient readerFor(Holder source) {
            NodeClient client = clientFor(source);
            return source.server().equals(holder.server())
                    ? arguments -> scheduler.track(client.send(arguments))
                    : client;
        }

        private CompletableFuture<Void> readPage() {
            return scan.next(readerFor(holder), BATCHES_PER_PAGE * pacer.batchSize())
                    .thenAccept(found -> {
                        scanned.addAndGet(found.size());
                        for (Value key : found) {
                            Holder peer = peerFor(holder, asTarget, RespConversions.bytesOf(key));
                            if (peer != null
                                    && selected.computeIfAbsent(peer.server(), unused -> new LinkedHashSet<>())
                                            .add(key)) {
                                selectedCount++;
                            }
                        }
                    });
        }

        private CompletableFuture<Void> copyBatch(Set<Value> group) {
            List<byte[]> batch = new ArrayList<>();
            for (Iterator<Value> next = group.iterator();
                    next.hasNext() && batch.size() < pacer.batchSize();
                    next.remove()) {
                batch.add(RespConversions.bytesOf(next.next()));
            }
            selectedCount -= batch.size();
            return copyWindow
                    .track(deleteLost(holder, batch).thenCompose(dropped -> copy(batch, true, this::readerFor)))
                    .thenAccept(copiedBytes -> scheduler.deferUntil(pacer.afterBatch(batch.size(), copiedBytes)));
        }
    }

    /**
     * Returns the source from which a server must receive a key (if {@code asTarget}), or the first target to which it must
     * supply it. Returns the server itself for a key without a source, and null if there is nothing to do.
     */
    private @Nullable Holder peerFor(Holder holder, boolean asTarget, byte[] key) {
        int index = replicaSet.load(membership, key).indexOf(holder);
        Holder source = source();
        boolean isSource = source != null && source.server().equals(holder.server());
        if (isSource == asTarget || ReservedKeys.contains(key)) {
            return null;
        }
        for (int i = 0; i < replicaSet.size(); i++) {
            if ((asTarget ? i == index : i != index) && replicaSet.needsResync(i)) {
                return asTarget && source != null ? source : replicaSet.holder(i);
            }
        }
        return null;
    }

    /** Returns the source for the key loaded in the replica set, or null if it has none. */
    private @Nullable Holder source() {
        Holder complete = replicaSet.completeCopy();
        if (complete != null && complete.receivesWrites()) {
            return complete;
        }
        return onLoss == OnLoss.USE_BEST_COPY || membership.isInLegacyRecovery() ? replicaSet.bestCopy() : null;
    }

    private CompletableFuture<?> deleteLost(Holder holder, List<byte[]> toCopy) {
        List<byte[]> lost = new ArrayList<>();
        for (int i = 0; onLoss != OnLoss.KEEP && membership.mayLackCopies() && i < toCopy.size(); i++) {
            replicaSet.load(membership, toCopy.get(i));
            if (source() == null) {
                lost.add(toCopy.get(i));
                deleted++;
            }
        }
        return lost.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : ReplicationScript.call(clientFor(holder), "drop", membership, holder, lost);
    }

    private CompletableFuture<Void> reportProgress() {
        return steps++ % STEPS_PER_REPORT != 0
                ? CompletableFuture.completedFuture(null)
                : Futures.allOf(membership.holders().stream()
                        .filter(holder -> holder.member().isJoining())
                        .map(holder -> ReplicationScript.reportResyncProgress(
                                clientFor(holder), membership, holder, copiedKeys()))
                        .toList());
    }

    /**
     * Copies distinct keys from their primaries to all replicas. Use this instead of {@link #run} to repair known keys.
     */
    public CompletableFuture<Long> repair(List<byte[]> keyNames) {
        return copy(keyNames, false, this::clientFor);
    }

    /** Copies keys and returns their total size. */
    private CompletableFuture<Long> copy(
            List<byte[]> keyNames, boolean resyncOnly, Function<Holder, NodeClient> readers) {
        Map<Holder, List<KeyCopy>> bySource = new LinkedHashMap<>();
        for (byte[] key : keyNames) {
            replicaSet.load(membership, key);
            Holder source = source();
            if (source != null) {
                bySource.computeIfAbsent(source, unused -> new ArrayList<>()).add(new KeyCopy(key));
            }
        }
        bySource.forEach(
                (source, items) -> new Transfer(membership, source, this::clientFor, replicaSet, resyncOnly, conditions)
                        .run(readers.apply(source), items));
        List<KeyCopy> all = bySource.values().stream().flatMap(List::stream).toList();
        return Futures.allOf(all.stream().map(item -> item.size).toList()).thenCompose(done -> {
            long size = all.stream()
                    .mapToLong(item -> Math.max(0, item.size.join()))
                    .sum();
            List<byte[]> toRetry = all.stream()
                    .filter(item -> item.size.join() < 0)
                    .map(item -> item.key)
                    .toList();
            keys.addAndGet(all.size() - (long) toRetry.size());
            bytes.addAndGet(size);
            return toRetry.isEmpty()
                    ? CompletableFuture.completedFuture(size)
                    : copy(toRetry, resyncOnly, readers).thenApply(retriedBytes -> size + retriedBytes);
        });
    }

    private static final class KeyCopy extends Transfer.Item {

        /** Completes with the number of bytes copied, or with a negative value if the key must be retried. */
        final CompletableFuture<Integer> size = new CompletableFuture<>();

        KeyCopy(byte[] key) {
            super(key);
        }

        @Override
        void onCopied(int inSyncReplicas, int copiedBytes) {
            size.complete(copiedBytes);
        }

        @Override
        void onFailed(Throwable cause) {
            if (ReplicationException.of(cause).kind() == ReplicationException.Kind.RETRY) {
                size.complete(-1);
            } else {
                size.completeExceptionally(cause);
            }
        }
    }
}
