package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the read-only commands harm no data, either directly or through their advice. */
@Tag("long")
class InspectionTest {
    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    /** Uses LFU counters, which record the same accesses as idle times, but need no waiting. */
    @Test
    void auditAndPreflightDoNotCountAsAccesses() throws Exception {
        operator.startNodes(2, 1);
        String[] countEveryAccess = {
            "--maxmemory-policy", "allkeys-lfu", "--lfu-log-factor", "0", "--lfu-decay-time", "0"
        };
        fleet.restart("a", OtherServers.redis8(), countEveryAccess);
        fleet.restart("b", OtherServers.valkey(), countEveryAccess);
        operator.run(0, "move --replicas 2 --yes --force");
        List.of("SET text v", "HSET hash f v", "SETRANGE big 300000 x").forEach(fleet::callAllNodes);
        List<String> before = accessCounts();

        assertThat(operator.run(0, "audit").text()).contains("3 compared");
        assertThat(accessCounts()).as("after the audit").isEqualTo(before);
        operator.run(1, "move --weight a=2");
        assertThat(accessCounts()).as("after the preflight").isEqualTo(before).allMatch(count -> count.startsWith(":"));
    }

    private List<String> accessCounts() {
        return Stream.of("text", "hash", "big")
                .flatMap(key -> Stream.of("a", "b").map(id -> fleet.callNode(id, "OBJECT FREQ " + key)))
                .toList();
    }

    @Test
    void auditNeitherRemovesKeptOriginalsNorSuggestsIt() throws Exception {
        operator.startNodes(2, 1);
        Node added = fleet.startNode("c");
        operator.killMove("--add c", Step.REMOVE, topology -> topology.plus(added));
        assertThat(operator.run(1, "audit").text()).contains("Add --remove");

        fleet.callNode("c", "FLUSHALL");
        CommandRun run = operator.run(1, "audit");
        assertThat(run.text() + run.err()).doesNotContain("--remove").contains("docs/runbooks/new-server-lost-keys.md");

        String keys = fleet.callNode("a", "DBSIZE");
        assertThat(operator.run(2, "audit --remove --yes --trust-file").err())
                .contains("kept its originals", "0 keys were removed");
        assertThat(fleet.callNode("a", "DBSIZE")).isEqualTo(keys);
    }

    @Test
    void auditDoesNotSuggestRemovingTheCopiesOfAMove() throws Exception {
        operator.startNodes(2, 1);
        operator.killMove("--remove b", Step.COMPARE, topology -> topology.minus("b"));
        assertThat(operator.run(1, "audit").text()).doesNotContain("--remove");
    }
}
