package dev.clockwise.cli.move;

import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.mover.move.Progress;
import dev.clockwise.mover.move.Step;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Reports on standard error how a move goes on: a line for each step, and its figures below. A terminal rewrites the figures.
 * A pipe gets them every five seconds. A thread of its own prints, so a blocked terminal cannot make the hold longer.
 */
public final class MoveProgress implements Progress, AutoCloseable {

    private static final long PIPE_NANOS = 5_000_000_000L;
    private static final String ERASE = "\r\u001b[K";
    private static final int BAR = 10;
    private static final int LISTED = 10;

    /** The first batches are slow, so they say little about the time left. */
    private static final long WARM_NANOS = 1_000_000_000L;

    private final Terminal terminal;
    private final boolean refill;
    private final ExecutorService printer =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "clockwise-progress"));
    private final Set<String> named = new HashSet<>();
    private int reportedKeys;
    private Duration longestReported = Duration.ZERO;
    private Step step = Step.BEGIN;
    private long copiedKeys;
    private long begunAt;
    private long reportedAt;

    /** {@code known} are the big keys that the user has heard of. */
    MoveProgress(Terminal terminal, List<BigKey> known) {
        this(terminal, false);
        known.forEach(big -> named.add(big.name()));
    }

    private MoveProgress(Terminal terminal, boolean refill) {
        this.terminal = terminal;
        this.refill = refill;
    }

    /** For keys that have replicas. How many will be copied or deleted is not known. */
    public static MoveProgress ofRefill(Terminal terminal) {
        return new MoveProgress(terminal, true);
    }

    @Override
    public void step(Step next) {
        step = next;
        begunAt = terminal.clock().getAsLong();
        reportedAt = begunAt;
        switch (next) {
            case CLEAN -> line(refill ? "preparing the servers and the routers" : "preparing the new owners");
            case COPY ->
                line(refill ? "copying the keys to the nodes that lack them" : "copying, while the old owners serve");
            case COMPARE -> line("comparing the copy with the original");
            case PERSIST -> line("waiting until the copy is on disk");
            case PAUSE -> line("copying big keys, while their writes wait");
            case HOLD -> line("switching the routers");
            case REMOVE -> line("deleting leftover keys");
            case CANCEL -> line("cancelling");
            case BEGIN, SEAL, LAST_COPY, SWITCH -> {}
        }
    }

    @Override
    public void copied(Copied copied) {
        boolean warm = terminal.clock().getAsLong() - begunAt >= WARM_NANOS;
        String rest = ", " + Wording.bytes(copied.bytes())
                + (warm ? ", " + MoveText.range(copied.soonest(), copied.latest()) + " left" : "");
        copiedKeys = copied.keys();
        if (refill) {
            figures(Wording.plural(copied.keys(), "key") + rest);
        } else if (step == Step.COPY || step == Step.PAUSE) {
            long all = Math.max(copied.keys(), copied.expectedKeys());
            String bar = Bars.of((double) copied.keys() / Math.max(1, all), BAR);
            String keys = copied.keys() == all && copied.waiting() > 0
                    ? Wording.plural(copied.waiting(), "changed key") + " to catch up"
                    : Wording.count(copied.keys()) + " of " + Wording.plural(all, "key");
            figures((terminal.errorScreen() ? bar + "·".repeat(BAR - bar.length()) + " " : "") + keys + rest);
        }
    }

    /** After the first few, only a much slower key is news. */
    @Override
    public void found(BigKey big) {
        Duration time = big.copyTime();
        if ((reportedKeys < LISTED || time.compareTo(longestReported.multipliedBy(2)) > 0) && named.add(big.name())) {
            reportedKeys++;
            longestReported = Collections.max(List.of(longestReported, time));
            note("the checks did not see the big key " + big.name() + " (" + big.type() + ", "
                    + Wording.bytes(big.bytes()) + "): if it keeps changing, its writes will wait for about "
                    + MoveText.time(time));
        }
    }

    @Override
    public void removed(long keys) {
        figures(
                keys <= copiedKeys && !refill
                        ? Wording.count(keys) + " of " + Wording.plural(copiedKeys, "key") + " deleted"
                        : Wording.plural(keys, "key") + " deleted");
    }

    @Override
    public void note(String line) {
        line("note: " + line);
    }

    void line(String text) {
        printer.execute(() -> {
            rewrite("");
            terminal.report(text);
        });
    }

    void figures(String text) {
        long now = terminal.clock().getAsLong();
        if (terminal.errorScreen()) {
            printer.execute(() -> rewrite(Wording.cut("  " + text, terminal.columns() - 1)));
        } else if (now - reportedAt >= PIPE_NANOS) {
            reportedAt = now;
            line("  " + text);
        }
    }

    private void rewrite(String text) {
        if (terminal.errorScreen()) {
            terminal.error().print(ERASE + text);
            terminal.error().flush();
        }
    }

    /** Waits until all is printed. */
    @Override
    public void close() {
        CompletableFuture.runAsync(() -> rewrite(""), printer).join();
        printer.shutdown();
    }
}
