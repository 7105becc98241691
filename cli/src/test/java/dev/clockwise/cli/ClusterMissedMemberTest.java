package dev.clockwise.cli;

import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static dev.clockwise.mover.cluster.ClusterNodes.assertAgree;
import static dev.clockwise.mover.cluster.ClusterNodes.id;
import static dev.clockwise.mover.cluster.ClusterNodes.server;
import static dev.clockwise.mover.cluster.ClusterNodes.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests the removal of a primary from a Redis Cluster while other members are stopped. */
@ExtendWith(StateFolder.class)
@Tag("long")
class ClusterMissedMemberTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void stoppedMembersAreNamedAndThePrintedCommandsRepairThem() throws Exception {
        // Without replica migration, no replica finds a new primary by itself.
        LocalCluster cluster = fleet.startCluster(1, 1, "--cluster-allow-replica-migration", "no");
        LocalRedis owner = cluster.primaries().get(0);
        LocalRedis removed = join(cluster, List.of(owner, cluster.replicas().get(0)));
        LocalRedis orphan = join(cluster, List.of(owner, cluster.replicas().get(0), removed));
        String removedId = id(removed);
        ask(orphan, "CLUSTER REPLICATE " + removedId);
        Waits.until(() -> ask(owner, "CLUSTER REPLICAS " + removedId).contains(id(orphan)));
        List<LocalRedis> stopped = List.of(orphan, cluster.replicas().get(0));
        for (LocalRedis member : stopped) {
            Files.copy(member.directory().resolve("nodes.conf"), savedConfig(member));
            member.close();
        }

        CommandRun run = CommandRun.expecting(
                1, "move --yes --json -t cluster://" + server(owner) + " --remove " + server(removed));

        assertThat(run.json().get("end").asString()).isEqualTo("moved");
        JsonNode missed = run.json().at("/outcome/missedMembers");
        assertThat(missed).hasSize(2);
        List<LocalRedis> members = new ArrayList<>(List.of(owner));
        for (LocalRedis member : stopped) {
            LocalRedis restarted = fleet.add(LocalRedis.start(
                    member.port(),
                    "--cluster-enabled",
                    "yes",
                    "--cluster-config-file",
                    savedConfig(member).toString()));
            members.add(restarted);
            assertThat(view(restarted).findMember(removedId)).isPresent();
            JsonNode advice = missed.valueStream()
                    .filter(entry -> entry.get("server").asString().equals(server(member)))
                    .findFirst()
                    .orElseThrow();
            assertThat(advice.get("id").asString()).isEqualTo(id(restarted));
            assertThat(advice.get("commands")).hasSize(member.equals(orphan) ? 2 : 1);
            for (JsonNode command : advice.get("commands")) {
                assertThat(run.err()).contains(server(member), command.asString());
                assertThat(ask(restarted, command.asString())).isEqualTo("+OK");
            }
            Waits.eventually(() -> assertThat(ask(restarted, "INFO replication"))
                    .contains("master_port:" + owner.port(), "master_link_status:up"));
        }
        assertAgree(members);
    }

    private Path savedConfig(LocalRedis member) {
        return fleet.folder().resolve(member.port() + ".conf");
    }

    /** Adds a primary without slots, and waits until it and the members know each other. */
    private static LocalRedis join(LocalCluster cluster, List<LocalRedis> members) throws Exception {
        LocalRedis joiner = cluster.startSpare();
        for (LocalRedis member : members) {
            ask(joiner, "CLUSTER MEET " + LocalRedis.HOST + " " + member.port());
            Waits.until(() -> view(member).findMember(id(joiner)).isPresent()
                    && view(joiner).findMember(id(member)).isPresent());
        }
        return joiner;
    }
}
