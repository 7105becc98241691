package dev.clockwise.cli.move;

import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Shows the progress of a move on standard error: one line per step, followed by a status line. The status line is
 * redrawn on a terminal and printed every five seconds otherwise. Printing uses a separate thread, so a blocked
 * terminal cannot prolong the request pause at cutover.
 */
public final class MoveProgress implements MoveListener, AutoCloseable {

    private static final long PIPE_INTERVAL_NANOS = 5_000_000_000L;
    private static final String ERASE_LINE = "\r\u001b[K";
    private static final int BAR_WIDTH = 10;
    private static final int BIG_KEY_NOTE_LIMIT = 10;

    /** Initial period during which no time estimate is shown, because the first batches are unusually slow. */
    private static final long WARMUP_NANOS = 1_000_000_000L;

    private final Terminal terminal;
    private final boolean replicated;
    private final long plannedKeys;
    private final ExecutorService printer =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "clockwise-progress"));
    private final Set<String> reportedBigKeys = new HashSet<>();
    private int bigKeyNoteCount;
    private Duration longestReportedCopyTime = Duration.ZERO;
    private Step step = Step.BEGIN;
    private long copiedKeys;
    private long stepStartNanos;
    private long lastReportNanos;

    /** Creates a display that counts up to {@code plannedKeys}, and does not report {@code knownBigKeys} again. */
    MoveProgress(Terminal terminal, List<BigKey> knownBigKeys, long plannedKeys) {
        this(terminal, false, plannedKeys);
        knownBigKeys.forEach(bigKey -> reportedBigKeys.add(bigKey.label()));
    }

    private MoveProgress(Terminal terminal, boolean replicated, long plannedKeys) {
        this.terminal = terminal;
        this.replicated = replicated;
        this.plannedKeys = plannedKeys;
    }

    /** Creates a display for a replicated topology, where the total number of keys is not known in advance. */
    public static MoveProgress forReplicated(Terminal terminal) {
        return new MoveProgress(terminal, true, 0);
    }

    @Override
    public void onStep(Step next) {
        step = next;
        stepStartNanos = terminal.clock().getAsLong();
        lastReportNanos = stepStartNanos;
        switch (next) {
            case CLEAN -> printLine(replicated ? "preparing the servers and the routers" : "preparing the new owners");
            case COPY ->
                printLine(
                        replicated
                                ? "copying keys to the nodes that are missing them"
                                : "copying keys while the old owners keep serving");
            case COMPARE -> printLine("comparing the copy with the original");
            case PERSIST -> printLine("waiting until the copy is on disk");
            case PAUSE -> printLine("copying big keys while writes to them are paused");
            case HOLD -> printLine("switching the routers");
            case REMOVE -> printLine("deleting leftover keys");
            case CANCEL -> printLine("cancelling");
            case BEGIN, SEAL, LAST_COPY, SWITCH -> {}
        }
    }

    @Override
    public void onCopyProgress(CopyProgress copied) {
        boolean warmedUp = terminal.clock().getAsLong() - stepStartNanos >= WARMUP_NANOS;
        String suffix = ", " + Formatting.bytes(copied.bytes())
                + (warmedUp
                        ? ", " + Durations.describeRange(copied.minRemaining(), copied.maxRemaining()) + " left"
                        : "");
        copiedKeys = copied.keys();
        if (replicated) {
            updateStatus(Formatting.plural(copied.keys(), "key") + suffix);
        } else if (step == Step.COPY || step == Step.PAUSE) {
            long totalKeys = Math.max(copied.keys(), plannedKeys);
            String bar = Bars.of((double) copied.keys() / Math.max(1, totalKeys), BAR_WIDTH);
            String keys = copied.keys() >= copied.expectedKeys() && copied.waiting() > 0
                    ? Formatting.plural(copied.waiting(), "changed key") + " still to copy"
                    : Formatting.count(copied.keys()) + " of " + Formatting.plural(totalKeys, "key");
            updateStatus(
                    (terminal.stderrIsTty() ? bar + "·".repeat(BAR_WIDTH - bar.length()) + " " : "") + keys + suffix);
        }
    }

    /**
     * Reports a newly found big key. After the first few, a key is reported only if it takes over twice as long to copy
     * as any before it.
     */
    @Override
    public void onBigKey(BigKey bigKey) {
        Duration time = bigKey.copyTime();
        if ((bigKeyNoteCount < BIG_KEY_NOTE_LIMIT || time.compareTo(longestReportedCopyTime.multipliedBy(2)) > 0)
                && reportedBigKeys.add(bigKey.label())) {
            bigKeyNoteCount++;
            longestReportedCopyTime = Collections.max(List.of(longestReportedCopyTime, time));
            onNotice("found big key " + bigKey.label() + " (" + bigKey.type() + ", " + Formatting.bytes(bigKey.bytes())
                    + "), which the preflight check missed: if it keeps changing, writes to it may pause for about "
                    + Durations.describe(time));
        }
    }

    @Override
    public void onRemoved(long keys) {
        updateStatus(
                keys <= copiedKeys && !replicated
                        ? Formatting.count(keys) + " of " + Formatting.plural(copiedKeys, "key") + " deleted"
                        : Formatting.plural(keys, "key") + " deleted");
    }

    @Override
    public void onNotice(String line) {
        printLine("note: " + line);
    }

    void printLine(String text) {
        printer.execute(() -> {
            redraw("");
            terminal.printErr(text);
        });
    }

    void updateStatus(String text) {
        long now = terminal.clock().getAsLong();
        if (terminal.stderrIsTty()) {
            printer.execute(() -> redraw(Formatting.truncate("  " + text, terminal.columns() - 1)));
        } else if (now - lastReportNanos >= PIPE_INTERVAL_NANOS) {
            lastReportNanos = now;
            printLine("  " + text);
        }
    }

    private void redraw(String text) {
        if (terminal.stderrIsTty()) {
            terminal.error().print(ERASE_LINE + text);
            terminal.error().flush();
        }
    }

    /** Waits until all pending output has been printed. */
    @Override
    public void close() {
        CompletableFuture.runAsync(() -> redraw(""), printer).join();
        printer.shutdown();
    }
}
