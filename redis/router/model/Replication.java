import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Tries every order of steps of the replication protocol, with one key. See the README.
 *
 * <p>Each call has a router of its own, which may be at any published version. A call may rest for any time before any
 * step. That stands for a cut, a pause, late bytes and a dead router. Any node may be published as out of sync at any
 * time.
 *
 * <p>A value is the list of the writes that made it, two bits for each. So a lost, doubled or overtaken write shows.
 *
 * <p>In all methods, x is a state, y its successor, v a version, s a server and c a call.
 */
public final class Replication {
    /** The README says which rule of the manual each is part of. */
    enum Rule {
        INCARNATION,
        ENTER,
        PRIMARY_VERSION,
        REPLICA_VERSION,
        GUARD,
        FLOOR,
        ALL,
        SAME_PRIMARY,
        EARLIER_HOLDERS,
        SAME_EPOCH,
        NO_RESEND,
        WRITE_BACK,
        OUTAGE,
        LAST_HOLDER,
        LAST_INCARNATION,
        OUTAGE_REFILL,
        HINT,
        HINT_INCARNATION,
        HINT_ALONE,
        JOINER,
        ENTER_PRIMARY,
        ENTER_JOINER,
        SCAN_BOTH,
        REFILL_CAS,
        PROMOTING_CAS,
        EVICTION_VERSION,
        EVICTION_REFUSED
    }

    enum Fault {
        NONE(""),
        LOST("a living in-sync copy lacks something acknowledged"),
        DOUBLED("a write is doubled"),
        UNSEEN("an acknowledged call did not see an earlier one"),
        FORKED("two acknowledged calls saw different histories"),
        OLD_READ("a plain read would miss a write acknowledged under its own or a lower version"),
        NOT_FRESH("a plain read would miss a write acknowledged under a higher version"),
        RETURNED("a restarted primary is back in sync"),
        RECOVERED("a key that had no in-sync copy is served again");

        final String text;

        Fault(String text) {
            this.text = text;
        }
    }

    // A state is an array of bytes: these fields, then the servers, the documents and the calls.
    static final int NEWEST = 0, RESTARTS = 1, FORGETS = 2, AGAINS = 3, FAULT = 4, EVICTIONS = 5, FIRST_SERVER = 6;

    // A server. GUARDED is the version to which its guard and floor belong.
    static final int VALUE = 0, INCARNATION = 1, VERSION = 2, COUNTER = 3;
    static final int GUARDED = 4, GUARD = 5, FLOOR = 6, HINT = 7;
    // After an eviction of its state: MARKED is the newest version when a router set the marker, and REFUSED the
    // highest one that it has refused since.
    static final int EVICTED = 8, MARKED = 9, REFUSED = 10, SERVER = 11;
    // A HINT of this value stands for hints that were lost, which lead to a full refill.
    static final int HINTS_LOST = -1;

    // A document. IN_SYNC and INCARNATIONS have a bit for each server. PROMOTING is a flag of the JOINING server.
    static final int PRIMARY = 0, IN_SYNC = 1, INCARNATIONS = 2, JOINING = 3, PROMOTING = 4;
    // The preference list is FIRST, then the others by name. HINTED is the server for which hinted handoff counts.
    static final int EPOCH = 5, FIRST = 6, HINTED = 7, HINTS_SINCE = 8;
    // OUTAGE is set while the key is unavailable. LAST has a bit for each last holder that has kept its incarnation.
    static final int OUTAGE = 9, LAST = 10;
    // ACKED is no part of the document: the longest value that was acknowledged under this version.
    static final int ACKED = 11, DOCUMENT = 12;

    // A call, or the refill. It has two copies: the one that it waits for, and a late one that it has given up.
    static final int STEP = 0, UNDER = 1, SEEN = 2, STALE = 3, COPY = 4, LATE = 8, CALL = 12;
    // A copy. TO has a bit for each server that it has yet to reach.
    static final int TO = 0, OF_VERSION = 1, NUMBER = 2, CONTENT = 3, COPY_SIZE = 4;
    // The values of STEP.
    static final int NEW = 0, RAN = 1, COPYING = 2, DONE = 3, JOINER_SCANNED = 4;
    // No server.
    static final int NONE = 3;

    // The world: see the README.
    final Set<Rule> rules = EnumSet.allOf(Rule.class);
    int servers = 3, holders = 3, versions = 4, restarts, forgets, evictions, agains, moves, millions = 4;
    String calls = "WW", claim = "";
    boolean merged;

