package dev.clockwise.router.replication;

import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * K12: copies the keys that joining nodes or the new holders of a move may lack. It runs beside the clients' writes, and the
 * guards at the targets order the two. Any process may run it, and run it again. For one use, in the event loop of its links.
 */
public final class Refill {

    /** Other routers see from these reports that the refill is alive. */
    private static final int PAGES_PER_REPORT = 16;

    private static final byte[] HINTS = Words.word(ReservedKeys.REPLICATION + ":hints");

    /** How fast a refill goes. */
    public interface Pace {

        /** No pauses. Each source has one page in flight. */
        Pace FULL = (keys, bytes) -> CompletableFuture.completedFuture(null);

        /** About how many keys one page has. */
        default int page() {
            return 100;
        }

        /** The next page waits for this. */
        CompletableFuture<?> after(int keys, long bytes);
    }

    /** What a refill does with a key whose last holders are down or have lost their data. */
    public enum OnLoss {
        /** Leaves the key as it is, and unavailable. */
        KEEP,
        /** Copies it from the node with data that was in sync last. */
        USE_BEST_COPY,
        /** Deletes it, so that no old value is served. */
        DELETE
    }

    private final Membership under;
    private final OnLoss onLoss;
    private final ServerConditions conditions = new ServerConditions();
    private final Function<Holder, NodeClient> connector;
    private final Pace pace;
    private final Map<String, NodeClient> links = new HashMap<>();
    private final ReplicaSet set = new ReplicaSet();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong scanned = new AtomicLong();
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private long pages;
    private long deleted;
    private boolean hinted;

    /** {@code connector} is asked once for each server. Its links must not reconnect. */
    public Refill(Membership under, Function<Holder, NodeClient> connector, Pace pace, OnLoss onLoss) {
        this.onLoss = onLoss;
        this.under = under;
        this.connector = connector;
        this.pace = pace;
    }

    /** So many keys were copied so far. Thread-safe. */
    public long keys() {
        return keys.get();
    }

    /** Their size. Thread-safe. */
    public long bytes() {
        return bytes.get();
    }

    /** So many keys were looked at. Thread-safe. */
    public long scanned() {
        return scanned.get();
    }

    /** Returns how many old copies of lost keys were deleted. */
    long deleted() {
        return deleted;
    }

    /** Whether the hints were enough. */
    boolean wasHinted() {
        return hinted;
    }

    private NodeClient link(Holder holder) {
        return links.computeIfAbsent(holder.server(), server -> connector.apply(holder));
    }

    /** Runs it. The first failure ends the result. */
    public CompletableFuture<Void> run() {
        List<Holder> live = under.holders().stream().filter(Holder::takesWrites).toList();
        List<Holder> refilled = live.stream()
                .filter(holder -> !holder.isInSync() || under.revision().next().isPresent() || under.mayLackCopies())
                .toList();
        List<CompletableFuture<NodeScript.Report>> entries =
                live.stream().map(holder -> watched(enter(holder))).toList();
        CompletableFuture<?> unused = watched(Stages.all(entries)
                .thenCompose(entered -> {
                    hinted = under.hintsSince() != 0
                            && entries.stream().allMatch(entry -> entry.join().hintsComplete());
                    // A target's old keys come first, or the scan would find the new copies there.
                    return hinted
                            ? scanAll(live, false)
                            : scanAll(refilled, true).thenCompose(done -> scanAll(live, false));
                })
                .thenCompose(done -> hinted ? requireHints(live) : CompletableFuture.completedFuture(null))
                .thenAccept(result::complete));
        return result;
    }

    private CompletableFuture<NodeScript.Report> enter(Holder holder) {
        CompletableFuture<NodeScript.Report> entry = Incarnation.verify(link(holder), under, holder);
        return holder.member().isJoining()
                ? entry.thenCompose(report -> disconnectOldMovers(link(holder)).thenApply(done -> report))
                : entry;
    }

    /**
     * M2 for a joining node. A move leaves out a node that is out of sync, so an earlier mover's removal of leftovers may still be
     * on its way there. It would delete keys that the node holds again.
     */
    private CompletableFuture<Void> disconnectOldMovers(NodeClient link) {
        return link.clients()
                .thenCompose(clients -> Stages.all(clients.stream()
                        .filter(client ->
                                client.name().isMover() && client.name().hasVersion())
                        .filter(client -> client.name().version() < under.version())
                        .map(client -> link.ask("CLIENT", "KILL", "ID", client.id()))
                        .toList()));
    }

    /** A server may have evicted its hints during the scan. */
    private CompletableFuture<Void> requireHints(List<Holder> live) {
        return Stages.all(live.stream()
                .map(holder -> NodeScript.enter(link(holder), under, holder).thenAccept(report -> {
                    if (!report.hintsComplete()) {
                        throw new StepException(StepException.Kind.AGAIN, holder + " has lost its hints");
                    }
                }))
                .toList());
    }

    private <T> CompletableFuture<T> watched(CompletableFuture<T> step) {
        return step.whenComplete((done, problem) -> {
            if (problem != null) {
                result.completeExceptionally(StepException.cause(problem));
            }
        });
    }

