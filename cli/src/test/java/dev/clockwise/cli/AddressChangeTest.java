package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests address changes that are published without a move. */
@Tag("long")
class AddressChangeTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    void promotedCopiesNeedForceAndTheFormerAddressesRestoreService() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --replicas 2 --yes");
        ServedRouter router = operator.startRouter();
        Revision before = operator.revision();
        String plan = planFor(startPromotedCopies());
        Path draft = fleet.folder().resolve("draft.yaml");

        String preview = operator.run(0, plan + " --save " + draft).text();
        for (String command : List.of(plan + " --apply", "topology apply " + draft)) {
            assertThat(operator.run(2, command).err())
                    .contains("\"a\", \"b\", \"c\"", "move --replace", "--force")
                    .hasLineCount(1);
        }
        assertThat(preview).doesNotContain("kept", "no key moves");
        assertThat(operator.revision()).isEqualTo(before);

        operator.run(0, plan + " --apply --force");
        String status = "status --admin " + router.admin().url();
        eventually(() -> assertThat(CommandRun.expecting(1, status).text())
                .contains("3 nodes have the wrong servers")
                .containsOnlyOnce("restore their addresses")
                .doesNotContain("next:"));
        assertThat(operator.run(2, "recover --yes").err())
                .contains("still at the former address", ":" + fleet.server("a").port());

        operator.run(0, planFor(before.topology().nodes()) + " --apply");
        eventually(() -> CommandRun.expecting(0, status));
        operator.assertCopies(2);
    }

    @Test
    void anotherNameOfTheSameServerAndALostServerNeedNoForce() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "move --replicas 2 --yes");
        operator.run(
                0,
                "plan --apply --address a=redis://localhost:"
                        + fleet.server("a").port());

        fleet.kill("b");
        assertThat(operator.run(
                                0,
                                "plan --apply --address b="
                                        + fleet.startNode("new").address())
                        .text())
                .contains("could not check whether the former addresses");
    }

    @Test
    void addressesMayBeSwappedOnlyToFollowTheData() throws Exception {
        operator.startNodes(2, 1);
        List<Node> nodes = operator.revision().topology().nodes();
        String swap = "plan --apply --address a=" + nodes.get(1).address() + ",b="
                + nodes.get(0).address();
        assertThat(operator.run(2, swap).err()).as("unmarked").contains("would pass to other nodes");
        nodes.forEach(node -> operator.run(0, "accept --yes " + node.id()));
        assertThat(operator.run(2, swap).err()).as("marked").contains("would pass to other nodes");

        operator.run(0, swap + " --force");
        operator.run(0, planFor(nodes) + " --apply");
    }

    @Test
    void planListsTheKeysThatAReplacementCopies() throws Exception {
        operator.startNodes(2, 1);
        String change = " --replace a=" + fleet.startNode("new").address();
        Path keys = Files.write(
                fleet.folder().resolve("keys.txt"), FleetOperator.keys().toList());
        Path cold = fleet.folder().resolve("cold.tsv");
        String text = operator.run(0, "plan --keys " + keys + " --cold " + cold + change)
                .text();

        operator.run(0, "move --yes" + change);
        List<String> copied = fleet.callNode("new", "KEYS k*")
                .lines()
                .filter(line -> line.startsWith("k"))
                .map(key -> key + "\ta\ta")
                .toList();
        assertThat(Files.readAllLines(cold)).isNotEmpty().containsExactlyInAnyOrderElementsOf(copied);
        assertThat(text).contains("All keys of \"a\" change address", "wrote " + copied.size() + " moved keys");
    }

    private List<Node> startPromotedCopies() throws Exception {
        TestFleet copies = fleet.newFleet();
        List<Node> nodes = copies.startNodes(3);
        fleet.callAllNodes("CONFIG SET repl-diskless-sync-delay 0");
        nodes.forEach(node -> copies.callNode(
                node.id(), "REPLICAOF 127.0.0.1 " + fleet.server(node.id()).port()));
        until(() -> nodes.stream()
                .allMatch(node -> copies.callNode(node.id(), "INFO replication").contains("master_link_status:up")));
        copies.callAllNodes("REPLICAOF NO ONE");
        return nodes;
    }

    private static String planFor(List<Node> nodes) {
        return nodes.stream()
                .map(node -> node.id() + "=" + node.address())
                .collect(Collectors.joining(",", "plan --address ", ""));
    }
}