    int firstDocument, firstCall;

    /** The refill's index among the calls. */
    int refill;

    /** Takes each successor of a state, and the words for the step to it. */
    BiConsumer<byte[], Supplier<String>> next;

    int server(int s) {
        return FIRST_SERVER + s * SERVER;
    }

    int document(int v) {
        return firstDocument + (v - 1) * DOCUMENT;
    }

    int call(int c) {
        return firstCall + c * CALL;
    }

    boolean has(Rule rule) {
        return rules.contains(rule);
    }

    static boolean in(int set, int s) {
        return (set >> s & 1) != 0;
    }

    static char name(int s) {
        return "abc-".charAt(s);
    }

    static String text(int value) {
        return "[" + (value == 0 ? "" : Integer.toString(value, 4)) + "]";
    }

    boolean isAbsent(int value) {
        return value == 0 || calls.charAt((value & 3) - 1) == 'D';
    }

    static void fail(byte[] y, Fault fault) {
        y[FAULT] = (byte) fault.ordinal();
    }

    /** Whether the writes of start are the first writes of value. */
    static boolean begins(int value, int start) {
        while (value > start) value >>= 2;
        return value == start;
    }

    static int replaceStart(int value, int start, int other) {
        return value == start ? other : replaceStart(value >> 2, start, other) << 2 | value & 3;
    }

    /** Whether s comes before t in the preference list of version v. */
    boolean precedes(byte[] x, int v, int s, int t) {
        int first = x[document(v) + FIRST];
        return t != first && (s == first || s < t);
    }

    /** Whether the server is still the one that version v names. Each server restarts once at most. */
    boolean sameIncarnation(byte[] x, int v, int s) {
        return in(x[document(v) + INCARNATIONS], s) == (x[server(s) + INCARNATION] == 1);
    }

    boolean usable(byte[] x, int v, int s) {
        return s != NONE && (sameIncarnation(x, v, s) || !has(Rule.INCARNATION));
    }

    boolean admits(byte[] x, int v, int s) {
        return usable(x, v, s) && x[server(s) + VERSION] <= v && x[server(s) + EVICTED] == 0;
    }

    /** Returns a bit for each server of the key's preference list. */
    int holderBits() {
        return (1 << Math.min(holders, servers)) - 1;
    }

    /** Returns a bit for each server that has an in-sync copy of the key in version v. */
    int inSyncCopies(byte[] x, int v) {
        return x[document(v) + OUTAGE] != 0 ? 0 : x[document(v) + IN_SYNC] & holderBits();
    }

    /** Whether the return of server s ends the outage of version v. */
    boolean endsOutage(byte[] x, int v, int s) {
        int d = document(v);
        return x[d + OUTAGE] != 0 && in(has(Rule.LAST_HOLDER) ? x[d + LAST] : holderBits(), s);
    }

    /** Returns the primary, or during an outage the joining last holder. */
    int source(byte[] x, int v) {
        int joining = x[document(v) + JOINING];
        return endsOutage(x, v, joining) ? joining : x[document(v) + PRIMARY];
    }

    /** Numbers and guards count within one version only. */
    void raise(byte[] y, int v, int s) {
        int f = server(s);
        if (y[f + MARKED] != 0) y[f + REFUSED] = (byte) Math.max(v, y[f + REFUSED]);
        if (y[f + VERSION] >= v || y[f + EVICTED] != 0) return;
        y[f + VERSION] = (byte) v;
        y[f + COUNTER] = 0;
        if (has(Rule.REPLICA_VERSION)) y[f + GUARDED] = y[f + GUARD] = y[f + FLOOR] = 0;
    }

    int acked(byte[] x, int upTo) {
        int longest = 0;
        for (int v = 1; v <= upTo; v++) longest = Math.max(longest, x[document(v) + ACKED]);
        return longest;
    }

    void steps(byte[] x) {
        for (int c = 0; c < calls.length(); c++) client(x, c);
        refill(x);
        for (int c = 0; c <= refill; c++) {
            deliver(x, c, COPY);
            deliver(x, c, LATE);
        }
        if (x[NEWEST] < versions) publish(x);
        for (int s = 0; s < servers; s++) mishaps(x, s);
    }

