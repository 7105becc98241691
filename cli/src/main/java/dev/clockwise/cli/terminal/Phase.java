package dev.clockwise.cli.terminal;

import java.util.function.Supplier;

/** Says at a terminal what is being done, once it has taken a second; the line goes when it is done. */
public final class Phase {

    private static final long SECOND = 1_000_000_000L;

    private final Terminal terminal;
    private final String what;
    private boolean reported;
    private boolean ended;

    private Phase(Terminal terminal, String what) {
        this.terminal = terminal;
        this.what = what;
    }

    /** Does {@code work}, which {@code what} names, and gives its result. */
    public static <T> T of(Terminal terminal, String what, Supplier<T> work) {
        return after(SECOND, terminal, what, work);
    }

    /** Does one of many steps. It is named once a second has passed since {@code start}, by the terminal's clock. */
    public static void step(Terminal terminal, long start, String what, Runnable step) {
        after(Math.max(0, SECOND - (terminal.clock().getAsLong() - start)), terminal, what, () -> {
            step.run();
            return what;
        });
    }

    private static <T> T after(long nanoseconds, Terminal terminal, String what, Supplier<T> work) {
        if (!terminal.errorScreen()) {
            return work.get(); // what a program reads does not depend on the time that something took
        }
        Phase phase = new Phase(terminal, what);
        Runnable cancel = terminal.delay().after(nanoseconds, phase::report);
        try {
            return work.get();
        } finally {
            cancel.run();
            phase.end();
        }
    }

    private synchronized void report() {
        if (!ended) {
            reported = true;
            terminal.error().print(what + "…");
            terminal.error().flush();
        }
    }

    private synchronized void end() {
        ended = true;
        if (reported) {
            terminal.error().print("\r\u001b[K");
            terminal.error().flush();
        }
    }
}
