package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.topology.document.Revision;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The verb {@code recover} on three real servers with two replicas. */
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
            site.at("a", "FLUSHALL");
            site.at("b", "FLUSHALL");
            Revision before = site.revision();

            assertThat(site.run(1, "recover").text()).contains("restarted empty", "are lost");
            JsonNode report = site.run(1, "recover --json").json();
            assertThat(report.at("/end").asString()).isEqualTo("declined");
            assertThat(report.at("/loss/gone").asDouble()).isBetween(0.2, 0.5);
            assertThat(answering("no", site).code()).isEqualTo(1);
            assertThat(site.revision()).isEqualTo(before);

            CommandRun run = answering("yes", site);

            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.text()).contains("Recovered.", "In sync: 3 of 3 nodes, as last published.");
            assertThat(run.err()).contains("Accept this loss", "copying");
            for (String key : ReplicatedSite.keys().limit(30).toList()) {
                List<String> holders = site.holders(key);
                holders.forEach(id -> assertThat(site.at(id, "EXISTS " + key))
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

    private static CommandRun answering(String answer, ReplicatedSite site) {
        return CommandRun.typing(
                new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)),
                "recover",
                "-t",
                site.file.toString());
    }
}
