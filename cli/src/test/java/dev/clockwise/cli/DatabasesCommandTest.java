package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests how the commands set, check, keep and report the number of databases. */
class DatabasesCommandTest {
    private static final String RAISE = "plan --databases 16 --apply";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @ValueSource(strings = {"--add c", "--placement tokens", "--placement slot-table", "--placement rendezvous"})
    void otherChangesKeepTheCount(String change) throws IOException {
        writeWithoutServers("databases: 4");
        operator.run(0, "plan --apply --force " + change);
        assertThat(operator.revision().version()).isEqualTo(2);
        assertThat(databases()).isEqualTo(4);
    }

    @Test
    void raisingKeepsThePlacementAndIsReported() throws IOException {
        writeWithoutServers("");
        Topology before = operator.revision().topology();
        assertThat(operator.run(0, RAISE).text())
                .contains("databases 1 → 16", "No key moves.", "did not check 2 nodes");
        Topology after = operator.revision().topology();
        assertThat(after).isEqualTo(before.withDatabases(16));
        assertThat(after.placementFingerprint()).isEqualTo(before.placementFingerprint());
        assertThat(after.documentFingerprint()).isNotEqualTo(before.documentFingerprint());
        assertThat(operator.run(0, "topology show").text()).contains("16 databases");
        assertThat(operator.run(0, "topology show --json")
                        .json()
                        .get("databases")
                        .asInt())
                .isEqualTo(16);
        assertThat(operator.run(0, "topology history").text()).contains("databases 1 → 16");
        assertThat(operator.run(0, RAISE).text()).contains("nothing to apply");
    }

