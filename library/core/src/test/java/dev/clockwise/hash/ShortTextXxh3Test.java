package dev.clockwise.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Space;
import dev.clockwise.testkit.Property;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortTextXxh3Test {

    @Test
    void asciiTextOfFourToSixteenCharactersHasTheHashOfItsBytes() {
        Property.check("the direct hash equals hash4j's", 200, random -> {
            for (int length = 0; length <= 20; length++) {
                int[] characters = random.ints(length, 0, 128).toArray();
                String text = new String(characters, 0, length);
                assertThat(ShortTextXxh3.hash(text))
                        .isEqualTo(
                                length >= 4 && length <= 16
                                        ? Hash4j.xxh3(text.getBytes(UTF_8), 0, length)
                                        : ShortTextXxh3.UNSUPPORTED);
            }
        });
    }

    @Test
    void anyNonAsciiBitAtAnyIndexIsUnsupported() {
        for (int length = 4; length <= 16; length++) {
            for (int index = 0; index < length; index++) {
                for (int bit = 7; bit < Character.SIZE; bit++) {
                    StringBuilder text = new StringBuilder("a".repeat(length));
                    text.setCharAt(index, (char) ('a' | (1 << bit)));
                    assertThat(ShortTextXxh3.hash(text.toString())).isEqualTo(ShortTextXxh3.UNSUPPORTED);
                }
            }
        }
    }

    @Test
    void positionHashUsesItOnlyIfThePositionIsTheSame() {
        String key = "job:{42}:lock";
        byte[] bytes = key.getBytes(UTF_8);
        PositionHash plain = PositionHash.NATIVE;
        for (PositionHash hash : List.of(plain, plain.withSalt("tables"))) {
            assertThat(hash.tryPositionAsLong(key)).isEqualTo(hash.positionAsLong(bytes, 0, bytes.length));
            assertThat(hash.tryPositionAsLong("ключ-42")).isZero();
        }
        assertThat(List.of(
                        plain.withTag(HashTag.BRACES),
                        plain.withTagPrefixes(List.of("job:")),
                        plain.withPrefix("p"),
                        plain.withSigned(true),
                        plain.withSpace(Space.bits(32)),
                        PositionHash.of(HashFunction.XXH3_64, DigestCut.first(4), Space.BITS_64),
                        PositionHash.REDIS_CLUSTER))
                .allMatch(hash -> hash.tryPositionAsLong(key) == 0);
    }
}
