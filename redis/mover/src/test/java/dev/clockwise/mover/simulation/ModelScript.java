package dev.clockwise.mover.simulation;

import dev.clockwise.router.fence.ReservedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
        if (call.isStep("claim")) {
            return claim(call.word(INCARNATION));
        }
        if (!incarnation().equals(call.word(INCARNATION))) {
            return Resp.error("LOST incarnation");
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
        }
        return call.isStep("take") ? take(call) : call.isStep("put") ? put(call) : counts();
    }

    private String claim(String wanted) {
        String found = incarnation();
        String previous = keys.fields(STATE).getOrDefault("version", "").equals("0")
                ? keys.fields(STATE).getOrDefault("previous", "")
                : found;
        if (!found.startsWith(wanted.substring(0, MARK))) {
            List.of(STATE, HINTS, GUARDS, FLOORS).forEach(keys::remove);
            keys.setFields(STATE, Map.of("incarnation", wanted, "version", "0", "previous", previous));
        }
        return Resp.texts(List.of(incarnation(), keys.fields(STATE).getOrDefault("previous", "")));
    }

    private void raise(String version, String since) {
        keys.remove(GUARDS);
        keys.remove(FLOORS);
        if (!since.equals(keys.fields(STATE).get("since"))) {
            keys.remove(HINTS);
            keys.setFields(STATE, Map.of("since", since, "hints", "0"));
        }
        keys.setFields(STATE, Map.of("version", version, "refilled", "0", "reports", "0"));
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
            values.add(keys.take(name));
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
        }
        if (newest) {
            keys.setField(FLOORS, "high " + primary, Long.toString(number));
        }
        return Resp.number(1);
    }

    /** What the script does when it has too many guards. */
    void dropGuards() {
        keys.fields(FLOORS).forEach((field, number) -> {
            if (field.startsWith("high ")) {
                keys.setField(FLOORS, field.replace("high ", "floor "), number);
            }
        });
        keys.remove(GUARDS);
    }

    /** The reply of enter and report. */
    String counts() {
        return Resp.array(
                Resp.number(keys.fields(HINTS).size()),
                Resp.number(number(STATE, "hints")),
                Resp.number(number(STATE, "refilled")),
                Resp.number(number(STATE, "reports")));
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
