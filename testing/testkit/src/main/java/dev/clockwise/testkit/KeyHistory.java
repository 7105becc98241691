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
 * What clients asked and heard of one key. It is right if it is linearizable: one server could have given these replies, by
 * running each call once between its start and its end. The search is that of Wing and Gong, with Lowe's memory of states.
 *
 * <p>A value is a row of tokens such as {@code (7)(12)}, and empty if the key is absent. Each write has its own token.
 * Times are in nanoseconds. Not thread-safe.
 */
public final class KeyHistory {
    /** The end of a call whose outcome is unknown. It may run at any later time, or never. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public enum Kind {
        READ,
        APPEND,
        /** Appends the last token of its text, to just the value before that token. */
        APPEND_WATCHED,
        /** Appends the last token of its text, to a value that ends with the tokens before that. */
        APPEND_BEHIND,
        SET,
        DELETE,
        /** Takes the first token. */
        POP,
        /** Deletes the value if it begins with the token. */
        EXPIRE
    }

    /** The text is the token of a write, or the reply of READ and POP. In a pipeline a call runs {@code behind} another. */
    public record Call(
            Kind kind,
            String text,
            long start,
            long end,
            @Nullable Call behind) {
        public Call(Kind kind, String text, long start, long end) {
            this(kind, text, start, end, null);
        }

        /** The value after it; null if its reply does not fit. */
        @Nullable
        String runOn(String value) {
            return switch (kind) {
                case READ -> value.equals(text) ? value : null;
                case APPEND -> value + text;
                case APPEND_WATCHED -> value.equals(text.substring(0, text.lastIndexOf('('))) ? text : null;
                case APPEND_BEHIND -> {
                    int last = text.lastIndexOf('(');
                    yield value.endsWith(text.substring(0, last)) ? value + text.substring(last) : null;
                }
                case SET -> text;
                case DELETE -> "";
                case POP -> value.startsWith(text) ? value.substring(value.indexOf(')') + 1) : null;
                case EXPIRE -> value.startsWith(text) ? "" : value;
            };
        }
    }

    private record State(BitSet done, String value) {}

    private record Glimpse(String where, Call read) {}

    private final List<Call> calls = new ArrayList<>();
    private final List<Glimpse> glimpses = new ArrayList<>();
    private long cutAt = UNKNOWN;

    /** Whether a holder has lost data since the key last had a good copy. */
    public boolean hasDamagedCopy;

    /** The epoch in which the key has no in-sync copy; 0 while it has one. */
    public long unavailableInEpoch;

    private long lastOutage;

    /** A cache may delete the key once for each outage. */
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
     * Notes a value that must have all writes that were acknowledged before its start. Unlike a read it binds no later call,
     * because it may hold a write with an unknown outcome.
     */
    public void glimpse(String where, String value, long start, long end) {
        glimpses.add(new Glimpse(where, new Call(Kind.READ, value, start, end)));
    }

    /** Nothing is promised from this time on. */
    public void cut(long time) {
        cutAt = Math.min(cutAt, time);
    }

    public boolean isCut() {
        return cutAt != UNKNOWN;
    }

    /** The first reply or glimpse that no order explains. */
    public Optional<String> violation() {
        Optional<String> found = violation(isCut() ? known(cutAt, cutAt) : calls);
        Set<String> checked = new HashSet<>();
        for (Glimpse glimpse : glimpses) {
            Call read = glimpse.read();
            long ended =
                    calls.stream().filter(call -> call.end() < read.start()).count();
            if (found.isEmpty() && read.end() < cutAt && checked.add(ended + read.text())) {
                List<Call> before = known(read.start(), read.end());
                before.add(read);
                found = violation(before).map(text -> glimpse.where() + ": " + text);
            }
        }
        glimpses.clear();
        return found;
    }

    /** The calls that ended before one time. The writes that began before the other have an unknown outcome. */
    private List<Call> known(long ended, long begun) {
        List<Call> known = new ArrayList<>();
        for (Call call : calls) {
            if (call.end() < ended) {
                known.add(call);
            } else if (call.start() <= begun && call.kind() != Kind.READ) {
                known.add(new Call(call.kind(), call.text(), call.start(), UNKNOWN));
            }
        }
        return known;
    }

    private static Optional<String> violation(List<Call> calls) {
        List<Call> all = calls.stream()
                .flatMap(call -> narrowed(call, calls))
                .sorted(Comparator.comparingLong(Call::end).thenComparingLong(Call::start))
                .toList();
        State best = new State(new BitSet(), "");
        Set<State> seen = new HashSet<>();
        ArrayDeque<State> open = new ArrayDeque<>(List.of(best));
        while (!open.isEmpty()) {
            State state = open.pop();
            int due = state.done().nextClearBit(0);
            if (due == all.size() || all.get(due).end() == UNKNOWN) {
                return Optional.empty();
            }
            if (due > best.done().nextClearBit(0)) {
                best = state;
            }
            following(state, all, due).stream()
                    .map(next -> new State(next.done(), abridged(next.value(), all)))
                    .filter(seen::add)
                    .forEachOrdered(open::push);
        }
        Call wrong = all.get(best.done().nextClearBit(0));
        return Optional.of(String.format(
                Locale.ROOT,
                "%s gave \"%s\" at %.3f ms, but the value was \"%s\"",
                wrong.kind(),
                wrong.text(),
                (double) wrong.end() / 1_000_000,
                best.value()));
    }

    /**
     * Keeps only the first and last token of a value that no call can match in full. Otherwise the search would try every
     * order of concurrent appends. The value must be overwritten before a read can succeed, unless there are pops.
     */
    private static String abridged(String value, List<Call> all) {
        int firstEnd = value.indexOf(')') + 1;
        int lastStart = value.lastIndexOf('(');
        return lastStart <= firstEnd
                        || all.stream()
                                .anyMatch(call ->
                                        call.kind() == Kind.POP || call.text().startsWith(value))
                ? value
                : value.substring(0, firstEnd) + "(...)" + value.substring(lastStart);
    }

    /** The states after each call that may run next. The most likely one is last. */
    private static List<State> following(State state, List<Call> all, int due) {
        List<State> next = new ArrayList<>();
        Set<String> byUnknown = new HashSet<>();
        for (int i = due; i < all.size(); i = state.done().nextClearBit(i + 1)) {
            Call call = all.get(i);
            String value = call.start() <= all.get(due).end() ? call.runOn(state.value()) : null;
            if (value == null || (call.behind() != null && !state.done().get(all.indexOf(call.behind())))) {
                continue;
            }
            // Of equal calls with unknown outcomes, only the first is tried.
            if (call.end() != UNKNOWN || (!value.equals(state.value()) && byUnknown.add(call.kind() + call.text()))) {
                BitSet done = (BitSet) state.done().clone();
                done.set(i);
                if (call.kind() == Kind.READ) {
                    return List.of(new State(done, value)); // a read that fits gains nothing by waiting
                }
                next.add(0, new State(done, value));
            }
        }
        return next;
    }

    /** A write ran before its token was first seen. If its outcome is unknown and nobody saw it, only its expiry matters. */
    private static Stream<Call> narrowed(Call call, List<Call> calls) {
        if (call.end() != UNKNOWN || (call.kind() != Kind.APPEND && call.kind() != Kind.SET)) {
            return Stream.of(call);
        }
        List<Call> witnesses = calls.stream()
                .filter(other -> other.kind() != call.kind() && other.text().contains(call.text()))
                .toList();
        return witnesses.stream()
                .filter(other -> other.kind() != Kind.EXPIRE)
                .min(Comparator.comparingLong(Call::end))
                .map(first -> Stream.of(seenBy(first, call)))
                .orElseGet(() -> witnesses.stream().map(expiry -> new Call(Kind.DELETE, "", expiry.start(), UNKNOWN)));
    }

    /** The witness also shows the token that an append came behind. Without that, the search would try each order. */
    private static Call seenBy(Call witness, Call write) {
        int at = witness.text().indexOf(write.text());
        if (write.kind() != Kind.APPEND || at == 0) {
            return new Call(write.kind(), write.text(), write.start(), witness.end());
        }
        String before = witness.text().substring(witness.text().lastIndexOf('(', at - 1), at);
        return new Call(Kind.APPEND_BEHIND, before + write.text(), write.start(), witness.end());
    }
}
