package dev.clockwise.topology.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.clockwise.testkit.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TextDecoderTest {

    private static final String TEXT = "server one\ncafé \ud83d\ude00 \ufffd\n".repeat(6000);

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"BLANK_LINES", "NO_LAST_LINE_END", "UTF_16LE_WITHOUT_BOM", "UTF_16BE_WITHOUT_BOM"})
    void everyEncodingDecodesToSameText(SavedForm form) throws IOException {
        assertThat(TextDecoder.decode(form.encode(TEXT), 1 << 20)).isEqualTo(TEXT);
        assertThat(TextDecoder.decode(form.encode("k\n"), 10)).isEqualTo("k\n");
        assertThat(TextDecoder.decode(form.encode(""), 10)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*WITHOUT_BOM")
    void slowPipeDecodesLikeFile(SavedForm form) throws IOException {
        byte[] savedBytes = form.encode(TEXT);
        assertThat(TextDecoder.open(oneBytePerRead(savedBytes)).readAllBytes())
                .isEqualTo(
                        TextDecoder.open(new ByteArrayInputStream(savedBytes)).readAllBytes());
    }

    @Test
    void allMembersOfAGzipStreamAreRead() throws IOException {
        InputStream twoMemberStream = new SequenceInputStream(
                oneBytePerRead(SavedForm.GZIP.encode("a\n")), oneBytePerRead(SavedForm.GZIP.encode("b\n")));
        assertThat(TextDecoder.open(twoMemberStream).readAllBytes())
                .asString(UTF_8)
                .isEqualTo("a\nb\n");
    }

    @Test
    void theFirstLineArrivesWithoutWaitingForMore() throws IOException {
        InputStream streamWithOneLine = new ByteArrayInputStream("k\n".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                assertThat(available()).as("bytes at hand").isPositive();
                return super.read(into, offset, length);
            }
        };
        assertThat(TextDecoder.open(streamWithOneLine).read(new byte[100])).isEqualTo(2);
    }

    @Test
    void invalidByteOrNulIsRejectedWithItsLine() {
        for (String ending : List.of("\n", "\r\n", "\r")) {
            for (String line : List.of("café:1" + ending, "a\0b" + ending, "caf\303")) {
                assertRefused(
                        (("some key" + ending).repeat(20_000) + line).getBytes(ISO_8859_1),
                        "line 20001 is not UTF-8 text: save the file as plain text in UTF-8");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"UTF_16LE_WITHOUT_BOM", "UTF_16BE_WITHOUT_BOM"})
    void utf16WithoutByteOrderMarkIsRejected(SavedForm form) {
        assertRefused(form.encode("user:1\nuser:2\n"), "line 1 is not UTF-8 text");
        assertRefused(form.encode("中\n"), "is not UTF-8 text");
    }

    @Test
    void byteOrderMarkIsRemovedOnlyAtTheStartOfALine() throws IOException {
        assertThat(TextDecoder.decode("\ufeffa\r\n\ufeffb\ufeff\tc\n".getBytes(UTF_8), 100))
                .isEqualTo("a\nb\ufeff\tc\n");
    }

    @Test
    void sizeLimitAppliesToDecompressedText() throws IOException {
        byte[] gzipBytes = SavedForm.GZIP.encode("x".repeat(100_000));
        assertThat(TextDecoder.decode(gzipBytes, 100_000)).hasSize(100_000);
        assertThatIOException()
                .isThrownBy(() -> TextDecoder.decode(gzipBytes, 99_999))
                .withMessageContaining("at most 99999 bytes");
    }

    @Test
    void unreadableInputGivesSpecificError() {
        byte[] gzipBytes = SavedForm.GZIP.encode(TEXT);
        assertRefused(Arrays.copyOf(gzipBytes, gzipBytes.length / 2), "gzip data is corrupt or truncated");
        assertRefused(Arrays.copyOf(gzipBytes, 5), "gzip data is corrupt or truncated");
        assertRefused(SavedForm.gzip(gzipBytes), "line 1 is not UTF-8 text");
        assertRefused(Arrays.copyOf(SavedForm.POWERSHELL.encode(TEXT), 21), "line 1 is not UTF-16LE text");
        assertRefused("PK\003\004\024\0".getBytes(ISO_8859_1), "line 1 is not UTF-8 text");
        assertRefused(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd, 0}, "line 1 is not UTF-8 text");
    }

    private static void assertRefused(byte[] savedBytes, String cause) {
        assertThatIOException()
                .isThrownBy(() -> TextDecoder.decode(savedBytes, 1 << 20))
                .withMessageContaining(cause);
    }

    /** Returns a stream that yields one byte per read and always reports none available. */
    private static InputStream oneBytePerRead(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                return super.read(into, offset, Math.min(1, length));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
    }
}
