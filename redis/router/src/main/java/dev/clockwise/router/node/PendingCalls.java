package dev.clockwise.router.node;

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
 * The calls of a connection that have no reply yet: those that wait to be sent, and those that were sent, each in order and
 * each with a time at which it fails. One that was sent keeps its place then, for its reply may still come, and would be
 * taken for that of the next. Used in one event loop.
 */
final class PendingCalls {

    /** Hears of calls whose time is over. */
    interface Listener {

        /** This one was not sent, or at least not on the present channel; it is to fail. */
        void notSentInTime(Call call);

        /** This one was sent; it is to fail. */
        void notAnsweredInTime(Call call);

        /**
         * Replies are late: the channel is to be given up if the node is silent, or never gets further.
         *
         * @param since when the first of them was to be there, in nanoseconds
         * @return when to ask again, in nanoseconds
         */
        long late(long now, long since, int count);
    }

    /** A hundred years, in nanoseconds. */
    private static final long FOREVER = TimeUnit.DAYS.toNanos(36_500);

    /** Calls whose time is over within so long are looked for at once. */
    private static final long GRAIN = TimeUnit.MILLISECONDS.toNanos(1);

    private final EventLoop loop;
    private final Listener listener;
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private final ArrayDeque<Call> sent = new ArrayDeque<>();
    /** Calls that were sent before all of those and have failed, whose replies may still come. */
    private final ArrayDeque<Call> late = new ArrayDeque<>();

    private @Nullable Future<?> timer;
    /** When to look whether the node is silent, if replies are late. */
    private long lookAt;

    PendingCalls(EventLoop loop, Listener listener) {
        this.loop = loop;
        this.listener = listener;
    }

    /** How many there are that have not failed. */
    int size() {
        return waiting.size() + sent.size();
    }

    /** How many wait to be sent. */
    int waiting() {
        return waiting.size();
    }

    /** How many bytes wait to be sent. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** How many were sent and have no reply, whether they have failed or not. */
    int unanswered() {
        return late.size() + sent.size();
    }

    /** Whether a call has failed whose reply may still come. */
    boolean hasLate() {
        return !late.isEmpty();
    }

    /** Whether a write is on its way and has not failed yet. A blocking command whose client has left does not count. */
    boolean awaitsWrite() {
        return sent.stream().anyMatch(call -> !call.isRead() && !(call.blocksNanos() > 0 && call.isAbandoned()));
    }

    /** Whether a call was sent that waits at the node for an element. */
    boolean hasBlocked() {
        return sent.stream().anyMatch(call -> call.blocksNanos() > 0);
    }

    /** One more waits, until its deadline at most. */
    void wait(Call call) {
        waiting.add(call);
        waitingBytes += call.size();
        watch();
    }

    /** One more is sent, and waits for its reply until its deadline, plus the time that it may block. */
    void sent(Call call) {
        call.deadline += Math.min(call.blocksNanos(), FOREVER);
        sent.add(call);
        watch();
    }

    /** The first that waits, which it then does no more; null if none does. */
    @Nullable
    Call nextWaiting() {
        Call next = waiting.poll();
        waitingBytes -= next == null ? 0 : next.size();
        return next;
    }

    /** Those that wait, in order. */
    List<Call> allWaiting() {
        return List.copyOf(waiting);
    }

    /** Takes some of those that wait. The others keep their order. */
    List<Call> takeWaiting(Predicate<Call> chosen) {
        List<Call> taken = waiting.stream().filter(chosen).toList();
        waiting.removeIf(chosen);
        taken.forEach(call -> waitingBytes -= call.size());
        return taken;
    }

    /** The one that the next reply is for, which then has it, and may have failed before; null if none is. */
    @Nullable
    Call nextSent() {
        Call failed = late.poll();
        return failed != null ? failed : sent.poll();
    }

    /**
     * The channel is gone: what may be repeated, and what was not sent, waits for the next one.
     *
     * @param failed takes each that may not be repeated
     */
    void keep(Consumer<Call> failed) {
        List<Call> unsent = new ArrayList<>(waiting);
        List<Call> unanswered = new ArrayList<>(sent);
        waiting.clear();
        sent.clear();
        late.clear();
        // A read must not see a write that its client sent after it.
        IdentityHashMap<@Nullable Object, Call> lastWrite = new IdentityHashMap<>();
        unanswered.stream().filter(call -> !call.isRead()).forEach(call -> lastWrite.put(call.sender(), call));
        for (Call call : unanswered) {
            lastWrite.remove(call.sender(), call);
            if (call.mayRepeat() && !lastWrite.containsKey(call.sender())) {
                waiting.add(call);
                waitingBytes += call.size();
            } else {
                failed.accept(call);
            }
        }
        waiting.addAll(unsent);
    }

    /** The channel is gone, and there will be none soon: all have failed. */
    void drop(Consumer<Call> wasSent, Consumer<Call> wasNot) {
        List<Call> unsent = new ArrayList<>(waiting);
        List<Call> unanswered = new ArrayList<>(sent);
        waiting.clear();
        waitingBytes = 0;
        sent.clear();
        late.clear();
        unanswered.forEach(wasSent);
        unsent.forEach(wasNot);
    }

    /** Looks for calls whose time is over, when the first of them may be. */
    void watch() {
        if (timer != null || (size() == 0 && late.isEmpty())) {
            return;
        }
        long now = loop.ticker().nanoTime();
        long left = Math.min(left(sent, now), left(waiting, now));
        if (!late.isEmpty()) {
            left = Math.min(left, lookAt - now);
        }
        if (left < FOREVER / 2) {
            timer = loop.schedule(this::timeUp, Math.max(0, left) + GRAIN, TimeUnit.NANOSECONDS);
        }
    }

    /** Looks anew when the first may be over: times have changed. */
    void watchAnew() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        watch();
    }

    /** How much time the first of these calls has left. */
    private static long left(ArrayDeque<Call> calls, long now) {
        Call first = calls.peek();
        return first == null ? FOREVER : first.deadline - now;
    }

    private void timeUp() {
        timer = null;
        BackgroundTasks.runGuarded(this::expireCalls);
        watch();
    }

    private void expireCalls() {
        long now = loop.ticker().nanoTime();
        while (left(waiting, now) <= 0) {
            listener.notSentInTime(Objects.requireNonNull(nextWaiting()));
        }
        while (left(sent, now) <= 0) {
            Call call = sent.remove();
            late.add(call);
            listener.notAnsweredInTime(call);
        }
        Call first = late.peek();
        if (first != null) {
            lookAt = listener.late(now, first.deadline, late.size());
        }
    }
}
