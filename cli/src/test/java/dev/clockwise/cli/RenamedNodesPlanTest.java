package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.server.admin.status.KeyFlows;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A plan counts the keys that change servers when the same addresses get new node ids. */
class RenamedNodesPlanTest {
    private final Path folder;

    RenamedNodesPlanTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Path document(String first, String second, String settings) throws IOException {
        return Files.writeString(folder.resolve(first + second + ".yaml"), """
                clockwise: 1
                nodes: [{ id: %s, address: 'redis://one.invalid:6379' }, { id: %s, address: 'redis://two.invalid:6379' }]
                %s
                """.formatted(first, second, settings));
    }

    private String plan(String settings) throws IOException {
        return "plan " + document("a", "b", settings) + " " + document("x", "z", settings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring", "rendezvous"})
    void planListsTheKeysThatAMoveCopies(String type) throws IOException {
        String plan = plan("placement: { type: " + type + " }");
        List<String> keys = IntStream.range(0, 1_000).mapToObj(i -> "user:" + i).toList();
        Path cold = folder.resolve("cold.tsv");
        JsonNode json = CommandRun.expecting(
                        0, plan + " --json --cold " + cold + " --keys " + Files.write(folder.resolve("keys.txt"), keys))
                .json();
        MovingKeys moving = MovingKeys.of(
                TopologyDocument.read(folder.resolve("ab.yaml")), TopologyDocument.read(folder.resolve("xz.yaml")));
        List<String> copied =
                keys.stream().filter(key -> moving.moves(key.getBytes(UTF_8))).toList();
        assertThat(json.at("/moved/keys").asInt()).isEqualTo(copied.size());
        assertThat(Files.readAllLines(cold))
                .map(line -> line.split("\t", -1)[0])
                .isEqualTo(copied);
        assertThat(json.at("/moved/share").asDouble())
                .isBetween(0.4, 0.6)
                .isEqualTo(KeyFlows.between(moving.before(), moving.after()).moved());
        assertThat(CommandRun.expecting(0, plan).text())
                .contains("x joined (same server as a)", "ideal 0.0 %")
                .doesNotContain("100.0 %");
    }

    @Test
    void nothingMovesIfIdsAreNotHashed() throws IOException {
        assertThat(CommandRun.expecting(0, plan("placement: { type: modulo }")).text())
                .contains("No key moves.");
    }

    @Test
    void diffAgreesWithPlan() throws IOException {
        String plan = plan("");
        String share = CommandRun.expecting(0, plan + " --json")
                .json()
                .at("/moved/shareExact")
                .asString();
        assertThat(CommandRun.expecting(1, plan.replaceFirst("plan", "diff --json"))
                        .text())
                .contains(share);
    }

    @Test
    void copiesStayOnTheirServers() throws IOException {
        assertThat(CommandRun.expecting(0, plan("replicas: 2")).text())
                .contains("every copy stays assigned to its node");
    }

    @Test
    void unshardedKeysStayOnTheirServer() throws IOException {
        String sharding = "placement: { type: ring, shardPrefixes: ['s:'], unshardedNode: ";
        String plan = "plan " + document("a", "b", sharding + "a }") + " " + document("x", "z", sharding + "x }")
                + " --keys " + Files.writeString(folder.resolve("keys.txt"), "job\n");
        assertThat(CommandRun.expecting(0, plan).text()).contains("Unsharded keys stay on x.", "0 of 1 unsharded key");
    }

    @Test
    void swappedIdsGetANote() throws IOException {
        assertThat(CommandRun.expecting(0, "plan " + document("a", "b", "") + " " + document("b", "a", ""))
                        .text())
                .contains("note: b takes over the address of a");
    }

    @Test
    void nodesThatShareAnAddressAreNotMatched() throws IOException {
        String plan = plan("");
        Path before = folder.resolve("ab.yaml");
        Files.writeString(before, Files.readString(before).replace("two.", "one."));
        assertThat(CommandRun.expecting(0, plan).text()).contains("100.0 % of keys move");
    }
}