    /**
     * W writes, D deletes, Q is a quorum read. A call counts as begun when its command runs: that asks the most of it.
     */
    void client(byte[] x, int c) {
        int at = call(c), v = x[at + UNDER], step = x[at + STEP];
        if (step == NEW) {
            for (int under = 1; under <= x[NEWEST]; under++) run(x, c, under);
        }
        if (step == NEW || step == DONE) return;
        int primary = x[document(v) + PRIMARY];
        if (step == RAN) take(x, c, replicas(x, v));
        if (step == COPYING && x[AGAINS] < agains) {
            byte[] y = again(x, c, v, RAN);
            y[AGAINS]++;
            next.accept(y, () -> who(c) + " gives its copy up, and will take another");
        }
        for (int each = v + 1; each <= x[NEWEST]; each++) {
            int later = each, now = x[document(later) + PRIMARY];
            if (now == primary && (later == v + 1 || maySkip(x, v, later))) {
                next.accept(again(x, c, later, RAN), () -> who(c) + " goes on under v" + later);
            } else if (now != primary && now != NONE && !has(Rule.NO_RESEND)) {
                next.accept(again(x, c, 0, NEW), () -> who(c) + " will send its command again");
            }
        }
    }

    /**
     * Whether a call goes on from version v to w, which has the same primary, without a look at the versions between.
     */
    boolean maySkip(byte[] x, int v, int w) {
        int primary = x[document(w) + PRIMARY];
        if (has(Rule.SAME_EPOCH) && x[document(v) + EPOCH] != x[document(w) + EPOCH]) return false;
        if (has(Rule.SAME_PRIMARY) && since(x, w, primary) > v) return false;
        for (int s = 0; s < servers && has(Rule.EARLIER_HOLDERS); s++) {
            if (precedes(x, w, s, primary) && since(x, w, s) > v) return false;
        }
        return true;
    }

    /** The field since in document v: the version in which the server last came into sync, or fell out of it. */
    int since(byte[] x, int v, int s) {
        while (v > 1 && in(x[document(v) + IN_SYNC], s) == in(x[document(v - 1) + IN_SYNC], s)) v--;
        return v;
    }

    String who(int c) {
        return c == refill ? "the refill" : calls.charAt(c) + "" + (c + 1);
    }

    int replicas(byte[] x, int v) {
        int d = document(v), joining = has(Rule.JOINER) && x[d + JOINING] != NONE ? 1 << x[d + JOINING] : 0;
        return (x[d + IN_SYNC] | joining) & holderBits() & ~(1 << x[d + PRIMARY]);
    }

    /**
     * The command itself checks nothing: it runs even if the server has a higher version by now. The connection has
     * entered at the last moment. To enter earlier would only refuse more copies.
     */
    void run(byte[] x, int c, int v) {
        int at = call(c), primary = x[document(v) + PRIMARY];
        if (!usable(x, v, primary)) return;
        byte[] y = x.clone();
        int before = x[server(primary) + VALUE];
        if (has(Rule.ENTER)) raise(y, v, primary);
        y[at + UNDER] = (byte) v;
        if (calls.charAt(c) != 'Q') {
            for (int rest = before; rest != 0; rest >>= 2) if ((rest & 3) == c + 1) fail(y, Fault.DOUBLED);
            y[server(primary) + VALUE] = (byte) (before << 2 | c + 1);
        }
        y[at + SEEN] = y[server(primary) + VALUE];
        y[at + STALE] = (byte) (begins(before, acked(x, versions)) ? 0 : 1);
        y[at + STEP] = RAN;
        next.accept(y, () -> who(c) + " runs at " + name(primary) + " under v" + v + ": " + text(y[at + SEEN]));
    }

    byte[] again(byte[] x, int c, int under, int step) {
        byte[] y = x.clone();
        int at = call(c);
        if (y[at + COPY + TO] != 0) System.arraycopy(x, at + COPY, y, at + LATE, COPY_SIZE);
        Arrays.fill(y, at + COPY, at + COPY + COPY_SIZE, (byte) 0);
        y[at + UNDER] = (byte) under;
        y[at + STEP] = (byte) step;
        return y;
    }

