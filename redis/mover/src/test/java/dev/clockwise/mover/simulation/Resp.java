package dev.clockwise.mover.simulation;

import java.util.List;

/** Replies of a server. */
final class Resp {
    static final String OK = "+OK\r\n";
    static final String PONG = "+PONG\r\n";

    private Resp() {}

    static String number(long number) {
        return ":" + number + "\r\n";
    }

    static String text(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    static String error(String text) {
        return "-" + text + "\r\n";
    }

    static String array(List<String> replies) {
        return "*" + replies.size() + "\r\n" + String.join("", replies);
    }

    static String array(String... replies) {
        return array(List.of(replies));
    }

    static String texts(List<String> texts) {
        return array(texts.stream().map(Resp::text).toList());
    }
}
