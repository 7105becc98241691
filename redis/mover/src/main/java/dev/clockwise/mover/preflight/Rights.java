package dev.clockwise.mover.preflight;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.route.Notifications;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The commands of a move that a server forbids. They are queued in a transaction that is discarded, so none runs.
 *
 * @param known false if the server refuses the transaction
 * @param missing the forbidden commands that every move needs
 * @param removed the commands that every move needs and the server does not know
 * @param maySave whether it allows {@code BGSAVE}
 * @param mayAnnounce whether it allows the announcement of the switch
 * @param mayUnblock whether it allows {@code CLIENT UNBLOCK}
 */
record Rights(
        boolean known,
        List<String> missing,
        List<String> removed,
        boolean maySave,
        boolean mayAnnounce,
        boolean mayUnblock) {

    private static final String ALL = """
            CLIENT LIST, CLIENT KILL ID 0, CLIENT TRACKING OFF, EVAL s 0, SCAN 0, DBSIZE, PING, TIME,
            TYPE k, PTTL k, STRLEN k, MEMORY USAGE k, GET k, MGET k, SET k v, DUMP k, UNLINK k""";
    private static final String TARGETS = ALL + ", MSET k v, RESTORE k 0 v";

    /** With the commands of {@code node.lua} and of a refill. Each holder takes copies. */
    private static final String HOLDERS = TARGETS
            + ", EVALSHA s 0, PERSIST k, HGET k f, HMGET k f, HGETALL k, HLEN k, HSET k f v, HINCRBY k f 1, SADD k m, SCARD k, SSCAN k 0";

    static Rights of(BlockingNodeClient client, boolean takes, boolean replicated) {
        try {
            client.ask("MULTI");
        } catch (MoveException noTransactions) {
            return new Rights(false, List.of(), List.of(), true, true, true);
        }
        Map<String, CompletableFuture<String>> answers = new LinkedHashMap<>();
        for (String command : (replicated ? HOLDERS : takes ? TARGETS : ALL).split(",\\s", -1)) {
            answers.put(command.replaceFirst(" (ID|OFF|[a-z0]).*", ""), queue(client, command));
        }
        CompletableFuture<String> save = queue(client, "BGSAVE");
        CompletableFuture<String> unblock = queue(client, "CLIENT UNBLOCK 0");
        CompletableFuture<String> announce = queue(client, "PUBLISH " + Notifications.SWITCH_CHANNEL + " 0");
        CompletableFuture<String> listen = queue(client, "SUBSCRIBE " + Notifications.SWITCH_CHANNEL);
        CompletableFuture<String> state = replicated
                ? queue(client, "UNLINK " + String.join(" ", ReservedKeys.ALL))
                : CompletableFuture.completedFuture("");
        client.ask("DISCARD");
        List<String> removed = answers.entrySet().stream()
                .filter(each -> each.getValue().join().matches(".*unknown (sub)?command.*"))
                .map(Map.Entry::getKey)
                .toList();
        answers.values().removeIf(answer -> !answer.join().contains("no permissions to run"));
        if (state.join().contains("no permissions to access")) {
            answers.put("the keys " + ReservedKeys.REPLICATION + "*", state);
        }
        return new Rights(
                true,
                List.copyOf(answers.keySet()),
                removed,
                isAllowed(save),
                isAllowed(announce) && isAllowed(listen),
                isAllowed(unblock));
    }

    private static CompletableFuture<String> queue(BlockingNodeClient client, String command) {
        return client.line().ask(List.of(command.split(" ", -1))).handle((queued, problem) -> String.valueOf(problem));
    }

    private static boolean isAllowed(CompletableFuture<String> answer) {
        return !answer.join().matches(".*(NOPERM|unknown (sub)?command).*");
    }
}
