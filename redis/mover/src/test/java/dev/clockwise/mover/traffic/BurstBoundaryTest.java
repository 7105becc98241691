package dev.clockwise.mover.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.traffic.Operation.Kind;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.reply.MonitorLine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that the gaps of a sample never make a transaction or script look safe. */
class BurstBoundaryTest {

    private final List<Operation> operations = new ArrayList<>();
    private final TrafficAnalyzer traffic = TrafficAnalyzer.of(null, operations::add);

    @Test
    void firstTransactionOfABurstMayHaveBeenWatched() {
        send("client", "MULTI", "SET a v", "EXEC", "MULTI", "SET b v", "EXEC");
        traffic.endBurst(calls("watch", "multi"), false);
        send("client", "MULTI", "SET c v", "EXEC", "MULTI", "SET d v", "EXEC");
        traffic.endBurst(calls("watch", "multi"), false);
        assertThat(keysOf(Kind.PARTIAL)).containsExactly("a", "c");
    }

    @Test
    void aCommandThatWasSeenCanStillHaveRunInAGap() {
        send("client", "RENAME a:1 a:2", "SUNION a:1 a:2");
        traffic.findUnseenCommands(InfoReply.parse(
                "cmdstat_rename:calls=2,usec=2\r\ncmdstat_sunion:calls=1,usec=1\r\ncmdstat_get:calls=9,usec=9"));
        assertThat(traffic.unseenCommands()).isEmpty();
        assertThat(traffic.commandsInGaps()).containsExactly("RENAME");
    }

    @Test
    void batchesStayPlainOnAServerWithoutWatch() {
        traffic.endBurst(calls("multi"), false);
        send("client", "MULTI", "SET a v", "SET b v", "EXEC");
        traffic.endBurst(calls("multi"), false);
        assertThat(keysOf(Kind.PARTIAL)).isEmpty();
        assertThat(keysOf(Kind.SET_BATCH)).containsExactly("a", "b");
    }

    @Test
    void onlyAWatchDuringTheSampleMakesABatchPartial() {
        traffic.beginSample(calls("watch"));
        send("client", "MULTI", "SET a v", "SET b v", "EXEC");
        traffic.endBurst(calls("watch", "multi", "exec"), false);
        assertThat(keysOf(Kind.PARTIAL)).isEmpty();
        assertThat(keysOf(Kind.SET_BATCH)).containsExactly("a", "b");

        send("client", "MULTI", "SET c v", "EXEC");
        traffic.endBurst(InfoReply.parse("cmdstat_watch:calls=2,usec=2"), false);
        assertThat(keysOf(Kind.PARTIAL)).containsExactly("c");
    }

    @Test
    void transactionsBeforeTheSampleDoNotMakeTruncatedOutputPartial() {
        traffic.beginSample(calls("multi", "exec"));
        send("client", "SET a v", "SET b v");
        traffic.endBurst(calls("multi", "exec", "set"), true);
        assertThat(keysOf(Kind.PARTIAL)).isEmpty();
    }

    @Test
    void watchedKeysWhoseTransactionFallsInAGapArePartial() {
        send("first", "WATCH a");
        send("second", "GET b");
        traffic.endBurst(calls("watch"), false);
        assertThat(keysOf(Kind.PARTIAL)).containsExactly("a");
    }

    @Test
    void transactionWhoseMultiFallsInAGapKeepsItsWholeBody() {
        traffic.endBurst(calls("multi"), false);
        send("client", "INCR a", "UNWATCH", "INCR b", "EXEC");
        assertThat(keysOf(Kind.TRANSACTION)).containsExactly("a", "b");
    }

    @Test
    void truncatedScriptIsPartial() {
        send("client", "EVAL script 1 a");
        send("lua", "GET a");
        traffic.endBurst(calls("eval"), true);
        assertThat(keysOf(Kind.PARTIAL)).containsOnly("a");
    }

    @Test
    void truncatedTransactionIsPartialEvenWithoutItsMulti() {
        send("client", "SET a v");
        traffic.endBurst(calls("multi", "exec"), true);
        assertThat(keysOf(Kind.PARTIAL)).containsExactly("a");
    }

    @Test
    void commandsThatCombineKeysAndRanOnlyInGapsAreMissedKeys() {
        send("client", "SINTER a b");
        traffic.beginSample(calls("smove"));
        traffic.findUnseenCommands(calls("smove", "sinter", "get", "mget", "info", "client|list"));
        assertThat(traffic.missedKeysReason()).isEmpty();
        traffic.findUnseenCommands(calls("rename", "evalsha", "exec"));
        assertThat(traffic.missedKeysReason().orElseThrow()).contains("EVALSHA", "EXEC", "RENAME");
    }

    private void send(String client, String... commands) {
        for (String command : commands) {
            List<byte[]> words = Arrays.stream(command.split(" ", -1))
                    .map(word -> word.getBytes(UTF_8))
                    .toList();
            traffic.accept(new MonitorLine(0, client, words, true, 0));
        }
    }

    private static InfoReply calls(String... commands) {
        return InfoReply.parse(Arrays.stream(commands)
                .map(command -> "cmdstat_" + command + ":calls=1,usec=1\n")
                .collect(Collectors.joining()));
    }

    private List<String> keysOf(Kind kind) {
        return operations.stream()
                .filter(operation -> operation.kind() == kind)
                .flatMap(operation -> operation.keys().stream())
                .toList();
    }
}
