package dev.clockwise.cli.move;

import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.value.BigKey;
import java.util.List;
import java.util.Locale;

/**
 * A progress listener that publishes the progress of a move for the routers' web page, and forwards it to another
 * listener. Confined to the mover's thread.
 */
final class PublishingProgress implements MoveListener {

    private final MoveListener delegate;
    private final MoveReporter reporter;
    private final long plannedKeys;
    private Step step = Step.BEGIN;
    private long copiedKeys;

    /** Reports the preflight's count, {@code plannedKeys}, as the total. The scan's own estimate keeps changing. */
    PublishingProgress(MoveListener delegate, MoveReporter reporter, long plannedKeys) {
        this.delegate = delegate;
        this.reporter = reporter;
        this.plannedKeys = plannedKeys;
    }

    private void publish(long done, long total) {
        reporter.publish(new MoveReport(step.name().toLowerCase(Locale.ROOT), done, total, List.of()));
    }

    private boolean isCleaningUp() {
        return step == Step.REMOVE || step == Step.CANCEL;
    }

    @Override
    public void onStep(Step newStep) {
        step = newStep;
        if (step == Step.BEGIN) {
            copiedKeys = 0;
        }
        if (isCleaningUp()) {
            publish(0, copiedKeys);
        } else {
            publish(copiedKeys, plannedKeys);
        }
        delegate.onStep(newStep);
    }

    @Override
    public void onCopyProgress(CopyProgress stats) {
        copiedKeys = stats.keys();
        if (!isCleaningUp()) {
            publish(copiedKeys, plannedKeys);
        }
        delegate.onCopyProgress(stats);
    }

    @Override
    public void onRemoved(long keys) {
        if (isCleaningUp()) {
            publish(keys, keys <= copiedKeys ? copiedKeys : 0);
        }
        delegate.onRemoved(keys);
    }

    @Override
    public void onBigKey(BigKey key) {
        delegate.onBigKey(key);
    }

    @Override
    public void onNotice(String line) {
        delegate.onNotice(line);
    }
}
