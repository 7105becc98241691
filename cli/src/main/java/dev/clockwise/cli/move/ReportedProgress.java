package dev.clockwise.cli.move;

import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.mover.move.Progress;
import dev.clockwise.mover.move.Step;
import java.util.List;
import java.util.Locale;

/** Passes the progress of a move on, and shows it to the routers too. Used on the thread of the move. */
final class ReportedProgress implements Progress {

    private final Progress next;
    private final MoveReporter reporter;
    private Step step = Step.BEGIN;
    private long copied;

    ReportedProgress(Progress next, MoveReporter reporter) {
        this.next = next;
        this.reporter = reporter;
    }

    private void show(long done, long total) {
        reporter.show(new MoveReport(step.name().toLowerCase(Locale.ROOT), done, total, List.of()));
    }

    @Override
    public void step(Step begun) {
        step = begun;
        show(0, 0);
        next.step(begun);
    }

    @Override
    public void copied(Copied figures) {
        copied = figures.keys();
        if (step == Step.COPY) {
            show(copied, figures.expectedKeys() == 0 ? 0 : Math.max(copied, figures.expectedKeys()));
        }
        next.copied(figures);
    }

    @Override
    public void removed(long keys) {
        show(keys, keys <= copied ? copied : 0);
        next.removed(keys);
    }

    @Override
    public void found(BigKey key) {
        next.found(key);
    }

    @Override
    public void note(String line) {
        next.note(line);
    }
}
