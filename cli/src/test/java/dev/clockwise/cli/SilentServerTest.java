package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that commands do not give up the keys of a running server because it cannot be read. */
@Tag("long")
class SilentServerTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    void moveRefusesATargetThatFailsOnlyTheIdentityCheck() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --yes --remove c");
        // An unrelated server takes the address. Reading its mark fails with an error that is not a denial.
        fleet.restart("c", "--rename-command", "HGETALL", "OTHER", "--rename-command", "GEODIST", "HGETALL");
        fleet.callNode(
                "c",
                FleetOperator.keys().map(key -> " foreign" + key + " x").collect(Collectors.joining("", "MSET", "")));

        assertThat(operator.run(2, "move --reverse").text())
                .contains("refused (no-answer)", "HGETALL")
                .doesNotContain("left over");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONFIG SET requirepass other", "CLIENT PAUSE 600000"})
    void recoverRefusesUntilUnreadableFormerServersHaveStopped(String fault) throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "move --replicas 2 --yes");
        List<String> ids = List.of("a", "b");
        for (String id : ids) {
            operator.run(
                    0,
                    "plan --apply --force --address " + id + "="
                            + fleet.startNode("new-" + id).address());
        }
        ids.forEach(id -> fleet.callNode(id, fault));
        Revision before = operator.revision();

        assertThat(operator.run(2, "recover --yes").err())
                .contains(
                        "may still be at the former address",
                        ":" + fleet.server("a").port(),
                        "add --force")
                .hasLineCount(1);
        assertThat(operator.revision()).isEqualTo(before);

        ids.forEach(fleet::kill);
        operator.run(0, "recover --yes");
    }

    @Test
    void recoverIgnoresAnUnreadableServerThatAMoveHasReplaced() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "move --replicas 2 --yes");
        operator.run(0, "move --yes --replace a=" + fleet.startNode("new").address());
        fleet.callNode("a", "CONFIG SET requirepass other");
        fleet.restart("new");

        operator.run(0, "recover --yes");

        assertThat(fleet.callNode("new", "KEYS k*")).startsWith("*" + FleetOperator.KEYS);
    }
}
