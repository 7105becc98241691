package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.node.Environment;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The clock and the waits of one mover. A wait throws {@link MoveException}. Only {@link #stop} is thread-safe. */
final class Waits {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(100, 1_000);

    private final Environment environment;
    private final EventLoop loop;
    private final Waiting waiting;
    private final AtomicInteger stops = new AtomicInteger();
    private int obeyed;
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    private Runnable chore = () -> {};
    private long lastTick;

    Waits(Environment environment, Waiting waiting) {
        this.environment = environment;
        this.loop = environment.loops().get(0);
        this.waiting = waiting;
        this.lastTick = nanoTime();
    }

    long nanoTime() {
        return loop.ticker().nanoTime();
    }

    Duration since(long nanoTime) {
        return Duration.ofNanos(nanoTime() - nanoTime);
    }

    Instant now() {
        return environment.now().truncatedTo(ChronoUnit.MILLIS);
    }

    void stop() {
        stops.incrementAndGet();
        wake.complete(null);
    }

    boolean isStopped() {
        return stops.get() > obeyed;
    }

    /** Does work that must follow a stop. Only a further stop ends it. */
    void despiteOneStop(Runnable work) {
        obeyed = Math.min(1, stops.get());
        try {
            work.run();
        } finally {
            obeyed = 0;
        }
    }

    void failIfStopped() {
        if (isStopped()) {
            throw new MoveException("it was stopped");
        }
    }

    /** From now on, waits do this five times a second. It may end them by a {@link MoveException}. */
    void meanwhile(Runnable each) {
        chore = each;
    }

    <T> T await(CompletableFuture<T> work) {
        isDoneWithin(work, Duration.ofNanos(Long.MAX_VALUE));
        return result(work);
    }

    /** Does the same for all, side by side. The first failure ends the wait. */
    <S, T> List<T> each(Collection<S> all, Function<S, CompletableFuture<T>> work) {
        List<CompletableFuture<T>> begun = all.stream().map(work).toList();
        CompletableFuture<Void> over = CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new));
        for (CompletableFuture<T> one : begun) {
            CompletableFuture<?> unused =
                    one.handle((value, problem) -> problem != null && over.completeExceptionally(problem));
        }
        await(over);
        return begun.stream().map(Waits::result).toList();
    }

    void pause(Duration time) {
        isDoneWithin(new CompletableFuture<>(), time);
    }

    /** Waits before a retry. A stop does not end this wait, because the cleanup after a stop retries too. */
    void backOff(int failures) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        Future<?> unused = loop.schedule(
                () -> elapsed.complete(null), RETRY_BACKOFF.delay(failures).toNanos(), TimeUnit.NANOSECONDS);
        waiting.until(elapsed);
    }

    boolean isDoneWithin(CompletableFuture<?> work, Duration time) {
        long start = nanoTime();
        CompletableFuture<?> unused = work.whenComplete((value, problem) -> wake.complete(null));
        while (true) {
            CompletableFuture<Void> next = new CompletableFuture<>();
            wake = next;
            failIfStopped();
            long left = time.minus(since(start)).toNanos();
            if (work.isDone() || left <= 0) {
                return work.isDone();
            }
            if (since(lastTick).compareTo(TICK) >= 0) {
                lastTick = nanoTime();
                chore.run();
            }
            Future<?> timer =
                    loop.schedule(() -> next.complete(null), Math.min(left, TICK.toNanos()), TimeUnit.NANOSECONDS);
            waiting.until(next);
            timer.cancel(false);
        }
    }

    /** A wait that no stop ends. It throws what the work has thrown. */
    <T> T toTheEnd(CompletionStage<T> stage) {
        CompletableFuture<T> work = stage.toCompletableFuture();
        waiting.until(work.handle((value, problem) -> true));
        return result(work);
    }

    private static <T> T result(CompletableFuture<T> done) {
        try {
            return done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
