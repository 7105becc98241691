package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.inspect.Presence;
import dev.clockwise.mover.move.Step;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests {@code clockwise move} with built-in replication on real servers. */
@Timeout(180)
class MoveReplicasTest {

    @TempDir
    private Path folder = Path.of("");

    private static List<String> findings(CommandRun run) {
        return run.json()
                .at("/preflight/findings")
                .valueStream()
                .map(each ->
                        each.get("level").asString() + " " + each.get("name").asString())
                .toList();
    }

    @Test
    void replicationBeginsOnlyWithTheFlagAndIsChangedAndEnded() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 3, 2)) {
            assertThat(site.run(2, "move --yes --weight a=2").text())
                    .contains("refused (copies)", "clockwise move --replicas 2");
            JsonNode dryRunReport = site.run(1, "move --replicas 2 --json").json();
            assertThat(dryRunReport.at("/preflight/keys").asInt()).isEqualTo(ReplicatedSite.KEYS);
            assertThat(dryRunReport.at("/preflight/gains")).hasSize(3);
            assertThat(dryRunReport.at("/plan/copies/created/share").asDouble()).isEqualTo(1);
            site.assertCopies(1);

            assertThat(site.run(0, "move --replicas 2 --yes").text())
                    .contains(
                            "From 1 to 2 copies",
                            "GAINS KEYS",
                            "Copied 200 keys",
                            "stored on 2 nodes. In sync: 3 of 3 nodes, as last published.");
            site.assertCopies(2);
            assertThat(site.run(0, "move --replicas 2 --yes").text()).startsWith("Nothing to move.");

            site.run(0, "move --yes --replicas 3 --add d --address d=" + site.start("d"));
            site.assertCopies(3);
            site.run(0, "move --yes --reverse");
            site.assertCopies(2);

            assertThat(site.run(0, "move --yes --replicas 1").text())
                    .contains("without replication", "--reverse --replicas 2");
            site.assertCopies(1);
            assertThat(site.revision().replication()).isEmpty();
            assertThat(site.run(2, "move --yes --reverse").text()).contains("clockwise move --replicas 2");
            assertThat(site.run(0, "topology history").text())
                    .contains("routers store 2 copies", "replication was disabled");
        }
    }

    @Test
    void documentWithoutReplicasDoesNotDisableReplication() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 3, 2)) {
            site.run(0, "move --replicas 2 --yes");
            Revision currentRevision = site.revision();
            Path draft = Files.writeString(
                    folder.resolve("next.yaml"),
                    TopologyDocument.write(
                            Revision.of(
                                    currentRevision.version() + 1,
                                    currentRevision.topology().minus("c").withReplicas(1)),
                            DocumentFormat.YAML));
            String move = "move --yes " + site.file + " " + draft;

            assertThat(CommandRun.expecting(2, move).err()).contains("add --replicas 2 to keep the replication factor");
            CommandRun.expecting(0, move + " --replicas 2");

            site.assertCopies(2);
            assertThat(site.revision().topology().nodes()).hasSize(2);
        }
    }

    @Test
    void reversingTheFirstMoveDisablesReplication() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 2)) {
            site.run(0, "move --replicas 2 --yes");
            site.run(0, "move --reverse --yes");
            site.assertCopies(1);
        }
    }

    @Test
    void replicasWithoutReplicationCanBeLowered() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 2)) {
            site.run(0, "move --replicas 1 --yes");
            assertThat(site.revision().topology().replicas()).isEqualTo(1);
            site.assertCopies(1);
        }
    }

    @Test
    void aKilledMoveIsCancelledOrRunAgain() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 3, 1)) {
            site.killMove("--replicas 2", Step.HOLD, topology -> topology.withReplicas(2));
            site.run(0, "move --cancel");
            site.assertCopies(1);

            site.killMove("--replicas 2", Step.HOLD, topology -> topology.withReplicas(2));
            assertThat(site.run(0, "move --replicas 2 --yes").text()).contains("under-way");
            site.assertCopies(2);

            site.killMove("--remove c", Step.REMOVE, topology -> topology.minus("c"));
            assertThat(site.run(0, "move --remove c --yes").err()).contains("has already cut over");
            site.assertCopies(2);
        }
    }

    @Test
    @Tag("long")
    void deadNodesAreReplacedAndRemovedWithoutContactingThem() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 4, 1)) {
            site.startRouter();
            assertThat(findings(site.run(0, "move --replicas 2 --yes --json"))).containsOnly("warning memory");
            failOver(site, "b");
            assertThat(findings(site.run(2, "move --replicas 1 --yes --json"))).contains("refused not-in-sync");
            assertThat(findings(site.run(0, "move --weight a=2 --yes --json")))
                    .containsOnly("warning memory", "warning not-in-sync");

            assertThat(findings(site.run(0, "move --yes --json --replace b=" + site.start("b"))))
                    .containsOnly("warning memory");
            site.assertCopies(2);
            failOver(site, "c");
            site.run(0, "move --yes --remove c");

            site.assertCopies(2);
            assertThat(site.run(0, "topology history").text()).contains("failover: b is out-of-sync", "failover: c is");
        }
    }

    @Test
    @Tag("long")
    void aMoveThatACrashHasEndedRunsAgainWithoutForce() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 3, 1)) {
            site.startRouter();
            site.run(0, "move --replicas 2 --yes");
            String address = site.start("d");
            // The mover cannot remove its copies, and the failover and the return then publish several versions.
            site.killMove(
                    "--add d", Step.HOLD, topology -> topology.plus(Node.of("d").withAddress(address)));
            for (int crash = 0; crash < 2; crash++) {
                failOver(site, "b");
                site.restart("b");
                await().until(() ->
                        site.revision().replication().orElseThrow().notInSync().isEmpty());
            }

            assertThat(findings(site.run(0, "move --yes --json --add d --address d=" + address)))
                    .contains("warning not-empty");
            site.assertCopies(2);
        }
    }

    @Test
    @Tag("long")
    void severalDeadNodesAreRemovedAndReplacedInOneMove() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 6, 1)) {
            site.startRouter();
            site.run(0, "move --replicas 2 --yes --zone a=x,d=x,b=y,e=y,c=z,f=z");
            failOver(site, "a", "d");
            site.run(0, "move --yes --replace a=" + site.start("a") + " --replace d=" + site.start("d"));
            site.assertCopies(2);
            failOver(site, "b", "e");
            site.run(0, "move --yes --remove b,e");
            site.assertCopies(2);

            failOver(site, "a", "c");
            assertThat(site.run(1, "check").text())
                    .contains("of the keys have no in-sync copy", "the last copies are on node");
            assertThat(findings(site.run(2, "move --yes --json --weight d=2"))).contains("refused not-in-sync");
            assertThat(site.run(1, "move --yes --remove a,c").text())
                    .contains("risk (not-in-sync)", "this move loses them");
            long survivingKeys = ReplicatedSite.keys()
                    .filter(key -> !List.of("a", "c").containsAll(site.holders(key)))
                    .count();
            site.run(0, "move --yes --force --remove a,c");
            assertThat(site.revision().replication().orElseThrow().outages()).isEmpty();
            assertThat(site.callNode("d", "KEYS k*")).startsWith("*" + survivingKeys + "\r\n");
        }
    }

    private static void failOver(ReplicatedSite site, String... ids) {
        List.of(ids).forEach(site::kill);
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        site.revision().replication().orElseThrow().notInSync().size() == ids.length);
    }

    @Test
    void preflightChecksReplicationRequirements() throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 1);
                TestClient router = site.connect("a")) {
            site.callNode(site.holders("large").get(0), "SETRANGE large 2000000 x");
            site.callNode("b", "CONFIG SET maxmemory-policy allkeys-lru");
            boolean hasFunctions = RedisServer.version().isAtLeast(7, 0);
            try (TestClient directClient = site.connect("b")) {
                directClient.send("FUNCTION", "LOAD", "#!lua name=jobs\nredis.register_function('f', function() end)");
                directClient.read();
            }
            Revision before = site.revision();
            String role =
                    Presence.roleOf(before.topology(), before.topology().nodes().get(0));
            // Make this connection look like a router of an older release.
            router.call("CLIENT SETNAME "
                    + new Presence("old/0123abcd", role, before.version(), 0, "", false, false).toClientName());

            CommandRun run = site.run(2, "move --replicas 3 --zone a=east,b=east --yes --json");

            assertThat(findings(run))
                    .contains(
                            "refused routers",
                            "risk copies",
                            "risk large-keys",
                            "risk store",
                            "warning eviction",
                            "warning zones");
            assertThat(run.text().contains("only the keys that FCALL declares")).isEqualTo(hasFunctions);
            assertThat(run.text()).contains("older release", "split large (string, 1.9 MiB)");
            site.callNode("a", "ACL SETUSER default -hincrby -sscan");
            assertThat(site.run(2, "move --replicas 2").text()).contains("forbids HINCRBY, SSCAN");
            site.callNode("a", "ACL SETUSER default +@all resetkeys ~k* ~clockwise:fence");
            assertThat(site.run(2, "move --replicas 2").text()).contains("forbids the keys clockwise:replication*");
            assertThat(site.revision()).isEqualTo(before);
        }
    }

    @Test
    void badInputGetsOneLine() throws Exception {
        Path file = Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a }]\n");
        for (String invalidValue : List.of("0", "65", "two", "2 --cancel")) {
            assertThat(CommandRun.expecting(2, "move -t " + file + " --replicas " + invalidValue)
                            .err())
                    .contains("--replicas")
                    .hasLineCount(1);
        }
    }
}