    /** The script at the primary. */
    void take(byte[] x, int c, int to) {
        int at = call(c), v = x[at + UNDER], d = document(v), primary = source(x, v), h = server(primary);
        if (!(has(Rule.PRIMARY_VERSION) ? admits(x, v, primary) : usable(x, v, primary))) return;
        byte[] y = x.clone();
        raise(y, v, primary);
        if (has(Rule.HINT) && x[d + HINTED] != NONE && x[d + HINTED] != x[d + JOINING] && x[h + HINT] != HINTS_LOST)
            y[h + HINT] = x[d + HINTS_SINCE];
        y[at + STEP] = COPYING;
        if (to == 0) {
            acknowledge(y, c);
        } else {
            y[at + COPY + TO] = (byte) to;
            y[at + COPY + OF_VERSION] = (byte) v;
            y[at + COPY + NUMBER] = ++y[h + COUNTER];
            y[at + COPY + CONTENT] = x[h + VALUE];
        }
        next.accept(
                y,
                () -> who(c) + " takes " + text(x[h + VALUE]) + " at " + name(primary) + " under v" + v
                        + (to == 0 ? ", and is acknowledged" : ", number " + y[h + COUNTER]));
    }

    /** The script at a replica. A refusal changes nothing, so it is no step. */
    void deliver(byte[] x, int c, int which) {
        int at = call(c), m = at + which, v = x[m + OF_VERSION], number = x[m + NUMBER];
        for (int each = 0; each < servers; each++) {
            int s = each, f = server(s);
            if (!in(x[m + TO], s) || !(has(Rule.REPLICA_VERSION) ? admits(x, v, s) : usable(x, v, s))) continue;
            byte[] y = x.clone();
            raise(y, v, s);
            if (y[f + GUARDED] < v) {
                y[f + GUARDED] = (byte) v;
                y[f + GUARD] = y[f + FLOOR] = 0;
            }
            if (y[f + GUARDED] == v && number <= y[f + FLOOR]) continue;
            boolean newer = !has(Rule.GUARD) || (y[f + GUARDED] == v && number > y[f + GUARD]);
            boolean puts = newer && (has(Rule.WRITE_BACK) || c == refill || calls.charAt(c) != 'Q');
            if (puts) {
                y[f + VALUE] = x[m + CONTENT];
                y[f + GUARD] = (byte) number;
            }
            y[m + TO] &= (byte) ~(1 << s);
            boolean last = which == COPY && (y[m + TO] == 0 || !has(Rule.ALL));
            if (last) acknowledge(y, c);
            next.accept(
                    y,
                    () -> (which == LATE ? "a late copy of " : "the copy of ") + who(c) + ", " + text(x[m + CONTENT])
                            + (puts ? ", is put at " : ", is skipped at ") + name(s)
                            + (last && c != refill ? ": acknowledged" : ""));
        }
    }

    /** It comes with the last answer. A later acknowledgement would ask less of the others. */
    void acknowledge(byte[] y, int c) {
        int at = call(c), seen = y[at + SEEN], all = acked(y, versions), d = document(y[at + UNDER]);
        y[at + STEP] = DONE;
        if (c == refill) return;
        if (y[at + STALE] != 0) fail(y, Fault.UNSEEN);
        else if (!begins(seen, all) && !begins(all, seen)) fail(y, Fault.FORKED);
        y[d + ACKED] = (byte) Math.max(seen, y[d + ACKED]);
        Arrays.fill(y, at + UNDER, at + LATE, (byte) 0);
    }

    /** Fills a joining node. A refill under a later version may replace this one, whose copy is late then. */
    void refill(byte[] x) {
        int at = call(refill), step = x[at + STEP], v = x[at + UNDER];
        for (int later = v + 1; later <= x[NEWEST]; later++) beginRefill(x, later);
        if (step == JOINER_SCANNED) scanPrimary(x, v);
        if (step == RAN) take(x, refill, refillTargets(x, v));
        if (step == DONE && x[NEWEST] < versions) endRefill(x, v);
    }

    /** During an outage, the holders that have rejoined lack the key although they are in sync. */
    int refillTargets(byte[] x, int v) {
        int d = document(v);
        return x[d + OUTAGE] == 0 ? 1 << x[d + JOINING] : has(Rule.OUTAGE_REFILL) ? x[d + IN_SYNC] & holderBits() : 0;
    }

