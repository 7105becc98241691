package dev.clockwise.mover.simulation;

import static java.util.Objects.requireNonNull;

import io.netty.util.concurrent.Ticker;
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
 * The clock, the chance and the trace of one run. Events run one after the other, in the order of their times.
 *
 * <p>Sequential code has a thread of its own, but only the thread with the baton runs. A thread that waits runs the events
 * itself, until one of them wakes a thread.
 */
final class World implements Ticker, AutoCloseable {
    static final long MICROS = 1_000;
    static final long MILLIS = 1_000_000;
    static final long SECONDS = 1_000_000_000;

    private static final int MOST_EVENTS = 2_000_000;

    private record Event(long time, long number, Runnable work) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time ? Long.compare(number, other.number) : Long.compare(time, other.time);
        }
    }

    /** Unwinds a thread that still waits when the run is over. */
    private static final class Over extends Error {}

    /** Its algorithm is specified, so each Java gives the same numbers. */
    private final Random random;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<Thread, Semaphore> threads = new LinkedHashMap<>();
    private final Thread first = Thread.currentThread();
    private final @Nullable StringBuilder trace;
    private @Nullable Thread baton;
    private @Nullable Throwable crash;
    private long now;
    private long count;
    private boolean over;

    World(long seed, @Nullable StringBuilder trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.trace = trace;
        threads.put(first, new Semaphore(0));
    }

    RandomGenerator random() {
        return random;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean chance(int percent) {
        return percent > 0 && below(100) < percent;
    }

    <T> T oneOf(List<T> all) {
        return all.get(below(all.size()));
    }

    /** A time in which each order of magnitude is about as likely. */
    long between(long least, long most) {
        return (long) (least * StrictMath.pow((double) most / least, random.nextDouble()));
    }

    /** Adds a line to the trace, if one is kept. */
    void report(Object... parts) {
        if (trace != null) {
            trace.append(String.format(Locale.ROOT, "%10.3f", (double) now / MILLIS));
            for (Object part : parts) {
                trace.append(' ')
                        .append(part.toString().replaceAll("\\p{Cntrl}+", " ").strip());
            }
            trace.append('\n');
        }
    }

    void after(long nanos, Runnable work) {
        events.add(new Event(now + Math.max(0, nanos), count++, work));
    }

    /** Starts sequential code. */
    void start(String name, Runnable code) {
        Semaphore turn = new Semaphore(0);
        Thread thread = new Thread(() -> live(turn, code), name);
        thread.setDaemon(true);
        threads.put(thread, turn);
        thread.start();
        after(0, () -> baton = thread);
    }

    private void live(Semaphore turn, Runnable code) {
        turn.acquireUninterruptibly();
        try {
            if (!over) {
                code.run();
            }
        } catch (RuntimeException | Error e) {
            crash = e;
        }
        threads.remove(Thread.currentThread());
        passBaton();
    }

    /** Lets sequential code wait. The alarm gets what wakes it, and must run that as an event. */
    void await(Consumer<Runnable> alarm) {
        if (!over) {
            Thread waiting = Thread.currentThread();
            Semaphore turn = requireNonNull(threads.get(waiting));
            alarm.accept(() -> baton = waiting);
            passBaton();
            turn.acquireUninterruptibly();
        }
        if (over) {
            throw new Over();
        }
        if (crash != null) {
            throw new IllegalStateException(crash);
        }
    }

    private void passBaton() {
        baton = null;
        try {
            while (baton == null && crash == null && !over) {
                if (count > MOST_EVENTS) {
                    throw new IllegalStateException("the run does not end after " + MOST_EVENTS + " events");
                }
                Event next = events.remove();
                now = next.time();
                next.work().run();
            }
        } catch (RuntimeException | Error e) {
            crash = e;
        }
        requireNonNull(threads.get(baton == null ? first : baton)).release();
    }

    void sleep(long nanos) {
        await(wake -> after(nanos, wake));
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
        sleep(unit.toNanos(delay));
    }

    /** Waits for a condition. Returns false if the time was over first. */
    boolean until(BooleanSupplier condition, long nanos) {
        long start = now;
        while (!condition.getAsBoolean() && now - start < nanos) {
            sleep(MILLIS + (now - start) / 8);
        }
        return condition.getAsBoolean();
    }

    /** The wall clock of the servers. It begins in 1970. */
    long millis() {
        return now / MILLIS;
    }

    @Override
    public long initialNanoTime() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void close() {
        over = true;
        List<Semaphore> turns = List.copyOf(threads.values());
        for (Semaphore turn : turns.subList(1, turns.size())) {
            turn.release();
            turns.get(0).acquireUninterruptibly();
        }
    }
}
