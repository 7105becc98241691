package dev.clockwise.testkit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls on one key, and checks that they are linearizable: a single server could have returned the same
 * replies by executing each call once between its start and end. Uses the Wing and Gong search with Lowe's memoization.
 *
 * <p>A value is a sequence of tokens such as {@code (7)(12)}, and is empty if the key is absent. Each write has a
 * unique token. Times are in nanoseconds. Not thread-safe.
 */
public final class KeyHistory {
    /** The end time of a call whose outcome is unknown. It may take effect at any later time, or never. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public enum Kind {
        READ,
        APPEND,
        /** Appends the last token of the call's text. The value must equal the preceding tokens, as under WATCH. */
        APPEND_WATCHED,
        /** Appends the last token of the call's text. The value must end with the preceding tokens. */
        APPEND_AFTER,
        SET,
        DELETE,
        /** Removes the first token. */
        POP,
        /** Deletes the value if it begins with the token. */
        EXPIRE
    }

    /**
     * One client operation.
     *
     * @param text the token of a write, or the reply to a READ or POP
     * @param predecessor an earlier call in the same pipeline, which must take effect first
     */
    public record Call(
            Kind kind,
            String text,
            long start,
            long end,
            @Nullable Call predecessor) {
        public Call(Kind kind, String text, long start, long end) {
            this(kind, text, start, end, null);
        }

        /** Returns the value after this call, or null if the call's reply is impossible for the given value. */
        @Nullable
        String applyTo(String value) {
            return switch (kind) {
                case READ -> value.equals(text) ? value : null;
                case APPEND -> value + text;
                case APPEND_WATCHED -> value.equals(text.substring(0, text.lastIndexOf('('))) ? text : null;
                case APPEND_AFTER -> {
                    int lastTokenStart = text.lastIndexOf('(');
                    yield value.endsWith(text.substring(0, lastTokenStart))
                            ? value + text.substring(lastTokenStart)
                            : null;
                }
                case SET -> text;
                case DELETE -> "";
                case POP -> value.startsWith(text) ? value.substring(value.indexOf(')') + 1) : null;
                case EXPIRE -> value.startsWith(text) ? "" : value;
            };
        }
    }

    private record State(BitSet linearized, String value) {}

    private record Observation(String location, Call read) {}

    private final List<Call> calls = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private long cutoffNanos = UNKNOWN;

    /** Whether a node that holds the key has lost data since the key last had an intact copy. */
    public boolean hasDamagedCopy;

    /** The epoch in which the key has no in-sync copy; 0 while it has one. */
    public long unavailableInEpoch;

    private long lastOutage;

    /** Allows the key to be deleted at or after the given time. A cache may do that once per outage. */
    public void mayBeDeleted(long outage, long time) {
        if (outage != lastOutage) {
            lastOutage = outage;
            add(new Call(Kind.DELETE, "", time, UNKNOWN));
        }
    }

    public void add(Call call) {
        calls.add(call);
    }

    /**
     * Records an observed value, which must include all writes acknowledged before {@code start}. Unlike a READ, it
     * does not constrain later calls, because it may include a write whose outcome is unknown.
     */
    public void observe(String location, String value, long start, long end) {
        observations.add(new Observation(location, new Call(Kind.READ, value, start, end)));
    }

    /** Stops checking the history from the given time on, for example because the key's last copy was lost. */
    public void cut(long time) {
        cutoffNanos = Math.min(cutoffNanos, time);
    }

    public boolean isCut() {
        return cutoffNanos != UNKNOWN;
    }

    /** Describes the first reply or observation that no linearization explains, and discards the observations. */
    public Optional<String> violation() {
        Optional<String> found = findViolation(isCut() ? historyAsOf(cutoffNanos, cutoffNanos) : calls);
        Set<String> checked = new HashSet<>();
        for (Observation observation : observations) {
            Call read = observation.read();
            long completedCount =
                    calls.stream().filter(call -> call.end() < read.start()).count();
            if (found.isEmpty() && read.end() < cutoffNanos && checked.add(completedCount + read.text())) {
                List<Call> history = historyAsOf(read.start(), read.end());
                history.add(read);
                found = findViolation(history).map(text -> observation.location() + ": " + text);
            }
        }
        observations.clear();
        return found;
    }

    /**
     * Returns the calls that ended before {@code completedBefore}. Other writes that had started by {@code startedBy}
     * are included with an unknown outcome.
     */
    private List<Call> historyAsOf(long completedBefore, long startedBy) {
        List<Call> history = new ArrayList<>();
        for (Call call : calls) {
            if (call.end() < completedBefore) {
                history.add(call);
            } else if (call.start() <= startedBy && call.kind() != Kind.READ) {
                history.add(new Call(call.kind(), call.text(), call.start(), UNKNOWN));
            }
        }
        return history;
    }

    private static Optional<String> findViolation(List<Call> calls) {
        List<Call> sortedCalls = calls.stream()
                .flatMap(call -> constrainUnknownWrite(call, calls))
                .sorted(Comparator.comparingLong(Call::end).thenComparingLong(Call::start))
                .toList();
        State furthest = new State(new BitSet(), "");
        VisitedStates visited = new VisitedStates(sortedCalls);
        ArrayDeque<State> stack = new ArrayDeque<>(List.of(furthest));
        while (!stack.isEmpty()) {
            State state = stack.pop();
            int firstPending = state.linearized().nextClearBit(0);
            if (firstPending == sortedCalls.size()
                    || sortedCalls.get(firstPending).end() == UNKNOWN) {
                return Optional.empty();
            }
            if (firstPending > furthest.linearized().nextClearBit(0)) {
                furthest = state;
            }
            successors(state, sortedCalls, firstPending).stream()
                    .map(next -> new State(next.linearized(), abbreviate(next.value(), sortedCalls)))
                    .filter(next -> visited.add(next.linearized(), next.value()))
                    .forEachOrdered(stack::push);
        }
        Call unexplained = sortedCalls.get(furthest.linearized().nextClearBit(0));
        return Optional.of(String.format(
                Locale.ROOT,
                "%s gave \"%s\" at %.3f ms, but the value was \"%s\"",
                unexplained.kind(),
                unexplained.text(),
                (double) unexplained.end() / 1_000_000,
                furthest.value()));
    }

    /**
     * Keeps only the first and last token of a value that no call can match in full. Otherwise the search would try every
     * order of concurrent appends. The value must be overwritten before a read can succeed, unless there are pops.
     */
    private static String abbreviate(String value, List<Call> sortedCalls) {
        int firstEnd = value.indexOf(')') + 1;
        int lastStart = value.lastIndexOf('(');
        return lastStart <= firstEnd
                        || sortedCalls.stream()
                                .anyMatch(call ->
                                        call.kind() == Kind.POP || call.text().startsWith(value))
                ? value
                : value.substring(0, firstEnd) + "(...)" + value.substring(lastStart);
    }

    /** Returns the state after each call that can be linearized next. The most likely state is last. */
    private static List<State> successors(State state, List<Call> sortedCalls, int firstPending) {
        List<State> next = new ArrayList<>();
        Set<String> triedUnknownCalls = new HashSet<>();
        for (int i = firstPending;
                i < sortedCalls.size();
                i = state.linearized().nextClearBit(i + 1)) {
            Call call = sortedCalls.get(i);
            String value = call.start() <= sortedCalls.get(firstPending).end() ? call.applyTo(state.value()) : null;
            if (value == null
                    || (call.predecessor() != null
                            && !state.linearized().get(sortedCalls.indexOf(call.predecessor())))) {
                continue;
            }
            // Of equal calls with unknown outcomes, only the first is tried.
            if (call.end() != UNKNOWN
                    || (!value.equals(state.value()) && triedUnknownCalls.add(call.kind() + call.text()))) {
                BitSet linearized = (BitSet) state.linearized().clone();
                linearized.set(i);
                if (call.kind() == Kind.READ) {
                    return List.of(new State(linearized, value)); // deferring a matching read never helps
                }
                next.add(0, new State(linearized, value));
            }
        }
        return next;
    }

    /**
     * Narrows the search for a write with an unknown outcome. It must have taken effect by the time its token was first
     * observed. If the token was never observed, only its expiry matters.
     */
    private static Stream<Call> constrainUnknownWrite(Call call, List<Call> calls) {
        if (call.end() != UNKNOWN || (call.kind() != Kind.APPEND && call.kind() != Kind.SET)) {
            return Stream.of(call);
        }
        List<Call> observers = calls.stream()
                .filter(other -> other.kind() != call.kind() && other.text().contains(call.text()))
                .toList();
        return observers.stream()
                .filter(other -> other.kind() != Kind.EXPIRE)
                .min(Comparator.comparingLong(Call::end))
                .map(first -> Stream.of(constrainByObserver(first, call)))
                .orElseGet(() -> observers.stream().map(expiry -> new Call(Kind.DELETE, "", expiry.start(), UNKNOWN)));
    }

    /**
     * Ends a write when its observer ended. Also pins an append to the token that preceded it in the observed value, so
     * that the search need not try every order.
     */
    private static Call constrainByObserver(Call observer, Call write) {
        int tokenIndex = observer.text().indexOf(write.text());
        if (write.kind() != Kind.APPEND || tokenIndex == 0) {
            return new Call(write.kind(), write.text(), write.start(), observer.end());
        }
        String previousToken = observer.text().substring(observer.text().lastIndexOf('(', tokenIndex - 1), tokenIndex);
        return new Call(Kind.APPEND_AFTER, previousToken + write.text(), write.start(), observer.end());
    }
}
