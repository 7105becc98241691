package dev.clockwise.mover.preflight;

import dev.clockwise.mover.line.Stop;
import dev.clockwise.mover.line.Visit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds the commands of a move that a server forbids. It queues them in a transaction and discards that, so none runs. */
final class Rights {

    private static final String ALL = """
            CLIENT LIST, CLIENT KILL ID 0, CLIENT UNBLOCK 0, CLIENT TRACKING OFF, EVAL s 0, SCAN 0, DBSIZE, PING, TIME,
            TYPE k, PTTL k, STRLEN k, MEMORY USAGE k, GET k, SET k v, DUMP k, UNLINK k""";
    private static final String TAKERS = ALL + ", MSET k v, RESTORE k 0 v";

    private Rights() {}

    static List<String> missing(Visit visit, boolean takes) {
        try {
            visit.ask("MULTI");
        } catch (Stop noTransactions) {
            return List.of(); // The move needs none. It finds a missing right itself, before the switch.
        }
        Map<String, CompletableFuture<String>> answers = new LinkedHashMap<>();
        for (String command : (takes ? TAKERS : ALL).split(",\\s", -1)) {
            answers.put(
                    command.replaceFirst(" (ID|OFF|[a-z0]).*", ""),
                    visit.line().ask(command.split(" ", -1)).handle((queued, problem) -> String.valueOf(problem)));
        }
        visit.ask("DISCARD");
        answers.values().removeIf(answer -> !answer.join().matches(".*(no permissions to run|unknown command).*"));
        return List.copyOf(answers.keySet());
    }
}
