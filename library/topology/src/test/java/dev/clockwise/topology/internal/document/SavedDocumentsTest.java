package dev.clockwise.topology.internal.document;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.testkit.SavedForm;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.file.TruncationDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A document must parse the same regardless of how an editor saved it or whether it was copied from a web page. */
class SavedDocumentsTest {

    private static final String YAML = """
            clockwise: 1
            # two racks 🙂
            nodes:
              - id: münchen
                zone: south # the first
              - { id: kiel, weight: 2 }
            """;

    private static final String JSON = """
            {"clockwise": 1, "nodes": [
              {"id": "münchen", "zone": "south"}, {"id": "kiel", "weight": 2}]}
            """;

    private static final Topology EXPECTED =
            Topology.of(Node.of("münchen").withZone("south"), Node.of("kiel").withWeight("2"));

    @TempDir
    Path folder;

    private static Topology parse(byte[] document) {
        return TopologyDocument.parse(document, "t");
    }

    private static List<String> ids(String document) {
        return parse(document.getBytes(UTF_8)).nodes().stream().map(Node::id).toList();
    }

    private void assertBothReadersAccept(byte[] document) throws IOException {
        Path file = Files.write(folder.resolve("saved"), document);
        assertThat(TopologyDocument.read(file)).isEqualTo(EXPECTED);
        Value firstNode = SettingsDocument.read(file, "settings")
                .require("it", "nodes")
                .sequence("nodes")
                .items()
                .get(0);
        assertThat(firstNode.mapping("it").require("it", "id").text("id")).isEqualTo("münchen");
    }

    @ParameterizedTest
    @EnumSource(SavedForm.class)
    void everyFormIsReadLikeTheCleanFile(SavedForm form) throws IOException {
        assertBothReadersAccept(form.encode(YAML));
        assertBothReadersAccept(form.encode(JSON));
    }

    static Stream<String> otherBlanks() {
        return Stream.of(
                YAML.replace(": ", ":\t"),
                YAML.replace("\n", "\t\n"),
                YAML.replace("\n", "\n\t\n"),
                YAML.replace("# two", "\t# two").replace(" # the", "\t# the"),
                YAML.replace(": 1", ":\u00a0 1"),
                YAML.replace("  ", "\u00a0\u00a0"),
                YAML.replace(' ', '\u00a0'),
                YAML.replace(' ', '\u202f').replace("\n", "\t\n"),
                JSON.replace(' ', '\t'),
                "\u00a0" + JSON.replace(' ', '\u00a0'));
    }

    @ParameterizedTest
    @MethodSource("otherBlanks")
    void tabsAndNoBreakSpacesSeparateLikeSpaces(String document) throws IOException {
        assertBothReadersAccept(document.getBytes(UTF_8));
    }

    @Test
    void whitespaceInIdsIsPreserved() {
        String nodes = "nodes:\n  - id: a\u00a0b\n  - id: c\td\n  - id: \"\u00a0e\t\"\n";
        assertThat(ids("clockwise: 1\n" + nodes)).containsExactly("a\u00a0b", "c\td", "\u00a0e\t");
        assertThat(ids("clockwise:\u00a01\t\n" + nodes)).containsExactly("a\u00a0b", "c\td", "\u00a0e\t");
        assertThat(ids("clockwise: 1\nnodes:\n  - id: \u00a0a\u00a0\n")).containsExactly("\u00a0a\u00a0");
        assertThat(ids("{\t\"clockwise\":\u00a01,\n\t\"nodes\":[{\"id\":\"a\\/\u00a0\"}]}"))
                .containsExactly("a/\u00a0");
    }

    @Test
    void noBreakSpacesDoNotChangeErrorMessage() {
        assertThatThrownBy(() -> ids(YAML.replace("weight", "wieght").replace(' ', '\u00a0')))
                .hasMessageStartingWith("t:6:17: unknown field \"wieght\"");
    }

    @Test
    void invalidUtf8IsAllowedOnlyInComments() throws IOException {
        // One char per UTF-8 byte, so that the replacements below can insert invalid bytes.
        String bytes = new String(YAML.getBytes(UTF_8), ISO_8859_1);
        assertBothReadersAccept(
                bytes.replace("two", "tw\u00f6").replace("first", "\u00e9").getBytes(ISO_8859_1));
        for (String id : List.of("kiel\u00e9", "\u00e9kiel", "\"kiel #\u00e9\"", "kiel#\u00e9")) {
            assertThatThrownBy(() -> parse(bytes.replace("kiel", id).getBytes(ISO_8859_1)))
                    .hasMessageStartingWith("t:6:")
                    .hasMessageContaining("must be in UTF-8 (the bytes here are invalid)");
        }
    }

    @Test
    void rejectsCommentsInJson() {
        for (String document :
                List.of("// ours\n" + JSON, "/* ours */" + JSON, JSON + "// end\n", JSON.replace("[\n", "[ # all\n"))) {
            assertThatThrownBy(() -> ids(document)).hasMessageContaining("JSON does not support comments");
            assertThatThrownBy(() -> SettingsDocument.parse(document, "s", "settings"))
                    .hasMessageContaining("JSON does not support comments");
        }
    }

    @Test
    void reportsCorruptGzip() {
        assertThatThrownBy(() -> parse(Arrays.copyOf(SavedForm.GZIP.encode(YAML), 30)))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining("gzip data is corrupt");
    }

    @ParameterizedTest
    @EnumSource(SavedForm.class)
    void aSavedFileKeepsItsFormatAndItsHistoryWhenItChanges(SavedForm form) throws IOException {
        for (String document : List.of(YAML, JSON)) {
            Path file = Files.createTempDirectory(folder, "store").resolve("t");
            Files.write(file, form.encode(document));
            try (TopologySource source = TopologySource.open(file)) {
                Revision next = source.current().then(EXPECTED.plus(Node.of("ulm")));
                source.propose(1, next, "test").toCompletableFuture().join();
                assertThat(source.history(0, 2))
                        .extracting(HistoryEntry::revision)
                        .containsExactlyInAnyOrder(Revision.of(EXPECTED), next);
            }
            assertThat(DocumentFormat.of(Files.readString(file))).isEqualTo(DocumentFormat.of(document));
        }
    }

    @ParameterizedTest
    @EnumSource(value = SavedForm.class, names = "NO_LAST_LINE_END", mode = EnumSource.Mode.EXCLUDE)
    void completeFileWithFewerNodesIsNotTreatedAsTruncated(SavedForm form) {
        // The previous version had 3 nodes, and this document has 2.
        assertThat(TruncationDetector.parse(form.encode(YAML), "t", 3).topology())
                .isEqualTo(EXPECTED);
    }
}
