package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.line.Line;
import dev.clockwise.mover.line.Sides;
import dev.clockwise.mover.line.Stop;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * M9: removes the keys that a move has left at servers that do not own them. After a switch these are the originals, and
 * after a cancel the copies.
 *
 * <p>At the end the fence of each such server is raised above the versions of the move. So a later mover sees where the work
 * is unfinished, and leaves a server alone that has left and has another use now.
 */
final class Leftovers {
    private static final int MOST_TRIES = 3;

    private final Job job;
    private final Document document;

    Leftovers(Job job) {
        this.job = job;
        this.document = job.document();
    }

    /**
     * Removes what a move has left that ended just now.
     *
     * @param former the topology by which the leftovers lie
     * @param present the one that serves
     */
    void remove(Topology former, Topology present, KnownKeys known) {
        remove(former, present, known, fence -> true);
    }

    /** Finishes the removal after the last move, if the topology has not changed since. */
    void finishEarlier(Revision plain) {
        Topology present = plain.topology();
        Optional<Revision> earlier = Optional.of(plain);
        while (earlier.filter(each -> serves(each, present)).isPresent()) {
            earlier = document.entry(earlier.orElseThrow().version() - 1).map(HistoryEntry::revision);
        }
        earlier.ifPresent(last -> {
            long first = firstVersionOfMove(last);
            LongPredicate unfinished = fence -> fence >= first && fence <= last.version();
            if (plain.completes(last)) {
                remove(last.topology(), present, KnownKeys.NONE, unfinished);
            } else if (LastMove.same(last.topology(), present)) {
                remove(last.next().orElseThrow(), present, KnownKeys.NONE, unfinished);
            }
        });
    }

    /** A fence below it was not raised by this move. It may be the fence of another fleet. */
    private long firstVersionOfMove(Revision last) {
        long first = last.version();
        while (document.entry(first - 1)
                .flatMap(entry -> entry.revision().next())
                .isPresent()) {
            first--;
        }
        return first;
    }

    static boolean serves(Revision revision, Topology topology) {
        return revision.state() == Revision.State.PLAIN && LastMove.same(revision.topology(), topology);
    }

    private void remove(Topology former, Topology present, KnownKeys known, LongPredicate byFence) {
        Removal.requireNoCopies(present);
        MovingKeys leaving = MovingKeys.of(former, present);
        Sides sides = Sides.of(leaving);
        for (int tries = 1; ; tries++) {
            Revision plain = document.read();
            if (!serves(plain, present)) {
                throw new Stop(document.changed(plain));
            }
            try (Servers servers = new Servers(job, plain, sides)) {
                sweep(servers, leaving, plain, known, byFence);
                return;
            } catch (Stop e) {
                if (!e.isDoubt() || tries == MOST_TRIES) {
                    throw e;
                }
            }
        }
    }

    private void sweep(Servers servers, MovingKeys leaving, Revision plain, KnownKeys known, LongPredicate byFence) {
        Waits waits = job.waits();
        List<Line> holders = servers.givers().stream()
                .filter(line -> byFence.test(waits.await(line.fence())))
                .toList();
        if (holders.isEmpty()) {
            return;
        }
        servers.requireApart();
        job.tally().step(Step.REMOVE);
        AtomicLong deleted = new AtomicLong();
        waits.meanwhile(() -> {
            job.tally().removed(deleted.getAndSet(0));
            document.requireStill(plain);
            servers.keepAlive();
        });
        try {
            servers.sweep(holders, leaving, known, plain, deleted::addAndGet);
        } finally {
            job.tally().removed(deleted.getAndSet(0));
        }
        waits.each(holders, line -> line.raiseFence(plain.version()));
    }
}