    /**
     * The refill enters at both servers, again at the last moment. With hinted handoff it looks for a hint at the
     * primary. Else it scans the joining node.
     */
    void beginRefill(byte[] x, int v) {
        int d = document(v), primary = x[d + PRIMARY], joining = x[d + JOINING];
        if (!usable(x, v, joining) || (primary != NONE && !usable(x, v, primary))) return;
        if (x[server(joining) + EVICTED] != 0 || (primary != NONE && x[server(primary) + EVICTED] != 0)) return;
        if (x[d + OUTAGE] != 0 || !in(holderBits(), joining)) {
            boolean copies = endsOutage(x, v, joining);
            byte[] y = again(x, refill, v, copies ? RAN : DONE);
            next.accept(
                    y, () -> "a refill under v" + v + (copies ? " copies from " + name(joining) : " skips the key"));
            return;
        }
        boolean hints = x[d + HINTED] == joining && x[server(primary) + HINT] != HINTS_LOST;
        boolean found = hints
                ? x[server(primary) + HINT] == x[d + HINTS_SINCE]
                : has(Rule.SCAN_BOTH) && !isAbsent(x[server(joining) + VALUE]);
        byte[] y = again(x, refill, v, found ? RAN : hints || primary == NONE ? DONE : JOINER_SCANNED);
        y[call(refill) + SEEN] = y[call(refill) + STEP] == JOINER_SCANNED ? x[server(joining) + VALUE] : 0;
        if (primary != NONE && has(Rule.ENTER_PRIMARY)) raise(y, v, primary);
        if (has(Rule.ENTER_JOINER)) raise(y, v, joining);
        next.accept(
                y,
                () -> "a refill under v" + v + " finds " + (found ? "the" : "no")
                        + (hints ? " hint at " + name(primary) : " key at " + name(joining)));
    }

    void scanPrimary(byte[] x, int v) {
        int at = call(refill), primary = x[document(v) + PRIMARY], j = server(x[document(v) + JOINING]);
        if (!usable(x, v, primary)) return;
        byte[] y = x.clone();
        int value = x[server(primary) + VALUE], scanned = x[at + SEEN];
        boolean found = !isAbsent(value), counts = v == x[NEWEST] && x[j + GUARDED] != v;
        // Absent is absent, whatever led to it. So only the checker's list of writes is brought up to date, unless a
        // version or a copy has overtaken this refill. Late commands that ran at the joining node since its scan stay
        // at the end of the list: they began from an absent key, just as if they had run now.
        if (!found && counts && isAbsent(scanned) && begins(x[j + VALUE], scanned)) {
            y[j + VALUE] = (byte) replaceStart(x[j + VALUE], scanned, value);
        }
        y[at + SEEN] = 0;
        y[at + STEP] = (byte) (found ? RAN : DONE);
        next.accept(y, () -> "the refill finds " + (found ? "the" : "no") + " key at " + name(primary));
    }

    /** The compare-and-set on the version of the refill. */
    void endRefill(byte[] x, int v) {
        int newest = x[NEWEST], joining = x[document(v) + JOINING];
        if (has(Rule.REFILL_CAS) ? v != newest : in(x[document(newest) + IN_SYNC], joining)) return;
        byte[] y = successor(x);
        y[call(refill) + STEP] = NEW;
        if (merged) {
            publishInSync(y, joining);
        } else {
            y[document(newest + 1) + JOINING] = (byte) joining;
            y[document(newest + 1) + PROMOTING] = 1;
            published(y, name(joining) + " is promoting");
        }
    }

    byte[] successor(byte[] x) {
        byte[] y = x.clone();
        System.arraycopy(x, document(x[NEWEST]), y, document(++y[NEWEST]), ACKED);
        return y;
    }

    /** Completes the newest document: its primary is the first holder that is in sync. */
    void published(byte[] y, String what) {
        int n = document(y[NEWEST]), first = y[n + FIRST], inSync = inSyncCopies(y, y[NEWEST]);
        y[n + PRIMARY] = (byte) (in(inSync, first) ? first : Math.min(NONE, Integer.numberOfTrailingZeros(inSync)));
        next.accept(y, () -> "v" + y[NEWEST] + ": " + what + "; the primary is " + name(y[n + PRIMARY]));
    }

    /** What any router may publish at any time. */
    void publish(byte[] x) {
        int d = document(x[NEWEST]), inSync = x[d + IN_SYNC];
        for (int s = 0; s < servers; s++) {
            if (x[d + JOINING] == s) {
                cancelJoining(x, s);
            } else if (in(inSync, s)) {
                publishOutOfSync(x, 1 << s);
                if (moves > 0 && in(inSyncCopies(x, x[NEWEST]), s)) move(x, s);
            } else {
                if (x[d + JOINING] == NONE) publishJoining(x, s);
                if (!merged && !sameIncarnation(x, x[NEWEST], s)) publishIncarnation(x, s);
            }
        }
        int copies = inSyncCopies(x, x[NEWEST]);
        if (Integer.bitCount(copies) > 1) publishOutOfSync(x, copies);
        // The compare-and-set on a version in which the node is promoting.
        for (int v = has(Rule.PROMOTING_CAS) ? x[NEWEST] : 1; v <= x[NEWEST]; v++) {
            int joining = x[document(v) + JOINING];
            if (x[document(v) + PROMOTING] != 0 && !in(inSync, joining)) publishInSync(successor(x), joining);
        }
    }

