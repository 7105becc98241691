package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the advice of {@code move --remove} for a node whose server does not answer. */
@Tag("long")
class RemoveStoppedNodeTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @BeforeEach
    void startFleet() throws Exception {
        operator.startNodes(3, 1);
    }

    @Test
    void suggestedCommandRemovesTheNodeAndLosesOnlyItsKeys() {
        List<String> kept = FleetOperator.keys()
                .filter(key -> !operator.holders(key).contains("c"))
                .toList();
        fleet.kill("c");
        String command = "plan -t " + fleet.topologyFile() + " --remove c --apply";

        assertThat(operator.run(2, "move --yes --remove c").err().strip())
                .contains("nothing was changed", "start it with its data files", "abandons its keys")
                .endsWith("clockwise " + command)
                .hasLineCount(1);
        CommandRun.expecting(0, command);

        assertThat(operator.revision().topology().node("c")).isEmpty();
        assertThat(FleetOperator.keys()
                        .filter(key -> fleet.callNode(operator.holders(key).get(0), "EXISTS " + key)
                                .startsWith(":1")))
                .isEqualTo(kept);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--remove b", "--remove b,c", "--remove c --weight a=2", "--remove c --replicas 2"})
    void planIsNotSuggestedForAnyOtherChange(String change) {
        fleet.kill("c");
        assertRefusedWithoutPlan(change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONFIG SET requirepass other", "CLIENT PAUSE 600000"})
    void planIsNotSuggestedWhileTheServerRuns(String fault) {
        fleet.callNode("c", fault);
        assertRefusedWithoutPlan("--remove c");
    }

    @Test
    void planIsNotSuggestedWithReplication() {
        operator.run(0, "move --yes --replicas 2");
        fleet.kill("c");
        assertRefusedWithoutPlan("--remove c");
    }

    @Test
    void planIsNotSuggestedDuringAMove() {
        operator.killMove("--remove c", Step.HOLD, topology -> topology.minus("c"));
        fleet.kill("c");
        assertRefusedWithoutPlan("--remove c");
    }

    @Test
    void planIsNotSuggestedIfKeysMoveBetweenRunningServers() {
        operator.run(0, "move --yes --placement jumpback");
        fleet.kill("a");
        assertRefusedWithoutPlan("--remove a");
    }

    private void assertRefusedWithoutPlan(String change) {
        CommandRun run = operator.run(2, "move --yes " + change);
        assertThat(run.text() + run.err())
                .contains("refused (no-answer)", "docs/runbooks/node-down.md")
                .doesNotContain("--apply");
    }
}
