package dev.clockwise.dialect;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** The request parts that a recorded program hashed, for cases that do not use keys.txt unchanged. */
final class RequestKeys {

    private RequestKeys() {}

    /** Returns the key set with this name. */
    static List<byte[]> named(String name) {
        return switch (name) {
            case "all" -> Recorded.KEYS;
            case "header" -> made("keys.txt", key -> upTo(key, ','));
            case "uri" -> made("uris.txt", uri -> upTo(uri, '?'));
            case "uri-whole" -> made("uris.txt", uri -> uri);
            case "uri-len-8" -> made("uris.txt", uri -> upTo(uri.substring(0, Math.min(8, uri.length())), '?'));
            case "uri-depth-2" -> made("uris.txt", uri -> firstTwoSegments(upTo(uri, '?')));
            default -> throw new AssertionError("unknown keys " + name);
        };
    }

    private static List<byte[]> made(String resource, UnaryOperator<String> part) {
        return Recorded.resource(resource)
                .lines()
                .map(line -> part.apply(line).getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private static String upTo(String text, char end) {
        int at = text.indexOf(end);
        return at < 0 ? text : text.substring(0, at);
    }

    /** Returns the URI up to its third slash. */
    private static String firstTwoSegments(String uri) {
        int third = uri.indexOf('/', uri.indexOf('/', uri.indexOf('/') + 1) + 1);
        return third <= 0 ? uri : uri.substring(0, third);
    }
}
