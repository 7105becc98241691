package dev.clockwise.cli;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move that lowers the database count notices the clients of empty databases, and can be undone as printed. */
@Tag("long")
class DroppedDatabasesTest {
    private static final Pattern UNDO =
            Pattern.compile("(?m)^(?:To undo|and then|To restore the number of databases): clockwise (.*)$");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @BeforeEach
    void startFleet() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "plan --databases 4 --apply");
    }

    @Test
    void waitingWorkerStopsReplicationAndTheUndoRestoresItsDatabase() throws Exception {
        Topology before = operator.revision().topology();
        ServedRouter router = operator.startRouter();
        TestClient worker = select(router.openClient(), 2);
        worker.send("BRPOP", "jobs", "0");
        until(() -> clientLists().contains("cmd=brpop"));

        assertStopped("move --yes --replicas 2");
        assertStopped("move --yes --databases 2");
        assertThat(select(router.openClient(), 2).call("LPUSH jobs first")).isEqualTo(":1\r\n");
        assertThat(new String(worker.read(), UTF_8)).contains("first");

        String output =
                operator.run(0, "move --yes --force --patience 10 --replicas 2").text();
        assertThat(output).contains("KEYTOOLARGE", "1 MiB", "2,600", "docs/guides/choosing-a-backend.md#sentinel");
        assertUndoRestores(output, before);
        router.awaitVersion(operator.revision().version());
        assertThat(select(router.openClient(), 2).call("LPUSH jobs second")).isEqualTo(":1\r\n");
        assertThat(router.openClient().call("GET k7")).isEqualTo(bulk("v"));
    }

    @Test
    void idleClientOfARouterCountsUntilItLeavesTheDatabase() throws Exception {
        ServedRouter router = operator.startRouter();
        TestClient leaving = select(router.openClient(), 3);
        TestClient switching = select(router.openClient(), 2);
        select(router.openClient(), 1);
        eventually(
                () -> assertThat(operator.run(1, "move --databases 2").text()).contains("database 3", "router "));

        leaving.close();
        eventually(() -> assertThat(operator.run(1, "move --databases 2").text())
                .contains("database 2")
                .doesNotContain("database 3"));

        select(switching, 0);
        eventually(() -> operator.run(0, "move --yes --patience 10 --databases 2"));
    }

    @Test
    void directClientAndRecentCommandOfAnEmbeddedRouterCount() throws Exception {
        try (TestClient direct = select(fleet.server("b").connect(), 2)) {
            assertThat(assertStopped("move --yes --databases 1")).contains("127.0.0.1:" + direct.localPort());
        }
        until(() -> !clientLists().contains("db=2"));

        Router embedded = fleet.add(Router.connect(fleet.add(TopologySource.open(fleet.topologyFile()))));
        try (var connection = embedded.connection()) {
            connection.send("SELECT", "2").join();
            connection.send("GET", "k").join();
        }
        assertThat(assertStopped("move --yes --databases 1")).contains("clockwise-client");
    }

    @Test
    void unreadableClientListIsARisk() throws Exception {
        fleet.callNode("b", "ACL SETUSER default -client|list");
        assertThat(operator.run(1, "move --yes --json --databases 1").json().findValuesAsString("text"))
                .anyMatch(text -> text.startsWith("cannot tell whether clients use the dropped databases"));
    }

    @Test
    @Tag("exhaustive")
    void clientStopsAMoveIntoACluster() throws Exception {
        select(operator.startRouter().openClient(), 2).call("GET k");
        String move = "move --yes " + fleet.topologyFile() + " "
                + fleet.startCluster(1, 0).name();
        assertThat(CommandRun.expecting(1, move).text()).contains("uses database 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    @Tag("exhaustive")
    void undoOfANewNodeRestoresTheCount(int databases) throws Exception {
        Topology before = operator.revision().topology();
        String add = "move --yes --add c --address c=" + fleet.startNode("c").address();
        assertUndoRestores(operator.run(0, add + " --databases " + databases).text(), before);
    }

    @Test
    @Tag("exhaustive")
    void canceledMovePrintsHowToRestoreTheCount() throws Exception {
        Topology before = operator.revision().topology();
        String move = "move --yes --databases 2 --throttle 1keys/s --add c --address c="
                + fleet.startNode("c").address();
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(() -> operator.run(1, move));
        until(() -> operator.revision()
                .next()
                .filter(next -> next.nodes().size() == 3)
                .isPresent());
        operator.run(0, "move --cancel");
        assertUndoRestores(run.join().text(), before);
    }

    private String assertStopped(String move) {
        CommandRun run = operator.run(1, move);
        assertThat(run.text()).contains("uses database 2");
        assertThat(run.err()).contains("--force");
        assertThat(operator.revision().topology().databases()).isEqualTo(4);
        return run.text();
    }

    private void assertUndoRestores(String output, Topology before) {
        List<String> commands =
                UNDO.matcher(output).results().map(match -> match.group(1)).toList();
        commands.forEach(command -> CommandRun.expecting(0, command + " --yes --patience 10"));
        assertThat(operator.revision().topology().withEpoch(before.epoch())).isEqualTo(before);
        operator.assertCopies(1);
    }

    private String clientLists() {
        return fleet.callNode("a", "CLIENT LIST") + fleet.callNode("b", "CLIENT LIST");
    }

    private static TestClient select(TestClient client, int database) throws IOException {
        assertThat(client.call("SELECT " + database)).isEqualTo("+OK\r\n");
        return client;
    }
}
