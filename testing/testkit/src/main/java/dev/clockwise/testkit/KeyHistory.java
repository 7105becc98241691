package dev.clockwise.testkit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls on one key, and checks that they are linearizable: a single server could have returned the same
 * replies by executing each call once between its start and end.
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
     * @param predecessor an earlier, completed call in the same pipeline, which must take effect first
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

        String lastToken() {
            return text.substring(text.lastIndexOf('('));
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
        Optional<String> found =
                new LinearizationSearch(isCut() ? historyAsOf(cutoffNanos, cutoffNanos) : calls).findViolation();
        Set<String> checked = new HashSet<>();
        for (Observation observation : observations) {
            Call read = observation.read();
            long completedCount =
                    calls.stream().filter(call -> call.end() < read.start()).count();
            if (found.isEmpty() && read.end() < cutoffNanos && checked.add(completedCount + read.text())) {
                List<Call> history = historyAsOf(read.start(), read.end());
                history.add(read);
                found = new LinearizationSearch(history)
                        .findViolation()
                        .map(text -> observation.location() + ": " + text);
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
}
