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
    private Step step = Step.BEGIN;
    private long copiedKeys;

    PublishingProgress(MoveListener delegate, MoveReporter reporter) {
        this.delegate = delegate;
        this.reporter = reporter;
    }

    private void publish(long done, long total) {
        reporter.publish(new MoveReport(step.name().toLowerCase(Locale.ROOT), done, total, List.of()));
    }

    @Override
    public void onStep(Step newStep) {
        step = newStep;
        publish(0, 0);
        delegate.onStep(newStep);
    }

    @Override
    public void onCopyProgress(CopyProgress stats) {
        copiedKeys = stats.keys();
        if (step == Step.COPY) {
            publish(copiedKeys, stats.expectedKeys() == 0 ? 0 : Math.max(copiedKeys, stats.expectedKeys()));
        }
        delegate.onCopyProgress(stats);
    }

    @Override
    public void onRemoved(long keys) {
        publish(keys, keys <= copiedKeys ? copiedKeys : 0);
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
