package dev.clockwise.mover.simulation;

import static java.util.Objects.requireNonNull;

import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic discrete-event scheduler, with the virtual clock, random generator and trace of one run. Events run
 * one at a time, in time order. All durations are in nanoseconds.
 *
 * <p>Blocking code, such as a mover or the test itself, runs on a <i>simulated thread</i>: a real thread, of which only
 * one is active at a time. When the active thread blocks, it processes events until one of them wakes a thread, and
 * then hands control to that thread.
 */
final class Simulator implements Ticker, AutoCloseable {
    static final long MICROS = 1_000;
    static final long MILLIS = 1_000_000;
    static final long SECONDS = 1_000_000_000;

    private static final int MAX_EVENTS = 2_000_000;

    private record Event(long timeNanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return timeNanos == other.timeNanos
                    ? Long.compare(sequence, other.sequence)
                    : Long.compare(timeNanos, other.timeNanos);
        }
    }

    /** Thrown to unwind a thread that is still blocked when the simulator closes. */
    private static final class SimulationClosed extends Error {}

    /** The algorithm of {@link Random} is specified, so a seed gives the same numbers on every JVM. */
    private final Random random;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<Thread, Semaphore> threads = new LinkedHashMap<>();
    private final List<Runnable> closeTasks = new ArrayList<>();
    private final Thread mainThread = Thread.currentThread();
    private final @Nullable StringBuilder trace;
    private @Nullable Thread activeThread;
    private @Nullable Throwable failure;
    private long nowNanos;
    private long eventCount;
    private boolean closed;

    Simulator(long seed, @Nullable StringBuilder trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.trace = trace;
        threads.put(mainThread, new Semaphore(0));
    }

    RandomGenerator random() {
        return random;
    }

    int nextInt(int bound) {
        return random.nextInt(bound);
    }

    boolean chance(int percent) {
        return percent > 0 && nextInt(100) < percent;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(nextInt(choices.size()));
    }

    /** Returns a random value in the range, with every order of magnitude about equally likely. */
    long nextLogUniform(long min, long max) {
        return (long) (min * StrictMath.pow((double) max / min, random.nextDouble()));
    }

    /** Appends a line to the trace, if tracing is on. By convention, "#" marks protocol steps and "!" marks faults. */
    void trace(Object... parts) {
        if (trace != null && !closed) {
            trace.append(String.format(Locale.ROOT, "%10.3f", (double) nowNanos / MILLIS));
            for (Object part : parts) {
                trace.append(' ')
                        .append(part.toString().replaceAll("\\p{Cntrl}+", " ").strip());
            }
            trace.append('\n');
        }
    }

    void schedule(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), eventCount++, action));
    }

    /** Runs blocking code on a new simulated thread. */
    void startThread(String name, Runnable body) {
        Semaphore permit = new Semaphore(0);
        Thread thread = new Thread(() -> runThread(permit, body), name);
        thread.setDaemon(true);
        threads.put(thread, permit);
        thread.start();
        schedule(0, () -> activeThread = thread);
    }

    private void runThread(Semaphore permit, Runnable body) {
        permit.acquireUninterruptibly();
        try {
            if (!closed) {
                body.run();
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        threads.remove(Thread.currentThread());
        runEventsUntilThreadWakes();
    }

    /**
     * Blocks the calling thread. {@code registerWakeup} receives the callback that wakes it, which must run in an
     * event.
     */
    void await(Consumer<Runnable> registerWakeup) {
        if (!closed) {
            Thread waiting = Thread.currentThread();
            Semaphore permit = requireNonNull(threads.get(waiting));
            registerWakeup.accept(() -> activeThread = waiting);
            runEventsUntilThreadWakes();
            permit.acquireUninterruptibly();
        }
        if (closed) {
            throw new SimulationClosed();
        }
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    private void runEventsUntilThreadWakes() {
        activeThread = null;
        try {
            while (activeThread == null && failure == null && !closed) {
                if (eventCount > MAX_EVENTS) {
                    throw new IllegalStateException("the run did not finish within " + MAX_EVENTS + " events");
                }
                Event next = events.remove();
                nowNanos = next.timeNanos();
                next.action().run();
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        requireNonNull(threads.get(activeThread == null ? mainThread : activeThread))
                .release();
    }

    void sleep(long nanos) {
        await(wake -> schedule(nanos, wake));
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
        sleep(unit.toNanos(delay));
    }

    /** Polls a condition in simulated time until it holds. Returns false on timeout. */
    boolean awaitCondition(BooleanSupplier condition, long timeoutNanos) {
        long start = nowNanos;
        while (!condition.getAsBoolean() && nowNanos - start < timeoutNanos) {
            sleep(MILLIS + (nowNanos - start) / 8);
        }
        return condition.getAsBoolean();
    }

    /** Returns the servers' wall-clock time, which starts at the Unix epoch. */
    long currentTimeMillis() {
        return nowNanos / MILLIS;
    }

    @Override
    public long initialNanoTime() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    /** Adds a task that runs on close, after all threads have ended. No event runs from then on. */
    void onClose(Runnable task) {
        closeTasks.add(task);
    }

    /** Advances the clock without running events. Only for the tasks of {@link #onClose}. */
    void skip(long nanos) {
        nowNanos += nanos;
    }

    @Override
    public void close() {
        closed = true;
        List<Semaphore> permits = List.copyOf(threads.values());
        for (Semaphore permit : permits.subList(1, permits.size())) {
            permit.release();
            permits.get(0).acquireUninterruptibly();
        }
        closeTasks.forEach(Runnable::run);
    }
}
