package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.topology.document.DocumentException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Invalid input must give a one-line error with the location, what was expected and what was found. */
@Tag("long")
class InvalidConfigurationTest {

    private static final int GARBAGE_LENGTH = 1 << 19;
    private static final List<String> ONE_OF_EACH_KIND =
            List.of("\n", "a", "[", "- a\n", "upstream a { ", "backend a\n", "{\"pools\":", "&a [*a,");

    /** An importer, an invalid configuration, and the expected error. */
    record ErrorCase(String importer, String text, String line) {}

    static List<ErrorCase> refused() {
        List<ErrorCase> errorCases = new ArrayList<>();
        List<String> text = new ArrayList<>();
        String importer = "";
        for (String line : Samples.text("faults.txt").lines().toList()) {
            if (line.startsWith("|")) {
                text.add(line.length() > 1 ? line.substring(2) : "");
            } else if (line.startsWith("= ")) {
                errorCases.add(new ErrorCase(importer, String.join("\n", text) + "\n", line.substring(2)));
                text.clear();
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                importer = line;
            }
        }
        return errorCases;
    }

    @ParameterizedTest
    @MethodSource("refused")
    void malformedConfigurationGivesOneLineError(ErrorCase errorCase) {
        Format importer = Format.named(errorCase.importer()).orElseThrow();
        ConfigText source = Samples.ofText(errorCase.text());
        assertThatThrownBy(() -> importer.read(source).forEach(Pool::topology))
                .isInstanceOf(DocumentException.class)
                .hasMessage(errorCase.line());
    }

    @Test
    void everyImporterHasAnErrorCase() {
        assertThat(refused())
                .extracting(ErrorCase::importer)
                .containsAll(
                        Arrays.stream(Format.values()).map(Format::toString).toList());
    }

    @Test
    void binaryInputIsRejectedAtFirstInvalidByte() {
        assertThatThrownBy(() -> Samples.ofText("a\nb\0c"))
                .hasMessage("t: cannot be read: line 2 is not UTF-8 text: save the file as plain text in UTF-8");
        assertThatThrownBy(() -> Samples.ofText("\u007fELF\u0002"))
                .hasMessage(
                        "t:1:1: a document must be plain text, but contains the character U+007F: remove it, or write it as \\u007f in double quotes");
    }

    @Test
    void lineBreakInNameIsEscaped() {
        assertThatThrownBy(() -> ConfigText.of("a\nb", new byte[] {1})).hasMessageStartingWith("a\\x0ab:1:1: ");
        assertThat(Samples.ofText("\ufeffa: 1").text()).isEqualTo("a: 1");
    }

    /** Quadratic parsing would take hours on this input, and deep recursion would overflow the stack. */
    @ParameterizedTest
    @MethodSource("garbageOfEachKind")
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // catches hangs and quadratic running time
    void longGarbageIsHandledInTime(String piece) {
        ConfigText source = Samples.ofText(piece.repeat(GARBAGE_LENGTH / piece.length()));
        for (Format importer : Format.values()) {
            boolean unused = importer.recognizes(source);
            readOrRefuse(importer, source);
        }
        for (String head : List.of("", "apiVersion: v1\nkind: ConfigMap\ndata:\n", "a: |\n")) {
            try {
                var unused = ConfigurationReader.read(
                        Samples.ofText(head + piece.repeat(GARBAGE_LENGTH / 8 / piece.length())), null);
            } catch (DocumentException e) {
                assertThat(e.getMessage()).startsWith("t").matches("\\P{Cntrl}*");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("similarGarbage")
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("exhaustive")
    void configurationLikeGarbageIsHandledInTime(String piece) {
        longGarbageIsHandledInTime(piece);
    }

    static List<String> garbage() {
        SplittableRandom random = new SplittableRandom(1);
        StringBuilder noise = new StringBuilder();
        random.ints(4096, ' ', '~').forEach(noise::appendCodePoint);
        return Arrays.asList(
                "\n",
                " ",
                "a",
                "a ",
                "{",
                "[",
                "\"",
                "\\",
                ":",
                ": ",
                "- ",
                "- a\n",
                "#",
                "a:1 ",
                "upstream ",
                "upstream a { ",
                "upstream a{server b;}\n",
                "backend a\n",
                "  server a b\n",
                "backend a\n  server b c\n",
                "  servers:\n",
                "Datacenter: a\n",
                "==\n",
                "1) ",
                "a@b ",
                "---\n",
                "{\"",
                "{\"pools\":",
                "&a [*a,",
                "'\n",
                noise.toString());
    }

    static List<String> garbageOfEachKind() {
        return garbage().stream()
                .filter(piece -> ONE_OF_EACH_KIND.contains(piece))
                .toList();
    }

    static List<String> similarGarbage() {
        return garbage().stream()
                .filter(piece -> !ONE_OF_EACH_KIND.contains(piece))
                .toList();
    }

    static void readOrRefuse(Format importer, ConfigText source) {
        try {
            for (Pool pool : importer.read(source)) {
                String unused = pool.remarks() + " " + pool.refusal();
            }
        } catch (DocumentException e) {
            assertThat(e.getMessage()).startsWith("t:").matches("\\P{Cntrl}*").hasSizeLessThan(500);
        }
    }
}
