package dev.clockwise.topology.internal.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RevisionTest {

    @ParameterizedTest
    @EnumSource
    void eachExampleOfTheFormatCanBeTheNextTopology(DocumentFormat format) throws IOException {
        String page = Files.readString(Path.of("..", "..", "specs", "formats", "topology-v1.md"));
        List<MatchResult> examples = Pattern.compile("(?ms)^```yaml\n(.*?)^```")
                .matcher(page)
                .results()
                .toList();
        assertThat(examples).isNotEmpty();
        for (MatchResult example : examples) {
            Revision copyingRevision = Revision.of(Topology.of(Node.of("a")))
                    .thenCopying(TopologyDocument.parse(example.group(1), "example"));
            byte[] heldKey = "123456789".getBytes(StandardCharsets.UTF_8);
            Revision pausingRevision = copyingRevision.thenPausing(List.of(heldKey, new byte[0]), Instant.EPOCH);
            // The digests are the CRC-32 values of the empty key and of "123456789".
            assertThat(pausingRevision.held()).containsExactly(0L, 3421780262L);
            assertThat(pausingRevision.isHeld(heldKey)).isTrue();
            for (Revision revision : List.of(
                    copyingRevision, pausingRevision, copyingRevision.thenHolding(Instant.ofEpochMilli(1234567)))) {
                byte[] document = TopologyDocument.write(revision, format).getBytes(StandardCharsets.UTF_8);
                assertThat(TopologyDocument.parseRevision(document, "t")).isEqualTo(revision);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            state: copying | "state: copying" requires the field "next"
            next: { epoch: 2, nodes: [] } | "state: plain" does not allow the field "next"
            state: holding;next: { epoch: 2, nodes: [] } | "state: holding" requires the field "deadline"
            state: copying;next: { epoch: 1, nodes: [] } | the epoch in "next" must be above 1
            state: plain;held: [1] | "state: plain" does not allow the field "held"
            state: copying;held: [1];next: { epoch: 2, nodes: [] } | "state: copying" requires the field "deadline"
            held: [user] | a key digest in \"held\" must be
            state: draining | draining
            deadline: soon | deadline must be a time
            next: 5 | next must be a mapping
            next: { version: 3 } | version
            version: -1 | version must be
            """)
    void inconsistentFieldsAreReportedWithLine(String lines, String message) {
        assertThatThrownBy(() -> TopologyDocument.parse("clockwise: 1\nnodes: []\n" + lines.replace(';', '\n'), "t"))
                .hasMessageStartingWith("t:3:")
                .hasMessageContaining(message);
    }
}
