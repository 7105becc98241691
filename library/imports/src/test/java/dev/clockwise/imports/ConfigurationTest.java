package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the public Java API of the imports module. */
class ConfigurationTest {

    private final Path file = Path.of("../../examples/twemproxy.yml");

    @Test
    void documentedExampleWorks() throws IOException {
        Pool pool = Configuration.read(file).pool("sessions");
        List<Remark> remarks = pool.remarks();
        Node owner = Placement.of(pool.topology()).owner("user:42");

        Topology expected = TopologyDocument.read(Path.of("../../examples/sessions.yaml"));
        assertThat(pool.topology()).isEqualTo(expected);
        assertThat(owner).isEqualTo(Placement.of(expected).owner("user:42"));
        assertThat(remarks).extracting(Remark::isWarning).containsExactly(true, false, false);
        String documentedCode = Files.readString(Path.of("../../docs/reference/import.md"))
                .split("```java", -1)[1]
                .split("```", -1)[0]
                .replaceAll("import .*", "");
        assertThat(Files.readString(Path.of("src/test/java/dev/clockwise/imports/ConfigurationTest.java")))
                .containsIgnoringWhitespaces(documentedCode);
    }

    @Test
    void remarksAreCompleteBeforeTheTopologyIsAskedFor() {
        assertThat(Configuration.read(file).pool("pages").remarks())
                .anyMatch(remark -> remark.text().startsWith("the key hash has 32,768 values"));
    }

    @Test
    void errorsDescribeWhatTheFileContains() {
        assertThatThrownBy(() -> Configuration.read(file).pool("x"))
                .hasMessage(file + ": has no pool \"x\" (available pools: sessions, pages)");
        assertThatThrownBy(() -> Configuration.read(Path.of("../../examples/sessions.yaml")))
                .hasMessageContaining("is already a topology document");
        assertThatThrownBy(() -> Configuration.read(Path.of("pom.xml")))
                .hasMessageContaining("does not match any of the formats redis-nodes, ");
    }

    @Test
    void haproxyOptionValueIsNeitherParsedAsKeywordNorPrinted() {
        String text = "backend b\n balance uri\n server a 10.0.0.1:80 track backup tcp-md5sig s3cret weight 3";
        Pool pool = Format.HAPROXY.read(Samples.ofText(text)).get(0);
        assertThat(pool.toString()).contains("a=3");
        assertThat(pool.remarks())
                .noneMatch(remark -> remark.isWarning() || remark.text().contains("s3cret"));
    }
}