    /** Publishes the servers of a set of bits as out of sync. */
    void publishOutOfSync(byte[] x, int failed) {
        byte[] y = successor(x);
        int n = document(y[NEWEST]), copies = inSyncCopies(x, x[NEWEST]);
        if (y[n + IN_SYNC] == (1 << servers) - 1 && Integer.bitCount(failed) == 1 && y[n + OUTAGE] == 0) {
            y[n + HINTED] = (byte) Integer.numberOfTrailingZeros(failed);
            y[n + HINTS_SINCE] = y[NEWEST];
        } else if (has(Rule.HINT_ALONE)) {
            dropHints(y);
        }
        if (copies != 0 && (copies & ~failed) == 0 && has(Rule.OUTAGE)) {
            y[n + OUTAGE] = 1;
            y[n + LAST] = (byte) copies;
        }
        y[n + IN_SYNC] &= (byte) ~failed;
        y[n + PROMOTING] = 0; // A promoting node falls back to joining.
        published(
                y,
                Integer.bitCount(failed) == 1
                        ? name(Integer.numberOfTrailingZeros(failed)) + " is out of sync"
                        : "all holders are out of sync");
    }

    void publishIncarnation(byte[] x, int s) {
        byte[] y = successor(x);
        nameIncarnation(y, s);
        published(y, name(s) + " has a new incarnation");
    }

    /** The node may have restarted since the router looked at it. */
    void publishJoining(byte[] x, int s) {
        byte[] y = successor(x);
        y[document(y[NEWEST]) + JOINING] = (byte) s;
        if (merged && !sameIncarnation(x, x[NEWEST], s)) nameIncarnation(y, s);
        published(y, name(s) + " is joining");
    }

    void cancelJoining(byte[] x, int s) {
        byte[] y = successor(x);
        y[document(y[NEWEST]) + JOINING] = NONE;
        y[document(y[NEWEST]) + PROMOTING] = 0;
        published(y, name(s) + " is out of sync again");
    }

    void publishInSync(byte[] y, int s) {
        int n = document(y[NEWEST]);
        y[n + IN_SYNC] |= (byte) (1 << s);
        if (endsOutage(y, y[NEWEST], s)) y[n + OUTAGE] = y[n + LAST] = 0;
        y[n + JOINING] = NONE;
        y[n + PROMOTING] = 0;
        dropHints(y);
        published(y, name(s) + " is in sync");
    }

    /** A new epoch puts s first. If it is the primary already, only the version rises. */
    void move(byte[] x, int s) {
        byte[] y = successor(x);
        int n = document(y[NEWEST]);
        boolean moved = y[n + PRIMARY] != s;
        if (moved) {
            y[n + FIRST] = (byte) s;
            y[n + EPOCH]++;
            if (has(Rule.HINT_ALONE)) dropHints(y);
        }
        published(y, moved ? "a move" : "another change");
    }

    void nameIncarnation(byte[] y, int s) {
        int n = document(y[NEWEST]);
        y[n + INCARNATIONS] |= (byte) (1 << s);
        if (has(Rule.LAST_INCARNATION)) y[n + LAST] &= (byte) ~(1 << s);
        if (has(Rule.HINT_INCARNATION) && y[n + HINTED] == s) dropHints(y);
    }

    void dropHints(byte[] y) {
        y[document(y[NEWEST]) + HINTED] = NONE;
        y[document(y[NEWEST]) + HINTS_SINCE] = 0;
    }

