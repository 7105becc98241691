package dev.clockwise.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls the fast path directly, because any earlier test with a non-ASCII key disables it in {@link Utf8}. */
class AsciiFastPathTest {

    @Test
    void copiesAsciiTextIntoAReusedBuffer() {
        ByteBuffer buffer = ByteBuffer.allocate(256);
        Property.check("ASCII text is copied", 500, random -> {
            int[] characters = random.ints(random.nextInt(100), 0, 0x80).toArray();
            String text = new String(characters, 0, characters.length);
            assertThat(AsciiFastPath.copy(text, buffer)).isTrue();
            assertThat(Arrays.copyOf(buffer.array(), text.length())).isEqualTo(text.getBytes(UTF_8));
        });
    }

    @Test
    void rejectsANonAsciiCharacterAtEveryIndex() {
        for (int length = 1; length < 70; length++) {
            for (int index = 0; index < length; index++) {
                for (String character : List.of("\u0080", "ÿ", "Ā", "Ł", "😀", "\ud83d", "\ude00")) {
                    String text = "k".repeat(index) + character + "k".repeat(length - index - 1);
                    assertThat(AsciiFastPath.copy(text, ByteBuffer.allocate(text.length() + 16)))
                            .as(text)
                            .isFalse();
                }
            }
        }
    }
}
