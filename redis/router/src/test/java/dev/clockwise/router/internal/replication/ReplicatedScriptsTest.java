package dev.clockwise.router.internal.replication;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.router.Router;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts replicate every key that they write, and behave for clients as they do at a server. */
@Tag("every-redis")
class ReplicatedScriptsTest {
    private static final String ENQUEUE = """
            local rcall = redis.call
            local id = rcall('INCR', KEYS[1])
            rcall('HSET', ARGV[1] .. id, 'data', ARGV[2])
            return id""";

    @RegisterExtension
    private static final TestFleet fleet = new TestFleet();

    private static ReplicatedRouter router;
    private static RedisServer referenceServer;

    @BeforeAll
    static void start() throws Exception {
        router = fleet.startReplicated(3, 2);
        referenceServer = fleet.startServer();
    }

    private static String callReplica(String key, String line) throws IOException {
        return fleet.callNode(router.holders(key).get(1), line);
    }

    private static String sha(String reply) {
        return reply.lines().toList().get(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return nil",
                "return false",
                "redis.setresp(3) return false",
                "redis.setresp(3) return nil",
                "redis.setresp(3) return redis.call('HGETALL', '{s}hash')",
                "return {1, 'two', {3, false}, nil, 5}",
                "return {#KEYS, #ARGV, ARGV[#ARGV], select('#', ...)}",
                "return _G.redis.call('INCR', '{s}hash')",
                "return loadstring('return {redis.call(\\'HGET\\', KEYS[1] .. \\'hash\\', ...)}')('f')",
                "return type(rawget(_G, 'cjson'))",
                "return {loadstring('(', '=mine')}",
                "return redis.error_reply('NOSCRIPT No matching script')",
                "return redis.status_reply('FINE')",
                "return redis.error_reply('MINE own error')",
                "return {1, redis.error_reply('MINE nested')}",
                "return 3.9 -- no line end",
                "return 'return' .. [[\nreturn]] .. \"\\\" return\" --[==[ return\n]==]",
                "\n\nredis.call('INCR', '{s}hash')\nreturn 1",
                "\n\nreturn redis.call('INCR', '{s}hash')",
                "local call = redis.call\r\nlocal function f()\r\nreturn call('INCR', '{s}hash')\r\nend\r\nreturn {f()}",
                "return redis.pcall('INCR', '{s}hash')",
                "return {pcall(redis.call, 'INCR', '{s}hash')}",
                "\nredis.call('NOSUCH')",
                "\nredis.call()",
                "\nerror('mine')",
                "\nerror('100% \\0 cut')",
                "\nreturn redis.call(nil)",
                "return redis.pcall('bogus', 'x')",
                "\nerror({err = 'MINE thrown'})",
                "\nlocal t = nil\nreturn t.field",
                "\nreturn unknownGlobal",
                "return arg",
                "redis.call('SELECT', 0) return redis.call('COPY', '{s}none', '{s}copy', 'DB', 0)",
                "\nreturn (",
                "if true then"
            })
    void repliesAndErrorsMatchASingleRedis(String body) throws IOException {
        assumeTrue(
                RedisServer.version().isAtLeast(7, 0) || !(body.contains("...") || body.contains("error({")),
                "6.2 has no varargs in scripts, and cannot report a thrown table");
        for (String protocol : List.of("2", "3")) {
            for (String script : List.of(body, "redis.call('SET', '{s}undeclared', 'v') " + body)) {
                try (TestClient routedClient = router.openClient();
                        TestClient direct = referenceServer.connect()) {
                    List<List<String>> replies = new ArrayList<>();
                    for (TestClient client : List.of(routedClient, direct)) {
                        client.call("HELLO " + protocol);
                        client.call("HSET {s}hash f v");
                        String loadReply = client.ask("SCRIPT", "LOAD", script);
                        List<String> clientReplies =
                                new ArrayList<>(List.of(loadReply, client.ask("EVAL", script, "1", "{s}", "x")));
                        if (!loadReply.startsWith("-")) {
                            for (int i = 0;
                                    i < 4;
                                    i++) { // a script is sent in three forms, the more often it is called
                                clientReplies.add(client.ask("EVALSHA", sha(loadReply), "1", "{s}", "x"));
                            }
                            client.call("MULTI");
                            client.ask("EVAL", script, "1", "{s}", "x");
                            client.ask("EVALSHA", sha(loadReply), "1", "{s}", "x");
                            clientReplies.add(client.call("EXEC"));
                        }
                        replies.add(clientReplies);
                    }
                    assertThat(replies.get(0))
                            .as("RESP%s: %s", protocol, script)
                            .isEqualTo(replies.get(1));
                }
            }
        }
    }

