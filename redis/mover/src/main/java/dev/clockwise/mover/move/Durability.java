package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Ensures that the targets have persisted the copied keys, if any source uses persistence. */
final class Durability {
    /** The time within which {@code appendfsync everysec} persists a write. */
    private static final Duration AOF_SYNC_TIME = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private enum Persistence {
        NONE,
        RDB,
        AOF
    }

    private final MoveWaiter waiter;
    private final MoveStats stats;
    private final MoveOptions options;

    Durability(MoveJob job) {
        this.waiter = job.waiter();
        this.stats = job.stats();
        this.options = job.options();
    }

    void ensurePersisted(List<AsyncNodeClient> sources, List<AsyncNodeClient> targets) {
        if (!options.waitsForPersistence()
                || waiter.awaitAll(sources, Durability::persistenceOf).stream().allMatch(Persistence.NONE::equals)) {
            return;
        }
        stats.beginStep(Step.PERSIST);
        long start = waiter.nanoTime();
        // One at a time: each snapshot forks, and several targets may share a machine.
        for (AsyncNodeClient target : targets) {
            switch (waiter.await(persistenceOf(target))) {
                case AOF -> waiter.sleep(AOF_SYNC_TIME.minus(waiter.elapsedSince(start)));
                case RDB -> saveSnapshot(target);
                case NONE ->
                    stats.reportNotice("node " + target.node().quotedId()
                            + " shows no persistence, but its keys come from a node with persistence: set"
                            + " appendonly or save on the new node");
            }
        }
    }

    /** Returns a server's persistence mode, assuming RDB if CONFIG GET is forbidden. */
    private static CompletableFuture<Persistence> persistenceOf(AsyncNodeClient client) {
        return client.info("persistence")
                .thenCompose(fields -> fields.text("aof_enabled").equals("1")
                        ? CompletableFuture.completedFuture(Persistence.AOF)
                        : client.execute("CONFIG", "GET", "save")
                                .handle((reply, configError) -> configError != null
                                                || String.valueOf(reply).matches(".*[0-9].*")
                                        ? Persistence.RDB
                                        : Persistence.NONE));
    }

    /** Takes a new RDB snapshot, because a snapshot that is already running may lack some copied keys. */
    private void saveSnapshot(AsyncNodeClient target) {
        while (waiter.await(target.send(RespConversions.command("BGSAVE"))) instanceof Value.Error error) {
            if (error.text().matches("(NOPERM|ERR unknown command).*")) {
                String message =
                        "node " + target.node().quotedId() + " refuses BGSAVE, so the copy may not be on its disk";
                if (!options.forced()) {
                    throw new MoveException(message + ": allow +bgsave, or add --no-save");
                }
                stats.reportNotice(message);
                return;
            }
            if (!error.text().matches(".*(in progress|child process).*")) {
                throw saveFailed(target, error.text());
            }
            waiter.sleep(POLL_INTERVAL);
        }
        while (field(target, "rdb_bgsave_in_progress").equals("1")) {
            waiter.sleep(POLL_INTERVAL);
        }
        if (!field(target, "rdb_last_bgsave_status").equals("ok")) {
            throw saveFailed(target, "BGSAVE failed");
        }
    }

    private String field(AsyncNodeClient client, String name) {
        return waiter.await(client.infoField("persistence", name));
    }

    private static MoveException saveFailed(AsyncNodeClient target, String reason) {
        return new MoveException("node " + target.node().quotedId() + " could not save the copy (" + reason
                + "): see its log, or add --no-save");
    }
}
