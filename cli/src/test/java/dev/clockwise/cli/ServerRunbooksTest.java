package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.internal.text.Runbook;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The runbooks for replacing and reusing a server. */
@Tag("long")
class ServerRunbooksTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void unreplicatedServerIsReusedInAYoungerFleet() throws Exception {
        reuseServer(1, 1);
    }

    @ParameterizedTest
    @CsvSource({"2,2", "2,1"})
    @Tag("exhaustive")
    void reuseServer(int oldReplicas, int newReplicas) throws Exception {
        RunbookFleet older = RunbookFleet.start(fleet, "file", oldReplicas);
        RunbookFleet younger = RunbookFleet.start(fleet.newFleet(), "file", newReplicas);
        String address = "redis://127.0.0.1:" + fleet.server("c").port();
        RunbookRun runbook = younger.open(Runbook.REUSE_SERVER).set("NODE", "d").set("ADDRESS", address);

        older.run(0, "move --yes --remove c");
        until(() -> !fleet.callNode("c", "CLIENT LIST").contains("name=site"));
        String join = "move --yes --force --add d --address d=" + address;
        assertThat(younger.run(2, join).err())
                .contains("fence of its former fleet", "FLUSHALL", Runbook.REUSE_SERVER.toString());
        fleet.callNode("c", "SET kept v");
        assertThat(younger.run(2, join).err())
                .contains(Runbook.REUSE_SERVER.toString())
                .doesNotContain("FLUSHALL");
        fleet.callNode("c", "DEL kept");

        assertThat(runbook.runNext()).contains("clockwise:fence").doesNotContainPattern("k\\d");
        runbook.runNext();
        runbook.runNext();
        runbook.awaitNext();
        runbook.assertFinished();
        assertThat(fleet.callNode("c", "KEYS k*")).contains("k");
        older.run(0, "move --cancel");
        older.assertEveryKey("v");
        younger.assertEveryKey("v");
    }

    @ParameterizedTest
    @CsvSource({"1,false", "2,false", "2,true"})
    @Tag("exhaustive")
    void serverIsReplacedByAMove(int replicas, boolean isDead) throws Exception {
        RunbookFleet site = RunbookFleet.start(fleet, "etcd", replicas);
        RunbookRun runbook = site.open(Runbook.REPLACE_SERVER).set("NODE", "b").set("ADDRESS", site.startServer("new"));
        if (isDead) {
            fleet.kill("b");
            eventually(() -> assertThat(site.status(1)).contains("--replace"));
        }

        runbook.runNext();
        runbook.skipNext("--address");
        runbook.awaitNext();
        runbook.assertFinished();

        fleet.kill("b");
        site.assertEveryKey("v");
    }

    @Test
    @Tag("exhaustive")
    void deadUnreplicatedServerIsReplacedFromItsSnapshot() throws Exception {
        RunbookFleet site = RunbookFleet.start(fleet, "etcd", 1);
        until(() -> fleet.callNode("b", "EXISTS clockwise:replication").equals(":1\r\n"));
        Path backup = Files.createDirectory(fleet.folder().resolve("backup"));
        fleet.snapshot("b", backup);
        fleet.kill("b");
        Node restored = fleet.startNode("new", "--dir", backup.toString());
        RunbookRun runbook =
                site.open(Runbook.REPLACE_SERVER).set("NODE", "b").set("ADDRESS", requireNonNull(restored.address()));

        runbook.skipNext("--replace");
        runbook.runNext();
        runbook.awaitNext();
        runbook.assertFinished();

        site.assertEveryKey("v");
    }
}
