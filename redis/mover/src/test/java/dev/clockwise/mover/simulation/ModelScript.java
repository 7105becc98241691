package dev.clockwise.mover.simulation;

import dev.clockwise.router.fence.ReservedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The steps of {@code node.lua} at one server. Its state is in the keyspace, so a flush or a snapshot affects it too. */
final class ModelScript {
    static final String STATE = ReservedKeys.REPLICATION;
    static final String HINTS = STATE + ":hints";
    static final String GUARDS = STATE + ":guards";
    static final String FLOORS = STATE + ":floors";

    /** The places of the arguments in a {@link Command}. */
    static final int STEP = 3;

    static final int INCARNATION = 4;
    static final int VERSION = 5;
    static final int SINCE = 6;
    static final int OWN = 7;

    private static final int MARK = 8;

    private final Keyspace keys;
    private boolean hasEvicted;
    private long flushes;

    ModelScript(Keyspace keys) {
        this.keys = keys;
    }

    /** Empty if it has none. */
    String incarnation() {
        return keys.fields(STATE).getOrDefault("incarnation", "");
    }

    /** The highest version that it has seen, as the script spells it. */
    String version() {
        return keys.fields(STATE).getOrDefault("version", "0");
    }

    String run(Command call) {
        if (call.isStep("routers")) {
            return routers();
        }
        restoreFromBackup();
        if (call.isStep("claim")) {
            return claim(call.word(INCARNATION), call.word(VERSION), call.word(SINCE));
        }
        if (!incarnation().equals(call.word(INCARNATION))) {
            String refusal = isEvicted(call.word(INCARNATION)) ? restore(call) : Resp.error("LOST incarnation");
            if (refusal != null) {
                return refusal;
            }
        }
        if (call.isStep("poll")) {
            keys.setField(STATE, "router " + call.word(OWN), keys.seconds() + " " + call.word(OWN + 1));
            backUp();
        }
        int order = version().compareTo(call.word(VERSION));
        if (order > 0) {
            return Resp.error("NEWER " + version());
        }
        if (order < 0) {
            raise(call.word(VERSION), call.word(SINCE));
        }
        if (call.isStep("report")) {
            keys.setField(STATE, "refilled", call.word(OWN));
            add("reports", 1);
        } else if (call.isStep("drop")) {
            return Resp.number(call.from(OWN).stream().filter(keys::remove).count());
        }
        return call.isStep("take") ? take(call) : call.isStep("put") ? put(call) : counts();
    }

    /** The server evicts a key, which may be one of the script's. */
    void evict(String key) {
        hasEvicted |= keys.remove(key);
    }

    /** The server's counters start from 0. */
    void restarted() {
        hasEvicted = false;
        flushes = 0;
    }

    void flushed() {
        flushes++;
    }

    private String routers() {
        List<String> recent = new ArrayList<>();
        eachField(STATE, "router ", (field, value) -> {
            String[] parts = value.split(" ", 2);
            if (keys.seconds() - Long.parseLong(parts[0]) <= 5) {
                recent.add(Resp.texts(List.of(field.substring("router ".length()), parts[1])));
            }
        });
        return Resp.array(recent);
    }

    private void eachField(String key, String prefix, BiConsumer<String, String> action) {
        keys.fields(key).forEach((field, value) -> {
            if (field.startsWith(prefix)) {
                action.accept(field, value);
            }
        });
    }

    private String field(String key, String name, String otherwise) {
        return keys.fields(key).getOrDefault(name, otherwise);
    }

    private void backUp() {
        keys.setFields(
                FLOORS,
                Map.of(
                        "incarnation", incarnation(),
                        "version", version(),
                        "number", field(STATE, "number", "0"),
                        "since", field(STATE, "since", "0"),
                        "previous", field(STATE, "previous", "")));
    }

    private void restoreFromBackup() {
        boolean hasBackup = keys.fields(FLOORS).containsKey("incarnation");
        if (incarnation().isEmpty() && hasBackup) {
            restoreState(
                    field(FLOORS, "incarnation", ""),
                    field(FLOORS, "version", ""),
                    number(FLOORS, "number") + 1_000_000,
                    field(FLOORS, "since", ""),
                    field(FLOORS, "previous", ""));
        } else if (!incarnation().isEmpty() && !hasBackup) {
            eachField(STATE, "high ", (field, value) -> {
                if (value.startsWith(version())) {
                    keys.setField(FLOORS, field, value.substring(version().length()));
                }
            });
            dropGuards();
            backUp();
        }
    }

    private void restoreState(String incarnation, String version, long number, String since, String previous) {
        keys.remove(HINTS);
        keys.setFields(STATE, Map.of("incarnation", incarnation, "version", version, "number", Long.toString(number)));
        keys.setFields(
                STATE, Map.of("since", since, "previous", previous, "hints", "1", "refilled", "0", "reports", "0"));
        eachField(FLOORS, "high ", (field, high) -> keys.setField(STATE, field, version + high));
        backUp();
    }

    private boolean isEvicted(String incarnation) {
        String[] parts = incarnation.split("-", -1);
        return incarnation().isEmpty() && hasEvicted && flushes == (parts.length == 3 ? Long.parseLong(parts[2]) : 0);
    }