    private CompletableFuture<Void> scanAll(List<Holder> holders, boolean asTarget) {
        List<CompletableFuture<Void>> scans = new ArrayList<>();
        for (Holder holder : holders) {
            CompletableFuture<Void> scan = new CompletableFuture<>();
            scans.add(scan);
            page(holder, asTarget, hinted ? ScanCursor.ofElements("SSCAN", HINTS) : ScanCursor.ofKeys(), scan);
        }
        return Stages.all(scans);
    }

    private void page(Holder at, boolean asTarget, ScanCursor cursor, CompletableFuture<Void> scan) {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<Value> reply = link(at).ask(cursor.nextCommand(pace.page()));
        CompletableFuture<?> unused = watched(reply.thenCompose(page -> {
            List<byte[]> due = due(at, asTarget, cursor.advance(page));
            return report().thenCompose(reported -> dropLost(at, due))
                    .thenCompose(dropped -> copy(due, true))
                    .thenCompose(copiedBytes -> pace.after(due.size(), copiedBytes))
                    .thenRun(() -> {
                        if (cursor.hasNext()) {
                            page(at, asTarget, cursor, scan);
                        } else {
                            scan.complete(null);
                        }
                    });
        }));
    }

    /** The keys of a page for which this server is a target, or else the source for some target. */
    private List<byte[]> due(Holder at, boolean asTarget, List<Value> found) {
        scanned.addAndGet(found.size());
        List<byte[]> due = new ArrayList<>();
        for (Value each : new LinkedHashSet<>(found)) {
            byte[] key = ((Value.Text) each).bytes();
            int index = set.load(under, key).indexOf(at);
            Holder source = source();
            boolean isSource = source != null && source.server().equals(at.server());
            boolean wanted = asTarget
                    ? index >= 0 && !isSource && set.isRefilled(index)
                    : isSource && IntStream.range(0, set.size()).anyMatch(i -> i != index && set.isRefilled(i));
            if (wanted && !ReservedKeys.has(key)) {
                due.add(key);
            }
        }
        return due;
    }

    /** Returns where the key that is loaded is read; null if it has no source. */
    private @Nullable Holder source() {
        Holder complete = set.completeCopy();
        if (complete != null && complete.takesWrites()) {
            return complete;
        }
        return onLoss == OnLoss.USE_BEST_COPY || under.isInLegacyRecovery() ? set.bestCopy() : null;
    }

    private CompletableFuture<?> dropLost(Holder at, List<byte[]> due) {
        List<byte[]> lost = new ArrayList<>();
        for (int i = 0; onLoss != OnLoss.KEEP && under.mayLackCopies() && i < due.size(); i++) {
            set.load(under, due.get(i));
            if (source() == null) {
                lost.add(due.get(i));
                deleted++;
            }
        }
        return lost.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : NodeScript.call(link(at), "drop", under, at, lost);
    }

    private CompletableFuture<Void> report() {
        return pages++ % PAGES_PER_REPORT != 0
                ? CompletableFuture.completedFuture(null)
                : Stages.all(under.holders().stream()
                        .filter(holder -> holder.member().isJoining())
                        .map(holder -> NodeScript.reportRefill(link(holder), under, holder, keys()))
                        .toList());
    }

    /** Copies distinct keys from their primaries to all their replicas, so that these agree. Call it instead of {@link #run}. */
    public CompletableFuture<Long> repair(List<byte[]> some) {
        return copy(some, false);
    }

    /** The result is the size of the keys. */
    private CompletableFuture<Long> copy(List<byte[]> some, boolean refilledOnly) {
        Map<Holder, List<Key>> bySource = new LinkedHashMap<>();
        for (byte[] key : some) {
            set.load(under, key);
            Holder source = source();
            if (source != null) {
                bySource.computeIfAbsent(source, none -> new ArrayList<>()).add(new Key(key));
            }
        }
        bySource.forEach((source, items) ->
                new Transfer(under, source, this::link, set, refilledOnly, conditions).run(link(source), items));
        List<Key> all = bySource.values().stream().flatMap(List::stream).toList();
        return Stages.all(all.stream().map(each -> each.size).toList()).thenCompose(done -> {
            long size = all.stream()
                    .mapToLong(each -> Math.max(0, each.size.join()))
                    .sum();
            List<byte[]> again = all.stream()
                    .filter(each -> each.size.join() < 0)
                    .map(each -> each.key)
                    .toList();
            keys.addAndGet(all.size() - (long) again.size());
            bytes.addAndGet(size);
            return again.isEmpty()
                    ? CompletableFuture.completedFuture(size)
                    : copy(again, refilledOnly).thenApply(more -> size + more);
        });
    }

    private static final class Key extends Transfer.Item {

        /** Negative if the key must be taken again. */
        final CompletableFuture<Integer> size = new CompletableFuture<>();

        Key(byte[] key) {
            super(key);
        }

        @Override
        void copied(int inSyncReplicas, int copiedBytes) {
            size.complete(copiedBytes);
        }

        @Override
        void failed(Throwable cause) {
            if (StepException.of(cause).kind() == StepException.Kind.AGAIN) {
                size.complete(-1);
            } else {
                size.completeExceptionally(cause);
            }
        }
    }
}
