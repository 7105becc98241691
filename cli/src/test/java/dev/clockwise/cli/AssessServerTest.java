package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.NodeSettings;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests {@code clockwise assess} and the traffic check of a move on real servers. */
@Tag("long")
class AssessServerTest {

    private static final String BATCH = "MULTI;SET sess:1 v;SET sess:2 v;SET sess:3 v;EXEC;";
    private static final String QUEUE = "LPUSH jobs v;RPOPLPUSH jobs active;WATCH x;MULTI;DEL active;EXEC;";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void writtenFilesAndPrintedCommandsGrowTheServerWithoutForce() throws Exception {
        RedisServer server = fleet.startServer();
        String assess = "assess " + address(server) + " --seconds 1 --json --out "
                + fleet.folder().resolve("out");
        String commands = "SELECT 2;" + BATCH + QUEUE;
        JsonNode report = during(server.port(), commands, () -> CommandRun.expecting(0, assess))
                .json();
        assertThat(AssessLogTest.prefixes(report)).isEqualTo("sess:");
        assertThat(report.get("largestNodeBytes").asLong())
                .isBetween(1L, report.get("bytes").asLong() - 1);
        assertThat(CommandRun.expecting(2, assess).err()).contains("already exists");

        String move = report.at("/out/next/1")
                .asString()
                .replace("clockwise move", "move --yes --no-save")
                .replace("redis://HOST2:6379", address(fleet.startServer()))
                .replace("redis://HOST3:6379", address(fleet.startServer()));
        try (RouterServer router = RouterServer.start(
                ServerDocument.read(Path.of(report.at("/out/server").asString())))) {
            Waits.until(() -> server.call("CLIENT LIST").contains("transactions:split"));
            assertThat(during(
                                    router.clusters()
                                            .get(0)
                                            .listener()
                                            .address()
                                            .getPort(),
                                    commands,
                                    () -> CommandRun.expecting(0, move))
                            .text())
                    .doesNotContain("not checked", " runs ");
        }
    }

    @Test
    void moveReportsCommandsThatWouldFailAndBriefClients() throws Exception {
        RedisServer server = fleet.startServer();
        String move = growth(server);
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        String commands = BATCH + "RPOPLPUSH jobs active;MGET a b;EVAL redis.call('get','hidden') 1 declared";
        // The direct client connects only during the sample, so CLIENT LIST cannot reveal it.
        CompletableFuture<Void> direct = CompletableFuture.runAsync(() -> {
            Waits.until(() -> server.call("CLIENT LIST").contains("flags=O"));
            server.call("STRLEN a");
        });
        CommandRun run = during(router.port(), commands, () -> CommandRun.expecting(1, move + " --yes"));
        direct.join();
        assertThat(run.text())
                .containsPattern("EVAL(SHA)? declared hidden") // the router calls its copy of a frequent script
                .contains("RPOPLPUSH jobs active", "MULTI sess:1 sess:2", "transactions: split", "(strlen)")
                .doesNotContain("MGET");
    }

    @Test
    void multiKeyCommandsThatTheSampleMissedAreARisk() throws Exception {
        RedisServer server = fleet.startServer();
        String move = growth(server);
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        assertThat(router.openClient().call("SET a v")).startsWith("+OK");
        // On a full server, a new router would store its mark, its period and each new record with EVAL.
        Waits.until(() -> server.call("HKEYS clockwise:rehearsal").contains("period"));
        Waits.until(() -> server.call("HVALS clockwise:replication").contains("confirmed"));
        server.call("CONFIG SET maxmemory 1");
        assertThat(during(router.port(), "GET a;MGET a b", () -> CommandRun.expecting(1, move))
                        .text())
                .contains("was only partly sampled")
                .doesNotContain("(traffic)");
        router.openClient().call("RENAME a a2");
        router.openClient().call("RENAME a2 a");
        Waits.until(() -> server.call("HKEYS clockwise:rehearsal").contains("rename"));
        assertThat(during(router.port(), "RENAME a b;RENAME b a", () -> CommandRun.expecting(1, move))
                        .text())
                .containsPattern("risk \\(traffic\\).* ran RENAME while MONITOR was not running");
        assertThat(server.call("INFO commandstats")).doesNotContainPattern("cmdstat_monitor:calls=[1-9]");
    }