    /** Handles a step at a server that has evicted its state and the backup. Returns null if the state is back. */
    private @Nullable String restore(Command call) {
        String marker = field(STATE, "marker", "");
        int order = field(STATE, "refused", "").compareTo(call.word(VERSION));
        if (call.isStep("mark")) {
            keys.setField(STATE, "marker", marker.isEmpty() ? call.word(OWN) : marker);
            return Resp.text(field(STATE, "marker", ""));
        }
        if (!call.isStep("restore") || !marker.equals(call.word(OWN)) || order > 0) {
            if (!marker.isEmpty() && order < 0) {
                keys.setField(STATE, "refused", call.word(VERSION));
            }
            return Resp.error("EVICTED state");
        }
        List.of(STATE, GUARDS, FLOORS).forEach(keys::remove);
        restoreState(call.word(INCARNATION), call.word(VERSION), 0, call.word(SINCE), "");
        return null;
    }

    private String claim(String wanted, String published, String obsoleteState) {
        String run = wanted.substring(0, MARK);
        if (published.startsWith(run) && isEvicted(published)) {
            return Resp.error("EVICTED state");
        }
        if (obsoleteState.equals(incarnation() + " " + version())) {
            keys.remove(STATE);
        }
        String found = incarnation();
        String previous = field(STATE, "version", "").equals("0") ? field(STATE, "previous", "") : found;
        if (!found.startsWith(run)) {
            List.of(STATE, HINTS, GUARDS, FLOORS).forEach(keys::remove);
            keys.setFields(
                    STATE,
                    Map.of(
                            "incarnation",
                            flushes == 0 ? wanted : wanted + "-" + flushes,
                            "version",
                            "0",
                            "previous",
                            previous));
            backUp();
        }
        return Resp.texts(List.of(incarnation(), field(STATE, "previous", "")));
    }

    private void raise(String version, String since) {
        keys.remove(GUARDS);
        keys.remove(FLOORS);
        if (!since.equals(keys.fields(STATE).get("since"))) {
            keys.remove(HINTS);
            keys.setFields(STATE, Map.of("since", since, "hints", "0"));
        }
        keys.setFields(STATE, Map.of("version", version, "refilled", "0", "reports", "0"));
        backUp();
    }

    private String take(Command call) {
        List<String> names = call.from(OWN + 1);
        for (String name : names.subList(0, (int) call.number(OWN))) {
            if (!keys.fields(HINTS).containsKey(name)) {
                keys.setField(HINTS, name, "");
                add("hints", 1);
            }
        }
        List<String> values = new ArrayList<>();
        for (String name : names) {
            values.addAll(keys.take(name));
            if (name.equals(Keyspace.BIG)) {
                break; // the reply is full
            }
        }
        return Resp.array(Resp.number(add("number", 1)), Resp.array(values));
    }

    private String put(Command call) {
        String primary = call.word(OWN);
        long number = call.number(OWN + 1);
        if (number <= number(FLOORS, "floor " + primary)) {
            return Resp.error("AGAIN floor");
        }
        boolean newest = number > number(FLOORS, "high " + primary);
        if (!newest && !keys.fields(GUARDS).containsKey("complete")) {
            dropGuards();
            return Resp.error("AGAIN floor");
        }
        long guarded = number(FLOORS, "guarded");
        if (guarded == 0) {
            keys.setField(GUARDS, "complete", "1");
        }
        int others = OWN + 3 + 2 * (int) call.number(OWN + 2);
        for (int i = OWN + 3; i < call.words().size(); i += i < others ? 2 : 4) {
            String key = call.word(i);
            if (!newest && number <= number(GUARDS, primary + " " + key)) {
                continue;
            }
            if (i < others) {
                keys.set(key, call.word(i + 1));
            } else {
                keys.put(key, call.word(i + 1).equals("string"), call.number(i + 2), call.word(i + 3));
            }
            keys.setField(GUARDS, primary + " " + key, Long.toString(number));
            keys.setField(FLOORS, "guarded", Long.toString(++guarded));
        }
        if (newest) {
            keys.setField(STATE, "high " + primary, version() + number);
            keys.setField(FLOORS, "high " + primary, Long.toString(number));
        }
        return Resp.number(0);
    }

    /** What the script does when it has too many guards. */
    void dropGuards() {
        keys.fields(FLOORS).forEach((field, number) -> {
            if (field.startsWith("high ")) {
                keys.setField(FLOORS, field.replace("high ", "floor "), number);
            }
        });
        if (keys.has(FLOORS)) {
            keys.setField(FLOORS, "guarded", "0");
        }
        keys.remove(GUARDS);
    }

    /** The reply of enter and report. */
    String counts() {
        return Resp.array(
                Resp.number(keys.fields(HINTS).size()),
                Resp.number(number(STATE, "hints")),
                Resp.number(number(STATE, "refilled")),
                Resp.number(number(STATE, "reports")),
                Resp.number(0));
    }

    private long number(String key, String field) {
        return Long.parseLong(keys.fields(key).getOrDefault(field, "0"));
    }

    private long add(String field, long more) {
        long sum = number(STATE, field) + more;
        keys.setField(STATE, field, Long.toString(sum));
        return sum;
    }
}
