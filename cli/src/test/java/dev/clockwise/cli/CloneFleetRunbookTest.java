package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Runbook;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the runbook for cloning a fleet, and the advice that leads to it. */
class CloneFleetRunbookTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void cloneHasEveryKeyAndLeavesTheOriginalUnchanged(int replicas) throws Exception {
        operator.startNodes(3, 1);
        ServedRouter original = operator.startRouter();
        operator.run(0, "move --yes --weight a=2" + (replicas > 1 ? " --replicas 2" : ""));
        Revision before = operator.revision();
        TestFleet clone = fleet.newFleet();
        Path backup = Files.createDirectory(clone.folder().resolve("backup"));
        RunbookRun run = new RunbookRun(Runbook.CLONE_FLEET, clone.folder())
                .set("STORE", clone.topologyFile())
                .set("BACKUP", backup);
        operator.run(0, "topology show --save " + backup.resolve("topology.yaml"));
        List<String> addresses = new ArrayList<>();
        for (String id : fleet.runningNodes()) {
            addresses.add(id + "=" + clone.startNode(id, "--dir", snapshot(id)).address());
        }
        run.set("ADDRESSES", String.join(",", addresses)).runNext();
        if (replicas > 1) {
            run.runNext();
        } else {
            run.skipNext("recover");
        }
        FleetOperator cloneOperator = new FleetOperator(clone);
        ServedRouter router = cloneOperator.startRouter();
        run.setAdmins(router.admin().url()).awaitNext();
        run.assertFinished();

        cloneOperator.assertCopies(replicas);
        try (TestClient ofClone = router.openClient();
                TestClient ofOriginal = original.openClient()) {
            for (String key : FleetOperator.keys().toList()) {
                assertThat(ofClone.call("GETSET " + key + " changed")).as(key).isEqualTo("$1\r\nv\r\n");
                assertThat(ofOriginal.call("GET " + key)).as(key).isEqualTo("$1\r\nv\r\n");
            }
        }
        cloneOperator.run(0, "move --yes --weight a=1");
        cloneOperator.assertCopies(replicas);
        assertThat(operator.revision()).isEqualTo(before);
        operator.assertCopies(replicas);
        operator.run(0, "audit");
        CommandRun.expecting(0, "status --admin " + original.admin().url());
    }

    @Tag("long")
    @Test
    void copiesUnderAnotherTopologyAreExplainedOnceByEveryVerb() throws Exception {
        TestFleet clone = fleet.newFleet();
        FleetOperator cloneOperator = new FleetOperator(clone);
        for (FleetOperator each : List.of(operator, cloneOperator)) {
            each.startNodes(3, 1);
            each.run(0, "move --replicas 2 --yes");
        }
        for (String id : fleet.runningNodes()) {
            clone.kill(id);
            clone.restart(id, "--dir", snapshot(id));
        }
        ServedRouter router = ServedRouter.start(clone, clone.topologyFile(), "");

        for (String command : List.of("audit", "recover", "move --replicas 3")) {
            CommandRun run = cloneOperator.run(2, command);
            assertExplainedOnce(run.text() + run.err());
        }
        eventually(() -> assertExplainedOnce(
                CommandRun.expecting(1, "status --admin " + router.admin().url())
                        .text()));
        assertThat(CommandRun.expecting(1, "status --admin " + router.admin().url())
                        .text()
                        .lines())
                .filteredOn(line -> line.endsWith("same as a"))
                .hasSize(2);
        assertExplainedOnce(router.get("/status").body().replace("\\\"", "\""));
        assertThat(cloneOperator.run(1, "accept a").text()).contains(Runbook.CLONE_FLEET.toString());
    }

    private static void assertExplainedOnce(String output) {
        assertThat(output.replaceAll("\\s+", " "))
                .containsOnlyOnce("nodes \"a\", \"b\", \"c\": unexpected data")
                .containsOnlyOnce("clockwise accept")
                .containsOnlyOnce(Runbook.CLONE_FLEET.toString());
    }

    private String snapshot(String id) throws Exception {
        Path directory = Files.createTempDirectory(fleet.folder(), id);
        fleet.snapshot(id, directory);
        return directory.toString();
    }
}
