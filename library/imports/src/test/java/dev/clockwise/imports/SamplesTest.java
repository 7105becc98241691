package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the exact import result and messages for each sample configuration. */
@Tag("cpu-bound")
class SamplesTest {

    static List<String> all() {
        return Samples.ALL;
    }

    @ParameterizedTest
    @MethodSource("all")
    void sampleImportsAsExpected(String name) {
        ConfigText source = Samples.source(name);
        assertThat(Samples.listing(Samples.format(source).read(source))).isEqualTo(Samples.text(name + ".expected"));
    }

    @ParameterizedTest
    @MethodSource("all")
    void sampleMatchesExactlyOneImporter(String name) {
        ConfigText source = Samples.source(name);
        assertThat(Format.values())
                .filteredOn(importer -> importer.recognizes(source))
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("all")
    void importedTopologiesRoundTrip(String name) {
        ConfigText source = Samples.source(name);
        for (Pool pool : Samples.format(source).read(source)) {
            if (pool.refusal().isEmpty()) {
                Topology topology = pool.topology();
                String document = TopologyDocument.write(topology, DocumentFormat.YAML);
                assertThat(TopologyDocument.parse(document, "written")).isEqualTo(topology);
            }
        }
    }
}
