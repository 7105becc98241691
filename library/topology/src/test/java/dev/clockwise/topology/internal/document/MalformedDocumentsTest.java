package dev.clockwise.topology.internal.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the exact one-line message and location for each kind of malformed document. */
@Tag("cpu-bound")
class MalformedDocumentsTest {

    private static final String NAME = "topology.yaml";

    private record Malformed(String title, String document, String message) {
        @Override
        public String toString() {
            return title;
        }
    }

    static Stream<Malformed> malformedDocuments() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(MalformedDocumentsTest.class.getResourceAsStream("/malformed-topologies.txt"))) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(text.split("(?m)^## ")).skip(1).map(MalformedDocumentsTest::parseTestCase);
        }
    }

    private static Malformed parseTestCase(String section) {
        int titleEnd = section.indexOf('\n');
        int message = section.lastIndexOf("=> ");
        return new Malformed(
                section.substring(0, titleEnd),
                section.substring(titleEnd + 1, message),
                NAME + ":" + section.substring(message + 3).strip());
    }

    @ParameterizedTest
    @MethodSource("malformedDocuments")
    void errorReportsExpectedLocation(Malformed testCase) {
        assertThat(parseError(testCase.document)).isEqualTo(testCase.message);
    }

    @ParameterizedTest
    @MethodSource("malformedDocuments")
    void errorLocationIsIndependentOfLineEndings(Malformed testCase) {
        assertThat(parseError(testCase.document.replace("\n", "\r\n"))).startsWith(fileAndLine(testCase));
    }

    @ParameterizedTest
    @MethodSource("malformedDocuments")
    void errorLocationIgnoresByteOrderMark(Malformed testCase) {
        assertThat(parseError("\ufeff" + testCase.document)).isEqualTo(testCase.message);
    }

    @Test
    void malformedDocumentCasesAreLoaded() throws IOException {
        assertThat(malformedDocuments().map(Malformed::title))
                .hasSizeGreaterThan(100)
                .doesNotHaveDuplicates();
    }

    /** Returns the file name and line. The column is omitted because it can depend on the line endings. */
    private static String fileAndLine(Malformed testCase) {
        return testCase.message.substring(0, testCase.message.indexOf(':', NAME.length() + 1) + 1);
    }

    private static String parseError(String document) {
        return parseError(document.getBytes(StandardCharsets.UTF_8));
    }

    private static String parseError(byte[] document) {
        DocumentException refusal =
                catchThrowableOfType(DocumentException.class, () -> TopologyDocument.parse(document, NAME));
        assertThat(refusal).as("the document is taken").isNotNull();
        return Objects.requireNonNull(refusal.getMessage());
    }

    @Test
    void invalidUtf8IsReportedWithLocation() {
        assertThat(parseError("clockwise: 1\nnodes: [ { id: caf\u00e9 } ]\n".getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo(
                        "topology.yaml:2:19: a document must be in UTF-8 (the bytes here are invalid): save it in that encoding");
        byte[] truncatedCharacter = Arrays.copyOf("a \ud83d\ude00".getBytes(StandardCharsets.UTF_8), 4);
        assertThat(parseError(truncatedCharacter))
                .startsWith("topology.yaml:1:3: a document must be in UTF-8 (the bytes here are invalid)");
    }

    @Test
    void replacementCharacterIsValidText() {
        byte[] document = "clockwise: 1\nnodes: [ { id: \"\ufffd\" } ]\n".getBytes(StandardCharsets.UTF_8);
        assertThat(TopologyDocument.parse(document, NAME).node("\ufffd")).isPresent();
    }

    @Test
    void controlCharacterIsReportedWithLocation() {
        assertThat(parseError("clockwise: 1\r\nnodes: [ { id: \"a\0b\" } ]"))
                .isEqualTo(
                        "topology.yaml:2:18: a document must be plain text, but contains the character U+0000: remove it, or write it as"
                                + " \\u0000 in double quotes");
        assertThat(parseError("clockwise: 1\rnodes: []\u0085")).startsWith("topology.yaml:2:10: ");
        assertThat(parseError(new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1, 0})).startsWith("topology.yaml:1:1: ");
        DocumentException surrogateError = catchThrowableOfType(
                DocumentException.class, () -> TopologyDocument.parse("clockwise: 1 # \ud83d", NAME));
        assertThat(surrogateError).hasMessageContaining("contains the character U+D83D");
    }

    @Test
    @Tag("long")
    void rejectsOversizedDocuments() {
        assertThat(parseError(new byte[TopologyDocument.MAX_BYTES + 1]))
                .isEqualTo("topology.yaml: a document must be at most 67108864 bytes (was 67108865): split it, or"
                        + " specify another file");
        String duplicateIds = "clockwise: 1\nnodes: [" + "{id: a},".repeat(2) + "]";
        assertThat(parseError(duplicateIds)).contains("node ids must be distinct");
        assertThat(parseError(
                        "clockwise: 1\nnodes: [{ id: a, points: [" + "1, ".repeat(ValueReader.MAX_VALUES) + "] }]"))
                .endsWith("a field may contain at most 1048576 values (exceeded here): use fewer");
    }

    @Test
    @Tag("long")
    void longOrDeeplyNestedInputGivesAnError() {
        int length = 1 << 20;
        assertThat(parseError("[".repeat(length)))
                .endsWith("may be nested at most 3 levels deep (exceeded here): flatten it");
        assertThat(parseError("{\"clockwise\":".repeat(length))).contains("levels deep");
        assertThat(parseError("- ".repeat(length))).contains("levels deep");
        assertThat(parseError("a: ".repeat(length))).contains("unknown field \"a\"");
        assertThat(parseError("clockwise: 1\nepoch: " + "9".repeat(length))).contains("epoch must be an integer");
        assertThat(parseError("{\"clockwise\": 1, \"epoch\": " + "9".repeat(length) + "}"))
                .contains("epoch must be an integer");
        assertThat(parseError("clockwise: 1\nnodes: [{ id: a, weight: 0." + "1".repeat(length) + " }]"))
                .contains("must be at most 100 characters long (was 0.1");
        assertThat(parseError("clockwise: 1\nnodes: [{ id: \"" + "x".repeat(length) + "\" }]"))
                .contains("node id must be at most 4096 bytes of UTF-8 (was 1048576 characters");
        assertThat(parseError("{\"" + "x".repeat(length) + "\": 1}")).contains("unknown field");
        assertThat(parseError("# " + "x".repeat(length))).contains("must not be empty");
    }

    @Test
    void messagesStayOnOneShortLineWhateverTheyQuote() {
        String unprintableText = "\\n\\u0000\\u202e\\ud83d\\ude00".repeat(100);
        String message = parseError("{\"clockwise\": 1, \"" + unprintableText + "\": 1}");
        assertThat(message)
                .hasSizeLessThan(400)
                .doesNotContain("\n", "\0", "\u202e")
                .contains("\\x0a\\x00\\u202e\ud83d");
    }

    @Test
    void exceptionPreservesDocumentName() {
        DocumentException refusal =
                catchThrowableOfType(DocumentException.class, () -> TopologyDocument.parse("", "a\nb.yaml"));
        assertThat(refusal).hasMessageStartingWith("a\\x0ab.yaml:1:1: ");
        assertThat(refusal.document()).isEqualTo("a\nb.yaml");
        assertThat(refusal.line()).hasValue(1);
        assertThat(refusal.column()).hasValue(1);
    }
}
