package dev.clockwise.server.memory;

import static dev.clockwise.server.memory.LargeValues.pipeline;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.TestTls;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a router with {@code -Xmx256m} gives the same replies as one Redis if they exceed its memory limit. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init") // each test starts a router
class LargeReplyTest {
    /** Each value is below the size limit of a replicated key. */
    private static final LargeValues VALUES = new LargeValues(1_000_000);

    private static final String SPLIT = ", transactions: split";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private SmallRouter router;
    private TestClient client;
    private TestClient reference;
    private int valueCount = 40;

    private void start(String topology, String fields) throws Exception {
        String timeouts = "timeouts: { connect: 60s, reply: 60s }";
        router = fleet.add(new SmallRouter(fleet.folder(), topology, "threads: 1", timeouts + fields, List.of()));
        client = fleet.add(
                fields.contains(TestTls.TLS_FIELDS)
                        ? new TestClient(TestTls.connect(router.port(), "server.crt"))
                        : router.openClient());
        reference = fleet.add(fleet.startServer().connect());
        await().until(() -> client.call("DEL none").equals(":0\r\n"));
    }

    private void startRing(String fields) throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(2))));
        start(fleet.topologyFile().toString(), fields);
    }

    @AfterEach
    void spoolIsReleased() throws IOException {
        router.assertReleasesSpoolAndStayedWithinMemory();
    }

    private void store(String command, String key) throws IOException {
        VALUES.store(client, valueCount, command, key);
        VALUES.store(reference, valueCount, command, key);
    }

    /** Repeats a text once for each stored value, with its number in place of {@code #}. */
    private String each(String text) {
        return new String(pipeline(valueCount, text), ISO_8859_1).replace("\r\n", ";");
    }

    private void assertSameReplies(String commands) throws IOException {
        client.send(pipeline(1, commands));
        reference.send(pipeline(1, commands));
        for (String command : commands.split(";", -1)) {
            if (!command.isEmpty()) {
                byte[] reply = client.read();
                assertThat(Arrays.mismatch(reply, reference.read()))
                        .as("%s returned %s", command, new String(reply, 0, Math.min(300, reply.length), ISO_8859_1))
                        .isEqualTo(-1);
            }
        }
    }

    /** Returns a script that pops all values with a tag, and writes an undeclared key. */
    private String popScript(String undeclaredKey) {
        return "EVAL \"local r = {} for i = 1, " + valueCount + " do r[i] = redis.call('getdel', '{t}' .. i - 1) end"
                + " redis.call('set', '" + undeclaredKey + "', 1) return r\" 1 {t};";
    }

    private void assertTransactionsAndScriptsPop() throws IOException {
        store("SET", "{t}#");
        assertSameReplies("MULTI;" + each("GETDEL {t}#;") + "EXEC;");
        store("SET", "{t}#");
        assertSameReplies(popScript("{t}alone"));
        store("SET", "{t}#");
        assertSameReplies("MULTI;INCR {t}n;" + popScript("{t}first") + popScript("{t}second") + "EXEC;");
    }

    @Test
    void popsAndMergedRepliesAreDelivered() throws Exception {
        startRing(SPLIT);
        store("RPUSH", "jobs");
        assertSameReplies("LPOP jobs " + valueCount + ";");
        store("APPEND", "text");
        assertSameReplies("GETDEL text;");
        assertSameReplies("EVAL \"return redis.call('rpush', KEYS[1], string.rep('x', 4e7))\" 1 q;BLPOP q 30;");
        store("SET", "k#");
        assertSameReplies("MGET none" + each(" k#") + ";");
        assertSameReplies("MULTI;" + each("GETDEL k#;") + "EXEC;");
        assertThat(router.spool().lostReplies()).isZero();
    }

    @Test
    void replicatedScriptsReportTheirUndeclaredKeys() throws Exception {
        fleet.startReplicated(2, 2);
        start(fleet.topologyFile().toString(), "");
        assertTransactionsAndScriptsPop();
        assertThat(client.ask(
                        "EVAL", "redis.call('set', '{t}failed', 1) return {err=string.rep('x', 4e7)}", "1", "{t}"))
                .startsWith("-TOOLARGE ");
        for (String node : List.of("a", "b")) {
            assertThat(fleet.callNode(node, "EXISTS {t}alone {t}first {t}second {t}failed {t}0"))
                    .isEqualTo(":4\r\n");
        }
    }

    @Test
    @Tag("exhaustive")
    void repliesAboveTheHeapSizeAreDeliveredOverTls() throws Exception {
        valueCount = 270;
        startRing(SPLIT + TestTls.TLS_FIELDS);
        store("SET", "k#");
        assertSameReplies("MULTI;MGET" + each(" k#") + ";" + each("GETDEL k#;") + "EXEC;");
    }

    @Test
    @Tag("exhaustive")
    void repliesOfAClusterAreDelivered() throws Exception {
        start(fleet.startCluster(3, 0).name(), "");
        assertTransactionsAndScriptsPop();
        store("SET", "k#");
        assertSameReplies("MGET" + each(" k#") + ";");
    }
}
