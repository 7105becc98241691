package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.preflight.RehearsalCheck;
import dev.clockwise.router.LocalRouter;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.script.StoredFields;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.Revision;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests the rehearsal of a fleet with one node on real servers, from the router's records to the move. */
@SuppressWarnings("NullAway.Init")
class RehearsalTest {
    private static final String SHARDING =
            "shardPrefixes: ['a:', 'b:', 'c:', 'My App:', { hex: 01 }], followTags: true, unshardedNode: one";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);
    private RedisServer server;
    private ServedRouter router;

    @BeforeEach
    void startServer() throws Exception {
        server = fleet.startServer();
        Files.writeString(fleet.topologyFile(), document(SHARDING, List.of(server)));
    }

    private static String document(String options, List<RedisServer> servers) {
        return IntStream.range(0, servers.size())
                .mapToObj(i -> "{ id: " + (i == 0 ? "one" : "n" + i) + ", address: '127.0.0.1:"
                        + servers.get(i).port() + "' }")
                .collect(Collectors.joining(
                        ", ", "clockwise: 1\nplacement: { type: slots, tag: '{}', " + options + " }\nnodes: [", "]\n"));
    }

    private TestClient startRouter(String fields) throws IOException, InterruptedException {
        router = ServedRouter.start(fleet, fleet.topologyFile(), fields);
        Waits.until(() -> !rehearsal().get("since").isNull());
        return router.openClient();
    }

    private JsonNode rehearsal() throws IOException, InterruptedException {
        return router.json("/status").at("/clusters/0/rehearsal");
    }

    private List<String> failingCommands() throws IOException, InterruptedException {
        return rehearsal().get("failures").findValuesAsString("command");
    }

    private long failingCalls() throws IOException, InterruptedException {
        return rehearsal().get("failures").findValues("count").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private String growth() throws IOException, InterruptedException {
        return "move --yes --no-save --add two --address two=redis://127.0.0.1:"
                + fleet.startServer().port();
    }

    /** Sends commands for 20 values of {@code #}, and returns whether the router has refused any. */
    private static boolean isRefused(TestClient client, String commands) throws IOException {
        boolean refused = false;
        for (int i = 0; i < 20; i++) {
            for (String command : commands.replace("#", "" + i).split(";", -1)) {
                refused |= client.call(command).matches("(?s)-(CROSSNODE|ERR .* is refused).*");
            }
        }
        return refused;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", transactions: split"})
    void recordsPredictWhatSeveralNodesRefuse(String fields) throws Exception {
        Path three = fleet.folder().resolve("three.yaml");
        Files.writeString(
                three, document(SHARDING, List.of(fleet.startServer(), fleet.startServer(), fleet.startServer())));
        TestClient grown = ServedRouter.start(fleet.newFleet(), three, fields).openClient();
        TestClient single = startRouter(fields);
        List<String> refused = new ArrayList<>();

        for (String commands : List.of(
                "SET a:# v;MSET a:# v b:# v;MGET a:# x;DEL a:# b:#",
                "SINTER x# y#;SINTER a:# lock:{a:#};SINTER a:{#} b:{#}",
                "SINTER a:# a:x#",
                "SINTER a:# x",
                "MSETNX a:# v b:# v",
                "EVAL return(1) 2 a:# b:#",
                "EVAL return(1) 0;EVAL return(1) 1 a:#",
                "EVAL return(redis.call('GET','x#')) 0;EVAL return(redis.call('GET','lock:{'..KEYS[1]..'}')) 1 a:#",
                "EVAL return(redis.call('SET','a:lock',1,'NX')) 0",
                "EVAL return(redis.call('SET',KEYS[1]..':built',1)) 1 b:#",
                "EVAL return(redis.call('PUBLISH','news',1)) 1 c:#",
                "EVAL return(redis.call('KEYS','b:*')) 0",
                "EVAL return(redis.call('DBSIZE')) 1 x",
                "RPUSH a:q# v;BLPOP a:q# a:r# 1",
                "SORT x BY y*",
                "SORT x BY {y}*",
                "SORT x BY a:*",
                "SORT a:s# GET y*",
                "SORT x GET y:*:{a:7}",
                "SORT x BY y:{b:*}",
                "MULTI;SET a:# v;EXPIRE a:x# 9;DEL a:y# a:z#;EXEC",
                "MULTI;INCR x#;INCR y#;EVAL return(1) 0;PUBLISH news v;EXEC",
                "MULTI;SINTER a:# a:x#;EXEC",
                "WATCH a:#;MULTI;SET a:x# v;EXEC",
                "WATCH a:#;MULTI;SET a:# v;PUBLISH news v;EXEC",
                "WATCH a:#;WATCH b:#;UNWATCH",
                "WATCH a:#;MULTI;SET b:# v;DISCARD")) {
            long before = failingCalls();
            assertThat(isRefused(single, commands))
                    .as("%s on one node", commands)
                    .isFalse();
            boolean recorded = failingCalls() > before;
            assertThat(recorded).as(commands).isEqualTo(isRefused(grown, commands));
            if (recorded) {
                refused.add(commands);
            }
        }
        assertThat(rehearsal().findValues("resolvable")).isNotEmpty().allMatch(JsonNode::asBoolean);
        assertThat(refused)
                .hasSize(fields.isEmpty() ? 21 : 20)
                .contains("SORT x BY y*")
                .doesNotContain("SORT x BY {y}*");
    }

    @Test
    void splitTransactionsAreRecordedUnlessTheyArePlainBatches() throws Exception {
        TestClient client = startRouter(", transactions: split");

        isRefused(client, "MULTI;SET a:# v EX 9;SET a:x# v;EXEC");
        isRefused(
                client,
                "MULTI;INCR b:#;INCR b:x#;EXEC;MULTI;SET c:# v NX;SET c:x# v;EXEC;MULTI;SET c:# v;SET b:y# v;EXEC");

        assertThat(rehearsal().get("failures"))
                .map(failure -> failure.get("outcome").asString() + failure.get("prefixes") + failure.get("count"))
                .containsExactlyInAnyOrder("split[\"b:\"]20", "split[\"c:\"]20", "split[\"b:\",\"c:\"]20");
    }

    @Test
    @Tag("long")
    void moveStopsAndPrintsACommandThatWorks() throws Exception {
        TestClient client = startRouter("");
        List<List<String>> commands = List.of(
                List.of("EVAL", "return 'hunter'", "2", "a:qwertyuiop", "a:z4f9c81d"),
                List.of("SUNION", "a:7", "b:{a:7}"),
                List.of("SUNION", "My App:1", "\u00012"));
        for (List<String> command : commands) {
            assertThat(client.ask(command.toArray(String[]::new))).doesNotStartWith("-");
        }

        String status = CommandRun.expecting(
                        0, "status --admin " + router.admin().url())
                .text();
        assertThat(status)
                .contains("HEALTHY", "rehearsal: traffic checked since 20", "EVAL", " a:… ", "{ hex: 01 }… My App:…")
                .doesNotContain("hunter", "qwe", "z4f");
        assertThat(server.call("HGETALL " + ReservedKeys.REHEARSAL)).doesNotContain("hunter", "qwe", "z4f");
        assertThat(client.call("KEYS *") + client.call("DBSIZE")).isEqualTo("*0\r\n:0\r\n");
        assertThat(client.call("DEL " + ReservedKeys.REHEARSAL)).contains("is reserved for the records");

        String growth = growth();
        String options = " --unshard-hex 01 --unshard 'My App:' --unshard a: --unshard b:";
        assertThat(operator.run(1, growth).text())
                .contains(
                        "risk (rehearsal)",
                        "EVAL a:… a:… (1 time",
                        "  clockwise " + growth + " -t " + fleet.topologyFile() + options + "\n");
        assertThat(operator.run(1, growth + " --json --unshard a:").json().at("/preflight/unshard"))
                .hasToString("[\"My App:\",\"b:\"]");
        operator.run(0, growth + options.replace("--unshard 'My App:'", "--unshard-hex 4d79204170703a"));

        assertThat(operator.revision().topology().sharding().orElseThrow().allPrefixes())
                .hasToString("[c:]");
        for (List<String> command : commands) {
            assertThat(client.ask(command.toArray(String[]::new))).doesNotStartWith("-");
        }
        assertThat(rehearsal().isNull()).isTrue();
        assertThat(server.call("EXISTS " + ReservedKeys.REHEARSAL)).startsWith(":0");
        assertThat(operator.run(1, "move --shard a:").text()).contains("sharding \"a:\" was not rehearsed");
        assertThat(operator.run(2, "topology clear-rehearsal").err())
                .hasLineCount(1)
                .contains("one standalone node");
    }

    @Test
    @Tag("long")
    void moveStopsForTheKeysInsideAScriptAndNamesUnguardedCalls() throws Exception {
        TestClient client = startRouter("");
        String script = "EVAL redis.call('SET','b:{'..KEYS[1]..'}',1)return(redis.call('INCR','a:ids')) 1 a:7";
        assertThat(client.call(script)).isEqualTo(":1\r\n");
        String sha = server.call("SCRIPT LOAD return(5)").lines().toList().get(1);
        Waits.until(() -> client.call("EVALSHA " + sha + " 1 k").equals(":5\r\n"));
        Waits.until(() -> server.call("HKEYS " + StoredFields.key(false)).contains(sha));
        String growth = growth();

        assertThat(CommandRun.expecting(0, "status --admin " + router.admin().url())
                        .text())
                .contains("served: evalsha (unguarded), 1 in total", "script " + sha + " ran");
        assertThat(operator.run(1, growth).text())
                .contains("risk (rehearsal)", "EVAL a:… a:…", " --unshard a: --unshard b:\n")
                .contains("warning (unguarded)", "script " + sha);

        operator.run(0, growth + " --unshard a: --unshard b:");
        assertThat(client.call(script)).isEqualTo(":2\r\n");
    }

    @Test
    @Tag("long")
    void moveOffersAnAlternativeIfAScriptsPatternWouldUnshardEveryPrefix() throws Exception {
        TestClient client = startRouter("");
        String script = "EVAL return(redis.call('KEYS','tmp:*')) 0";
        client.call(script);
        Waits.until(() -> server.call("HKEYS " + ReservedKeys.REHEARSAL).contains("eval"));
        String growth = growth();

        assertThat(operator.run(1, growth).text().replaceAll("\\s+", " "))
                .contains("leaves no key sharded", "run move --no-follow-tags instead");

        operator.run(0, "move --yes --no-save --no-follow-tags");
        Waits.until(() -> !server.call("HKEYS " + ReservedKeys.REHEARSAL).contains("eval"));
        client.call(script);
        operator.run(0, growth);
        assertThat(client.call(script)).isEqualTo("*0\r\n");
    }

    @Test
    @Tag("long")
    @Tag("every-redis")
    void aScriptThatUsesAMovingKeyIsRightOrRefusedThroughoutAMove() throws Exception {
        TestClient client = startRouter("");
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "a:" + i).toList();
        String growth = growth();
        FutureTask<CommandRun> move = new FutureTask<>(() -> operator.run(0, growth + " --force"));
        new Thread(move).start();

        Map<String, Long> acknowledged = new HashMap<>();
        for (boolean done = false; !done; ) {
            done = move.isDone();
            for (String key : keys) {
                String reply = client.call("EVAL return(redis.call('INCR',ARGV[1])) 1 unsharded " + key);
                if (done || reply.startsWith("-")) {
                    assertThat(reply).startsWith("-CROSSNODE");
                } else {
                    assertThat(reply).isEqualTo(":" + acknowledged.merge(key, 1L, Long::sum) + "\r\n");
                }
            }
        }

        move.get();
        for (String key : keys) {
            assertThat(client.call("GET " + key)).isEqualTo(TestClient.bulk("" + acknowledged.get(key)));
        }
    }

    @Test
    @Tag("long")
    void forceOverridesTheRecordsAndNewPrefixesGetWarnings() throws Exception {
        TestClient client = startRouter("");
        client.call("MSET a:1 v b:1 v c:1 v d:1 v");
        client.call("RENAME a:1 a:2");
        Waits.until(() -> server.call("HKEYS " + ReservedKeys.REHEARSAL).contains("rename"));

        assertThat(operator.run(1, growth().replace("redis://", "redis://default:hunter@") + " --shard p:/s?q=")
                        .text())
                .contains("--shard 'p:/s?q='", "--unshard a:  # add the credentials")
                .doesNotContain("hunter");

        CommandRun forced = operator.run(0, growth() + " --force --shard d: --shard ^e:");

        assertThat(forced.err())
                .contains("RENAME a:… a:…", "clockwise move -t " + fleet.topologyFile() + " --unshard a:");
        assertThat(forced.text())
                .contains("risk (rehearsal)", "sharding \"^e:\", \"d:\" was not rehearsed")
                .contains("none of 4 sampled keys starts with { hex: 01 }, \"My App:\", \"^e:\"");
    }

    @Test
    @Tag("long")
    void aCommandDuringThePromptStopsTheMove() throws Exception {
        TestClient client = startRouter("");
        InputStream confirmation = new SequenceInputStream(
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        client.call("SINTER a:1 a:2");
                        Waits.until(() ->
                                server.call("HKEYS " + ReservedKeys.REHEARSAL).contains("sinter"));
                        return -1;
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        return read();
                    }
                },
                new ByteArrayInputStream(new byte[] {'y', '\n'}));

        CommandRun run = CommandRun.typing(
                confirmation, (growth().replace(" --yes", "") + " -t " + fleet.topologyFile()).split(" ", -1));

        assertThat(run.err()).contains("during the prompt", "SINTER", "nothing was changed");
        assertThat(operator.revision().topology().nodes()).hasSize(1);
    }

    @Test
    void lostRecordsDoNotLookCleanAndClearedOnesStayCleared() throws Exception {
        TestClient client = startRouter("");
        client.call("SINTER a:1 a:2");
        assertThat(rehearsal().get("warning").isNull()).isTrue();

        client.call("FLUSHALL");

        assertThat(failingCommands()).containsExactly("sinter");
        assertThat(CommandRun.expecting(0, "status --admin " + router.admin().url())
                        .text())
                .contains("warning: the checked period was restarted, because the stored records were flushed");

        assertThat(operator.run(0, "topology clear-rehearsal").text()).startsWith("Deleted 1 record.");

        assertThat(failingCommands()).isEmpty();
        assertThat(rehearsal().get("cause").asString()).isEqualTo("cleared");
    }

    @Test
    @Tag("long")
    void aFullServerStoresAndClearsRecords() throws Exception {
        TestClient client = startRouter("");
        server.call("CONFIG SET maxmemory 1");

        client.call("SUNION a:1 a:2");

        assertThat(rehearsal().get("warning").isNull()).isTrue();
        assertThat(check()).anyMatch(risk -> risk.contains("SUNION"));
        assertThat(operator.run(0, "topology clear-rehearsal").text()).startsWith("Deleted 1 record.");
        assertThat(failingCommands()).isEmpty();
        assertThat(check()).isEmpty();
    }

    @Test
    @Tag("long")
    void recordsThatRoutersCannotStoreAreARisk() throws Exception {
        startRouter("");
        server.call("ACL SETUSER default -hset");
        server.call("DEL " + ReservedKeys.REHEARSAL);

        assertThat(rehearsal().get("warning").asString()).contains("could not be stored", "NOPERM");
        assertThat(rehearsal().get("since").isNull()).isTrue();
        assertThat(check()).singleElement().asString().contains("have not stored their records");
    }

    @Test
    @Tag("long")
    void theCheckWaitsForRoutersToRestoreEvictedRecords() throws Exception {
        startRouter("").call("SUNION a:1 a:2");
        assertThat(failingCommands()).containsExactly("sunion");

        server.call("DEL " + ReservedKeys.REHEARSAL);

        assertThat(check()).singleElement().asString().contains("SUNION");
    }

    @Test
    @Tag("long")
    void recordsThatNoRouterRemembersStopAMoveUntilTheyAreCleared() throws Exception {
        startRouter("").call("SUNION a:1 a:2");
        router.close();
        Waits.until(() -> !server.call("CLIENT LIST").contains("version:"));
        server.call("DEL " + ReservedKeys.REHEARSAL);

        assertThat(operator.run(1, growth()).text()).contains("risk (rehearsal)", "records were lost");

        operator.run(0, "topology clear-rehearsal");
        assertThat(check()).isEmpty();
    }

    /** Returns the risks that the records show for a second node. */
    private List<String> check() throws IOException {
        Revision current = operator.revision();
        Topology grown = current.topology().plus(TestFleet.node("two", 1));
        return RehearsalCheck.of(current, grown, TestFleet::withLongTimeouts).findings().stream()
                .filter(finding -> finding.level() == PreflightFinding.Level.RISK)
                .map(PreflightFinding::text)
                .toList();
    }

    @Test
    void embeddedRouterOfAShortJobStoresItsRecordsWhenItCloses() throws Exception {
        try (LocalRouter local = LocalRouter.start(fleet.topologyFile().toString());
                TestClient client = new TestClient(local.uri().getPort())) {
            client.ask("AUTH", local.uri().getUserInfo().split(":", 2)[1]);
            assertThat(client.call("SINTER a:1 a:2")).startsWith("*0");
        }

        assertThat(operator.run(1, growth()).text()).contains("no router is connected, and only routers check traffic");

        startRouter("");

        assertThat(failingCommands()).containsExactly("sinter");
    }
}
