package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a replicated fleet identifies drained nodes and move targets, which have no incarnation in its topology. */
@Tag("long")
class NonMemberIdentityTest {

    private static final String UNKNOWN_SERVER_MESSAGE = "not known to belong to this fleet";
    private static final String DRAIN = "--weight c=0";
    private static final String REMOVE_STRAY_KEYS = "audit --remove --trust-file --yes";

    @RegisterExtension
    final Resources resources = new Resources();

    @TempDir
    Path folder;

    private ReplicatedSite site;
    private Topology originalTopology;
    private Node nodeC;

    @BeforeEach
    void startFleet() throws Exception {
        site = resources.add(new ReplicatedSite(folder, 3, 1));
        site.run(0, "move --replicas 2 --yes");
        originalTopology = site.revision().topology();
        nodeC = originalTopology.node("c").orElseThrow();
    }

    @Test
    void auditKeepsAnotherFleetsKeysAtADrainedNodeUntilItIsAccepted() throws Exception {
        site.run(0, "move --yes " + DRAIN);
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused(REMOVE_STRAY_KEYS, foreignClient);

        site.run(0, "accept c --yes");
        site.run(0, REMOVE_STRAY_KEYS);
        assertThat(foreignClient.call("KEYS foreign*")).startsWith("*0");
    }

    @Test
    void moveKeepsAnotherFleetsKeysAtADrainedNodeUntilItIsAccepted() throws Exception {
        site.run(0, "move --yes " + DRAIN);
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused("move --yes --force --weight c=1", foreignClient);

        site.run(0, "accept c --yes");
        site.run(0, "move --yes --weight c=1");
    }

    @Test
    void moveKeepsAnotherFleetsKeysAtARemovedNodesAddress() throws Exception {
        site.run(0, "move --yes --remove c");
        TestClient foreignClient = replaceWithServerOfAnotherFleet();

        assertRefused("move --yes --reverse", foreignClient);
        assertRefused("move --yes --reverse --force", foreignClient);
    }

    @Test
    void moverRefusesAnotherFleetsServerWithoutThePreflightCheck() throws Exception {
        site.run(0, "move --yes --remove c");
        TestClient foreignClient = replaceWithServerOfAnotherFleet();
        String state = foreignClient.call("HGETALL clockwise:replication");

        try (TopologySource source = TopologySource.open(site.file.toString());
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

        site.run(0, command);

        site.assertCopies(2);
    }

    @Test
    void ownDrainedNodeIsRecognizedInABackup() throws Exception {
        killDrainBeforeCleanup();
        site.stopWithSnapshot("c", folder);
        site.run(0, "move --yes --weight a=2");
        site.restart("c", "--dir", folder.toString());

        assertThat(site.run(1, "accept c --json").json().at("/found").asString())
                .isEqualTo("verified");
        site.run(0, "move --yes --weight c=1");
        site.run(0, REMOVE_STRAY_KEYS);
        site.assertCopies(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--remove c", "--reverse"})
    void ownRemovedNodeWithLeftoversNeedsNoAcceptance(String change) {
        site.killMove("--remove c", Step.REMOVE, topology -> topology.minus("c"));

        site.run(0, "move --yes " + change);

        site.assertCopies(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cancel", "--yes --weight c=1"})
    void killedMoveOntoADrainedNodeNeedsNoAcceptance(String arguments) {
        site.run(0, "move --yes " + DRAIN);
        site.killMove("--weight c=1", Step.HOLD, topology -> originalTopology);

        site.run(0, "move " + arguments);

        site.assertCopies(2);
    }

    private void killDrainBeforeCleanup() {
        site.killMove(DRAIN, Step.REMOVE, topology -> topology.minus("c").plus(nodeC.withWeight(0)));
        assertThat(site.callNode("c", "KEYS k*")).doesNotStartWith("*0");
    }

    private TestClient replaceWithServerOfAnotherFleet() throws Exception {
        Path directory = Files.createDirectory(folder.resolve("other"));
        try (ReplicatedSite otherFleet = new ReplicatedSite(directory, 2, 1)) {
            otherFleet.run(0, "move --replicas 2 --yes");
            otherFleet.callNode(
                    "a",
                    ReplicatedSite.keys()
                            .map(key -> " foreign" + key + " x")
                            .collect(Collectors.joining("", "MSET", "")));
            otherFleet.stopWithSnapshot("a", directory);
        }
        site.kill("c");
        RedisServer server =
                resources.add(RedisServer.start(NodeAddress.of(nodeC).port(), "--dir", directory.toString()));
        return resources.add(server.connect());
    }

    private void assertRefused(String command, TestClient foreignClient) throws Exception {
        CommandRun run = CommandRun.of((command + " -t " + site.file).split(" ", -1));

        assertKeysKept(foreignClient);
        assertThat(run.code()).isEqualTo(2);
        assertThat((run.text() + run.err()).replaceAll("\\s+", " ")).contains(UNKNOWN_SERVER_MESSAGE);
    }

    private static void assertKeysKept(TestClient foreignClient) throws Exception {
        assertThat(foreignClient.call("KEYS foreign*").lines().findFirst()).contains("*" + ReplicatedSite.KEYS);
        foreignClient.call("PING"); // the preflight check reports clients whose last command accessed keys
    }
}
