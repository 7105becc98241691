package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import dev.clockwise.topology.document.DocumentException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Any mutation of a configuration must either parse or give a one-line error. */
@Tag("long")
@Tag("cpu-bound")
class ImportFuzzTest {

    private static final String SYNTAX_CHARACTERS = "{}[],:;-#&*!|>'\"%@`\\ \t\n\r~?=<.0179aeE_$/";

    static List<String> all() {
        return Samples.ALL;
    }

    @ParameterizedTest
    @MethodSource("all")
    void mutatedConfigurationsAreReadOrRefusedInOneLine(String name) {
        byte[] original = Samples.bytes(name);
        Format importer = Samples.format(Samples.source(name));
        Property.check("mutated " + name, 100, random -> {
            byte[] bytes = original;
            for (int i = random.nextInt(1, 5); i > 0; i--) {
                bytes = mutate(bytes, random);
            }
            assertParsesOrGivesOneLineError(importer, bytes);
        });
    }

    private static void assertParsesOrGivesOneLineError(Format importer, byte[] bytes) {
        try {
            ConfigText source = ConfigText.of("t", bytes);
            boolean unused = Arrays.stream(Format.values()).anyMatch(each -> each.recognizes(source));
            for (Pool pool : Configuration.parse(bytes, "t", importer).pools()) {
                pool.remarks().forEach(remark -> assertThat(remark.toString()).matches("\\P{Cntrl}*"));
                if (pool.refusal().isEmpty()) {
                    assertThat(pool.topology().nodes()).isNotEmpty();
                }
            }
        } catch (DocumentException e) {
            assertThat(e.getMessage()).startsWith("t:").matches("\\P{Cntrl}*").hasSizeLessThan(500);
        }
    }

    private static byte[] mutate(byte[] bytes, SplittableRandom random) {
        int at = random.nextInt(bytes.length + 1);
        int to = Math.min(bytes.length, at + 1 + random.nextInt(random.nextBoolean() ? 3 : 40));
        return switch (random.nextInt(6)) {
            case 0 -> splice(bytes, at, to, new byte[0]);
            case 1 -> splice(bytes, at, at, randomCharacters(random));
            case 2 -> splice(bytes, at, Math.min(bytes.length, at + 1), randomCharacters(random));
            case 3 -> splice(bytes, at, at, Arrays.copyOfRange(bytes, at, to));
            case 4 -> splice(bytes, random.nextInt(20) == 0 ? at : bytes.length, bytes.length, new byte[0]);
            default -> splice(bytes, at, at, randomLine(bytes, random));
        };
    }

    /** Picks a random line of the configuration to insert elsewhere. */
    private static byte[] randomLine(byte[] bytes, SplittableRandom random) {
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        return lines.isEmpty()
                ? new byte[0]
                : ("\n" + lines.get(random.nextInt(lines.size())) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] randomCharacters(SplittableRandom random) {
        byte[] piece = new byte[random.nextInt(1, 4)];
        for (int i = 0; i < piece.length; i++) {
            piece[i] = (byte) SYNTAX_CHARACTERS.charAt(random.nextInt(SYNTAX_CHARACTERS.length()));
        }
        return piece;
    }

    private static byte[] splice(byte[] bytes, int from, int to, byte[] piece) {
        byte[] result = new byte[bytes.length - (to - from) + piece.length];
        System.arraycopy(bytes, 0, result, 0, from);
        System.arraycopy(piece, 0, result, from, piece.length);
        System.arraycopy(bytes, to, result, from + piece.length, bytes.length - to);
        return result;
    }
}
