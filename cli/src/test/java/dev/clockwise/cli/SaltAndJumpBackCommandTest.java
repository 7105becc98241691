package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.dialect.Adoption;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.NativeRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaltAndJumpBackCommandTest {

    @TempDir
    private Path folder = Path.of("");

    private String write(String name, PlacementRule rule) throws IOException {
        Topology topology = Topology.of(
                rule,
                IntStream.range(0, 12).mapToObj(i -> Node.of("shard-" + i)).toList());
        return Files.writeString(folder.resolve(name), TopologyDocument.write(topology, DocumentFormat.YAML))
                .toString();
    }

    @Test
    void adviceKeepsTheSaltAndPlanNumbersTheShards() throws IOException {
        String file = write("t.yaml", ModuloRule.NATIVE.withSalt("tables"));
        assertThat(CommandRun.of("compare", "-t", file).text())
                .contains("change to jumpback with the same salt")
                .doesNotContain("needs an order", "Redis Cluster clients");
        assertThat(CommandRun.expecting(1, "plan -t " + file + " --placement slots")
                        .text())
                .contains("note: the salt \"tables\" is removed");
        CommandRun.expecting(
                0,
                "plan -t " + file + " --placement {\"type\":jumpback,\"salt\":tables} --add shard-12 --apply --force");
        assertThat(TopologyDocument.read(Path.of(file)).nodes())
                .hasSize(13)
                .allMatch(node -> node.id().equals("shard-" + node.attribute("order")));
    }

    @Test
    void replacementTakesTheVacatedOrderAndRenumberingIsExplained() {
        String plan = "plan --nodes a,b,c,d,e --placement jumpback --remove b";
        assertThat(CommandRun.expecting(0, plan + " --add x").text()).contains("20.0 % of keys move");
        assertThat(CommandRun.expecting(1, plan).err()).contains("renumbers");
    }

    @Test
    void adviceKeepsJumpBackWhateverTheIds() {
        assertThat(CommandRun.expecting(0, "compare --nodes db-0,db-1,db-2 --placement jumpback")
                        .text())
                .contains("keep jumpback");
    }

    @Test
    void diffAndExplainNameTheSalt() throws IOException {
        assertThat(CommandRun.of(
                                "diff",
                                write("a.yaml", ModuloRule.NATIVE),
                                write("b.yaml", ModuloRule.NATIVE.withSalt("tables")))
                        .text())
                .containsPattern("salt.*none.*tables");
        String salted = write("b.yaml", RingRule.NATIVE.withSalt("tables"));
        assertThat(CommandRun.expecting(1, "diff " + write("a.yaml", RingRule.NATIVE) + " " + salted)
                        .text())
                .containsPattern("salt.*none.*tables");
        assertThat(CommandRun.of("explain", "-t", salted, "k").text()).containsPattern("salt +\"tables\"");
    }

    @Test
    void adoptKeepsTheSaltAndTheOwners() throws IOException {
        for (NativeRule rule : List.of(ModuloRule.NATIVE, RingRule.NATIVE)) {
            String file = write("t.yaml", rule.withSalt("tables"));
            Placement before = Placement.of(TopologyDocument.read(Path.of(file)));
            Placement after = Placement.of(Adoption.of(before.topology()));
            assertThat(LongStream.range(0, 1000))
                    .allMatch(key ->
                            before.owner(key).id().equals(after.owner(key).id()));
            assertThat(Adoption.haveSameOwners(before, after).orElse(false)).isEqualTo(rule instanceof ModuloRule);
        }
    }
}
