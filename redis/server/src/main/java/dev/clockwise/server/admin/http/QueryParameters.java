package dev.clockwise.server.admin.http;

import java.io.ByteArrayOutputStream;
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
        if (!text.isEmpty()) {
            for (String part : text.split("&", -1)) {
                int equals = part.indexOf('=');
                String name = equals < 0 ? part : part.substring(0, equals);
                byte[] value = percentDecode(equals < 0 ? "" : part.substring(equals + 1));
                if (query.values.put(name, value) != null) {
                    throw new BadQueryException("query parameter " + name + " must not be repeated");
                }
            }
        }
        return query;
    }

    private static byte[] percentDecode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '%') {
                bytes.write(c); // the HTTP decoder maps each byte to one char
                continue;
            }
            int high = hexDigitAt(text, i + 1);
            int low = hexDigitAt(text, i + 2);
            if (high < 0 || low < 0) {
                throw new BadQueryException("a percent sign must be followed by two hexadecimal digits (was \""
                        + text.substring(i, Math.min(text.length(), i + 3)) + "\"): encode a literal one as %25");
            }
            bytes.write(high << 4 | low);
            i += 2;
        }
        return bytes.toByteArray();
    }

    private static int hexDigitAt(String text, int index) {
        return index < text.length() ? Character.digit(text.charAt(index), 16) : -1;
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
