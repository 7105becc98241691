package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a replicated fleet identifies drained nodes and move targets, which have no incarnation in its topology. */
@Tag("long")
class NonMemberIdentityTest {

    private static final String UNKNOWN_SERVER_MESSAGE = "not known to belong to this fleet";
    private static final String DRAIN = "--weight c=0";
    private static final String REMOVE_STRAY_KEYS = "audit --remove --trust-file --yes";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    private Topology originalTopology;
    private Node nodeC;

    @BeforeEach
    void startFleet() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --replicas 2 --yes");
        originalTopology = operator.revision().topology();
        nodeC = originalTopology.node("c").orElseThrow();
    }

    @Test
    void auditKeepsAnotherFleetsKeysAtADrainedNodeUntilItIsAccepted() throws Exception {
        operator.run(0, "move --yes " + DRAIN);
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused(REMOVE_STRAY_KEYS, foreignClient);

        operator.run(0, "accept c --yes");
        operator.run(0, REMOVE_STRAY_KEYS);
        assertThat(foreignClient.call("KEYS foreign*")).startsWith("*0");
    }

    @Test
    void moveKeepsAnotherFleetsKeysAtADrainedNodeUntilItIsAccepted() throws Exception {
        operator.run(0, "move --yes " + DRAIN);
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused("move --yes --force --weight c=1", foreignClient);

        operator.run(0, "accept c --yes");
        assertThat(operator.run(1, "move --yes --weight c=1").text()).contains("their owners lack");
        operator.run(0, "move --yes --force --weight c=1");
    }

    @Test
    void moveKeepsAnotherFleetsKeysAtARemovedNodesAddress() throws Exception {
        operator.run(0, "move --yes --remove c");
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused("move --yes --reverse", foreignClient);
        assertRefused("move --yes --reverse --force", foreignClient);
    }

    @Test
    void moverRefusesAnotherFleetsServerWithoutThePreflightCheck() throws Exception {
        operator.run(0, "move --yes --remove c");
        TestClient foreignClient = replaceWithServerOfAnotherFleet();
        String state = foreignClient.call("HGETALL clockwise:replication");

        try (TopologySource source = TopologySource.open(fleet.topologyFile().toString());
                Mover mover = Mover.open(source, MoveOptions.of("test"))) {
            MoveOutcome outcome = mover.move(source.current().topology(), originalTopology);

            assertKeysKept(foreignClient);
            assertThat(outcome.problem()).contains(UNKNOWN_SERVER_MESSAGE);
        }
        assertThat(foreignClient.call("HGETALL clockwise:replication")).isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(strings = {REMOVE_STRAY_KEYS, "move --yes " + DRAIN, "move --cancel", "move --yes --weight c=1"})
    void ownDrainedNodeWithLeftoversNeedsNoAcceptance(String command) {
        killDrainBeforeCleanup();

        operator.run(0, command);

        operator.assertCopies(2);
    }

    @Test
    void ownDrainedNodeIsRecognizedInABackup() throws Exception {
        killDrainBeforeCleanup();
        fleet.snapshot("c", fleet.folder());
        fleet.kill("c");
        operator.run(0, "move --yes --weight a=2");
        fleet.restart("c", "--dir", fleet.folder().toString());

        assertThat(operator.run(1, "accept c --json").json().at("/found").asString())
                .isEqualTo("verified");
        operator.run(0, "move --yes --weight c=1");
        operator.run(0, REMOVE_STRAY_KEYS);
        operator.assertCopies(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--remove c", "--reverse"})
    void ownRemovedNodeWithLeftoversNeedsNoAcceptance(String change) {
        operator.killMove("--remove c", Step.REMOVE, topology -> topology.minus("c"));

        operator.run(0, "move --yes " + change);

        operator.assertCopies(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cancel", "--yes --weight c=1"})
    void killedMoveOntoADrainedNodeNeedsNoAcceptance(String arguments) {
        operator.run(0, "move --yes " + DRAIN);
        operator.killMove("--weight c=1", Step.HOLD, topology -> originalTopology);

        operator.run(0, "move " + arguments);

        operator.assertCopies(2);
    }

    private void killDrainBeforeCleanup() {
        operator.killMove(DRAIN, Step.REMOVE, topology -> topology.minus("c").plus(nodeC.withWeight(0)));
        assertThat(fleet.callNode("c", "KEYS k*")).doesNotStartWith("*0");
    }

    private TestClient replaceWithServerOfAnotherFleet() throws Exception {
        Path directory = Files.createDirectory(fleet.folder().resolve("other"));
        TestFleet otherFleet = fleet.newFleet();
        FleetOperator otherOperator = new FleetOperator(otherFleet);
        otherOperator.startNodes(2, 1);
        otherOperator.run(0, "move --replicas 2 --yes");
        otherFleet.callNode(
                "a",
                FleetOperator.keys().map(key -> " foreign" + key + " x").collect(Collectors.joining("", "MSET", "")));
        otherFleet.snapshot("a", directory);
        fleet.restart("c", "--dir", directory.toString());
        return fleet.add(fleet.server("c").connect());
    }

    private void assertRefused(String command, TestClient foreignClient) throws Exception {
        CommandRun run = CommandRun.of((command + " -t " + fleet.topologyFile()).split(" ", -1));

        assertKeysKept(foreignClient);
        assertThat(run.code()).isEqualTo(2);
        assertThat((run.text() + run.err()).replaceAll("\\s+", " ")).contains(UNKNOWN_SERVER_MESSAGE);
    }

    private static void assertKeysKept(TestClient foreignClient) throws Exception {
        assertThat(foreignClient.call("KEYS foreign*").lines().findFirst()).contains("*" + FleetOperator.KEYS);
        foreignClient.call("PING"); // the preflight check reports clients whose last command accessed keys
    }
}
