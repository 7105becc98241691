package dev.clockwise.server.admin.http;

import dev.clockwise.topology.internal.text.Formatting;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a URL query string. Values are decoded as raw bytes, so {@code %ff} is the byte 255, and {@code +}
 * is not converted to a space. Immutable.
 */
public final class QueryParameters {

    private final Map<String, byte[]> values = new LinkedHashMap<>();

    private QueryParameters() {}

    /**
     * Parses a raw query string.
     *
     * @throws BadQueryException if a parameter is repeated or a percent escape is invalid
     */
    public static QueryParameters parse(String text) {
        QueryParameters query = new QueryParameters();
        decode(text).forEach((name, values) -> {
            if (values.size() > 1) {
                throw new BadQueryException("query parameter " + name + " must not be repeated");
            }
            query.values.put(name, values.get(0).getBytes(StandardCharsets.ISO_8859_1));
        });
        return query;
    }

    /** Decodes each byte to one char. */
    private static Map<String, List<String>> decode(String text) {
        try {
            return QueryStringDecoder.builder()
                    .hasPath(false)
                    .charset(StandardCharsets.ISO_8859_1)
                    .semicolonIsNormalChar(true)
                    .htmlQueryDecoding(false)
                    .build(text)
                    .parameters();
        } catch (IllegalArgumentException e) {
            throw new BadQueryException(
                    "a percent sign must be followed by two hexadecimal digits (the query was "
                            + Formatting.quoted(text) + "): encode a literal one as %25",
                    e);
        }
    }

    /** Returns a copy that contains only the named parameter. */
    public QueryParameters withOnly(String name) {
        QueryParameters query = new QueryParameters();
        query.values.putAll(values);
        query.values.keySet().retainAll(List.of(name));
        return query;
    }

    /** Returns a parameter's bytes, or null if it is absent. */
    public byte @Nullable [] bytesOf(String name) {
        return values.get(name);
    }

    /** Returns a parameter decoded as UTF-8, or null if it is absent. */
    public @Nullable String text(String name) {
        byte[] value = values.get(name);
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    /** Returns an integer parameter between 1 and {@code max}, or {@code defaultValue} if it is absent. */
    public int positiveInt(String name, int defaultValue, int max) {
        String text = text(name);
        if (text == null) {
            return defaultValue;
        }
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (number < 1 || number > max) {
            throw new BadQueryException(name + " must be a whole number from 1 to " + max + " (was \"" + text + "\")");
        }
        return number;
    }

    /** Rejects any parameter that is not listed. */
    public void rejectUnknownParameters(String... names) {
        for (String name : values.keySet()) {
            if (!List.of(names).contains(name)) {
                throw new BadQueryException("unknown query parameter \"" + name + "\": the valid parameters are "
                        + String.join(", ", names));
            }
        }
    }
}
