package dev.clockwise.mover.simulation;

import dev.clockwise.router.internal.fence.ReservedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A Java model of the replication script ({@code node.lua}) on one server. Like the script, it keeps its state in the
 * keyspace, so flushes, evictions and snapshots affect it. {@link ModelScriptTest} compares the two.
 *
 * <p>A <i>take</i> reads keys and a sequence number from the primary, and a <i>put</i> writes them to a replica. A
 * <i>guard</i> is the sequence number of a key's last put. A replica that has dropped its guards rejects all sequence
 * numbers up to its <i>floor</i>. See {@code specs/design/replication.md}.
 */
final class ModelScript {
    static final String STATE = ReservedKeys.REPLICATION;
    static final String HINTS = STATE + ":hints";
    static final String GUARDS = STATE + ":guards";
    static final String FLOORS = STATE + ":floors";

    /** This and the following constants are argument indexes in an EVALSHA {@link Command}. */
    static final int OPERATION_ARG = 3;

    static final int INCARNATION_ARG = 4;
    static final int VERSION_ARG = 5;
    static final int SINCE_ARG = 6;
    static final int FIRST_OPERAND_ARG = 7;

    private static final int RUN_ID_PREFIX_LENGTH = 8;

    private final Keyspace keyspace;
    private boolean hasEvicted;
    private long flushes;

