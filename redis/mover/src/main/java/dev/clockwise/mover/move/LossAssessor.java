package dev.clockwise.mover.move;

import static dev.clockwise.wire.internal.reply.RespConversions.numberOf;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.history.OwnerLoss;
import dev.clockwise.mover.key.KeyLocator;
import dev.clockwise.mover.key.KeyScanner;
import dev.clockwise.mover.move.LossReport.KeyCounts;
import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.batch.BatchScheduler;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Builds a {@link LossReport}: scans the remaining originals, and looks them up on their new owners. Changes nothing. */
final class LossAssessor {
    private final MoveJob job;
    private final MoveRecord move;
    private final MovingKeys leaving;
    private final MoveConnections servers;

    /** The running counts of one owner in one database. Updated in the event loop. */
    private static final class Tally {
        final OwnerLoss loss;
        final AsyncNodeClient owner;
        long originals;
        long missing;

        Tally(OwnerLoss loss, AsyncNodeClient owner) {
            this.loss = loss;
            this.owner = owner;
        }
    }

    LossAssessor(MoveJob job, MoveRecord move, MoveConnections servers) {
        this.job = job;
        this.move = move;
        this.leaving = move.leftovers();
        this.servers = servers;
    }

    /** Returns a report without counts. */
    static LossReport uncounted(List<OwnerLoss> losses) {
        return new LossReport(losses, List.of(), false, OptionalLong.empty());
    }

    /** Counts the originals on the given sources. The report has no counts if a server or the store fails. */
    LossReport assess(List<OwnerLoss> losses, List<AsyncNodeClient> sources) {
        job.waiter().setPeriodicTask(servers::keepAlive);
        try {
            List<KeyCounts> counts = new ArrayList<>();
            for (int database : servers.databasesInUse(sources, move.after().databases())) {
                counts.addAll(count(losses, sources, database));
            }
            boolean isTotal = losses.size() == servers.targets().size()
                    && losses.stream()
                            .allMatch(
                                    loss -> loss.markedDatabases().isEmpty() && loss.cause() != OwnerLoss.Cause.UNKNOWN)
                    && 2 * counts.stream().mapToLong(KeyCounts::missing).sum()
                            > counts.stream().mapToLong(KeyCounts::originals).sum();
            return new LossReport(losses, counts, true, isTotal ? findVersionBeforeMove() : OptionalLong.empty());
        } catch (MoveException e) {
            job.stats().reportNotice("the remaining originals could not be counted: " + e.getMessage());
            return uncounted(losses);
        }
    }

    /** A replicated topology cannot be restored by a rollback. */
    private OptionalLong findVersionBeforeMove() {
        return job.publisher().moveHistory().moveAt(move.last().version()).stream()
                .filter(found -> !leaving.isReplicated())
                .mapToLong(found -> found.firstVersion() - 1)
                .findFirst();
    }

    private List<KeyCounts> count(List<OwnerLoss> losses, List<AsyncNodeClient> sources, int database) {
        NodeClientFactory clientFactory = servers.clientFactory();
        Map<String, Tally> byServer = new LinkedHashMap<>();
        for (OwnerLoss loss : losses) {
            byServer.put(
                    MovingKeys.server(loss.owner()), new Tally(loss, clientFactory.newClient(loss.owner(), database)));
        }
        job.waiter()
                .awaitAll(
                        sources,
                        source -> clientFactory.runOnEventLoop(
                                () -> scan(clientFactory.newClient(source.node(), database), byServer)));
        List<KeyCounts> counts = new ArrayList<>();
        for (Tally tally : byServer.values()) {
            long ownerKeys = numberOf(job.waiter().await(tally.owner.execute("DBSIZE")))
                    - numberOf(job.waiter().await(tally.owner.execute("EXISTS", ReservedKeys.ALL)));
            tally.owner.close();
            if (tally.originals > 0) {
                boolean isLost = tally.loss.cause() != OwnerLoss.Cause.UNKNOWN
                        && !tally.loss.markedDatabases().contains(database);
                counts.add(new KeyCounts(
                        tally.owner.node(), database, tally.originals, tally.missing, Math.max(0, ownerKeys), isLost));
            }
        }
        return counts;
    }

    private CompletableFuture<Void> scan(AsyncNodeClient source, Map<String, Tally> byServer) {
        Throttle throttle = job.options().throttle();
        BatchScheduler scheduler = BatchSizer.newScheduler(servers.clientFactory(), throttle);
        KeyScanner scanner = new KeyScanner(new CopyConnection(source, new AbortSignal()), scheduler, throttle);
        KeyLocator locator = new KeyLocator(leaving);
        String server = MovingKeys.server(source.node());
        BatchScheduler.Batches pages = () -> {
            List<CompletableFuture<?>> lookups = new ArrayList<>();
            CompletableFuture<Void> page = scanner.startPage(keys -> {
                PackedStrings originals = locator.leaving(server, keys);
                locator.forEachTarget(originals, (owner, indexes) -> {
                    Tally tally = byServer.get(owner);
                    if (tally != null) {
                        lookups.add(lookUp(originals, indexes, tally));
                    }
                });
            });
            return page == null
                    ? null
                    : page.thenCompose(read -> CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new)));
        };
        return scheduler
                .run(() -> scanner.hasMore() ? pages.startNext() : null)
                .whenComplete((scanned, error) -> source.close());
    }

    private static CompletableFuture<?> lookUp(PackedStrings originals, int[] indexes, Tally tally) {
        List<byte[]> keys = Arrays.stream(indexes).mapToObj(originals::copyOf).toList();
        return tally.owner.execute("EXISTS", keys).thenAccept(found -> {
            tally.originals += keys.size();
            tally.missing += keys.size() - numberOf(found);
        });
    }
}
