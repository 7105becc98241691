package dev.clockwise.mover.simulation;

import java.util.List;

/** Encodes RESP values as strings with one character per byte. */
final class Resp {
    static final String OK = "+OK\r\n";
    static final String PONG = "+PONG\r\n";

    private Resp() {}

    static String integer(long number) {
        return ":" + number + "\r\n";
    }

    static String bulkString(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    static String error(String message) {
        return "-" + message + "\r\n";
    }

    static String array(List<String> elements) {
        return "*" + elements.size() + "\r\n" + String.join("", elements);
    }

    static String array(String... elements) {
        return array(List.of(elements));
    }

    static String bulkStringArray(List<String> values) {
        return array(values.stream().map(Resp::bulkString).toList());
    }
}
