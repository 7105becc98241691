package dev.clockwise.cli.terminal;

import java.util.function.Supplier;

/**
 * Shows a label on the terminal if an operation takes more than a second, and erases it when the operation finishes.
 */
public final class BusyIndicator {

    private static final long DELAY_NANOS = 1_000_000_000L;

    private final Terminal terminal;
    private final String label;
    private boolean shown;
    private boolean finished;

    private BusyIndicator(Terminal terminal, String label) {
        this.terminal = terminal;
        this.label = label;
    }

    /** Runs {@code work} and returns its result, showing {@code label} if it is slow. */
    public static <T> T run(Terminal terminal, String label, Supplier<T> work) {
        return runWithDelay(DELAY_NANOS, terminal, label, work);
    }

    /**
     * Runs one step of a longer operation. The label appears once a second has passed since {@code startNanos} on the
     * terminal's clock.
     */
    public static void runStep(Terminal terminal, long startNanos, String label, Runnable step) {
        runWithDelay(Math.max(0, DELAY_NANOS - (terminal.clock().getAsLong() - startNanos)), terminal, label, () -> {
            step.run();
            return label;
        });
    }

    private static <T> T runWithDelay(long delayNanos, Terminal terminal, String label, Supplier<T> work) {
        if (!terminal.stderrIsTty()) {
            return work.get(); // redirected output must not depend on timing
        }
        BusyIndicator indicator = new BusyIndicator(terminal, label);
        Runnable cancel = terminal.scheduler().schedule(delayNanos, indicator::show);
        try {
            return work.get();
        } finally {
            cancel.run();
            indicator.clear();
        }
    }

    private synchronized void show() {
        if (!finished) {
            shown = true;
            terminal.error().print(label + "…");
            terminal.error().flush();
        }
    }

    private synchronized void clear() {
        finished = true;
        if (shown) {
            terminal.error().print("\r\u001b[K");
            terminal.error().flush();
        }
    }
}
