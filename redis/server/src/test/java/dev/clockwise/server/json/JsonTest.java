package dev.clockwise.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {

    enum Level {
        WARNING;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Event(
            Level level,
            @Nullable Instant since,
            long count,
            boolean recent,
            @Nullable Double share) {}

    private record Log(
            String name, List<Event> events, @Nullable Event last) {}

    private record Owner(
            @Inline @Nullable KeyJson key,
            Node owner,
            BigDecimal weight,
            @Nullable String zone,
            @OmitIfNull @Nullable String note) {}

    @Test
    void writesComponentsInOrderOnOneLine() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        Json.write(out, new Owner(KeyJson.of("é\n".getBytes(UTF_8)), Node.of("a"), new BigDecimal("1E+2"), "z", "n"));

        assertThat(out.toString(UTF_8))
                .isEqualTo("{\"key\":\"é\\n\",\"owner\":\"a\",\"weight\":100,\"zone\":\"z\",\"note\":\"n\"}\n");
    }

    @Test
    void writesNullUnlessTheComponentIsInlineOrOmitted() {
        assertThat(Json.toText(new Owner(null, Node.NONE, BigDecimal.ONE, null, null)))
                .isEqualTo("{\"owner\":null,\"weight\":1,\"zone\":null}");
    }

    @Test
    void binaryKeyIsBase64() {
        assertThat(Json.toText(KeyJson.of(new byte[] {(byte) 0xff}))).isEqualTo("{\"keyBase64\":\"/w==\"}");
    }

    @Test
    void readsWhatItWrites() {
        Event event = new Event(Level.WARNING, Instant.parse("2027-01-02T03:04:05Z"), 7, true, 0.5);
        Log log = new Log("a", List.of(event, new Event(Level.WARNING, null, 0, false, null)), null);

        assertThat(Json.read(Json.toText(log), Log.class)).isEqualTo(log);
    }

    @Test
    void readingIgnoresUnknownFieldsAndDefaultsMissingOnes() {
        assertThat(Json.read("{\"level\":\"warning\",\"other\":{\"a\":[1]}}", Event.class))
                .isEqualTo(new Event(Level.WARNING, null, 0, false, null));
    }
}