    ModelScript(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** Returns the server's incarnation, or an empty string if it has none. */
    String incarnation() {
        return keyspace.fields(STATE).getOrDefault("incarnation", "");
    }

    /** Returns the highest topology version that the server has seen, zero-padded so that it compares as a string. */
    String version() {
        return keyspace.fields(STATE).getOrDefault("version", "0");
    }

    String execute(Command call) {
        if (call.isOperation("routers")) {
            return listRouters();
        }
        restoreFromBackup();
        if (call.isOperation("claim")) {
            return claim(call.arg(INCARNATION_ARG), call.arg(VERSION_ARG), call.arg(SINCE_ARG));
        }
        if (!incarnation().equals(call.arg(INCARNATION_ARG))) {
            String error = isEvicted(call.arg(INCARNATION_ARG)) ? restore(call) : Resp.error("LOST incarnation");
            if (error != null) {
                return error;
            }
        }
        if (call.isOperation("poll")) {
            keyspace.setField(
                    STATE,
                    "router " + call.arg(FIRST_OPERAND_ARG),
                    keyspace.nowSeconds() + " " + call.arg(FIRST_OPERAND_ARG + 1));
            backUp();
        }
        int versionComparison = version().compareTo(call.arg(VERSION_ARG));
        if (versionComparison > 0) {
            return Resp.error("NEWER " + version());
        }
        if (versionComparison < 0) {
            raiseVersion(call.arg(VERSION_ARG), call.arg(SINCE_ARG));
        }
        if (call.isOperation("report")) {
            keyspace.setField(STATE, "refilled", call.arg(FIRST_OPERAND_ARG));
            increment("reports", 1);
        } else if (call.isOperation("drop")) {
            return Resp.integer(call.argsFrom(FIRST_OPERAND_ARG).stream()
                    .filter(keyspace::remove)
                    .count());
        }
        return call.isOperation("take") ? take(call) : call.isOperation("put") ? put(call) : countersReply();
    }

    /** Evicts a key, which may be one of the script's own. */
    void evict(String key) {
        hasEvicted |= keyspace.remove(key);
    }

    /** Resets the eviction and flush statistics, as a restart does. */
    void onRestart() {
        hasEvicted = false;
        flushes = 0;
    }

    void onFlush() {
        flushes++;
    }

    private String listRouters() {
        List<String> recent = new ArrayList<>();
        forEachField(STATE, "router ", (field, value) -> {
            String[] parts = value.split(" ", 2);
            if (keyspace.nowSeconds() - Long.parseLong(parts[0]) <= 5) {
                recent.add(Resp.bulkStringArray(List.of(field.substring("router ".length()), parts[1])));
            }
        });
        return Resp.array(recent);
    }

    private void forEachField(String key, String prefix, BiConsumer<String, String> action) {
        keyspace.fields(key).forEach((field, value) -> {
            if (field.startsWith(prefix)) {
                action.accept(field, value);
            }
        });
    }

    private String field(String key, String name, String defaultValue) {
        return keyspace.fields(key).getOrDefault(name, defaultValue);
    }

    private void backUp() {
        keyspace.setFields(
                FLOORS,
                Map.of(
                        "incarnation", incarnation(),
                        "version", version(),
                        "number", field(STATE, "number", "0"),
                        "since", field(STATE, "since", "0"),
                        "previous", field(STATE, "previous", "")));
    }

    private void restoreFromBackup() {
        boolean hasBackup = keyspace.fields(FLOORS).containsKey("incarnation");
        if (incarnation().isEmpty() && hasBackup) {
            restoreState(
                    field(FLOORS, "incarnation", ""),
                    field(FLOORS, "version", ""),
                    longField(FLOORS, "number") + 1_000_000,
                    field(FLOORS, "since", ""),
                    field(FLOORS, "previous", ""));
        } else if (!incarnation().isEmpty() && !hasBackup) {
            forEachField(STATE, "high ", (field, value) -> {
                if (value.startsWith(version())) {
                    keyspace.setField(FLOORS, field, value.substring(version().length()));
                }
            });
            dropGuards();
            backUp();
        }
    }

    private void restoreState(String incarnation, String version, long sequence, String since, String previous) {
        keyspace.remove(HINTS);
        keyspace.setFields(
                STATE, Map.of("incarnation", incarnation, "version", version, "number", Long.toString(sequence)));
        keyspace.setFields(
                STATE, Map.of("since", since, "previous", previous, "hints", "1", "refilled", "0", "reports", "0"));
        forEachField(FLOORS, "high ", (field, high) -> keyspace.setField(STATE, field, version + high));
        backUp();
    }

    private boolean isEvicted(String incarnation) {
        String[] parts = incarnation.split("-", -1);
        return incarnation().isEmpty() && hasEvicted && flushes == (parts.length == 3 ? Long.parseLong(parts[2]) : 0);
    }

    /**
     * Handles an operation after both the state and its backup were evicted. Returns the reply, or null if the state
     * has been restored.
     */
    private @Nullable String restore(Command call) {
        String marker = field(STATE, "marker", "");
        int versionComparison = field(STATE, "refused", "").compareTo(call.arg(VERSION_ARG));
        if (call.isOperation("mark")) {
            keyspace.setField(STATE, "marker", marker.isEmpty() ? call.arg(FIRST_OPERAND_ARG) : marker);
            return Resp.bulkString(field(STATE, "marker", ""));
        }
        if (!call.isOperation("restore") || !marker.equals(call.arg(FIRST_OPERAND_ARG)) || versionComparison > 0) {
            if (!marker.isEmpty() && versionComparison < 0) {
                keyspace.setField(STATE, "refused", call.arg(VERSION_ARG));
            }
            return Resp.error("EVICTED state");
        }
        List.of(STATE, GUARDS, FLOORS).forEach(keyspace::remove);
        restoreState(call.arg(INCARNATION_ARG), call.arg(VERSION_ARG), 0, call.arg(SINCE_ARG), "");
        return null;
    }

    private String claim(String proposed, String published, String obsoleteState) {
        String runIdPrefix = proposed.substring(0, RUN_ID_PREFIX_LENGTH);
        if (published.startsWith(runIdPrefix) && isEvicted(published)) {
            return Resp.error("EVICTED state");
        }
        if (obsoleteState.equals(incarnation() + " " + version())) {
            keyspace.remove(STATE);
        }
        String current = incarnation();
        String previous = field(STATE, "version", "").equals("0") ? field(STATE, "previous", "") : current;
        if (!current.startsWith(runIdPrefix)) {
            List.of(STATE, HINTS, GUARDS, FLOORS).forEach(keyspace::remove);
            keyspace.setFields(
                    STATE,
                    Map.of(
                            "incarnation",
                            flushes == 0 ? proposed : proposed + "-" + flushes,
                            "version",
                            "0",
                            "previous",
                            previous));
            backUp();
        }
        return Resp.bulkStringArray(List.of(incarnation(), field(STATE, "previous", "")));
    }

    private void raiseVersion(String version, String since) {
        keyspace.remove(GUARDS);
        keyspace.remove(FLOORS);
        if (!since.equals(keyspace.fields(STATE).get("since"))) {
            keyspace.remove(HINTS);
            keyspace.setFields(STATE, Map.of("since", since, "hints", "0"));
        }
        keyspace.setFields(STATE, Map.of("version", version, "refilled", "0", "reports", "0"));
        backUp();
    }

    private String take(Command call) {
        List<String> names = call.argsFrom(FIRST_OPERAND_ARG + 1);
        for (String name : names.subList(0, (int) call.longArg(FIRST_OPERAND_ARG))) {
            if (!keyspace.fields(HINTS).containsKey(name)) {
                keyspace.setField(HINTS, name, "");
                increment("hints", 1);
            }
        }
        List<String> values = new ArrayList<>();
        for (String name : names) {
            values.addAll(keyspace.take(name));
            if (name.equals(Keyspace.BIG_LIST_KEY)) {
                break; // the reply has reached its size limit
            }
        }
        return Resp.array(Resp.integer(increment("number", 1)), Resp.array(values));
    }

    private String put(Command call) {
        String primary = call.arg(FIRST_OPERAND_ARG);
        long sequence = call.longArg(FIRST_OPERAND_ARG + 1);
        if (sequence <= longField(FLOORS, "floor " + primary)) {
            return Resp.error("AGAIN floor");
        }
        boolean isNewest = sequence > longField(FLOORS, "high " + primary);
        if (!isNewest && !keyspace.fields(GUARDS).containsKey("complete")) {
            dropGuards();
            return Resp.error("AGAIN floor");
        }
        long guardCount = longField(FLOORS, "guarded");
        if (guardCount == 0) {
            keyspace.setField(GUARDS, "complete", "1");
        }
        int plainStringsEnd = FIRST_OPERAND_ARG + 3 + 2 * (int) call.longArg(FIRST_OPERAND_ARG + 2);
        for (int i = FIRST_OPERAND_ARG + 3; i < call.args().size(); i += i < plainStringsEnd ? 2 : 4) {
            String key = call.arg(i);
            if (!isNewest && sequence <= longField(GUARDS, primary + " " + key)) {
                continue;
            }
            if (i < plainStringsEnd) {
                keyspace.set(key, call.arg(i + 1));
            } else {
                keyspace.put(key, call.arg(i + 1).equals("string"), call.longArg(i + 2), call.arg(i + 3));
            }
            keyspace.setField(GUARDS, primary + " " + key, Long.toString(sequence));
            keyspace.setField(FLOORS, "guarded", Long.toString(++guardCount));
        }
        if (isNewest) {
            keyspace.setField(STATE, "high " + primary, version() + sequence);
            keyspace.setField(FLOORS, "high " + primary, Long.toString(sequence));
        }
        return Resp.integer(0);
    }

    /** Replaces the per-key guards with one floor per primary, as the script does when it has too many guards. */
    void dropGuards() {
        keyspace.fields(FLOORS).forEach((field, sequence) -> {
            if (field.startsWith("high ")) {
                keyspace.setField(FLOORS, field.replace("high ", "floor "), sequence);
            }
        });
        if (keyspace.exists(FLOORS)) {
            keyspace.setField(FLOORS, "guarded", "0");
        }
        keyspace.remove(GUARDS);
    }

    /** Returns the hint and resync counters, which are the reply to {@code enter}, {@code poll} and {@code report}. */
    String countersReply() {
        return Resp.array(
                Resp.integer(keyspace.fields(HINTS).size()),
                Resp.integer(longField(STATE, "hints")),
                Resp.integer(longField(STATE, "refilled")),
                Resp.integer(longField(STATE, "reports")),
                Resp.integer(0));
    }

    private long longField(String key, String field) {
        return Long.parseLong(keyspace.fields(key).getOrDefault(field, "0"));
    }

    private long increment(String field, long delta) {
        long sum = longField(STATE, field) + delta;
        keyspace.setField(STATE, field, Long.toString(sum));
        return sum;
    }
}
