package dev.clockwise.router.commands;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.router.internal.client.ClientMeter;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.fence.Sha1;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** On several nodes, a script gives the result that one Redis would give, or an error. */
@Tag("every-redis")
class ScriptGuardTest {
    @RegisterExtension
    private static final TestFleet fleet = new TestFleet();

    private static List<Node> nodes;
    private static TestRouter router;
    private static TestFleet partialFleet;

    /** A router whose topology shards only the keys that start with {@code sess:}. */
    private static TestRouter partialRouter;

    @BeforeAll
    static void start() throws Exception {
        nodes = fleet.startNodes(3);
        router = fleet.startRouter(nodes);
        partialFleet = fleet.newFleet();
        partialRouter = partialFleet
                .newRouter(TestFleet.ring(partialFleet.startNodes(3)).withSharding(Sharding.of(List.of("sess:"), "a")))
                .start();
    }

    /** Calls a script often enough to send it in each form, and in a transaction. Returns the distinct replies. */
    private static Set<String> run(TestRouter target, String script, String... keys) throws IOException {
        String[] call = Stream.concat(Stream.of("EVAL", script, "" + keys.length), Stream.of(keys))
                .toArray(String[]::new);
        Set<String> replies = new TreeSet<>();
        try (TestClient client = target.openClient()) {
            for (int i = 0; i < 6; i++) {
                replies.add(client.ask(call));
            }
            client.call("MULTI");
            client.ask(call);
            replies.add(client.call("EXEC").substring("*1\r\n".length()));
        }
        return replies;
    }

    private static long count(RejectionMeter meter, Reason reason) {
        return meter.all().stream()
                .filter(series -> series.reason() == reason)
                .mapToLong(RejectionMeter.Series::count)
                .sum();
    }

    private static ClientMeter meterOf(TestRouter target) {
        return target.redisRouter().clients().meter();
    }

