package dev.clockwise.mover.copy;

import java.util.concurrent.CompletableFuture;

/** A target's clock is ahead of a source's by at least and at most so many milliseconds. */
record ClockGap(long least, long most) {
    /** Clocks drift, and an old server reports expiry and time in two steps. */
    private static final long SLACK_MILLIS = 1_000;

    /** Measures twice, because one answer may be late. */
    static CompletableFuture<ClockGap> between(Server source, Server target) {
        return once(source, target)
                .thenCompose(first -> once(source, target)
                        .thenApply(second -> first.tolerance() < second.tolerance() ? first : second));
    }

    private static CompletableFuture<ClockGap> once(Server source, Server target) {
        return source.time()
                .thenCompose(before -> target.time()
                        .thenCompose(there ->
                                source.time().thenApply(after -> new ClockGap(there - after, there - before))));
    }

    /** What is added to an expiry. It is 0 if the clocks may be equal, so that expiries stay exact. */
    long ahead() {
        return least <= 0 && most >= 0 ? 0 : most;
    }

    /** Two times that differ by no more than this count as equal. */
    long tolerance() {
        return SLACK_MILLIS + most - least;
    }
}
