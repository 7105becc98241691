package dev.clockwise.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.load.SubKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TagPrefixesTest {

    private static final PositionHash TAGGED = PositionHash.NATIVE.withTag(HashTag.BRACES);
    private static final PositionHash GROUPED = TAGGED.withTagPrefixes(List.of("bull:mail:", "rq:", "bull:"));

    /** Surrounds the key with bytes that would complete a prefix if the bounds were ignored. */
    private static long position(PositionHash hash, String key) {
        byte[] bytes = ("x" + key + ":").getBytes(StandardCharsets.UTF_8);
        long position = hash.positionAsLong(bytes, 1, bytes.length - 2);
        HashedPart part = hash.hashedPart(bytes, 1, bytes.length - 2);
        assertThat(PositionHash.NATIVE.positionAsLong(bytes, part.offset(), part.length()))
                .isEqualTo(position);
        return position;
    }

    @Test
    void aKeyIsHashedByItsLongestPrefixWhateverTagItHas() {
        for (String key : List.of("bull:", "bull:a:1", "bull:{a}", "bull:mail", "{bull:}x")) {
            assertThat(position(GROUPED, key)).as(key).isEqualTo(position(TAGGED, "bull:"));
        }
        assertThat(position(GROUPED, "bull:mail:1")).isEqualTo(position(TAGGED, "bull:mail:"));
        assertThat(position(GROUPED.withTag(null), "rq:1")).isEqualTo(position(TAGGED, "rq:"));
    }

    @Test
    void otherKeysKeepTheirPositions() {
        for (String key : List.of("", "bull", "Bull:1", "a:bull:1", "{user:1}:name")) {
            assertThat(position(GROUPED, key)).as(key).isEqualTo(position(TAGGED, key));
        }
    }

    @Test
    void theCanonicalTextIsSortedAndUnchangedWithoutPrefixes() {
        assertThat(GROUPED)
                .hasToString(TAGGED + " tag-prefix bull: tag-prefix bull:mail: tag-prefix rq:")
                .isNotEqualTo(TAGGED);
        assertThat(GROUPED.withTagPrefixes(List.of()))
                .isEqualTo(TAGGED)
                .hasToString("xxh3_64[0:8:big] mod 2^64 tag {}");
    }

    @Test
    void badPrefixesAreRefused() {
        for (String bad : List.of("", "a b", "ü:", "a".repeat(129))) {
            assertThatThrownBy(() -> TAGGED.withTagPrefixes(List.of(bad)))
                    .hasMessageStartingWith("a tag prefix must be 1 to 128");
        }
        assertThatThrownBy(() -> TAGGED.withTagPrefixes(
                        IntStream.range(0, 65).mapToObj(i -> "p" + i).toList()))
                .hasMessageContaining("at most 64 tag prefixes are allowed (was 65)");
    }

    @Test
    void subKeysDoNotStartWithTagPrefix() {
        SubKeys parts = SubKeys.of(16).withTagPrefixes(GROUPED.tagPrefixes());
        assertThat(parts.name("rq:likes", 3)).isEqualTo("#3#partrq:likes#3#part");
        assertThat(parts.name("likes", 3)).isEqualTo("likes#3#part");
        for (String key : List.of("rq:likes", "rq:{post}:likes")) {
            assertThat(parts.names(key).stream().map(name -> position(GROUPED, name)))
                    .doesNotHaveDuplicates();
        }
        assertThatThrownBy(() -> parts.withTagPrefixes(List.of("#")))
                .hasMessageContaining("do not support a tag prefix that starts with #");
    }
}
