package dev.clockwise.server.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.clockwise.topology.document.DocumentException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the exact one-line error message and location for each kind of malformed server document. */
class MalformedServerDocumentTest {

    private record Malformed(String title, String document, String message) {
        @Override
        public String toString() {
            return title;
        }
    }

    static Stream<Malformed> malformedDocuments() throws IOException {
        try (InputStream in = Objects.requireNonNull(
                MalformedServerDocumentTest.class.getResourceAsStream("/malformed-servers.txt"))) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(text.split("(?m)^## ", -1)).skip(1).map(MalformedServerDocumentTest::parseSection);
        }
    }

    /** Parses a title line, the document, and the expected message after {@code =>}. */
    private static Malformed parseSection(String section) {
        int titleEnd = section.indexOf('\n');
        int messageStart = section.lastIndexOf("=> ");
        return new Malformed(
                section.substring(0, titleEnd),
                section.substring(titleEnd + 1, messageStart),
                "server.yaml:" + section.substring(messageStart + 3).strip());
    }

    @ParameterizedTest
    @MethodSource("malformedDocuments")
    void malformedDocumentIsRejectedWithItsLocation(Malformed testCase) {
        DocumentException exception = catchThrowableOfType(
                DocumentException.class, () -> ServerDocument.parse(testCase.document, Path.of("server.yaml")));
        assertThat(exception).as("the document is taken").isNotNull();
        assertThat(exception).hasMessage(testCase.message);
    }
}
