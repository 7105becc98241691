package dev.clockwise.mover.simulation;

import dev.clockwise.router.fence.Fence;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The words of one request to a server. */
record Command(List<String> words) {
    static final String RAISE_FENCE = "-- clockwise:fence";
    static final String READ_KEYS = "-- clockwise:read";
    static final String NODE_SCRIPT = "-- clockwise:replication";

    private static final Set<String> WRITES = Set.of("SET", "MSET", "APPEND", "RPUSH", "RESTORE", "DEL", "UNLINK");

    /** Its name, with the subcommand. The name of a script is its first line. */
    String name() {
        return switch (word(0)) {
            case "EVAL" -> word(1).substring(0, word(1).indexOf('\n'));
            case "EVALSHA" -> NODE_SCRIPT;
            case "CLIENT" -> "CLIENT " + word(1);
            default -> word(0);
        };
    }

    boolean is(String name) {
        return name().equals(name);
    }

    /** Whether it is this step of {@link ModelScript}. */
    boolean isStep(String step) {
        return is(NODE_SCRIPT) && word(ModelScript.STEP).equals(step);
    }

    /** The same command with one other word. */
    Command with(int index, String word) {
        List<String> changed = new ArrayList<>(words);
        changed.set(index, word);
        return new Command(changed);
    }

    boolean isWrite() {
        return WRITES.contains(word(0));
    }

    boolean readsFence() {
        return is("GETRANGE") && word(1).equals(Fence.KEY);
    }

    String word(int index) {
        return words.get(index);
    }

    long number(int index) {
        return Long.parseLong(word(index));
    }

    List<String> from(int index) {
        return words.subList(index, words.size());
    }

    List<String> scriptKeys() {
        return words.subList(3, 3 + (int) number(2));
    }

    @Override
    public String toString() {
        if (is(NODE_SCRIPT)) {
            return String.join(" ", from(ModelScript.STEP)).replaceFirst(" 0+(?=\\d)", " version ");
        }
        return word(0).equals("EVAL") ? "EVAL " + name() + " " + String.join(" ", from(3)) : String.join(" ", words);
    }
}
