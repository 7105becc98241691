package dev.clockwise.mover.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.TopologyDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which placement changes on several nodes make the preflight sample the traffic. */
class ColocationCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            followTags: false           | tag: '{}'                   | false
            tag: '{}'                   | tag: '<>'                   | true
            tag: '{}'                   | tag: '{}', followTags: true | true
            followTags: true            | tag: '{}', followTags: true | true
            tag: '{}', followTags: true | tag: '{}', followTags: true | false
            """)
    void tagSettingsCanSeparateKeys(String before, String after, boolean separates) {
        assertThat(ColocationCheck.separatesKeys(topology(before), topology(after)))
                .isEqualTo(separates);
    }

    private static Topology topology(String options) {
        return TopologyDocument.parse(
                "clockwise: 1\nplacement: { type: slots, shardPrefixes: ['a:'], unshardedNode: a, " + options
                        + " }\nnodes: [{ id: a }, { id: b }]",
                "the test topology");
    }
}