    /** The server restarts with any older value, or forgets its guards. */
    void mishaps(byte[] x, int s) {
        int f = server(s);
        if (x[RESTARTS] < restarts && x[f + INCARNATION] == 0) {
            for (int rest = x[f + VALUE]; ; rest >>= 2) {
                int kept = rest;
                byte[] y = x.clone();
                Arrays.fill(y, f, f + SERVER, (byte) 0);
                y[f + VALUE] = (byte) kept;
                y[f + INCARNATION] = 1;
                y[RESTARTS]++;
                next.accept(y, () -> name(s) + " restarts with " + text(kept));
                if (kept == 0) break;
            }
        }
        if (x[FORGETS] < forgets && x[f + GUARD] != 0) {
            byte[] y = x.clone();
            if (has(Rule.FLOOR)) y[f + FLOOR] = x[f + GUARD];
            y[f + GUARD] = 0;
            y[FORGETS]++;
            next.accept(y, () -> name(s) + " forgets its guards");
        }
        evict(x, s);
    }

    /**
     * The server evicts its state and the backup, and a router restores them. To evict only one of the two is the same
     * as to forget the guards.
     */
    void evict(byte[] x, int s) {
        int f = server(s);
        if (x[EVICTIONS] < evictions) {
            byte[] y = x.clone();
            Arrays.fill(y, f + VERSION, f + SERVER, (byte) 0);
            y[f + EVICTED] = 1;
            y[f + HINT] = HINTS_LOST;
            y[EVICTIONS]++;
            next.accept(y, () -> name(s) + " evicts its state");
        }
        if (x[f + EVICTED] != 0 && x[f + MARKED] == 0) {
            byte[] y = x.clone();
            y[f + MARKED] = x[NEWEST];
            next.accept(y, () -> "a router sets the marker at " + name(s));
        }
        for (int each = x[f + MARKED] + (has(Rule.EVICTION_VERSION) ? 1 : 0); each <= x[NEWEST]; each++) {
            int v = each;
            if (x[f + MARKED] == 0 || (has(Rule.EVICTION_REFUSED) && v < x[f + REFUSED])) continue;
            byte[] y = x.clone();
            y[f + EVICTED] = y[f + MARKED] = y[f + REFUSED] = 0;
            raise(y, v, s);
            next.accept(y, () -> "the state of " + name(s) + " is restored under v" + v);
        }
        if (x[f + MARKED] == x[NEWEST] && x[NEWEST] < versions) published(successor(x), "only the version rises");
    }

    /** Drops copies that can only be refused, so that equal states look equal. */
    void tidy(byte[] y) {
        for (int c = 0; c <= refill; c++) {
            int m = call(c) + LATE;
            for (int s = 0; s < servers && has(Rule.REPLICA_VERSION) && evictions == 0; s++) {
                if (in(y[m + TO], s) && y[server(s) + VERSION] > y[m + OF_VERSION] && has(Rule.INCARNATION))
                    y[m + TO] &= (byte) ~(1 << s);
            }
            if (y[m + TO] == 0) Arrays.fill(y, m, m + COPY_SIZE, (byte) 0);
            if (y[call(c) + COPY + TO] == 0) Arrays.fill(y, call(c) + COPY, call(c) + LATE, (byte) 0);
        }
    }

    Fault fault(byte[] x) {
        if (x[FAULT] != 0) return Fault.values()[x[FAULT]];
        int newest = x[NEWEST], all = acked(x, versions), inSync = x[document(newest) + IN_SYNC];
        // A plain read changes nothing. So it is no call: each copy that a router under any version would read is
        // looked at.
        for (int v = newest; v >= 1; v--) {
            int known = acked(x, v);
            for (int s = 0; s < servers; s++) {
                if (!in(inSyncCopies(x, v) | (v == newest ? x[document(v) + LAST] : 0), s) || !usable(x, v, s))
                    continue;
                if (!begins(x[server(s) + VALUE], known)) return v == newest ? Fault.LOST : Fault.OLD_READ;
                if (claim.equals("fresh") && !begins(x[server(s) + VALUE], all)) return Fault.NOT_FRESH;
            }
        }
        if (claim.equals("unavailable")
                && newest > 1
                && x[document(newest - 1) + OUTAGE] > x[document(newest) + OUTAGE]
                && all != 0) {
            return Fault.RECOVERED;
        }
        // A witness that the rules let something happen: a restarted primary is back, with a write from before and one
        // meanwhile.
        boolean back = inSync == (1 << servers) - 1 && x[server(0) + INCARNATION] == 1 && sameIncarnation(x, newest, 0);
        return claim.equals("stuck") && back && acked(x, 1) != 0 && acked(x, 2) > acked(x, 1)
                ? Fault.RETURNED
                : Fault.NONE;
    }

