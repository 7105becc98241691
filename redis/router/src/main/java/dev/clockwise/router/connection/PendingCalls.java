package dev.clockwise.router.connection;

import dev.clockwise.router.io.BackgroundTasks;
import dev.clockwise.router.io.LoopClock;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the queued and in-flight calls of a connection, in order, and enforces their deadlines. A sent call that times
 * out keeps its position, because its late reply would otherwise be attributed to the next call. Confined to one event
 * loop.
 */
final class PendingCalls {

    /** Receives timeouts. */
    interface Listener {

        /** Called when a call times out before being sent on the current channel. Must fail the call. */
        void onQueueTimeout(Call call);

        /** Called when a sent call times out. Must fail the call. */
        void onReplyTimeout(Call call);

        /**
         * Called while replies are overdue. Should close the channel if the node is unresponsive or is making no
         * progress.
         *
         * @return the time of the next check, in nanoseconds
         */
        long onRepliesOverdue(long nowNanos, long oldestDeadlineNanos, int count);
    }

    /** One hundred years. */
    private static final long FOREVER_NANOS = TimeUnit.DAYS.toNanos(36_500);

    /** Lets one timer expire all calls whose deadlines are close together. */
    private static final long TIMER_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final EventLoop loop;
    private final Listener listener;
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private final ArrayDeque<Call> sent = new ArrayDeque<>();
    /** Calls that have timed out but whose replies may still arrive. They precede all calls in {@code sent}. */
    private final ArrayDeque<Call> timedOut = new ArrayDeque<>();

    private @Nullable Future<?> timer;
    /** When to check the node again while replies are overdue. */
    private long nextCheckNanos;

    PendingCalls(EventLoop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /** Returns the number of calls that have not timed out. */
    int size() {
        return waiting.size() + sent.size();
    }

    /** Returns the number of unsent calls. */
    int waitingCount() {
        return waiting.size();
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** Returns the number of sent calls without a reply, including those that timed out. */
    int unansweredCount() {
        return timedOut.size() + sent.size();
    }

    boolean hasTimedOutCalls() {
        return !timedOut.isEmpty();
    }

    /**
     * Returns whether a write is in flight and has not timed out. A blocking command of a disconnected client does not
     * count.
     */
    boolean hasWriteInFlight() {
        return sent.stream().anyMatch(call -> !call.isRead() && !(call.maxBlockNanos() > 0 && call.isAbandoned()));
    }

    /** Returns whether a blocking command is in flight. */
    boolean hasBlockingCall() {
        return sent.stream().anyMatch(call -> call.maxBlockNanos() > 0);
    }

    void addWaiting(Call call) {
        waiting.add(call);
        waitingBytes += call.size();
        if (waiting.size() == 1) {
            rescheduleTimer(); // the timer may be set for the later deadline of a handshake
        } else {
            scheduleTimer();
        }
    }

    /** Adds a sent call, and extends its deadline by the time that it may block. */
    void addSent(Call call) {
        call.deadlineNanos += Math.min(call.maxBlockNanos(), FOREVER_NANOS);
        sent.add(call);
        scheduleTimer();
    }

    /** Returns the oldest unsent call, which must exist. */
    Call firstWaiting() {
        return waiting.getFirst();
    }

    /** Removes and returns the oldest unsent call, or null. */
    @Nullable
    Call pollWaiting() {
        Call next = waiting.poll();
        waitingBytes -= next == null ? 0 : next.size();
        return next;
    }

    List<Call> allWaiting() {
        return List.copyOf(waiting);
    }

    /** Removes and returns the matching unsent calls. */
    List<Call> takeWaiting(Predicate<Call> filter) {
        List<Call> taken = waiting.stream().filter(filter).toList();
        waiting.removeIf(filter);
        taken.forEach(call -> waitingBytes -= call.size());
        return taken;
    }

    /** Returns the call that the next reply belongs to, which may have timed out; null if there is none. */
    @Nullable
    Call peekSent() {
        return (timedOut.isEmpty() ? sent : timedOut).peek();
    }

    /** Removes the call that {@link #peekSent} returns. */
    void removeSent() {
        (timedOut.isEmpty() ? sent : timedOut).remove();
    }

    /**
     * After a disconnect, queues the retryable and unsent calls for the next channel, and passes the others to the
     * callback.
     */
    void requeueRetryable(Consumer<Call> onNotRetryable) {
        List<Call> unsent = new ArrayList<>(waiting);
        List<Call> unanswered = new ArrayList<>(sent);
        waiting.clear();
        sent.clear();
        timedOut.clear();
        // A read must not see a write that its client sent after it.
        IdentityHashMap<@Nullable Object, Call> lastWrite = new IdentityHashMap<>();
        unanswered.stream().filter(call -> !call.isRead()).forEach(call -> lastWrite.put(call.sender(), call));
        for (Call call : unanswered) {
            lastWrite.remove(call.sender(), call);
            if (call.mayRepeat() && !lastWrite.containsKey(call.sender())) {
                waiting.add(call);
                waitingBytes += call.size();
            } else {
                onNotRetryable.accept(call);
            }
        }
        waiting.addAll(unsent);
    }

    /** Removes all calls, and passes each to the callback that must fail it. */
    void failAll(Consumer<Call> onSent, Consumer<Call> onUnsent) {
        List<Call> unsent = new ArrayList<>(waiting);
        List<Call> unanswered = new ArrayList<>(sent);
        waiting.clear();
        waitingBytes = 0;
        sent.clear();
        timedOut.clear();
        unanswered.forEach(onSent);
        unsent.forEach(onUnsent);
    }

    /** Schedules the timer for the earliest deadline, unless it is already scheduled. */
    void scheduleTimer() {
        if (timer != null || (size() == 0 && timedOut.isEmpty())) {
            return;
        }
        long nowNanos = LoopClock.nanoTime(loop);
        long delayNanos = Math.min(remainingNanos(sent, nowNanos), remainingNanos(waiting, nowNanos));
        if (!timedOut.isEmpty()) {
            delayNanos = Math.min(delayNanos, nextCheckNanos - nowNanos);
        }
        if (delayNanos < FOREVER_NANOS / 2) {
            timer = loop.schedule(this::onTimer, Math.max(0, delayNanos) + TIMER_SLACK_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** Reschedules the timer after the deadlines have changed. */
    void rescheduleTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        scheduleTimer();
    }

    /** Returns the time until the first call's deadline. */
    private static long remainingNanos(ArrayDeque<Call> calls, long nowNanos) {
        Call first = calls.peek();
        return first == null ? FOREVER_NANOS : first.deadlineNanos - nowNanos;
    }

    private void onTimer() {
        timer = null;
        BackgroundTasks.runGuarded(this::expireCalls);
        scheduleTimer();
    }

    private void expireCalls() {
        long nowNanos = LoopClock.nanoTime(loop);
        while (remainingNanos(waiting, nowNanos) <= 0) {
            listener.onQueueTimeout(Objects.requireNonNull(pollWaiting()));
        }
        while (remainingNanos(sent, nowNanos) <= 0) {
            Call call = sent.remove();
            timedOut.add(call);
            listener.onReplyTimeout(call);
        }
        Call first = timedOut.peek();
        if (first != null) {
            nextCheckNanos = listener.onRepliesOverdue(nowNanos, first.deadlineNanos, timedOut.size());
        }
    }
}
