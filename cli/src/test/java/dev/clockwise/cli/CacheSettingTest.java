package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how documents and commands keep and report {@code cache: true}. */
class CacheSettingTest {
    private static final String NODES = "nodes: [{ id: a }, { id: b }]\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @ValueSource(strings = {"--add c", "--placement tokens", "--placement slot-table", "--databases 2"})
    void otherChangesKeepTheSetting(String change) throws IOException {
        Files.writeString(fleet.topologyFile(), "clockwise: 1\ncache: true\n" + NODES);
        operator.run(0, "plan --apply --force " + change);
        assertThat(operator.revision().version()).isEqualTo(2);
        assertThat(operator.revision().topology().isCache()).isTrue();
    }

    @Test
    void settingItKeepsThePlacementAndIsReported() throws IOException {
        Path file = Files.writeString(fleet.topologyFile(), "clockwise: 1\n" + NODES);
        Path draft = Files.writeString(file.resolveSibling("draft.yaml"), "clockwise: 1\ncache: true\n" + NODES);
        Topology before = operator.revision().topology();
        operator.run(0, "topology apply --over 1 " + draft);
        Topology after = operator.revision().topology();
        assertThat(after).isEqualTo(before.withCache(true)).isNotEqualTo(before);
        assertThat(after.placementFingerprint()).isEqualTo(before.placementFingerprint());
        assertThat(after.documentFingerprint()).isNotEqualTo(before.documentFingerprint());
        assertThat(operator.run(0, "topology show").text()).contains(", cache");
        assertThat(operator.run(0, "topology history").text()).contains("cache false → true");
    }

    @ParameterizedTest
    @EnumSource(DocumentFormat.class)
    void fieldIsWrittenOnlyIfTrueAndAlsoInTheNextTopology(DocumentFormat format) {
        Revision plain = Revision.of(Topology.of().plus("a"));
        assertThat(TopologyDocument.write(plain, format)).doesNotContain("cache");
        Revision moving = plain.thenCopying(plain.topology().withCache(true).plus("b"));
        byte[] document = TopologyDocument.write(moving, format).getBytes(StandardCharsets.UTF_8);
        assertThat(TopologyDocument.parseRevision(document, "moving")).isEqualTo(moving);
    }
}
