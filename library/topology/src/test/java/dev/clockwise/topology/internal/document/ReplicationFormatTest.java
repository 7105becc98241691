package dev.clockwise.topology.internal.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Reading and writing the field {@code replication}. */
class ReplicationFormatTest {

    private static final Topology TOPOLOGY =
            Topology.of(Node.of("007"), Node.of("a: \"b\""), Node.of("c")).withReplicas(2);
    private static final Replication SECTION = Replication.of(
            TOPOLOGY,
            2,
            List.of(
                    Member.inSync("c", "1e3", 4),
                    Member.inSync("007", "12345678", 4),
                    Member.inSync("a: \"b\"", "0a-1", 4)));
    private static final Revision BASE_REVISION = Revision.of(4, TOPOLOGY).withReplication(Optional.of(SECTION));

    @ParameterizedTest
    @EnumSource
    void everyMemberStateRoundTrips(DocumentFormat format) {
        List<Revision> revisions = new ArrayList<>(List.of(BASE_REVISION));
        for (Member.State state : EnumSet.complementOf(EnumSet.of(Member.State.IN_SYNC))) {
            for (Member.Missing missing : EnumSet.complementOf(EnumSet.of(Member.Missing.NOTHING))) {
                revisions.add(BASE_REVISION.thenMembers(
                        SECTION.with(new Member("c", "1e3", state, Long.MAX_VALUE, missing))));
            }
        }
        Revision copyingRevision = BASE_REVISION
                .thenCopying(TOPOLOGY.minus("c"))
                .withReplication(Optional.of(SECTION.movingTo(SECTION.members().subList(0, 2))));
        revisions.add(copyingRevision);
        revisions.add(copyingRevision.thenHolding(Instant.EPOCH).thenSwitched());

        for (Revision revision : revisions) {
            Revision parsedRevision = parse(TopologyDocument.write(revision, format));
            assertThat(parsedRevision).isEqualTo(revision);
            assertThat(parsedRevision.replicationFits()).isTrue();
        }
    }

    @Test
    void documentedExampleIsValidAndRoundTrips() throws IOException {
        String page = Files.readString(Path.of("..", "..", "specs", "formats", "topology-v1.md"));
        String example = page.substring(page.indexOf("## Replication")).split("```(yaml\n)?", -1)[1];

        assertThat(parse(example).replicationFits()).isTrue();
        assertThat(TopologyDocument.write(parse(example), DocumentFormat.YAML)).isEqualTo(example);
    }

    @Test
    void aSectionFitsOnlyItsPlacementAndItsActiveNodes() {
        assertThat(BASE_REVISION
                        .then(TOPOLOGY.with(Node.of("c").withAddress("redis://other:1")))
                        .replicationFits())
                .isTrue();
        for (Topology changedTopology : List.of(
                TOPOLOGY.minus("c"),
                TOPOLOGY.withReplicas(3),
                TOPOLOGY.with(Node.of("c").withWeight(2)))) {
            assertThat(BASE_REVISION.then(changedTopology).replicationFits()).isFalse();
        }
        Replication sectionWithDuplicates = Replication.of(
                TOPOLOGY, 2, Collections.nCopies(3, SECTION.members().get(0)));
        assertThat(BASE_REVISION
                        .withReplication(Optional.of(sectionWithDuplicates))
                        .replicationFits())
                .isFalse();
    }

    /**
     * Replaces the first match in the replication section. The patterns match field names with or without JSON quotes.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "in-sync | insync | state must be",
                "in-sync | joining | is inconsistent with \"missing",
                "12345678 | ABC | incarnation must be 1 to 64",
                "(since\"?:) 4 | $1 -1 | since must be an integer",
                "(replicas\"?:) 2 | $1 0 | replicas must be an integer from 1 to 64",
                "since | sinse | unknown field",
                "members | next | members",
                ", \"?since\"?: 4 | '' | since"
            })
    void invalidSectionGivesOneLineErrorWithLocation(String pattern, String replacement, String message) {
        for (DocumentFormat format : DocumentFormat.values()) {
            String validDocument = TopologyDocument.write(BASE_REVISION, format);
            int start = validDocument.indexOf("replication");
            String invalidDocument = validDocument.substring(0, start)
                    + validDocument.substring(start).replaceFirst(pattern, replacement);

            assertThatThrownBy(() -> parse(invalidDocument))
                    .isInstanceOf(DocumentException.class)
                    .hasMessageMatching("t:\\d+:\\d+: .*")
                    .hasMessageContaining(message);
        }
    }

    private static Revision parse(String document) {
        return TopologyDocument.parseRevision(document.getBytes(StandardCharsets.UTF_8), "t");
    }
}
