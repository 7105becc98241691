package dev.clockwise.topology.document;

import dev.clockwise.topology.text.Wording;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A node of a replicated topology, and how current its data is. Immutable.
 *
 * @param id the node's id
 * @param incarnation names the server's data. A restart or a flush ends it
 * @param state whether the node has every acknowledged write
 * @param since the version at which it last came into sync or fell out of sync
 * @param missing what a refill must bring
 */
public record Member(String id, String incarnation, State state, long since, Missing missing) {

    private static final Pattern INCARNATION = Pattern.compile("[0-9a-z-]{1,64}");

    /** The states, in the order in which a node passes them after a failure. */
    public enum State {
        /** It has every acknowledged write, and may be a primary. */
        IN_SYNC,
        /** It gets no writes and serves no reads. */
        OUT_OF_SYNC,
        /** It gets all new writes, while a refill brings the older ones. */
        JOINING,
        /** Its refill is complete. Writes wait for a moment if it will be their primary. */
        PROMOTING;

        /** The state as documents spell it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What a node lacks. */
    public enum Missing {
        /** It is in sync. */
        NOTHING,
        /** The keys that the primaries have noted as hints. */
        HINTED,
        /** It has old data, and any key may have changed. */
        UNKNOWN,
        /** It came back empty. */
        ALL;

        /** The value as documents spell it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Refuses parts that do not fit together. */
    public Member {
        if (!INCARNATION.matcher(incarnation).matches()) {
            throw new IllegalArgumentException("incarnation must be 1 to 64 letters, digits and hyphens (was "
                    + Wording.quoted(incarnation) + "): keep the value that Clockwise wrote");
        }
        if ((state == State.IN_SYNC) != (missing == Missing.NOTHING)) {
            throw new IllegalArgumentException("state " + state.word() + " does not fit missing: " + missing.word()
                    + ": keep the values that Clockwise wrote");
        }
    }

    /** A node that is in sync from this version on. */
    public static Member inSync(String id, String incarnation, long since) {
        return new Member(id, incarnation, State.IN_SYNC, since, Missing.NOTHING);
    }

    /** Whether it has every acknowledged write. */
    public boolean isInSync() {
        return state == State.IN_SYNC;
    }

    /** Whether it gets new writes, but is not in sync yet. */
    public boolean isJoining() {
        return state == State.JOINING || state == State.PROMOTING;
    }

    /** This node, which is not in sync, in another such state. */
    public Member withState(State other) {
        return new Member(id, incarnation, other, since, missing);
    }

    /** This node, which is not in sync, after a restart or a flush. Hints are no longer enough then. */
    public Member withIncarnation(String other, boolean empty) {
        return new Member(id, other, state, since, empty ? Missing.ALL : Missing.UNKNOWN);
    }

    /** This node when another has failed or keys move: its hints no longer count, and its refill is not complete. */
    Member withoutHints() {
        State now = state == State.PROMOTING ? State.JOINING : state;
        return new Member(id, incarnation, now, since, missing == Missing.HINTED ? Missing.UNKNOWN : missing);
    }
}
