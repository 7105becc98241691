package dev.clockwise.router.rejection;

import dev.clockwise.topology.text.Formatting;

/** An error in a form that operators may see: one line without values or passwords, and its remedy. */
public record Example(String client, String withKeys, String withoutKeys, String remedy) {

    private static final int MAX_LENGTH = 500;

    static Example of(Reason reason, String error, String client) {
        // Errors quote keys and settings in parentheses. The patterns are greedy, because a key may contain any text.
        String hidden = reason == Reason.INVALID
                ? error.replaceFirst("(?s) '.*", " …")
                : error.replaceFirst("(?s)^(KEYTOOLARGE .*?key) .* has ", "$1 … has ")
                        .replaceFirst("(?s)\\(.*\\)(:|, and) ", "(…)$1 ");
        boolean crossKey = error.startsWith("CROSS");
        int separator = hidden.indexOf(crossKey ? ": " : "; ");
        String advice = separator < 0 ? "" : hidden.substring(separator);
        return new Example(
                client,
                toLine(crossKey || reason == Reason.LIMIT ? error : hidden, advice),
                toLine(hidden, advice),
                advice.isEmpty() ? reason.defaultRemedy : toLine(advice.substring(2), ""));
    }

    private static String toLine(String text, String omittedSuffix) {
        String line = text.endsWith(omittedSuffix) ? text.substring(0, text.length() - omittedSuffix.length()) : text;
        return Formatting.escape(Formatting.truncate(line, MAX_LENGTH));
    }
}
