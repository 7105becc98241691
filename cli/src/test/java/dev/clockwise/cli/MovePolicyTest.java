package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which moves are risky, and which commands are reruns of an interrupted move. */
@Tag("long")
class MovePolicyTest {
    private static final String RERUN_MESSAGE = "has already cut over";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { dialect: twemproxy-ketama, hashTag: "$$" } | slots | $u$:1
            { dialect: twemproxy-ketama, hashTag: "$$" } | { type: slots, tag: "{}" } | $u$:1
            { type: slots, tag: "{}" } | { type: slots, tag: "[]" } | {u}:1
            { dialect: envoy-redis-maglev, hashTagging: "yes" } | slots | {u}:1
            { dialect: redis-cluster } | slots | {u}:1
            { dialect: twemproxy-ketama, hashTag: "$$" } | { type: slots, tag: "$$" } |
            { dialect: redis-cluster } | { type: slots, tag: "{}" } |
            """)
    void droppingOrChangingTheHashTagIsARisk(String oldPlacement, String newPlacement, String affectedKey)
            throws Exception {
        operator.startNodes(0, 1);
        Files.writeString(
                fleet.topologyFile(),
                "clockwise: 1\nplacement: %s\nnodes: [{ id: a, address: '%s' }]\n"
                        .formatted(oldPlacement, fleet.startNode("a").address()));

        CommandRun run =
                CommandRun.of("move", "-t", fleet.topologyFile().toString(), "--placement", newPlacement, "--json");

        assertThat(run.code()).as(run.err()).isEqualTo(1);
        if (affectedKey == null) {
            assertThat(run.text()).doesNotContain("\"tags\"");
        } else {
            assertThat(run.text()).contains("\"tags\"", affectedKey);
            assertThat(run.err()).contains("--force");
        }
    }

    @Test
    void rerunWithOtherSpellingFinishesTheSameMove() throws Exception {
        operator.startNodes(2, 1);
        String address = fleet.startNode("c").address();
        operator.killMove(
                "--add c --address c=" + address,
                Step.REMOVE,
                topology -> topology.plus(Node.of("c").withAddress(address)));

        assertThat(operator.run(2, "move --add c=2 --address c=" + address).err())
                .contains("already in the topology");
        assertThat(operator.run(0, "move --yes --replace=c=" + address + " --add c=1.0")
                        .err())
                .contains(RERUN_MESSAGE);
        operator.assertCopies(1);
    }

    @ParameterizedTest
    @CsvSource({"--reverse, 2", "--reverse=true, 2", "--remove c, 3", "--remove c -t 'x --reverse y', 3"})
    void reverseUndoesAKilledMoveUnlessThatWasAReversal(String killedMoveOptions, int expectedNodes) throws Exception {
        operator.startNodes(2, 1);
        operator.run(
                0,
                "move --yes --force --add c --address c=" + fleet.startNode("c").address());
        operator.killMove(killedMoveOptions, Step.REMOVE, topology -> topology.minus("c"));

        operator.run(0, "move --reverse --yes --force");

        assertThat(operator.revision().topology().nodes()).hasSize(expectedNodes);
        operator.assertCopies(1);
    }
}
