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
 * An explicit-state model checker for the replication protocol with one key. Start at {@link #search}, which visits
 * every reachable state; {@link #expand} lists the transitions and {@link #violationOf} checks the invariants. The
 * README describes the parameters.
 *
 * <p>A <i>call</i> is a client request. Its router executes the command on the primary, reads the result (the
 * <i>take</i>), and writes it to each replica (the <i>put</i>). Each call has its own router, at any published version,
 * and may be delayed indefinitely before any step. That covers partitions, pauses, delayed packets and dead routers.
 * Any node may be published as out of sync at any time.
 *
 * <p>A value is the list of the writes that produced it, two bits each, so lost, duplicated and reordered writes are
 * visible.
 *
 * <p>A state is a flat byte array. A variable such as {@code serverAt} is the offset of a record, and the constants are
 * offsets of fields: {@code state[serverAt + VALUE]}. A transition copies {@code state} to {@code next}, changes the
 * copy, and passes it to {@link #successors}.
 */
public final class Replication {
    /** The rules that {@code without=RULE} can disable. The numbers refer to {@code specs/design/replication.md}. */
    enum Rule {
        /** A server that has restarted or been flushed is treated as down (K1). */
        INCARNATION,
        /** A router raises the primary's topology version before its first write under that version (K2). */
        ENTER,
        /** A primary rejects a take with an outdated topology version (K2, K3). */
        PRIMARY_VERSION,
        /** A replica rejects a put with an outdated topology version (K2, K4). */
        REPLICA_VERSION,
        /** A put never overwrites one with a higher sequence number (K4). */
        GUARD,
        /** A replica that has dropped its per-key guards rejects old sequence numbers (K5). */
        FLOOR,
        /** A write is acknowledged only once all replicas have it (K6). */
        ALL,
        /** A retry skips versions only if the primary stayed in sync throughout (K7). */
        SAME_PRIMARY,
        /** A retry skips versions only if no node ahead of the primary changed its sync state in them (K7). */
        EARLIER_HOLDERS,
        /** A retry skips versions only within one epoch (K7). */
        SAME_EPOCH,
        /** A write that may have been sent is never retried (K7). */
        NO_RESEND,
        /** A quorum read replicates the value that it returns (K8). */
        WRITE_BACK,
        /** A failover of the last in-sync copies records an outage, which makes the key unavailable (K16). */
        OUTAGE,
        /** Only the return of a last holder ends an outage (K16). */
        LAST_HOLDER,
        /** A last holder that gets a new incarnation no longer counts as one (K16). */
        LAST_INCARNATION,
        /** Before an outage ends, the last holder's value is copied to the holders that have rejoined (K16). */
        OUTAGE_REFILL,
        /** A take records a hint for each key that an out-of-sync replica misses (K10). */
        HINT,
        /** Hints are valid only while the out-of-sync replica keeps its incarnation (K10). */
        HINT_INCARNATION,
        /** Hints are valid only while no other node fails (K10). */
        HINT_ALONE,
        /** A joining node receives the puts of client writes (K6, K11). */
        JOINER,
        /** A resync first raises the topology version on all primaries (K12). */
        ENTER_PRIMARY,
        /** A resync first raises the topology version on the joining node (K12). */
        ENTER_JOINER,
        /** A full resync also scans the joining node, to find keys that were deleted in its absence (K12). */
        SCAN_BOTH,
        /** The change from joining to promoting is a compare-and-set on the version of the resync (K13). */
        REFILL_CAS,
        /** The change from promoting to in sync is a compare-and-set (K13). */
        PROMOTING_CAS,
        /** Evicted state is restored only under a version published after the marker was set (K17). */
        EVICTION_VERSION,
        /** Evicted state is not restored under a version below one that the server has rejected (K17). */
        EVICTION_REFUSED
    }

    /** A broken invariant. The last three refute the deliberately false claims of {@code claim=NAME}. */
    enum Violation {
        NONE(""),
        LOST_WRITE("a live in-sync copy lacks an acknowledged write"),
        DUPLICATE_WRITE("a write was applied twice"),
        MISSED_EARLIER_CALL("an acknowledged call did not see an earlier one"),
        DIVERGED_HISTORY("two acknowledged calls saw different histories"),
        STALE_READ("a plain read would miss a write acknowledged under its own or a lower version"),
        MISSED_NEWER_WRITE("a plain read would miss a write acknowledged under a higher version"),
        PRIMARY_REJOINED("a restarted primary is back in sync"),
        OUTAGE_ENDED("a key that had no in-sync copy is served again");

        final String description;

        Violation(String description) {
            this.description = description;
        }
    }

    // The header of a state, with the number of faults so far. The servers, documents and calls follow it.
    static final int LATEST_VERSION = 0,
            RESTARTS = 1,
            GUARD_DROPS = 2,
            RETRIES = 3,
            VIOLATION = 4,
            EVICTIONS = 5,
            FIRST_SERVER = 6;

    // Server fields. GUARD is the sequence number of the last put, and puts up to FLOOR are rejected. Both belong to
    // GUARD_VERSION.
    static final int VALUE = 0, INCARNATION = 1, VERSION = 2, LAST_SEQUENCE = 3;
    static final int GUARD_VERSION = 4, GUARD = 5, FLOOR = 6, HINT = 7;
    // Server fields used after its state is evicted. MARKER_VERSION was the latest version when a router set the
    // marker, and REJECTED_VERSION is the highest version that the server has rejected since.
    static final int EVICTED = 8, MARKER_VERSION = 9, REJECTED_VERSION = 10, SERVER_SIZE = 11;
    // The value of HINT after hints were lost, which forces a full resync.
    static final int HINTS_LOST = -1;

    // Topology document fields. IN_SYNC and INCARNATIONS have one bit per server. PROMOTING is a flag of the JOINING
    // server.
    static final int PRIMARY = 0, IN_SYNC = 1, INCARNATIONS = 2, JOINING = 3, PROMOTING = 4;
    // The preference list is PREFERRED, then the other servers by name. HINTED is the server whose hints are valid.
    static final int EPOCH = 5, PREFERRED = 6, HINTED = 7, HINTS_SINCE = 8;
    // OUTAGE is set while the key is unavailable. LAST_HOLDERS has a bit for each one that has kept its incarnation.
    static final int OUTAGE = 9, LAST_HOLDERS = 10;
    // ACKED exists only for checking: it is the longest value acknowledged under this version.
    static final int ACKED = 11, DOCUMENT_SIZE = 12;

    // Fields of a call or the resync. It has up to two puts in flight: the one it awaits, and one it has abandoned.
    static final int PHASE = 0,
            CALL_VERSION = 1,
            OBSERVED = 2,
            OBSERVED_STALE = 3,
            CURRENT_PUT = 4,
            ABANDONED_PUT = 8,
            CALL_SIZE = 12;
    // Put fields. TARGETS has a bit for each server that the put has yet to reach.
    static final int TARGETS = 0, PUT_VERSION = 1, SEQUENCE = 2, PUT_VALUE = 3, PUT_SIZE = 4;
    // The values of PHASE.
    static final int NEW = 0, READY_TO_TAKE = 1, AWAITING_PUT = 2, DONE = 3, JOINER_SCANNED = 4;
    // The value of a field such as PRIMARY or JOINING when it names no server.
    static final int NO_SERVER = 3;

    // The configuration to check; see the README.
    final Set<Rule> enabledRules = EnumSet.allOf(Rule.class);
    int servers = 3,
            holders = 3,
            maxVersions = 4,
            maxRestarts,
            maxGuardDrops,
            maxEvictions,
            maxRetries,
            moves,
            maxMillionStates = 4;
    String calls = "WW", claim = "";
    boolean shortRejoin;

    int firstDocument, firstCall;

    /** The index of the call record that the resync uses, after those of the clients. */
    int resyncCall;

    /** Receives each successor state, with a description of the transition for traces. */
    BiConsumer<byte[], Supplier<String>> successors;

    int serverOffset(int server) {
        return FIRST_SERVER + server * SERVER_SIZE;
    }

    int documentOffset(int version) {
        return firstDocument + (version - 1) * DOCUMENT_SIZE;
    }

    int callOffset(int call) {
        return firstCall + call * CALL_SIZE;
    }

    boolean enabled(Rule rule) {
        return enabledRules.contains(rule);
    }

    static boolean contains(int serverBits, int server) {
        return (serverBits >> server & 1) != 0;
    }

    static char serverName(int server) {
        return "abc-".charAt(server);
    }

    static String formatValue(int value) {
        return "[" + (value == 0 ? "" : Integer.toString(value, 4)) + "]";
    }

    boolean isAbsent(int value) {
        return value == 0 || calls.charAt((value & 3) - 1) == 'D';
    }

    static void markViolation(byte[] next, Violation violation) {
        next[VIOLATION] = (byte) violation.ordinal();
    }

    /** Returns whether the writes in {@code value} start with those in {@code prefix}. */
    static boolean startsWith(int value, int prefix) {
        while (value > prefix) value >>= 2;
        return value == prefix;
    }

    static int replacePrefix(int value, int prefix, int replacement) {
        return value == prefix ? replacement : replacePrefix(value >> 2, prefix, replacement) << 2 | value & 3;
    }

    /** Returns whether {@code server} comes before {@code other} in the version's preference list. */
    boolean precedes(byte[] state, int version, int server, int other) {
        int preferred = state[documentOffset(version) + PREFERRED];
        return other != preferred && (server == preferred || server < other);
    }

    /** Returns whether the server has the incarnation that the version records. A server restarts at most once. */
    boolean sameIncarnation(byte[] state, int version, int server) {
        return contains(state[documentOffset(version) + INCARNATIONS], server)
                == (state[serverOffset(server) + INCARNATION] == 1);
    }

    boolean isUsable(byte[] state, int version, int server) {
        return server != NO_SERVER && (sameIncarnation(state, version, server) || !enabled(Rule.INCARNATION));
    }

    boolean acceptsVersion(byte[] state, int version, int server) {
        return isUsable(state, version, server)
                && state[serverOffset(server) + VERSION] <= version
                && state[serverOffset(server) + EVICTED] == 0;
    }

    /** Returns a bit for each server of the key's preference list. */
    int holderBits() {
        return (1 << Math.min(holders, servers)) - 1;
    }

    /** Returns a bit for each server that has an in-sync copy of the key in the version. */
    int inSyncCopies(byte[] state, int version) {
        return state[documentOffset(version) + OUTAGE] != 0
                ? 0
                : state[documentOffset(version) + IN_SYNC] & holderBits();
    }

    /** Returns whether the version has an outage that ends when this server rejoins. */
    boolean endsOutage(byte[] state, int version, int server) {
        int docAt = documentOffset(version);
        return state[docAt + OUTAGE] != 0
                && contains(enabled(Rule.LAST_HOLDER) ? state[docAt + LAST_HOLDERS] : holderBits(), server);
    }

    /** Returns the primary, or during an outage the joining last holder. */
    int takeSource(byte[] state, int version) {
        int joining = state[documentOffset(version) + JOINING];
        return endsOutage(state, version, joining) ? joining : state[documentOffset(version) + PRIMARY];
    }

    /** Raises the server's topology version. Sequence numbers and guards are per version, so they are reset. */
    void raiseVersion(byte[] next, int version, int server) {
        int serverAt = serverOffset(server);
        if (next[serverAt + MARKER_VERSION] != 0) {
            next[serverAt + REJECTED_VERSION] = (byte) Math.max(version, next[serverAt + REJECTED_VERSION]);
        }
        if (next[serverAt + VERSION] >= version || next[serverAt + EVICTED] != 0) return;
        next[serverAt + VERSION] = (byte) version;
        next[serverAt + LAST_SEQUENCE] = 0;
        if (enabled(Rule.REPLICA_VERSION)) {
            next[serverAt + GUARD_VERSION] = next[serverAt + GUARD] = next[serverAt + FLOOR] = 0;
        }
    }

    int longestAcked(byte[] state, int maxVersion) {
        int longest = 0;
        for (int version = 1; version <= maxVersion; version++)
            longest = Math.max(longest, state[documentOffset(version) + ACKED]);
        return longest;
    }

    /** Passes every successor of the state to {@link #successors}. */
    void expand(byte[] state) {
        for (int call = 0; call < calls.length(); call++) clientSteps(state, call);
        resyncSteps(state);
        for (int call = 0; call <= resyncCall; call++) {
            putSteps(state, call, CURRENT_PUT);
            putSteps(state, call, ABANDONED_PUT);
        }
        if (state[LATEST_VERSION] < maxVersions) publishSteps(state);
        for (int server = 0; server < servers; server++) serverFaultSteps(state, server);
    }

    /**
     * Emits the transitions of a call: W (write), D (delete) or Q (quorum read). A call is considered to start when its
     * command executes, which is the strictest choice for linearizability.
     */
    void clientSteps(byte[] state, int call) {
        int callAt = callOffset(call), version = state[callAt + CALL_VERSION], phase = state[callAt + PHASE];
        if (phase == NEW) {
            for (int routerVersion = 1; routerVersion <= state[LATEST_VERSION]; routerVersion++)
                executeCommand(state, call, routerVersion);
        }
        if (phase == NEW || phase == DONE) return;
        int primary = state[documentOffset(version) + PRIMARY];
        if (phase == READY_TO_TAKE) take(state, call, replicaBits(state, version));
        if (phase == AWAITING_PUT && state[RETRIES] < maxRetries) {
            byte[] next = restartCall(state, call, version, READY_TO_TAKE);
            next[RETRIES]++;
            successors.accept(next, () -> callName(call) + " abandons its put and will retry the take");
        }
        for (int i = version + 1; i <= state[LATEST_VERSION]; i++) {
            int later = i, laterPrimary = state[documentOffset(later) + PRIMARY];
            if (laterPrimary == primary && (later == version + 1 || maySkipVersions(state, version, later))) {
                successors.accept(
                        restartCall(state, call, later, READY_TO_TAKE),
                        () -> callName(call) + " retries under v" + later);
            } else if (laterPrimary != primary && laterPrimary != NO_SERVER && !enabled(Rule.NO_RESEND)) {
                successors.accept(
                        restartCall(state, call, 0, NEW), () -> callName(call) + " will send its command again");
            }
        }
    }

    /**
     * Returns whether a call may retry under a later version with the same primary, without seeing those in between.
     */
    boolean maySkipVersions(byte[] state, int version, int laterVersion) {
        int primary = state[documentOffset(laterVersion) + PRIMARY];
        if (enabled(Rule.SAME_EPOCH)
                && state[documentOffset(version) + EPOCH] != state[documentOffset(laterVersion) + EPOCH]) {
            return false;
        }
        if (enabled(Rule.SAME_PRIMARY) && since(state, laterVersion, primary) > version) return false;
        for (int server = 0; server < servers && enabled(Rule.EARLIER_HOLDERS); server++) {
            if (precedes(state, laterVersion, server, primary) && since(state, laterVersion, server) > version) {
                return false;
            }
        }
        return true;
    }

    /** Returns the document's {@code since} field: the version in which the server last went in or out of sync. */
    int since(byte[] state, int version, int server) {
        while (version > 1
                && contains(state[documentOffset(version) + IN_SYNC], server)
                        == contains(state[documentOffset(version - 1) + IN_SYNC], server)) version--;
        return version;
    }

    String callName(int call) {
        return call == resyncCall ? "the resync" : calls.charAt(call) + "" + (call + 1);
    }

    int replicaBits(byte[] state, int version) {
        int docAt = documentOffset(version);
        int joining = enabled(Rule.JOINER) && state[docAt + JOINING] != NO_SERVER ? 1 << state[docAt + JOINING] : 0;
        return (state[docAt + IN_SYNC] | joining) & holderBits() & ~(1 << state[docAt + PRIMARY]);
    }

    /**
     * Executes the client's command, which runs even if the server has a higher version by now. The router raises the
     * server's version at the last possible moment, because doing so earlier would only reject more puts.
     */
    void executeCommand(byte[] state, int call, int version) {
        int callAt = callOffset(call), primary = state[documentOffset(version) + PRIMARY];
        if (!isUsable(state, version, primary)) return;
        byte[] next = state.clone();
        int before = state[serverOffset(primary) + VALUE];
        if (enabled(Rule.ENTER)) raiseVersion(next, version, primary);
        next[callAt + CALL_VERSION] = (byte) version;
        if (calls.charAt(call) != 'Q') {
            for (int rest = before; rest != 0; rest >>= 2)
                if ((rest & 3) == call + 1) markViolation(next, Violation.DUPLICATE_WRITE);
            next[serverOffset(primary) + VALUE] = (byte) (before << 2 | call + 1);
        }
        next[callAt + OBSERVED] = next[serverOffset(primary) + VALUE];
        next[callAt + OBSERVED_STALE] = (byte) (startsWith(before, longestAcked(state, maxVersions)) ? 0 : 1);
        next[callAt + PHASE] = READY_TO_TAKE;
        successors.accept(
                next,
                () -> callName(call) + " runs at " + serverName(primary) + " under v" + version + ": "
                        + formatValue(next[callAt + OBSERVED]));
    }

    /**
     * Returns a state in which the call continues at the given phase. Its put, if still in flight, may arrive later.
     */
    byte[] restartCall(byte[] state, int call, int routerVersion, int phase) {
        byte[] next = state.clone();
        int callAt = callOffset(call);
        if (next[callAt + CURRENT_PUT + TARGETS] != 0) {
            System.arraycopy(state, callAt + CURRENT_PUT, next, callAt + ABANDONED_PUT, PUT_SIZE);
        }
        Arrays.fill(next, callAt + CURRENT_PUT, callAt + CURRENT_PUT + PUT_SIZE, (byte) 0);
        next[callAt + CALL_VERSION] = (byte) routerVersion;
        next[callAt + PHASE] = (byte) phase;
        return next;
    }

    /** Reads the value and a new sequence number from the primary, and starts a put to the targets. */
    void take(byte[] state, int call, int targets) {
        int callAt = callOffset(call);
        int version = state[callAt + CALL_VERSION];
        int docAt = documentOffset(version);
        int primary = takeSource(state, version);
        int primaryAt = serverOffset(primary);
        if (!(enabled(Rule.PRIMARY_VERSION)
                ? acceptsVersion(state, version, primary)
                : isUsable(state, version, primary))) {
            return;
        }
        byte[] next = state.clone();
        raiseVersion(next, version, primary);
        if (enabled(Rule.HINT)
                && state[docAt + HINTED] != NO_SERVER
                && state[docAt + HINTED] != state[docAt + JOINING]
                && state[primaryAt + HINT] != HINTS_LOST) {
            next[primaryAt + HINT] = state[docAt + HINTS_SINCE];
        }
        next[callAt + PHASE] = AWAITING_PUT;
        if (targets == 0) {
            acknowledge(next, call);
        } else {
            next[callAt + CURRENT_PUT + TARGETS] = (byte) targets;
            next[callAt + CURRENT_PUT + PUT_VERSION] = (byte) version;
            next[callAt + CURRENT_PUT + SEQUENCE] = ++next[primaryAt + LAST_SEQUENCE];
            next[callAt + CURRENT_PUT + PUT_VALUE] = state[primaryAt + VALUE];
        }
        successors.accept(
                next,
                () -> callName(call) + " takes " + formatValue(state[primaryAt + VALUE]) + " at " + serverName(primary)
                        + " under v" + version
                        + (targets == 0
                                ? ", and is acknowledged"
                                : ", sequence number " + next[primaryAt + LAST_SEQUENCE]));
    }

    /** Delivers a put to any one of its remaining targets. A rejection changes nothing, so it is not a transition. */
    void putSteps(byte[] state, int call, int putField) {
        int callAt = callOffset(call);
        int putAt = callAt + putField;
        int version = state[putAt + PUT_VERSION];
        int sequence = state[putAt + SEQUENCE];
        for (int i = 0; i < servers; i++) {
            int server = i, serverAt = serverOffset(server);
            if (!contains(state[putAt + TARGETS], server)
                    || !(enabled(Rule.REPLICA_VERSION)
                            ? acceptsVersion(state, version, server)
                            : isUsable(state, version, server))) {
                continue;
            }
            byte[] next = state.clone();
            raiseVersion(next, version, server);
            if (next[serverAt + GUARD_VERSION] < version) {
                next[serverAt + GUARD_VERSION] = (byte) version;
                next[serverAt + GUARD] = next[serverAt + FLOOR] = 0;
            }
            if (next[serverAt + GUARD_VERSION] == version && sequence <= next[serverAt + FLOOR]) continue;
            boolean newer = !enabled(Rule.GUARD)
                    || (next[serverAt + GUARD_VERSION] == version && sequence > next[serverAt + GUARD]);
            boolean applied = newer && (enabled(Rule.WRITE_BACK) || call == resyncCall || calls.charAt(call) != 'Q');
            if (applied) {
                next[serverAt + VALUE] = state[putAt + PUT_VALUE];
                next[serverAt + GUARD] = (byte) sequence;
            }
            next[putAt + TARGETS] &= (byte) ~(1 << server);
            boolean completesCall = putField == CURRENT_PUT && (next[putAt + TARGETS] == 0 || !enabled(Rule.ALL));
            if (completesCall) acknowledge(next, call);
            successors.accept(
                    next,
                    () -> (putField == ABANDONED_PUT ? "the abandoned put of " : "the put of ") + callName(call) + ", "
                            + formatValue(state[putAt + PUT_VALUE])
                            + (applied ? ", is applied at " : ", is skipped at ") + serverName(server)
                            + (completesCall && call != resyncCall ? ": acknowledged" : ""));
        }
    }

    /** Acknowledges a call as soon as its last reply arrives, which is the strictest choice for linearizability. */
    void acknowledge(byte[] next, int call) {
        int callAt = callOffset(call);
        int observed = next[callAt + OBSERVED];
        int allAcked = longestAcked(next, maxVersions);
        int docAt = documentOffset(next[callAt + CALL_VERSION]);
        next[callAt + PHASE] = DONE;
        if (call == resyncCall) return;
        if (next[callAt + OBSERVED_STALE] != 0) markViolation(next, Violation.MISSED_EARLIER_CALL);
        else if (!startsWith(observed, allAcked) && !startsWith(allAcked, observed))
            markViolation(next, Violation.DIVERGED_HISTORY);
        next[docAt + ACKED] = (byte) Math.max(observed, next[docAt + ACKED]);
        Arrays.fill(next, callAt + CALL_VERSION, callAt + ABANDONED_PUT, (byte) 0);
    }

    /** Emits the transitions of the resync. One under a later version may replace it, leaving its put in flight. */
    void resyncSteps(byte[] state) {
        int callAt = callOffset(resyncCall), phase = state[callAt + PHASE], version = state[callAt + CALL_VERSION];
        for (int later = version + 1; later <= state[LATEST_VERSION]; later++) beginResync(state, later);
        if (phase == JOINER_SCANNED) scanPrimary(state, version);
        if (phase == READY_TO_TAKE) take(state, resyncCall, resyncTargets(state, version));
        if (phase == DONE && state[LATEST_VERSION] < maxVersions) endResync(state, version);
    }

    /** During an outage, the holders that have rejoined lack the key although they are in sync. */
    int resyncTargets(byte[] state, int version) {
        int docAt = documentOffset(version);
        return state[docAt + OUTAGE] == 0
                ? 1 << state[docAt + JOINING]
                : enabled(Rule.OUTAGE_REFILL) ? state[docAt + IN_SYNC] & holderBits() : 0;
    }

    /**
     * Starts a resync, raising the version on both servers at the last possible moment. With valid hints, it looks for
     * a hint on the primary. Otherwise it scans the joining node.
     */
    void beginResync(byte[] state, int version) {
        int docAt = documentOffset(version), primary = state[docAt + PRIMARY], joining = state[docAt + JOINING];
        if (!isUsable(state, version, joining) || (primary != NO_SERVER && !isUsable(state, version, primary))) return;
        if (state[serverOffset(joining) + EVICTED] != 0
                || (primary != NO_SERVER && state[serverOffset(primary) + EVICTED] != 0)) {
            return;
        }
        if (state[docAt + OUTAGE] != 0 || !contains(holderBits(), joining)) {
            boolean copiesKey = endsOutage(state, version, joining);
            byte[] next = restartCall(state, resyncCall, version, copiesKey ? READY_TO_TAKE : DONE);
            successors.accept(
                    next,
                    () -> "a resync under v" + version
                            + (copiesKey ? " copies from " + serverName(joining) : " skips the key"));
            return;
        }
        boolean usesHints = state[docAt + HINTED] == joining && state[serverOffset(primary) + HINT] != HINTS_LOST;
        boolean found = usesHints
                ? state[serverOffset(primary) + HINT] == state[docAt + HINTS_SINCE]
                : enabled(Rule.SCAN_BOTH) && !isAbsent(state[serverOffset(joining) + VALUE]);
        byte[] next = restartCall(
                state,
                resyncCall,
                version,
                found ? READY_TO_TAKE : usesHints || primary == NO_SERVER ? DONE : JOINER_SCANNED);
        next[callOffset(resyncCall) + OBSERVED] =
                next[callOffset(resyncCall) + PHASE] == JOINER_SCANNED ? state[serverOffset(joining) + VALUE] : 0;
        if (primary != NO_SERVER && enabled(Rule.ENTER_PRIMARY)) raiseVersion(next, version, primary);
        if (enabled(Rule.ENTER_JOINER)) raiseVersion(next, version, joining);
        successors.accept(
                next,
                () -> "a resync under v" + version + " finds " + (found ? "the" : "no")
                        + (usesHints ? " hint at " + serverName(primary) : " key at " + serverName(joining)));
    }

    void scanPrimary(byte[] state, int version) {
        int callAt = callOffset(resyncCall);
        int primary = state[documentOffset(version) + PRIMARY];
        int joiningAt = serverOffset(state[documentOffset(version) + JOINING]);
        if (!isUsable(state, version, primary)) return;
        byte[] next = state.clone();
        int value = state[serverOffset(primary) + VALUE], scanned = state[callAt + OBSERVED];
        boolean found = !isAbsent(value);
        boolean isCurrent = version == state[LATEST_VERSION] && state[joiningAt + GUARD_VERSION] != version;
        // The key is absent on both servers, so nothing is copied, but their lists of writes may differ. Align the
        // lists, unless a newer version or a put has superseded this resync. Delayed commands that ran on the joining
        // node since its scan stay at the end of the list: they started from an absent key, as they would now.
        if (!found && isCurrent && isAbsent(scanned) && startsWith(state[joiningAt + VALUE], scanned)) {
            next[joiningAt + VALUE] = (byte) replacePrefix(state[joiningAt + VALUE], scanned, value);
        }
        next[callAt + OBSERVED] = 0;
        next[callAt + PHASE] = (byte) (found ? READY_TO_TAKE : DONE);
        successors.accept(next, () -> "the resync finds " + (found ? "the" : "no") + " key at " + serverName(primary));
    }

    /** Publishes the end of the resync, with a compare-and-set on the version under which it ran. */
    void endResync(byte[] state, int version) {
        int latest = state[LATEST_VERSION], joining = state[documentOffset(version) + JOINING];
        if (enabled(Rule.REFILL_CAS) ? version != latest : contains(state[documentOffset(latest) + IN_SYNC], joining)) {
            return;
        }
        byte[] next = withNewVersion(state);
        next[callOffset(resyncCall) + PHASE] = NEW;
        if (shortRejoin) {
            publishInSync(next, joining);
        } else {
            next[documentOffset(latest + 1) + JOINING] = (byte) joining;
            next[documentOffset(latest + 1) + PROMOTING] = 1;
            emitPublish(next, serverName(joining) + " is promoting");
        }
    }

    byte[] withNewVersion(byte[] state) {
        byte[] next = state.clone();
        System.arraycopy(
                state, documentOffset(state[LATEST_VERSION]), next, documentOffset(++next[LATEST_VERSION]), ACKED);
        return next;
    }

    /** Makes the first in-sync holder the primary of the new document, and emits the state. */
    void emitPublish(byte[] next, String description) {
        int nextDocAt = documentOffset(next[LATEST_VERSION]);
        int preferred = next[nextDocAt + PREFERRED];
        int inSync = inSyncCopies(next, next[LATEST_VERSION]);
        next[nextDocAt + PRIMARY] = (byte)
                (contains(inSync, preferred) ? preferred : Math.min(NO_SERVER, Integer.numberOfTrailingZeros(inSync)));
        successors.accept(
                next,
                () -> "v" + next[LATEST_VERSION] + ": " + description + "; the primary is "
                        + serverName(next[nextDocAt + PRIMARY]));
    }

    /** Emits the topology changes that any router may publish at any time. */
    void publishSteps(byte[] state) {
        int docAt = documentOffset(state[LATEST_VERSION]), inSync = state[docAt + IN_SYNC];
        for (int server = 0; server < servers; server++) {
            if (state[docAt + JOINING] == server) {
                cancelJoining(state, server);
            } else if (contains(inSync, server)) {
                publishOutOfSync(state, 1 << server);
                if (moves > 0 && contains(inSyncCopies(state, state[LATEST_VERSION]), server)) {
                    publishMove(state, server);
                }
            } else {
                if (state[docAt + JOINING] == NO_SERVER) publishJoining(state, server);
                if (!shortRejoin && !sameIncarnation(state, state[LATEST_VERSION], server)) {
                    publishIncarnation(state, server);
                }
            }
        }
        int copies = inSyncCopies(state, state[LATEST_VERSION]);
        if (Integer.bitCount(copies) > 1) publishOutOfSync(state, copies);
        // The compare-and-set on a version in which the node is promoting.
        for (int version = enabled(Rule.PROMOTING_CAS) ? state[LATEST_VERSION] : 1;
                version <= state[LATEST_VERSION];
                version++) {
            int joining = state[documentOffset(version) + JOINING];
            if (state[documentOffset(version) + PROMOTING] != 0 && !contains(inSync, joining)) {
                publishInSync(withNewVersion(state), joining);
            }
        }
    }

    /** Publishes the servers whose bits are set in {@code failed} as out of sync. */
    void publishOutOfSync(byte[] state, int failed) {
        byte[] next = withNewVersion(state);
        int nextDocAt = documentOffset(next[LATEST_VERSION]), copies = inSyncCopies(state, state[LATEST_VERSION]);
        if (next[nextDocAt + IN_SYNC] == (1 << servers) - 1
                && Integer.bitCount(failed) == 1
                && next[nextDocAt + OUTAGE] == 0) {
            next[nextDocAt + HINTED] = (byte) Integer.numberOfTrailingZeros(failed);
            next[nextDocAt + HINTS_SINCE] = next[LATEST_VERSION];
        } else if (enabled(Rule.HINT_ALONE)) {
            dropHints(next);
        }
        if (copies != 0 && (copies & ~failed) == 0 && enabled(Rule.OUTAGE)) {
            next[nextDocAt + OUTAGE] = 1;
            next[nextDocAt + LAST_HOLDERS] = (byte) copies;
        }
        next[nextDocAt + IN_SYNC] &= (byte) ~failed;
        next[nextDocAt + PROMOTING] = 0; // A promoting node falls back to joining.
        emitPublish(
                next,
                Integer.bitCount(failed) == 1
                        ? serverName(Integer.numberOfTrailingZeros(failed)) + " is out of sync"
                        : "all holders are out of sync");
    }

    void publishIncarnation(byte[] state, int server) {
        byte[] next = withNewVersion(state);
        recordNewIncarnation(next, server);
        emitPublish(next, serverName(server) + " has a new incarnation");
    }

    /** Publishes the node as joining, although it may have restarted since the router checked it. */
    void publishJoining(byte[] state, int server) {
        byte[] next = withNewVersion(state);
        next[documentOffset(next[LATEST_VERSION]) + JOINING] = (byte) server;
        if (shortRejoin && !sameIncarnation(state, state[LATEST_VERSION], server)) recordNewIncarnation(next, server);
        emitPublish(next, serverName(server) + " is joining");
    }

    void cancelJoining(byte[] state, int server) {
        byte[] next = withNewVersion(state);
        next[documentOffset(next[LATEST_VERSION]) + JOINING] = NO_SERVER;
        next[documentOffset(next[LATEST_VERSION]) + PROMOTING] = 0;
        emitPublish(next, serverName(server) + " is out of sync again");
    }

    void publishInSync(byte[] next, int server) {
        int nextDocAt = documentOffset(next[LATEST_VERSION]);
        next[nextDocAt + IN_SYNC] |= (byte) (1 << server);
        if (endsOutage(next, next[LATEST_VERSION], server)) {
            next[nextDocAt + OUTAGE] = next[nextDocAt + LAST_HOLDERS] = 0;
        }
        next[nextDocAt + JOINING] = NO_SERVER;
        next[nextDocAt + PROMOTING] = 0;
        dropHints(next);
        emitPublish(next, serverName(server) + " is in sync");
    }

    /** Publishes a new epoch with this server as the primary. If it already is, only the version changes. */
    void publishMove(byte[] state, int server) {
        byte[] next = withNewVersion(state);
        int nextDocAt = documentOffset(next[LATEST_VERSION]);
        boolean moved = next[nextDocAt + PRIMARY] != server;
        if (moved) {
            next[nextDocAt + PREFERRED] = (byte) server;
            next[nextDocAt + EPOCH]++;
            if (enabled(Rule.HINT_ALONE)) dropHints(next);
        }
        emitPublish(next, moved ? "a move" : "another change");
    }

    void recordNewIncarnation(byte[] next, int server) {
        int nextDocAt = documentOffset(next[LATEST_VERSION]);
        next[nextDocAt + INCARNATIONS] |= (byte) (1 << server);
        if (enabled(Rule.LAST_INCARNATION)) next[nextDocAt + LAST_HOLDERS] &= (byte) ~(1 << server);
        if (enabled(Rule.HINT_INCARNATION) && next[nextDocAt + HINTED] == server) dropHints(next);
    }

    void dropHints(byte[] next) {
        next[documentOffset(next[LATEST_VERSION]) + HINTED] = NO_SERVER;
        next[documentOffset(next[LATEST_VERSION]) + HINTS_SINCE] = 0;
    }

    /** Emits the faults of a server: restarting with any earlier value, dropping its guards, or evicting its state. */
    void serverFaultSteps(byte[] state, int server) {
        int serverAt = serverOffset(server);
        if (state[RESTARTS] < maxRestarts && state[serverAt + INCARNATION] == 0) {
            for (int rest = state[serverAt + VALUE]; ; rest >>= 2) {
                int kept = rest;
                byte[] next = state.clone();
                Arrays.fill(next, serverAt, serverAt + SERVER_SIZE, (byte) 0);
                next[serverAt + VALUE] = (byte) kept;
                next[serverAt + INCARNATION] = 1;
                next[RESTARTS]++;
                successors.accept(next, () -> serverName(server) + " restarts with " + formatValue(kept));
                if (kept == 0) break;
            }
        }
        if (state[GUARD_DROPS] < maxGuardDrops && state[serverAt + GUARD] != 0) {
            byte[] next = state.clone();
            if (enabled(Rule.FLOOR)) next[serverAt + FLOOR] = state[serverAt + GUARD];
            next[serverAt + GUARD] = 0;
            next[GUARD_DROPS]++;
            successors.accept(next, () -> serverName(server) + " drops its guards");
        }
        evictionSteps(state, server);
    }

    /**
     * Emits the eviction of a server's state and backup, and the steps by which a router restores them. Evicting only
     * one of the two is equivalent to dropping the guards.
     */
    void evictionSteps(byte[] state, int server) {
        int serverAt = serverOffset(server);
        if (state[EVICTIONS] < maxEvictions) {
            byte[] next = state.clone();
            Arrays.fill(next, serverAt + VERSION, serverAt + SERVER_SIZE, (byte) 0);
            next[serverAt + EVICTED] = 1;
            next[serverAt + HINT] = HINTS_LOST;
            next[EVICTIONS]++;
            successors.accept(next, () -> serverName(server) + " evicts its state");
        }
        if (state[serverAt + EVICTED] != 0 && state[serverAt + MARKER_VERSION] == 0) {
            byte[] next = state.clone();
            next[serverAt + MARKER_VERSION] = state[LATEST_VERSION];
            successors.accept(next, () -> "a router sets the marker at " + serverName(server));
        }
        for (int i = state[serverAt + MARKER_VERSION] + (enabled(Rule.EVICTION_VERSION) ? 1 : 0);
                i <= state[LATEST_VERSION];
                i++) {
            int version = i;
            if (state[serverAt + MARKER_VERSION] == 0
                    || (enabled(Rule.EVICTION_REFUSED) && version < state[serverAt + REJECTED_VERSION])) {
                continue;
            }
            byte[] next = state.clone();
            next[serverAt + EVICTED] = next[serverAt + MARKER_VERSION] = next[serverAt + REJECTED_VERSION] = 0;
            raiseVersion(next, version, server);
            successors.accept(next, () -> "the state of " + serverName(server) + " is restored under v" + version);
        }
        if (state[serverAt + MARKER_VERSION] == state[LATEST_VERSION] && state[LATEST_VERSION] < maxVersions) {
            emitPublish(withNewVersion(state), "only the version changes");
        }
    }

    /** Drops puts that can only be rejected, so that equivalent states have the same bytes. */
    void canonicalize(byte[] next) {
        for (int call = 0; call <= resyncCall; call++) {
            int putAt = callOffset(call) + ABANDONED_PUT;
            for (int server = 0; server < servers && enabled(Rule.REPLICA_VERSION) && maxEvictions == 0; server++) {
                if (contains(next[putAt + TARGETS], server)
                        && next[serverOffset(server) + VERSION] > next[putAt + PUT_VERSION]
                        && enabled(Rule.INCARNATION)) {
                    next[putAt + TARGETS] &= (byte) ~(1 << server);
                }
            }
            if (next[putAt + TARGETS] == 0) Arrays.fill(next, putAt, putAt + PUT_SIZE, (byte) 0);
            if (next[callOffset(call) + CURRENT_PUT + TARGETS] == 0) {
                Arrays.fill(next, callOffset(call) + CURRENT_PUT, callOffset(call) + ABANDONED_PUT, (byte) 0);
            }
        }
    }

    Violation violationOf(byte[] state) {
        if (state[VIOLATION] != 0) return Violation.values()[state[VIOLATION]];
        int latest = state[LATEST_VERSION];
        int allAcked = longestAcked(state, maxVersions);
        int inSync = state[documentOffset(latest) + IN_SYNC];
        // A non-quorum read changes nothing, so it is not modeled as a call. Instead, check every copy that a router
        // under any version could read.
        for (int version = latest; version >= 1; version--) {
            int ackedUpToVersion = longestAcked(state, version);
            for (int server = 0; server < servers; server++) {
                if (!contains(
                                inSyncCopies(state, version)
                                        | (version == latest ? state[documentOffset(version) + LAST_HOLDERS] : 0),
                                server)
                        || !isUsable(state, version, server)) {
                    continue;
                }
                if (!startsWith(state[serverOffset(server) + VALUE], ackedUpToVersion)) {
                    return version == latest ? Violation.LOST_WRITE : Violation.STALE_READ;
                }
                if (claim.equals("fresh") && !startsWith(state[serverOffset(server) + VALUE], allAcked)) {
                    return Violation.MISSED_NEWER_WRITE;
                }
            }
        }
        if (claim.equals("unavailable")
                && latest > 1
                && state[documentOffset(latest - 1) + OUTAGE] > state[documentOffset(latest) + OUTAGE]
                && allAcked != 0) {
            return Violation.OUTAGE_ENDED;
        }
        // Shows that the rules allow progress: a restarted primary has rejoined, with one write acknowledged before its
        // failover and one after.
        boolean rejoined = inSync == (1 << servers) - 1
                && state[serverOffset(0) + INCARNATION] == 1
                && sameIncarnation(state, latest, 0);
        return claim.equals("stuck")
                        && rejoined
                        && longestAcked(state, 1) != 0
                        && longestAcked(state, 2) > longestAcked(state, 1)
                ? Violation.PRIMARY_REJOINED
                : Violation.NONE;
    }

    static long fingerprint(byte[] state) {
        long hash = 0;
        for (int i = 0; i < state.length; i += 8) {
            long word = 0;
            for (int j = i; j < Math.min(i + 8, state.length); j++) word = word << 8 | state[j] & 255;
            hash = (hash ^ word) * 0x9E3779B97F4A7C15L;
            hash = (hash ^ hash >>> 32) * 0xD6E8FEB86659FD93L;
            hash ^= hash >>> 29;
        }
        return hash == 0 ? 1 : hash;
    }

    // The search is breadth-first, so traces are as short as possible. An open-addressing table stores only each
    // state's fingerprint and its parent's slot.
    long[] visited;
    int[] parents;
    int stateCount, violatingSlot = -1;
    Violation foundViolation = Violation.NONE;

    int slotOf(long fingerprint) {
        int i = (int) ((fingerprint >>> 1) % visited.length);
        while (visited[i] != 0 && visited[i] != fingerprint) i = i + 1 == visited.length ? 0 : i + 1;
        return i;
    }

    /** Returns the exit code: 0 if all invariants hold, 1 after a violation, or 2 if there are too many states. */
    int search() {
        firstDocument = serverOffset(servers);
        firstCall = firstDocument + maxVersions * DOCUMENT_SIZE;
        resyncCall = calls.length();
        byte[] initial = new byte[callOffset(resyncCall + 1)];
        initial[LATEST_VERSION] = 1;
        initial[documentOffset(1) + IN_SYNC] = (byte) ((1 << servers) - 1);
        initial[documentOffset(1) + JOINING] = initial[documentOffset(1) + HINTED] = NO_SERVER;
        visited = new long[maxMillionStates * 1_250_000 + 1];
        parents = new int[visited.length];
        ArrayDeque<byte[]> queue = new ArrayDeque<>();
        int[] parentSlot = {-1};
        successors = (next, description) -> {
            canonicalize(next);
            long fingerprint = fingerprint(next);
            int i = slotOf(fingerprint);
            if (visited[i] != 0 || violatingSlot >= 0) return;
            visited[i] = fingerprint;
            parents[i] = parentSlot[0];
            stateCount++;
            queue.add(next);
            foundViolation = violationOf(next);
            if (foundViolation != Violation.NONE) violatingSlot = i;
        };
        successors.accept(initial, () -> "");
        while (violatingSlot < 0 && !queue.isEmpty()) {
            if (stateCount > maxMillionStates * 1_000_000) {
                System.out.printf(Locale.ROOT, "UNFINISHED, no violation in %,d states%n", stateCount);
                return 2;
            }
            byte[] state = queue.poll();
            parentSlot[0] = slotOf(fingerprint(state));
            expand(state);
        }
        if (violatingSlot < 0) {
            System.out.printf(Locale.ROOT, "clean, %,d states%n", stateCount);
            return 0;
        }
        printTrace(initial);
        return 1;
    }

    void printTrace(byte[] initial) {
        List<Long> path = new ArrayList<>();
        for (int i = violatingSlot; parents[i] >= 0; i = parents[i]) path.add(visited[i]);
        Collections.reverse(path);
        System.out.printf(Locale.ROOT, "FAILS in %d steps: %s%n", path.size(), foundViolation.description);
        byte[][] current = {initial};
        for (long wanted : path) {
            byte[] state = current[0];
            successors = (next, description) -> {
                canonicalize(next);
                if (current[0] != state || fingerprint(next) != wanted) return;
                current[0] = next;
                System.out.println("    " + description.get());
            };
            expand(state);
        }
    }

    public static void main(String[] arguments) {
        Replication model = new Replication();
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            switch (pair[0]) {
                case "without" -> model.enabledRules.remove(Rule.valueOf(pair[1]));
                case "calls" -> model.calls = pair[1];
                case "claim" -> model.claim = pair[1];
                case "servers" -> model.servers = Integer.parseInt(pair[1]);
                case "holders" -> model.holders = Integer.parseInt(pair[1]);
                case "evictions" -> model.maxEvictions = Integer.parseInt(pair[1]);
                case "versions" -> model.maxVersions = Integer.parseInt(pair[1]);
                case "restarts" -> model.maxRestarts = Integer.parseInt(pair[1]);
                case "guardDrops" -> model.maxGuardDrops = Integer.parseInt(pair[1]);
                case "retries" -> model.maxRetries = Integer.parseInt(pair[1]);
                case "moves" -> model.moves = Integer.parseInt(pair[1]);
                case "shortRejoin" -> model.shortRejoin = pair[1].equals("1");
                case "maxMillionStates" -> model.maxMillionStates = Integer.parseInt(pair[1]);
                default -> throw new IllegalArgumentException("unknown argument " + argument);
            }
        }
        if (!model.calls.matches("[WDQ]{1,3}") || model.servers < 2 || model.servers > 3) {
            throw new IllegalArgumentException("calls must be one to three of W, D and Q, and servers 2 or 3");
        }
        System.exit(model.search());
    }
}
