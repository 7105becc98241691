package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Brings the copy onto the disks of the targets, if a source may have the original on its disk. */
final class Durability {
    /** With {@code appendfsync everysec} a write is on the disk after so long. */
    private static final Duration SYNC = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(50);

    private enum Kind {
        NONE,
        SNAPSHOTS,
        LOG
    }

    private final Waits waits;
    private final Tally tally;
    private final MoveOptions options;

    Durability(Job job) {
        this.waits = job.waits();
        this.tally = job.tally();
        this.options = job.options();
    }

    void ensure(List<AsyncNodeClient> sources, List<AsyncNodeClient> targets) {
        if (!options.saves() || waits.each(sources, Durability::kind).stream().allMatch(Kind.NONE::equals)) {
            return;
        }
        tally.step(Step.PERSIST);
        long start = waits.nanoTime();
        // One at a time: each snapshot forks, and several targets may share a machine.
        for (AsyncNodeClient target : targets) {
            switch (waits.await(kind(target))) {
                case LOG -> waits.pause(SYNC.minus(waits.since(start)));
                case SNAPSHOTS -> snapshot(target);
                case NONE ->
                    tally.note(
                            "node " + target.node().quotedId()
                                    + " shows no persistence, but its keys come from a node that has it: set appendonly or save there");
            }
        }
    }

    /** A server that refuses to report may take snapshots. */
    private static CompletableFuture<Kind> kind(AsyncNodeClient line) {
        return line.info("persistence")
                .thenCompose(fields -> fields.text("aof_enabled").equals("1")
                        ? CompletableFuture.completedFuture(Kind.LOG)
                        : line.ask("CONFIG", "GET", "save")
                                .handle((reply, refused) ->
                                        refused != null || String.valueOf(reply).matches(".*[0-9].*")
                                                ? Kind.SNAPSHOTS
                                                : Kind.NONE));
    }

    /** A snapshot that runs already does not count: it may lack a part of the copy. */
    private void snapshot(AsyncNodeClient target) {
        while (waits.await(target.send(Words.command("BGSAVE"))) instanceof Value.Error error) {
            if (error.text().matches("(NOPERM|ERR unknown command).*")) {
                String refusal =
                        "node " + target.node().quotedId() + " refuses BGSAVE, so the copy may not be on its disk";
                if (!options.forced()) {
                    throw new MoveException(refusal + ": allow +bgsave, or add --no-save");
                }
                tally.note(refusal);
                return;
            }
            if (!error.text().matches(".*(in progress|child process).*")) {
                throw unsaved(target, error.text());
            }
            waits.pause(POLL);
        }
        while (field(target, "rdb_bgsave_in_progress").equals("1")) {
            waits.pause(POLL);
        }
        if (!field(target, "rdb_last_bgsave_status").equals("ok")) {
            throw unsaved(target, "BGSAVE failed");
        }
    }

    private String field(AsyncNodeClient line, String name) {
        return waits.await(line.field("persistence", name));
    }

    private static MoveException unsaved(AsyncNodeClient target, String why) {
        return new MoveException("node " + target.node().quotedId() + " could not save the copy (" + why
                + "): see its log, or add --no-save");
    }
}
