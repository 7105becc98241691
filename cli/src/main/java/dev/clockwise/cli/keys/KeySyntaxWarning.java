package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds one key that appears to include its file's syntax, such as quotes or a second column. Any text is a valid key,
 * so this is only a warning. Thread-safe.
 */
final class KeySyntaxWarning {

    static final String RAW_HINT = ", or add --raw if this is intended";

    /** Also matches the items of a reply as redis-cli numbers them. */
    private static final Pattern QUOTED = Pattern.compile("(?s)([\"']).*\\1|[^\"]*[)\\]] \".*\"");

    /** Keys may contain commas, so only a header row, a quoted or empty cell, or a tab indicates columns. */
    private static final Pattern COLUMNS = Pattern.compile(
            "(?i)\t|^sep=.$|[\"'][,;] ?[\"'\\d]|[,;]$|^(?=[a-z_ ]*[,;][a-z_ ,;]*$)(.*[,;])?(keys?|name|^id)([,;]|$)");

    private static final Pattern JSON = Pattern.compile("^\\{ *\".*}$");

    private static final Pattern ESCAPE = Pattern.compile("\\\\x\\p{XDigit}{2}|\\e\\[");

    private volatile @Nullable String warning;

    void inspectEnds(KeyBatch keys) {
        for (int i = 0; i < keys.count(); i++) {
            inspectEnds(keys.bytes(), keys.offset(i), keys.offset(i) + keys.length(i));
        }
    }

    /** Checks a key for quotes and padding. For a typical key, only the first and last bytes are examined. */
    void inspectEnds(byte[] bytes, int from, int to) {
        if (from < to && (bytes[from] <= ' ' || bytes[to - 1] <= '\'') && warning == null) {
            String key = new String(bytes, from, to - from, UTF_8);
            if ((key.endsWith("\"") || key.endsWith("'")) && QUOTED.matcher(key).matches()) {
                warn(key, "is in quotes, which count as part of the key: remove them");
            } else if (Whitespace.isPadded(key)) {
                warn(key, "has leading or trailing whitespace, which counts as part of the key: remove it");
            }
        }
    }

    /** Checks a line of a key list for JSON, columns and escapes. This is too slow for every line. */
    void inspectLine(String line) {
        if (JSON.matcher(line).find()) {
            warn(line, "appears to be JSON, but is read as one key: extract the keys, for example with jq -r");
        } else if (COLUMNS.matcher(line).find()) {
            warn(line, "appears to have several columns or items, but is read as one key: keep one key per line");
        } else if (ESCAPE.matcher(line).find()) {
            warn(line, "contains an escape or a color code, which is not decoded: write the plain key");
        }
    }

    /** Sets the warning, unless there is one. */
    void warn(String line, String problem) {
        if (warning == null) {
            warning = Formatting.quoted(line) + " " + problem + RAW_HINT;
        }
    }

    Optional<String> text() {
        return Optional.ofNullable(warning);
    }
}