    private static void assertNoNodeHas(String key) {
        for (TestFleet each : List.of(fleet, partialFleet)) {
            nodes.forEach(node ->
                    assertThat(each.callNode(node.id(), "EXISTS " + key)).isEqualTo(":0\r\n"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return redis.call('SET', 'sess:x', 1, 'NX')",
                "return redis.call('INCR', 'sess:x')",
                "return redis.call('publish', 'sess:x', 1)",
                "return redis.call('PUBSUB', 'NUMSUB', 'sess:x')",
                "return redis.call('KEYS', 'se*')",
                "return redis.call('SCAN', 0, 'COUNT', 5, 'MATCH', 'sess:*')",
                "return redis.call('SCAN', 0)",
                "return redis.call('DBSIZE')",
                "return redis.call('FLUSHDB')",
                "return redis.call('RANDOMKEY')",
                "return redis.call('SORT', KEYS[1] or 'list', 'BY', 'nosort', 'GET', 'sess:*')",
                "return redis.call('SORT', KEYS[1] or 'list', 'STORE', 'sess:x')",
                "return redis.call('MSET', KEYS[1] or 'k', 1, 'sess:x', 2)",
                "return redis.call('ZUNIONSTORE', KEYS[1] or 'k', 1, 'sess:x')",
                "return redis.call('XREAD', 'COUNT', 1, 'STREAMS', KEYS[1] or 'k', 'sess:x', 0, 0)",
                "return redis.call('S' .. 'ET', 'sess:x', 1)",
                "return _G.redis.call('SET', 'sess:x', 1)",
                "return _G['red' .. 'is'].pcall('SET', 'sess:x', 1)",
                "return loadstring('return redis.call(...)')('SET', 'sess:x', 1)",
                "redis.pcall('SET', 'sess:x', 1) return 1",
                "pcall(redis.call, 'SET', 'sess:x', 1) return 1",
                "coroutine.resume(coroutine.create(function() redis.call('SET', 'sess:x', 1) end)) return 1",
                "KEYS[1] = 'sess:x' return redis.call('SET', KEYS[1], 1)",
                "table.insert(KEYS, 'sess:x') return redis.call('MGET', unpack(KEYS))",
                "pcall(redis.call, 'GET', 'sess:x') error('mine')"
            })
    void aCallThatDependsOnOtherNodesIsRefused(String script) throws IOException {
        for (TestRouter target : List.of(router, partialRouter)) {
            long before = count(meterOf(target).rejections(), Reason.CROSS_NODE);

            assertThat(run(target, script)).singleElement().asString().startsWith("-CROSSNODE script ");
            assertThat(run(target, script, "{q}k")).singleElement().asString().startsWith("-CROSSNODE script ");

            assertThat(count(meterOf(target).rejections(), Reason.CROSS_NODE)).isEqualTo(before + 14);
        }
        assertNoNodeHas("sess:x");
    }

    @Test
    void earlierWritesStayAndLaterCallsFail() throws IOException {
        String script = "redis.call('SET', 'early', 1) pcall(redis.call, 'GET', 'sess:1')"
                + " pcall(redis.call, 'SET', KEYS[1], 1) pcall(redis.pcall, 'SET', 'late', 1)";

        assertThat(run(partialRouter, script, "declared"))
                .containsExactly("-CROSSNODE script " + Sha1.hex(script.getBytes(StandardCharsets.UTF_8))
                        + " called 'get' with a key or channel that does not stay with its declared keys (sess:1, declared"
                        + " declared), and was stopped before that call; its earlier writes remain: keep them together with"
                        + " clockwise move --unshard sess:, or give them the same shard prefix and {tag}; see"
                        + " docs/reference/scripts.md\r\n");

        assertThat(partialFleet.callNode("a", "EXISTS early")).isEqualTo(":1\r\n");
        assertNoNodeHas("declared late");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'GET', 'k'   |      | no key (k), and was stopped before that call; its earlier writes remain: declare one of the keys",
                "'GET', 'k'   | {q}k | remain: give them the same {tag}; see",
                "'KEYS', 'k*' | {q}k | (k*, declared {q}k), and was stopped",
                "'DBSIZE'     | {q}k | 'dbsize', which can reach keys on other nodes, and was stopped",
                "'FLUSHALL'   |      | remain: send the command outside the script; see"
            })
    void aRefusalNamesItsCauseAndRemedy(String call, @Nullable String key, String text) throws IOException {
        assertThat(run(router, "redis.call(" + call + ")", key == null ? new String[0] : new String[] {key}))
                .singleElement()
                .asString()
                .contains(text);
    }

    @Test
    void aTableAsAKeyGetsTheServersError() throws IOException {
        assertThat(run(router, "return redis.call('GET', KEYS)", "{q}k"))
                .singleElement()
                .asString()
                .contains("must be strings or integers");
    }

    @Test
    void writesBeforeARefusalAreReplicated() throws Exception {
        TestFleet replicatedFleet = fleet.newFleet();
        ReplicatedRouter replicated = replicatedFleet.startReplicated(3, 2);

        assertThat(run(replicated, "redis.call('INCR', '{q}early') redis.call('GET', 'other')", "{q}"))
                .singleElement()
                .asString()
                .startsWith("-CROSSNODE");

        assertThat(replicatedFleet.callNode(replicated.holders("{q}").get(1), "GET {q}early"))
                .isEqualTo(bulk("7"));
    }

    @Test
    void keysAndPatternsWithinTheGroupWork() throws IOException {
        String script = """
                local p = KEYS[1] or 'plain:'
                redis.call('DEL', p .. 'list', p .. 'out')
                redis.call('MSET', p .. 'w1', 'one', p .. 'w2', 'two')
                redis.call('RPUSH', p .. 'list', 2, 1)
                redis.call('SORT', p .. 'list', 'GET', p .. 'w*', 'STORE', p .. 'out')
                redis.call('PUBLISH', p .. 'channel', redis.call('TIME')[1])
                return #redis.call('KEYS', p .. 'w*') .. redis.call('LINDEX', p .. 'out', 0)""";

        assertThat(run(router, script, "bull:{q}:")).containsExactly(bulk("2one"));
        assertThat(run(partialRouter, script, "sess:{u}:")).containsExactly(bulk("2one"));
        assertThat(run(partialRouter, script, "bull:q:")).containsExactly(bulk("2one"));
        assertThat(run(partialRouter, script)).containsExactly(bulk("2one"));
    }

    @Test
    void aScriptMayChangeItsKeysTable() throws IOException {
        String script =
                "local last = table.remove(KEYS) table.remove(KEYS) return redis.pcall('EXISTS', last, '{absent}built')";
        assertThat(run(router, script, "absent")).containsExactly(":0\r\n");
        assertThat(run(router, script, "absent", "{absent}too")).containsExactly(":0\r\n");
        assertThat(run(partialRouter, "return redis.call('MGET', table.remove(KEYS), 'plain')", "sess:1"))
                .singleElement()
                .asString()
                .startsWith("-CROSSNODE");
    }

    @ParameterizedTest
    @CsvSource({"RECORD, SAME_TAG, 7", "ENFORCE, SAME_NODE, 7", "OFF, SAME_TAG, 0"})
    void aListenerCanOnlyRecordOrTurnTheGuardOff(GuardMode mode, MultiKeyRule rule, int recorded) throws Exception {
        TestFleet other = fleet.newFleet();
        TestRouter lenient =
                other.newRouter(other.startNodes(2)).scriptGuard(mode, rule).start();

        assertThat(run(lenient, "return redis.call('EXISTS', 'absent')", "k")).containsExactly(":0\r\n");

        assertThat(count(meterOf(lenient).scriptNotices(), Reason.RECORDED)).isEqualTo(recorded);
        assertThat(meterOf(lenient).rejections().all()).isEmpty();
    }

    @Test
    void aScriptThatOnlyTheServersHaveRunsWithDeclaredKeysAndIsCounted() throws IOException {
        fleet.callAllNodes("SCRIPT LOAD return(41)");
        partialFleet.callAllNodes("SCRIPT LOAD return(41)");
        String call = "EVALSHA " + Sha1.hex("return(41)".getBytes(StandardCharsets.UTF_8));
        TestClient client = router.openClient();
        assertThat(client.call(call + " 1 k")).isEqualTo("-NOSCRIPT No matching script. Please use EVAL.\r\n");
        long before = count(meterOf(router).scriptNotices(), Reason.UNGUARDED);

        router.awaitReply(call + " 1 k", ":41");

        assertThat(count(meterOf(router).scriptNotices(), Reason.UNGUARDED)).isEqualTo(before + 1);
        assertThat(client.call(call + " 0")).startsWith("-NOSCRIPT script ").contains("declares no key");
        partialRouter.awaitReply(call + " 0", ":41");
    }

    @Test
    void aTransactionWithAnUnknownScriptExecutesNothing() throws IOException {
        TestClient client = router.openClient();
        client.call("MULTI");
        client.call("SET unwritten v");

        assertThat(client.call("EVALSHA " + "1".repeat(40) + " 1 unwritten")).startsWith("-NOSCRIPT");

        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertNoNodeHas("unwritten");
    }

    @Test
    void aFunctionNeedsADeclaredKeyOrAnUnshardedNode() throws IOException {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        TestClient client = router.openClient();
        String library = "#!lua name=lib\nredis.register_function('seven', function() return 7 end)";
        client.ask("FUNCTION", "LOAD", library);
        partialRouter.openClient().ask("FUNCTION", "LOAD", library);

        assertThat(client.call("FCALL seven 1 k")).isEqualTo(":7\r\n");
        assertThat(client.call("FCALL seven 0")).startsWith("-CROSSNODE function seven declares no key");
        assertThat(partialRouter.openClient().call("FCALL seven 0")).isEqualTo(":7\r\n");

        until(() -> fleet.callNode("a", "HKEYS clockwise:replication:guards").contains(" function seven\r\n"));
    }
}