    static long fingerprint(byte[] x) {
        long h = 0;
        for (int i = 0; i < x.length; i += 8) {
            long word = 0;
            for (int j = i; j < Math.min(i + 8, x.length); j++) word = word << 8 | x[j] & 255;
            h = (h ^ word) * 0x9E3779B97F4A7C15L;
            h = (h ^ h >>> 32) * 0xD6E8FEB86659FD93L;
            h ^= h >>> 29;
        }
        return h == 0 ? 1 : h;
    }

    // Breadth first, so a trace is a shortest one. For each state only its fingerprint and its parent's place are kept.
    long[] seen;
    int[] parents;
    int states, bad = -1;
    Fault badFault = Fault.NONE;

    int place(long print) {
        int i = (int) ((print >>> 1) % seen.length);
        while (seen[i] != 0 && seen[i] != print) i = i + 1 == seen.length ? 0 : i + 1;
        return i;
    }

    /** Returns the exit code: 0 if all states are clean, 1 after a fault, 2 if there are too many states. */
    int search() {
        firstDocument = server(servers);
        firstCall = firstDocument + versions * DOCUMENT;
        refill = calls.length();
        byte[] start = new byte[call(refill + 1)];
        start[NEWEST] = 1;
        start[document(1) + IN_SYNC] = (byte) ((1 << servers) - 1);
        start[document(1) + JOINING] = start[document(1) + HINTED] = NONE;
        seen = new long[millions * 1_250_000 + 1];
        parents = new int[seen.length];
        ArrayDeque<byte[]> open = new ArrayDeque<>();
        int[] from = {-1};
        next = (y, what) -> {
            tidy(y);
            long print = fingerprint(y);
            int i = place(print);
            if (seen[i] != 0 || bad >= 0) return;
            seen[i] = print;
            parents[i] = from[0];
            states++;
            open.add(y);
            badFault = fault(y);
            if (badFault != Fault.NONE) bad = i;
        };
        next.accept(start, () -> "");
        while (bad < 0 && !open.isEmpty()) {
            if (states > millions * 1_000_000) {
                System.out.printf(Locale.ROOT, "UNFINISHED, no fault in %,d states%n", states);
                return 2;
            }
            byte[] x = open.poll();
            from[0] = place(fingerprint(x));
            steps(x);
        }
        if (bad < 0) {
            System.out.printf(Locale.ROOT, "clean, %,d states%n", states);
            return 0;
        }
        trace(start);
        return 1;
    }

    void trace(byte[] start) {
        List<Long> prints = new ArrayList<>();
        for (int i = bad; parents[i] >= 0; i = parents[i]) prints.add(seen[i]);
        Collections.reverse(prints);
        System.out.printf(Locale.ROOT, "FAILS in %d steps: %s%n", prints.size(), badFault.text);
        byte[][] now = {start};
        for (long wanted : prints) {
            byte[] x = now[0];
            next = (y, what) -> {
                tidy(y);
                if (now[0] != x || fingerprint(y) != wanted) return;
                now[0] = y;
                System.out.println("    " + what.get());
            };
            steps(x);
        }
    }

    public static void main(String[] arguments) {
        Replication model = new Replication();
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            switch (pair[0]) {
                case "without" -> model.rules.remove(Rule.valueOf(pair[1]));
                case "calls" -> model.calls = pair[1];
                case "claim" -> model.claim = pair[1];
                case "servers" -> model.servers = Integer.parseInt(pair[1]);
                case "holders" -> model.holders = Integer.parseInt(pair[1]);
                case "evictions" -> model.evictions = Integer.parseInt(pair[1]);
                case "versions" -> model.versions = Integer.parseInt(pair[1]);
                case "restarts" -> model.restarts = Integer.parseInt(pair[1]);
                case "forgets" -> model.forgets = Integer.parseInt(pair[1]);
                case "agains" -> model.agains = Integer.parseInt(pair[1]);
                case "moves" -> model.moves = Integer.parseInt(pair[1]);
                case "merged" -> model.merged = pair[1].equals("1");
                case "millions" -> model.millions = Integer.parseInt(pair[1]);
                default -> throw new IllegalArgumentException("unknown argument " + argument);
            }
        }
        if (!model.calls.matches("[WDQ]{1,3}") || model.servers < 2 || model.servers > 3) {
            throw new IllegalArgumentException("calls must be one to three of W, D and Q, and servers 2 or 3");
        }
        System.exit(model.search());
    }
}