    @Test
    void undeclaredWritesAndDeletesAreAtTheReplicaWhenTheScriptIsAnswered() throws IOException {
        TestClient client = router.openClient();
        assertThat(client.ask("EVAL", ENQUEUE, "1", "{q}id", "{q}job", "one")).isEqualTo(":1\r\n");
        assertThat(callReplica("{q}", "HGET {q}job1 data")).isEqualTo(bulk("one"));

        client.call("MULTI");
        client.ask("EVAL", ENQUEUE, "1", "{q}id", "{q}job", "two");
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n:2\r\n");
        assertThat(callReplica("{q}", "HGET {q}job2 data")).isEqualTo(bulk("two"));

        String failingScript =
                "redis.call('DEL', '{q}none', '{q}job1') redis.pcall('RENAME', '{q}job2', '{q}\\0\\255,;') error('late')";
        assertThat(client.ask("EVAL", failingScript, "1", "{q}id"))
                .startsWith("-ERR")
                .contains("late");
        assertThat(callReplica("{q}", "EXISTS {q}job1 {q}job2")).isEqualTo(":0\r\n");
        assertThat(callReplica("{q}", "KEYS {q}*,;")).startsWith("*1\r\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.call('SELECT', 1) return redis.call('SET', KEYS[1], 1)",
                "return redis.pcall('select', '1')",
                "return redis.call('MOVE', KEYS[1], 1)",
                "return redis.call('COPY', KEYS[1], KEYS[1], 'REPLACE', 'db', 1)"
            })
    void aScriptCannotWriteToADatabaseThatIsNotReplicated(String script) throws IOException {
        TestClient client = router.openClient();
        client.call("SET {d}k v");

        assertThat(client.ask("EVAL", script, "1", "{d}k")).startsWith("-").contains("ERR DB index is out of range");

        assertThat(fleet.callNode(router.holders("{d}k").get(0), "INFO keyspace"))
                .doesNotContain("db1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"error()", "error('zero \\0 byte')", "error({})", "error(7)"})
    void writesBeforeAnyKindOfErrorAreReplicated(String failure) throws IOException {
        TestClient client = router.openClient();
        String script = "redis.call('MSET', '{e}one', ARGV[1], '{e} +%', ARGV[1]) " + failure;

        assertThat(client.ask("EVAL", script, "1", "{e}", failure)).startsWith("-");
        try (TestClient replica = fleet.server(router.holders("{e}").get(1)).connect()) {
            assertThat(replica.ask("MGET", "{e}one", "{e} +%"))
                    .isEqualTo("*2\r\n" + bulk(failure).repeat(2));
        }
    }

    @Test
    void aKeyThatTheScriptPutsIntoItsKeysTableIsReplicated() throws IOException {
        String script = "KEYS[1] = KEYS[1] .. ':n' return redis.call('INCR', KEYS[1])";

        assertThat(router.openClient().ask("EVAL", script, "1", "{changed}")).isEqualTo(":1\r\n");
        assertThat(callReplica("{changed}", "GET {changed}:n")).isEqualTo(bulk("1"));
    }

    @Test
    void severalPagesOfUndeclaredKeysAreAllCopiedBeforeTheReply() throws IOException {
        TestClient client = router.openClient();
        String script = "for i = 1, 5000 do redis.call('SET', '{many}' .. i, i) end";

        assertThat(client.ask("EVAL", script, "1", "{many}")).isEqualTo("$-1\r\n");
        assertThat(callReplica("{many}", "KEYS {many}*")).startsWith("*5000\r\n");
    }

    @Test
    void aScriptThatAnotherRouterHasLoadedIsFoundAndReplicated() throws Exception {
        TestClient client = router.openClient();
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        Router otherRouter = fleet.add(Router.connect(source, TestFleet.routerOptions("test")));
        String sha = otherRouter
                .send("SCRIPT", "LOAD", ENQUEUE + " -- elsewhere")
                .join()
                .toString();

        assertThat(client.call("SCRIPT EXISTS " + sha)).isEqualTo("*1\r\n:1\r\n");
        assertThat(client.call("EVALSHA " + sha + " 1 {o}id {o}job data")).isEqualTo(":1\r\n");
        assertThat(callReplica("{o}", "HGET {o}job1 data")).isEqualTo(bulk("data"));

        client.call("SCRIPT FLUSH");
        assertThat(client.call("EVALSHA " + sha + " 1 {o}id {o}job data")).startsWith("-NOSCRIPT");
    }

    @Test
    @Tag("long")
    void scriptLoadedDirectlyOnAServerGetsNoscriptAndThenRunsUnwrapped() throws Exception {
        String script = "return #ARGV";
        String sha;
        try (TestClient direct = fleet.server(router.holders("k").get(0)).connect()) {
            sha = sha(direct.ask("SCRIPT", "LOAD", script));
        }
        TestClient client = router.openClient();
        assertThat(client.call("EVALSHA " + sha + " 1 k x")).startsWith("-NOSCRIPT");
        until(() -> client.call("EVALSHA " + sha + " 1 k x").equals(":1\r\n"));
    }

    @Test
    void aScriptThatWasLoadedBeforeReplicationBeganIsReplicated() throws Exception {
        TestFleet newFleet = fleet.newFleet();
        ReplicatedRouter newRouter = newFleet.startReplicated(2, 1);
        TestClient client = newRouter.openClient();
        String sha = sha(client.ask("SCRIPT", "LOAD", ENQUEUE));
        newRouter.startReplication(topology -> topology.withReplicas(2));

        assertThat(client.call("EVALSHA " + sha + " 1 {q}id {q}job data")).isEqualTo(":1\r\n");
        assertThat(newFleet.callNode(newRouter.holders("{q}").get(1), "HGET {q}job1 data"))
                .isEqualTo(bulk("data"));
    }

    @Test
    void aShebangKeepsItsFlags() throws IOException {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        String script = "#!lua flags=no-writes\n\nreturn redis.call('SET', KEYS[1], 'v')";
        TestClient routedClient = router.openClient();
        TestClient direct = fleet.add(referenceServer.connect());
        assertThat(routedClient.ask("EVAL", script, "1", "k"))
                .startsWith("-")
                .isEqualTo(direct.ask("EVAL", script, "1", "k"));
    }
}
