package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.mover.copy.Copier;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One attempt to move keys: copy ahead, then switch once. The sources alone serve until the switch. At any doubt it throws
 * {@link MoveException}, and the {@link Mover} begins again.
 */
final class Move implements Cutover.Copy {

    /** The commands that have waited get the servers first. */
    private static final Duration AFTER_SWITCH = Duration.ofMillis(50);

    private final Document document;
    private final Waits waits;
    private final Tally tally;
    private final Job job;
    private final Revision begun;
    private final MovingKeys moving;
    private final Servers servers;
    private final FenceBarrier barrier;
    private final Copier copier;

    private final BigKeyPauses pauses;

    private boolean hasBigKeys;

    private Move(Job job, Revision begun, MovingKeys moving, Servers servers) {
        this.job = job;
        this.document = job.document();
        this.waits = job.waits();
        this.tally = job.tally();
        this.begun = begun;
        this.moving = moving;
        this.servers = servers;
        this.barrier = new FenceBarrier(job, servers);
        this.copier = new Copier(
                servers.nodes(),
                moving,
                servers.sides().sources(),
                servers.sides().targets(),
                job.options().throttle());
        this.pauses = new BigKeyPauses(job, copier, barrier, begun.version(), this::reportBigKeys);
    }

    /** M1: takes the document over, and then acts under its own version only. Returns after the switch. */
    static KnownKeys attempt(Job job, Revision found, MovingKeys moving) {
        Sides sides = Sides.of(moving);
        job.tally().step(Step.BEGIN);
        Revision begun = Cutover.begin(job, found.thenCopying(moving.after().topology()));
        try (Servers servers = new Servers(job, begun, sides)) {
            Move move = new Move(job, begun, moving, servers);
            try {
                move.run();
                return move.copier::keysAt;
            } finally {
                move.end();
            }
        }
    }

    private void run() {
        waits.meanwhile(this::lookAround);
        servers.requireApart(Set.of());
        barrier.requireRouters(begun.version());

        tally.step(Step.CLEAN);
        barrier.againstMovers(begun.version()); // M2
        cleanTargets(); // M3

        TargetReplicas replicas = new TargetReplicas(job, servers.targets());
        tally.step(Step.COPY);
        waits.meanwhile(this::reportAndLookAround);
        waits.await(copier.copy()); // M4
        tally.step(Step.COMPARE);
        tally.compared(waits.await(copier.compare()));
        new Durability(job).ensure(servers.sources(), servers.targets());
        replicas.await();
        rehearseHold();

        if (!new Cutover(job, servers, barrier, begun.version()).run(this)) {
            throw new MoveException("none of " + Cutover.MAX_HOLDS
                    + " holds was short enough: try again with fewer writes, or raise --patience");
        }
        secureCopy();
    }

    @Override
    public Duration catchUp() {
        waits.await(copier.catchUp());
        pauses.copyRestlessKeys();
        return copier.lastCopyTime();
    }

    @Override
    public boolean complete(Revision holding, Duration timeout) {
        tally.step(Step.LAST_COPY);
        CompletableFuture<Boolean> lastCopy = copier.finish(); // M7
        if (!waits.isDoneWithin(lastCopy, timeout) || !waits.await(lastCopy)) {
            release(holding);
            tally.note("a hold was given up, because the last changes would take too long: it is tried again");
            waits.await(lastCopy);
            return false;
        }
        return true;
    }

    /** The copy stays valid: tracking continues, and no plain document allows its removal. */
    @Override
    public void release(Revision holding) {
        pauses.release();
    }

    /** Deletes at the targets what they are to receive. These are the keys that would leave them on the way back. */
    private void cleanTargets() {
        AtomicLong deleted = new AtomicLong();
        servers.sweep(
                servers.targets(),
                MovingKeys.of(moving.after(), moving.before()),
                KnownKeys.NONE,
                begun,
                deleted::addAndGet);
        if (deleted.get() > 0 && tally.attempts() == 1) {
            tally.note(
                    Wording.plural(deleted.get(), "old value was", "old values were") + " deleted at the new owners");
        }
    }

    /** Runs the code of the hold once, while no client waits for it. */
    private void rehearseHold() {
        barrier.prepareHold(begun.version());
        waits.await(copier.catchUp());
        waits.await(copier.finish());
    }

    /** The originals stay if a target was lost in the switch. And its disk may have only a part of a big key. */
    private void secureCopy() {
        waits.meanwhile(servers::keepAlive);
        waits.pause(AFTER_SWITCH);
        try {
            waits.each(servers.targets(), line -> line.ask("PING"));
        } catch (MoveException e) {
            if (!waits.isStopped()) {
                tally.keepOriginals();
            }
            throw e;
        }
        reportBigKeys();
        if (hasBigKeys) {
            new Durability(job).ensure(servers.sources(), servers.targets());
        }
    }

    private void reportBigKeys() {
        copier.takeNewBigKeys(big -> {
            hasBigKeys = true;
            job.options().progress().found(big);
        });
    }

    private void reportAndLookAround() {
        tally.copied(copier.progress());
        reportBigKeys();
        lookAround();
    }

    private void lookAround() {
        document.requireStill(document.own());
        servers.keepAlive();
        pauses.renewIfDue();
    }

    private void end() {
        copier.close();
        Copied copied = copier.progress();
        tally.copied(copied);
        if (copied.evicted() > 0) {
            tally.note("the new owners evicted " + Wording.plural(copied.evicted(), "key")
                    + " during the copy: give them more memory");
        }
    }
}
