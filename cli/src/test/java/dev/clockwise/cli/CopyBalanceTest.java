package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** How the planning commands report copies that zones distribute unevenly. */
@Tag("long")
@Tag("cpu-bound")
class CopyBalanceTest {

    private final Path file;

    CopyBalanceTest(@TempDir Path folder) {
        file = folder.resolve("t.yaml");
    }

    /** Writes one node for each letter, which names its zone. A dash is a node without a zone. */
    private void writeTopology(String type, int replicas, String zones) throws IOException {
        StringBuilder text = new StringBuilder(
                "clockwise: 1\nreplicas: " + replicas + "\nplacement: { type: " + type + " }\nnodes:\n");
        for (int i = 0; i < zones.length(); i++) {
            text.append("  - { id: n" + i + (zones.charAt(i) == '-' ? "" : ", zone: " + zones.charAt(i)) + " }\n");
        }
        Files.writeString(file, text);
    }

    private CommandRun run(int code, String line) {
        return CommandRun.expecting(code, line + " -t " + file);
    }

    private List<String> findings(String options) {
        return run(1, "check --json" + options).json().get("findings").findValuesAsString("name");
    }

    @ParameterizedTest
    @CsvSource({"slots,exact", "ring,exact", "rendezvous,counted", "maglev,counted"})
    void balanceShowsThatTheOnlyNodeOfAZoneStoresEveryKey(String type, String method) throws IOException {
        writeTopology(type, 3, "aaaabbbbc");
        // With 3 copies on 9 nodes, the mean node stores 1/3 of the keys. n8 is alone in zone c and stores them all.
        assertThat(run(0, "balance").text())
                .contains("stored copies: max/mean 3.000")
                .containsPattern("n8 .* 100.00 %");
        JsonNode copies = run(0, "balance --json").json().get("storedCopies");
        assertThat(copies.get("maxOverMean").asDouble()).isEqualTo(3);
        assertThat(copies.get("method").asString()).isEqualTo(method);
        assertThat(run(0, "balance --json").json().at("/nodes/8/stored/share").asDouble())
                .isOne();
    }

    @Test
    void checkReportsUnevenCopiesAboveTheBalanceLimit() throws IOException {
        writeTopology("slots", 3, "aaaabbbbc");
        assertThat(run(1, "check").text()).contains("uneven-copies", "3.000", "\"n8\" stores 100.0 % of the keys");
        assertThat(findings(" --balance 3")).doesNotContain("uneven-copies");
        writeTopology("slots", 3, "aaabbbccc");
        assertThat(findings("")).doesNotContain("uneven-copies", "missing-zone");
    }

    @Test
    void placementThatConcentratesCopiesIsBlamedAndReplaced() throws IOException {
        writeTopology("maglev", 3, "aabbccaabbcc");
        assertThat(run(1, "check --json").text())
                .contains("uneven-copies", "the maglev placement", "clockwise compare")
                .doesNotContain("the same total weight");
        JsonNode compared = run(0, "compare --json").json();
        assertThat(compared.at("/advice/keep").asBoolean()).isFalse();
        assertThat(compared.at("/advice/reason").asString()).containsPattern("has 1\\.[2-9].. for stored copies");
        assertThat(compared.get("placements").findValues("storedCopies")).hasSameSizeAs(compared.get("placements"));
    }

    @Test
    void zonesThatConcentrateCopiesAreNotHeldAgainstThePlacement() throws IOException {
        writeTopology("slots", 3, "aaaabbbbc");
        assertThat(run(1, "check --json").text())
                .contains("the same total weight")
                .doesNotContain("the slots placement");
        assertThat(run(0, "compare").text())
                .contains("COPIES", "Advice: keep", "stored copies have max/mean 3.000", "zones or weights");
    }

    @Test
    void samplingErrorIsNotAFinding() throws IOException {
        writeTopology("rendezvous", 3, "abc".repeat(10));
        assertThat(findings(" --balance 1.001")).doesNotContain("uneven-copies");
    }

    @Test
    void fewerNodesThanReplicasAreBalanced() throws IOException {
        writeTopology("ring", 3, "ab");
        assertThat(run(0, "balance").text()).contains("stored copies: max/mean 1.000, min/mean 1.000");
    }

    @Test
    void planWarnsAboutAChangeThatConcentratesCopies() throws IOException {
        writeTopology("slots", 3, "aaaabbbbcc");
        Path page = file.resolveSibling("plan.html");
        CommandRun plan = run(1, "plan --remove n9 --html " + page);
        assertThat(plan.text()).containsPattern("stored copies: max/mean 1.6.. → 3.000");
        assertThat(plan.err()).contains("\"n8\" stores 100.0 % of the keys");
        assertThat(page).content().contains("max/mean of stored copies", "3.000");
        assertThat(run(1, "plan --remove n9 --json")
                        .json()
                        .at("/after/storedCopies/maxOverMean")
                        .asDouble())
                .isEqualTo(3);
    }

    @Test
    void planDoesNotWarnAboutAnExistingImbalance() throws IOException {
        writeTopology("slots", 3, "aaaabbbbc");
        run(0, "plan --add new --zone new=a");
        writeTopology("slots", 3, "aaaaaaaabbbbbbbbc");
        run(0, "plan --add new --zone new=c");
    }

    @Test
    void aNodeWithoutAZoneAmongZonedNodesIsReported() throws IOException {
        writeTopology("slots", 3, "aaabbbccc");
        assertThat(run(1, "plan --add new").err()).contains("\"new\" has no zone", "--zone");
        assertThat(run(1, "plan --add new --json").json().get("warning").asString())
                .contains("has no zone");
        writeTopology("slots", 3, "aaabbbccc-");
        assertThat(findings("")).contains("missing-zone");
        run(0, "plan --add new --zone new=a");
    }

    @Test
    void enablingReplicationWarnsAboutAnExistingNodeWithoutAZone() throws IOException {
        writeTopology("slots", 1, "aabb-");
        Path before = Files.move(file, file.resolveSibling("before.yaml"));
        writeTopology("slots", 2, "aabb-");
        assertThat(CommandRun.expecting(1, "plan " + before + " " + file).err()).contains("\"n4\" has no zone");
    }

    @Test
    void remedyDoesNotMentionZonesIfThereAreNone() throws IOException {
        Files.writeString(file, "clockwise: 1\nreplicas: 3\nnodes: [{ id: a }, { id: b }, { id: c, weight: 2 }]\n");
        assertThat(run(1, "check --json").text()).contains("uneven-copies").doesNotContain("the same total weight");
    }

    @Test
    void zonesDoNotMatterWithOneCopy() throws IOException {
        writeTopology("slots", 1, "aaaabbbbc-");
        assertThat(run(0, "balance").text() + run(0, "plan --add new").text()).doesNotContain("stored copies");
        assertThat(findings("")).doesNotContain("uneven-copies", "missing-zone");
    }
}
