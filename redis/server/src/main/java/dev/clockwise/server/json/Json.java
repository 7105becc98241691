package dev.clockwise.server.json;

import java.io.OutputStream;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.jr.ob.JSON;
import tools.jackson.jr.ob.JacksonJrExtension;
import tools.jackson.jr.ob.api.ExtensionContext;

/**
 * Writes and reads records as JSON. Fields have the names and the order of the record's components. An enum or an
 * {@code Instant} is its {@code toString()}, and a {@code Node} is its id, or null for {@code Node.NONE}.
 *
 * <p>This uses Jackson jr, because loading Jackson databind makes a command start a quarter slower. Thread-safe.
 */
public final class Json {

    private static final JSON MAPPER = JSON.builder(JsonFactory.builder()
                    .rootValueSeparator("")
                    .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                    .build())
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES, JSON.Feature.FAIL_ON_UNKNOWN_TYPE_WRITE)
            .disable(JSON.Feature.USE_IS_GETTERS, JSON.Feature.FLUSH_AFTER_WRITE_VALUE)
            .register(new JacksonJrExtension() {
                @Override
                protected void register(ExtensionContext context) {
                    context.insertProvider(new ValueCodecs());
                }
            })
            .build();

    /** A value that is JSON already. */
    public record Raw(String json) {}

    private Json() {}

    /** Writes a document as one line of UTF-8, without flushing or closing the stream. */
    public static void write(OutputStream out, Record document) {
        lines(out).accept(document);
    }

    /** Returns a writer that works like {@link #write}, and is faster for many documents. It is not thread-safe. */
    public static Consumer<Record> lines(OutputStream out) {
        JsonGenerator generator = MAPPER.createGenerator(out);
        return document -> {
            MAPPER.write(document, generator);
            generator.writeRaw('\n').flush();
        };
    }

    /** Returns a document as one line, without a line terminator. */
    public static String toText(Record document) {
        return MAPPER.asString(document);
    }

    /**
     * Reads a document. Unknown fields are ignored, and missing ones are null.
     *
     * @throws IllegalArgumentException if the text is not a JSON object, or a field has another type
     */
    public static <T extends Record> T read(String text, Class<T> type) {
        try {
            return Optional.ofNullable(MAPPER.beanFrom(type, text))
                    .orElseThrow(() -> new IllegalArgumentException("the document is null"));
        } catch (JacksonException | DateTimeParseException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
