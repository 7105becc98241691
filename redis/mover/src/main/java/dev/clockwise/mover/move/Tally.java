package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.Comparison;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the figures of the {@link Outcome}, and notifies the {@link Progress}. Used on the thread of the move. */
final class Tally {
    private final Progress progress;
    private final Waits waits;
    private final long start;
    private final List<String> notes = new ArrayList<>();
    private final Longest hold = new Longest();
    private final Longest pause = new Longest();
    private long keys;
    private long bytes;
    private long removed;
    private long compared;
    private int attempts;
    private boolean touched;
    private boolean originalsKept;

    /** The longest of several spans of time. */
    private final class Longest {
        private Duration time = Duration.ZERO;
        private boolean running;
        private long begun;

        void set(boolean runs, long since) {
            if (!running) {
                begun = since;
            } else if (waits.since(begun).compareTo(time) > 0) {
                time = waits.since(begun);
            }
            running = runs;
        }
    }

    Tally(Progress progress, Waits waits) {
        this.progress = progress;
        this.waits = waits;
        this.start = waits.nanoTime();
    }

    /** Reports the next step. A mover that was stopped takes no step, except to cancel. */
    void step(Step step) {
        progress.step(step);
        if (step != Step.CANCEL) {
            waits.failIfStopped();
        }
        if (step == Step.BEGIN) {
            attempts++;
        }
        touched |= step == Step.CLEAN;
        originalsKept = false;
    }

    int attempts() {
        return attempts;
    }

    /** Whether this mover has begun to change a server. */
    boolean hasTouchedServers() {
        return touched;
    }

    /** The problem that follows may be a loss at a new owner. A further step shows that it was none. */
    void keepOriginals() {
        originalsKept = true;
    }

    boolean keepsOriginals() {
        return originalsKept;
    }

    void published(Revision revision, long sentAt) {
        boolean holding = revision.state() == Revision.State.HOLDING;
        hold.set(holding, sentAt);
        pause.set(!revision.held().isEmpty() || (holding && pause.running), sentAt);
    }

    void copied(Copied copied) {
        keys = copied.keys();
        bytes = copied.bytes();
        progress.copied(copied);
    }

    void compared(Comparison comparison) {
        compared = comparison.sampled();
    }

    void removed(long more) {
        removed += more;
        progress.removed(removed);
    }

    void note(String line) {
        if (!notes.contains(line)) {
            notes.add(line);
            progress.note(line);
        }
    }

    Outcome outcome(Outcome.End end, @Nullable String problem, Revision revision) {
        return new Outcome(
                end,
                problem,
                problem != null && originalsKept,
                revision,
                keys,
                bytes,
                removed,
                compared,
                hold.time,
                pause.time,
                waits.since(start),
                attempts,
                List.copyOf(notes));
    }
}