    @Test
    void onlyAnExplicitMoveLowersTheCount() throws IOException {
        writeWithoutServers("");
        operator.run(0, RAISE);
        Path draft = fleet.folder().resolve("next.yaml");
        operator.run(0, "plan --databases 1 --save " + draft);
        assertThat(draft).content().doesNotContain("databases");
        for (String command :
                List.of("plan --databases 1 --apply", "topology rollback 1 --yes", "topology apply " + draft)) {
            assertThat(operator.run(2, command + " --force").err())
                    .contains("clockwise move -t " + fleet.topologyFile() + " --databases 1");
        }
        assertThat(CommandRun.expecting(2, "move " + fleet.topologyFile() + " " + draft)
                        .err())
                .contains("add --databases 16 to keep");
        assertThat(databases()).isEqualTo(16);
        Files.delete(fleet.topologyFile());
        assertThat(operator.run(2, "topology apply " + draft).err()).contains("keep \"databases: 16\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 1               | plan --databases 0              | from 1 to 256
            replicas: 1               | move --databases 257            | from 1 to 256
            replicas: 1               | move --databases 2 --cancel     | mutually exclusive
            replicas: 1               | move --databases 2 --replicas 2 | must be 1 with 2 replicas
            replicas: 2               | plan --databases 2              | must be 1 with 2 replicas
            replicas: 2, databases: 2 | balance                         | move -t TOPOLOGY --databases 1
            """)
    void invalidCountsAreRefused(String fields, String command, String message) throws IOException {
        writeWithoutServers(fields.replace(", ", "\n"));
        assertThat(operator.run(2, command).err()).contains(message).hasLineCount(1);
    }

    @Test
    void rollbackOfTheNodesKeepsTheCount() throws IOException {
        writeWithoutServers("");
        operator.run(0, RAISE + " --add c --force");
        operator.run(0, "topology rollback 1 --yes");
        assertThat(operator.revision().topology().nodes()).hasSize(2);
        assertThat(databases()).isEqualTo(16);
    }

    @Test
    void unsupportedCombinationIsNeverWritten() {
        Topology topology = Topology.of(Node.of("a")).withDatabases(2).withReplicas(2);
        assertThatThrownBy(() -> TopologyDocument.write(topology, DocumentFormat.YAML))
                .hasMessageContaining("must be 1 with 2 replicas");
    }

    @Test
    @Tag("long")
    void misplacedKeysAndUnfinishedCleanupBlockARaise() throws Exception {
        operator.startNodes(2, 1);
        for (String node : List.of("a", "b")) {
            call(node, 1, "SET k direct");
        }
        assertThat(operator.run(2, RAISE).err()).contains("keys that other nodes own", "--force");
        for (String node : List.of("a", "b")) {
            call(node, 1, "DEL k");
        }
        operator.run(0, "move --yes --remove b");
        try (TestClient source = fleet.server("b").connect()) { // as if the mover had died after the cutover
            source.send("SET", Fence.KEY, Fence.encode(operator.revision().version() - 1, "run"));
            until(() -> fleet.callNode("b", "GET " + Fence.KEY).contains(" run "));
        }
        assertThat(operator.run(2, RAISE).err()).contains("has not deleted its originals", "--cancel");
    }

    @Test
    void aClusterDocumentHasOneDatabase() throws IOException {
        Files.writeString(
                fleet.topologyFile(),
                "clockwise: 1\ndatabases: 2\nnodes: [{ id: c, address: 'cluster://c.invalid:1' }]");
        assertThat(operator.run(2, "topology show").err()).contains("must be 1 with a Redis Cluster");
    }

    @Test
    @Tag("long")
    void serversMustHaveTheDatabases() throws Exception {
        operator.startNodes(2, 1);
        assertThat(operator.run(2, "plan --databases 17 --apply --force").err())
                .contains("refuses SELECT 16", "\"databases 17\"");
        fleet.callNode("b", "ACL SETUSER default -select");
        assertThat(operator.run(2, RAISE).err()).contains("\"b\"", "add +select");
        fleet.kill("b");
        assertThat(operator.run(2, RAISE).err()).contains("could not check", "--force");
        assertThat(operator.run(0, RAISE + " --force").err()).contains("warning: could not check a server");

        Node small = fleet.startNode("small", "--databases", "2");
        String replace = "plan --apply --replace b=" + small.address();
        assertThat(operator.run(2, replace).err()).contains("refuses SELECT 15");
        operator.run(0, replace + " --ask none --force");
        assertThat(CommandRun.expecting(
                                2,
                                "topology apply " + fleet.topologyFile() + " -t "
                                        + fleet.folder().resolve("new.yaml"))
                        .err())
                .contains("refuses SELECT 15");
    }

    @Test
    @Tag("long")
    void reroutingRoutersBlockTheChangeButEmbeddedOnesDoNot() throws Exception {
        operator.startNodes(2, 1);
        fleet.add(Router.connect(fleet.add(TopologySource.open(fleet.topologyFile()))));
        until(() -> fleet.callNode("a", "CLIENT LIST").contains("clockwise-client"));
        ServedRouter rerouting = ServedRouter.start(fleet, fleet.topologyFile(), ", policy: reroute");
        until(() -> fleet.callNode("a", "CLIENT LIST").contains("stand-in"));
        assertThat(operator.run(2, RAISE).err()).contains("reroute policy").doesNotContain("more problem");
        rerouting.close();
        until(() -> !(fleet.callNode("a", "CLIENT LIST") + fleet.callNode("b", "CLIENT LIST")).contains("stand-in"));
        operator.run(0, RAISE);
        assertThat(databases()).isEqualTo(16);
    }

    @Test
    @Tag("long")
    void movesChangeTheCountAndSaySo() throws Exception {
        operator.startNodes(2, 1);
        assertThat(operator.run(0, "move --yes --databases 16").text())
                .contains("now has 16 databases", "No key moved.", "--databases 1")
                .doesNotContain("To copy", "cancelled");
        assertThat(operator.run(0, "move --yes --databases 4").text())
                .contains("drops from 16 to 4", "No key moved.", "--databases 16");
        assertThat(operator.run(0, "topology history").text()).contains("the dropped databases were empty");
        operator.run(0, "move --yes --replicas 1");
        assertThat(databases()).isEqualTo(4);
        operator.startRouter();
        assertThat(operator.run(0, "move --yes --replicas 2 --patience 10").text())
                .contains("drops from 4 to 1, because replication", "now has 1 database");
        operator.assertCopies(2);
    }

    @Test
    @Tag("long")
    void auditStatusAndPlanCoverExactlyTheConfiguredDatabases() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "plan --databases 3 --apply");
        ServedRouter router = operator.startRouter();
        String key = FleetOperator.keys()
                .filter(name -> operator.holders(name).contains("b"))
                .findFirst()
                .orElseThrow();
        for (int database = 1; database <= 3; database++) {
            call("a", database, "SET " + key + " stray");
        }
        call("b", 1, "SET " + key + " owned");
        until(() -> router.json("/status")
                        .at("/clusters/0/nodes")
                        .valueStream()
                        .mapToLong(node -> node.path("keys").asLong(0))
                        .sum()
                == FleetOperator.KEYS + 3);
        assertThat(router.json("/topology").at("/document/databases").asInt()).isEqualTo(3);
        assertThat(operator.run(0, "plan --remove b").err()).contains("already stores 2 keys");
        assertThat(operator.run(1, "audit").text()).contains("[db1] " + key, "[db2] " + key, "Not scanned: 1 key");
        assertThat(operator.run(1, "audit --budget 1").text()).contains("incomplete");

        Revision served = operator.revision();
        Path unpublished = Files.writeString(
                fleet.folder().resolve("edited.yaml"),
                TopologyDocument.write(served.withTopology(served.topology().withDatabases(4)), DocumentFormat.YAML));
        assertThat(CommandRun.expecting(2, "audit --remove --yes -t " + unpublished)
                        .err())
                .contains("serves another topology");

        JsonNode report = operator.run(0, "audit --remove --yes --json").json();
        assertThat(List.of("/removed", "/onlyCopies", "/servers/0/unserved"))
                .map(field -> report.at(field).asInt())
                .containsExactly(2, 1, 1);
        assertThat(fleet.callNode("a", "INFO keyspace")).contains("db3:keys=1").doesNotContain("db1", "db2");
        assertThat(call("b", 1, "GET " + key)).contains("owned");
        operator.assertCopies(1);
    }

    private String call(String node, int database, String command) throws IOException {
        try (TestClient client = fleet.server(node).connect()) {
            client.call("SELECT " + database);
            return client.call(command);
        }
    }

    private void writeWithoutServers(String fields) throws IOException {
        Files.writeString(fleet.topologyFile(), "clockwise: 1\n" + fields + "\nnodes: [{ id: a }, { id: b }]\n");
    }

    private int databases() {
        return operator.revision().topology().databases();
    }
}
