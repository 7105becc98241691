package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests {@code clockwise recover} on three real servers with a replication factor of 2. */
@Timeout(120)
class RecoverCommandTest {

    @Test
    void theLossIsReportedAndAcceptedOnlyWithConsent(@TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 3, 1)) {
            assertThat(site.run(2, "recover").err())
                    .contains("is not replicated", "move --replicas 2")
                    .hasLineCount(1);
            site.run(0, "move --replicas 2 --yes");
            assertThat(site.run(0, "recover").text()).contains("Nothing to recover.");
            site.callNode("a", "FLUSHALL");
            site.callNode("b", "FLUSHALL");
            Revision revisionBeforeRecovery = site.revision();

            assertThat(site.run(1, "recover").text()).contains("restarted empty", "are lost");
            JsonNode report = site.run(1, "recover --json").json();
            assertThat(report.at("/end").asString()).isEqualTo("declined");
            // Keys stored on both a and b are lost. That is one of three node pairs, or about 1/3 of the keys.
            assertThat(report.at("/loss/gone").asDouble()).isBetween(0.2, 0.5);
            assertThat(recoverWithAnswer("no", site).code()).isEqualTo(1);
            assertThat(site.revision()).isEqualTo(revisionBeforeRecovery);

            CommandRun run = recoverWithAnswer("yes", site);

            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.text()).contains("Recovered.", "In sync: 3 of 3 nodes, as last published.");
            assertThat(run.err()).contains("Accept this loss", "copying");
            for (String key : ReplicatedSite.keys().limit(30).toList()) {
                List<String> holders = site.holders(key);
                holders.forEach(id -> assertThat(site.callNode(id, "EXISTS " + key))
                        .isEqualTo(holders.contains("c") ? ":1\r\n" : ":0\r\n"));
            }
            assertThat(site.run(0, "recover --json").json().at("/end").asString())
                    .isEqualTo("in-sync");
            site.kill("c");
            assertThat(site.run(2, "recover --yes").err())
                    .contains("needs every node")
                    .hasLineCount(1);
        }
    }

    @Test
    void previewNeverAdvisesEmptyingANodeAndNamesTheSourceOfTheValues(@TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 2, 1)) {
            site.run(0, "move --replicas 2 --yes");
            for (String id : List.of("a", "b")) {
                site.stopWithSnapshot(id, Files.createDirectory(folder.resolve(id)));
                site.restart(id, "--dir", folder.resolve(id).toString());
            }
            assertThat(site.run(1, "recover").text())
                    .contains("failed together", "Do not empty or restart any node")
                    .doesNotContain("without its data");

            Revision currentRevision = site.revision();
            Replication replication = currentRevision.replication().orElseThrow();
            Revision revisionAfterFailover = currentRevision.thenMembers(
                    replication.withFailed(replication.member("a").orElseThrow(), currentRevision.version() + 1));
            Files.writeString(site.file, TopologyDocument.write(revisionAfterFailover, DocumentFormat.YAML));
            assertThat(site.run(1, "recover").text())
                    .contains("100.0 % revert to the data on disk of the node that was in sync last")
                    .doesNotContain("without its data", "failed together");

            site.run(0, "recover --yes");
            site.assertCopies(2);
        }
    }

    private static CommandRun recoverWithAnswer(String answer, ReplicatedSite site) {
        return CommandRun.typing(
                new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)),
                "recover",
                "-t",
                site.file.toString());
    }
}