    @Test
    void newShardPrefixIsCheckedOnlyAgainstItsOwnKeys() throws Exception {
        Path next = fleet.folder().resolve("next.yaml");
        String document =
                "clockwise: 1\nplacement: { type: slots, shardPrefixes: [], unshardedNode: a }\nnodes: [{ id: a, address: '"
                        + address(fleet.startServer()) + "' }, { id: b, address: '" + address(fleet.startServer())
                        + "' }]\n";
        Files.writeString(fleet.topologyFile(), document);
        Files.writeString(next, document.replace("[]", "['sess:']"));
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), ", transactions: split");
        String commands = QUEUE + "EVAL redis.call('keys','se*') 0;MULTI;INCR sess:1;INCR sess:2;EXEC";
        assertThat(during(
                                router.port(),
                                commands,
                                () -> CommandRun.expecting(1, "move --yes " + fleet.topologyFile() + " " + next))
                        .text())
                .contains("runs KEYS se*, which would fail", "runs MULTI sess:1 sess:2, which would be split")
                .doesNotContain("warning (traffic)")
                .doesNotContain("bypass");
    }

    @Test
    void followingTagsIsARiskForAPatternOfUnshardedKeys() throws Exception {
        Files.writeString(
                fleet.topologyFile(),
                "clockwise: 1\nplacement: { type: slots, tag: '{}', shardPrefixes: ['sess:'], unshardedNode: a }\n"
                        + "nodes: [{ id: a, address: '" + address(fleet.startServer()) + "' }, { id: b, address: '"
                        + address(fleet.startServer()) + "' }]\n");
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        String move = "move --yes --follow-tags -t " + fleet.topologyFile();

        CommandRun run =
                during(router.port(), "SORT ids BY w:*;SORT ids BY {y}:*", () -> CommandRun.expecting(1, move));

        assertThat(run.text()).contains("runs SORT w:*, which would fail").doesNotContain("{y}");
    }

    @Test
    void aWorkerThatBlockedBeforeTheSampleIsNotOverlooked() throws Exception {
        RedisServer server = fleet.startServer();
        String move = growth(server);
        TestClient worker = ServedRouter.start(fleet, fleet.topologyFile(), "").openClient();
        worker.send("BRPOP", "high", "low", "0");
        Waits.until(() -> server.call("CLIENT LIST").contains("cmd=brpop"));
        assertThat(CommandRun.expecting(1, "assess --seconds 1 " + address(server))
                        .text())
                .contains("1 client was blocked");
        assertThat(CommandRun.expecting(1, move + " --yes").text()).contains("runs BRPOP high low");
        server.call("LPUSH low job");
        assertThat(worker.read()).asString().contains("job");
    }

    @Test
    void idleServerGetsAResultAndIsNotWritten() throws Exception {
        RedisServer server = fleet.startServer();
        try (TestClient client = server.connect()) {
            client.ask("MSET", "", "v", "\0\n", "v");
        }
        assertThat(CommandRun.expecting(1, "assess --seconds 1 " + address(server) + "/3")
                        .text())
                .contains("2 of 2 keys", "No command used a key");
        assertThat(server.call("INFO persistence")).contains("rdb_changes_since_last_save:2\r");
    }

    @Test
    void storedKeysCountAndTheLoginIsKeptInItsFile() throws Exception {
        RedisServer server = fleet.startServer();
        List.of(
                        "RPUSH a:99 v",
                        "ZADD b:queue:delayed 1 v",
                        "ZADD d:schedule 1 v",
                        "ACL SETUSER app on >hunter ~* &* +@all -memory -monitor")
                .forEach(server::call);
        Path log = Files.writeString(
                fleet.folder().resolve("log"), AssessLogTest.log(AssessLogTest.repeat(20, "MGET a:# b:# c:# d:#")));
        Path password = Files.writeString(fleet.folder().resolve("it's"), "hunter");
        String assess = "assess " + address(server) + " --json --log " + log + " --out "
                + fleet.folder().resolve("out");
        assertThat(CommandRun.expecting(2, assess.replace("://", "://app:hunter@"))
                        .err())
                .contains("--nodes-password-file")
                .doesNotContain("hunter");
        CommandRun run = CommandRun.expecting(0, assess + " --nodes-user app --nodes-password-file " + password);
        assertThat(AssessLogTest.prefixes(run.json())).isEqualTo("c:");
        assertThat(run.text()).contains("denies MEMORY USAGE", "also count ACL");
        ClusterSettings listener = ServerDocument.read(fleet.folder().resolve("out/server.yaml"))
                .clusters()
                .get(0);
        assertThat(listener.nodes()).isEqualTo(new NodeSettings(null, null, null, "app", password, null, null));
        assertThat(listener.users())
                .as("the router requires the server's login")
                .singleElement()
                .satisfies(user -> {
                    assertThat(user.name()).isEqualTo("app");
                    assertThat(user.passwords()).hasSize(1);
                });
    }

    @Test
    void trackingAndCommandsThatTheSampleMissedAreReported() throws Exception {
        RedisServer server = fleet.startServer();
        List.of("SET a v", "RENAME a b", "SINTER x y", "SUNION x y").forEach(server::call);
        try (TestClient client = server.connect()) {
            client.call("CLIENT TRACKING ON");

            JsonNode report = during(
                            server.port(),
                            "SUNION x y;GET k:1;GET k:2;GET k:3",
                            () -> CommandRun.expecting(1, "assess --json --seconds 1 " + address(server)))
                    .json();

            assertThat(report.get("missedCommands")).map(JsonNode::asString).containsExactly("RENAME", "SINTER");
            assertThat(report.get("unsupported").findValuesAsString("command")).containsExactly("CLIENT TRACKING");
        }
    }

    @Test
    void ownCommandsAreNotReportedOnRedis62() throws Exception {
        RedisServer server = fleet.add(RedisServer.start(RedisBinary.bundled()));
        server.call("SET k v");
        String assess = "assess --seconds 1 " + address(server);
        CommandRun.expecting(1, assess);

        assertThat(CommandRun.expecting(1, assess).text())
                .contains("Sampled ", "No command used a key")
                .doesNotContain("CLIENT", "MEMORY", "Unsupported");
    }

    @Test
    void forecastPlacesTheSampledKeys() throws Exception {
        RedisServer server = fleet.startServer();
        try (TestClient client = server.connect()) {
            client.ask(
                    "EVAL",
                    "for i = 1, 900 do redis.call('set', 'a:' .. i, 1) redis.call('set', 'b:{t}' .. i, 1) end",
                    "0");
        }
        Path log = Files.writeString(fleet.folder().resolve("log"), AssessLogTest.log("MGET a:1 b:{t}1"));

        JsonNode report = CommandRun.expecting(
                        0, "assess --json --shard a: --shard b: --log " + log + " " + address(server))
                .json();

        // One node gets all keys with the tag, and a third of the others.
        assertThat(report.get("largestNodeBytes").asDouble()
                        / report.get("bytes").asDouble())
                .isBetween(0.6, 0.75);
    }

    @Test
    void deniedCommandsAndReplicasAreExplained() throws Exception {
        RedisServer server = fleet.startServer();
        String assess = "assess " + address(server);
        server.call("SET k v");
        server.call("ACL SETUSER default -monitor");
        assertThat(CommandRun.expecting(2, assess).err()).contains("NOPERM", "--log FILE");
        assertThat(CommandRun.expecting(1, growth(server)).text())
                .contains("could not be monitored", "were not checked");
        server.call("ACL SETUSER default -scan");
        assertThat(CommandRun.expecting(2, assess).err()).hasLineCount(1).contains("SCAN", "NOPERM");
        server.call("REPLICAOF 127.0.0.1 " + fleet.startServer().port());
        assertThat(CommandRun.expecting(2, assess).err()).hasLineCount(1).contains("assess its primary");
    }

    /** Writes a topology with one server, and returns the command that adds another. */
    private String growth(RedisServer server) throws Exception {
        Files.writeString(
                fleet.topologyFile(), "clockwise: 1\nnodes: [{ id: a, address: '" + address(server) + "' }]\n");
        return "move -t " + fleet.topologyFile() + " --add b --address b=" + address(fleet.startServer());
    }

    private static String address(RedisServer server) {
        return "redis://127.0.0.1:" + server.port();
    }

    /** Repeats commands while an action runs, and checks that none fails. */
    private static CommandRun during(int port, String commands, Supplier<CommandRun> action) throws IOException {
        try (TestClient client = new TestClient(port)) {
            send(client, commands);
            CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(action, task -> new Thread(task).start());
            Waits.until(() -> {
                send(client, commands);
                return run.isDone();
            });
            return run.join();
        }
    }

    private static void send(TestClient client, String commands) throws IOException {
        for (String command : Pattern.compile(";").splitAsStream(commands).toList()) {
            assertThat(client.call(command)).as(command).doesNotStartWith("-");
        }
    }
}
