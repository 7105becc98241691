package dev.clockwise.testkit;

import static dev.clockwise.testkit.KeyHistory.UNKNOWN;

import dev.clockwise.testkit.KeyHistory.Call;
import dev.clockwise.testkit.KeyHistory.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Searches for a linearization of a {@link KeyHistory}, by the Wing and Gong algorithm with Lowe's memoization. */
final class LinearizationSearch {
    /** The search is exponential in the worst case. This limit fails the test before the heap is exhausted. */
    private static final int MAX_SEARCH_STEPS = 2_000_000;

    private record State(BitSet linearized, String value) {}

    private final List<Call> sortedCalls;
    private final IdentityHashMap<Call, Integer> indexes = new IdentityHashMap<>();
    private final NavigableSet<String> texts = new TreeSet<>();

    /** Contains the empty string if a pop's reply is unknown. */
    private final Set<String> poppedTokens = new HashSet<>();

    LinearizationSearch(List<Call> history) {
        List<Call> calls = withoutUnobservedAppends(history);
        sortedCalls = calls.stream()
                .flatMap(call -> constrainUnknownWrite(call, calls))
                .sorted(Comparator.comparingLong(Call::end).thenComparingLong(Call::start))
                .toList();
        for (int i = 0; i < sortedCalls.size(); i++) {
            Call call = sortedCalls.get(i);
            indexes.put(call, i);
            texts.add(call.text());
            if (call.kind() == Kind.POP) {
                poppedTokens.add(call.text());
            }
        }
    }

    /** Describes the first call that no linearization explains. */
    Optional<String> findViolation() {
        State furthest = new State(new BitSet(), "");
        VisitedStates visited = new VisitedStates(sortedCalls);
        ArrayDeque<State> stack = new ArrayDeque<>(List.of(furthest));
        for (int step = 0; !stack.isEmpty(); step++) {
            if (step == MAX_SEARCH_STEPS) {
                throw new IllegalStateException("cannot check this history in " + step + " steps: " + sortedCalls);
            }
            State state = stack.pop();
            int firstPending = state.linearized().nextClearBit(0);
            if (firstPending == sortedCalls.size()
                    || sortedCalls.get(firstPending).end() == UNKNOWN) {
                return Optional.empty();
            }
            if (firstPending > furthest.linearized().nextClearBit(0)) {
                furthest = state;
            }
            for (State next : successors(state, firstPending)) {
                String value = abbreviate(next.value());
                if (visited.add(next.linearized(), value)) {
                    stack.push(new State(next.linearized(), value));
                }
            }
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
     * order of concurrent appends. Leading tokens that can be popped are kept too, because the rest may then match.
     */
    private String abbreviate(String value) {
        int firstEnd = value.indexOf(')') + 1;
        int lastStart = value.lastIndexOf('(');
        if (lastStart <= firstEnd || isPrefixOfAnyText(value)) {
            return value;
        }
        String first = value.substring(0, firstEnd);
        return poppedTokens.contains(first) || poppedTokens.contains("")
                ? first + abbreviate(value.substring(firstEnd))
                : first + "(...)" + value.substring(lastStart);
    }

    private boolean isPrefixOfAnyText(String value) {
        String next = texts.ceiling(value);
        return next != null && next.startsWith(value);
    }

    /** Drops each append with an unknown outcome that no completed call depends on, directly or through other appends. */
    private static List<Call> withoutUnobservedAppends(List<Call> calls) {
        List<Call> unobserved = new ArrayList<>();
        ArrayDeque<Call> observers = new ArrayDeque<>();
        for (Call call : calls) {
            if (call.end() != UNKNOWN) {
                observers.add(call);
            } else if (call.kind() == Kind.APPEND || call.kind() == Kind.APPEND_WATCHED) {
                unobserved.add(call);
            }
        }
        while (!observers.isEmpty() && !unobserved.isEmpty()) {
            Call observer = observers.remove();
            List<Call> observed = unobserved.stream()
                    .filter(append -> observer.text().contains(append.lastToken()))
                    .toList();
            unobserved.removeAll(observed);
            observers.addAll(observed);
        }
        return calls.stream()
                .filter(call -> call.end() != UNKNOWN || !unobserved.contains(call))
                .toList();
    }

    /** Returns the state after each call that can be linearized next. The most likely state is last. */
    private List<State> successors(State state, int firstPending) {
        List<State> next = new ArrayList<>();
        Set<String> triedUnknownCalls = new HashSet<>();
        for (int i = firstPending;
                i < sortedCalls.size();
                i = state.linearized().nextClearBit(i + 1)) {
            Call call = sortedCalls.get(i);
            String value = call.start() <= sortedCalls.get(firstPending).end() ? call.applyTo(state.value()) : null;
            if (value == null
                    || (call.predecessor() != null
                            && !state.linearized().get(Objects.requireNonNull(indexes.get(call.predecessor()))))) {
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
