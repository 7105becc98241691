package dev.clockwise.cli.keys;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Counts what may be part of the keys or only of the file's form, and warns of it. Not thread-safe. */
public final class Doubts {

    private static final String OR_RAW = ", or add --raw if the keys are meant so";

    /** As redis-cli numbers the items of a reply on a terminal. */
    private static final Pattern NUMBERED = Pattern.compile("(?s) *[0-9]+\\) \".*");

    private final List<String> others = new ArrayList<>();
    private long keys;
    private long quoted;
    private boolean quotedCell;
    private long padded;
    private long withNul;

    /** Looks at a key. The usual one costs a look at its first and last byte. */
    public void key(byte[] bytes, int from, int to) {
        keys++;
        if (from == to) {
            return;
        }
        byte first = bytes[from];
        byte last = bytes[to - 1];
        if (last == '"' || last == '\'') {
            boolean both = first == last && to - from > 1;
            if (both
                    || NUMBERED.matcher(new String(bytes, from, to - from, StandardCharsets.ISO_8859_1))
                            .matches()) {
                quoted++;
                // A spreadsheet quotes only the cells with a separator or a quote.
                for (int i = from + 1; first == '"' && i < to - 1; i++) {
                    quotedCell |= bytes[i] == ',' || bytes[i] == ';' || bytes[i] == '"';
                }
                return;
            }
        }
        if (first == 0 || last == 0) {
            withNul++;
        } else if (first <= ' ' || last <= ' ') {
            padded += Blanks.isPadded(new String(bytes, from, to - from, StandardCharsets.UTF_8)) ? 1 : 0;
        }
    }

    /** Adds a warning: its cause and remedy. */
    public void add(String warning) {
        others.add(warning + OR_RAW);
    }

    void addAll(Doubts other) {
        others.addAll(other.others);
        keys += other.keys;
        quoted += other.quoted;
        quotedCell |= other.quotedCell;
        padded += other.padded;
        withNul += other.withNul;
    }

    long keys() {
        return keys;
    }

    /** {@code 3 of 12}: a part of all keys. */
    public String ofAll(long part) {
        return Wording.count(part) + " of " + Wording.count(keys);
    }

    /** Prints the warnings about the file of this name. */
    public void report(String name, Terminal terminal) {
        List<String> warnings = new ArrayList<>(others);
        if (withNul > 0) {
            warnings.add(ofAll(withNul)
                    + " keys start or end with a NUL byte, as in UTF-16 that was appended to UTF-8: save the file in one encoding"
                    + OR_RAW);
        }
        if (quotedCell || 2 * quoted > keys) {
            warnings.add(ofAll(quoted) + " keys are in quotes, which count as part of a key: remove them"
                    + " (redis-cli prints none into a pipe)" + OR_RAW);
        }
        if (padded > 0) {
            warnings.add("a blank at the start or end of " + ofAll(padded)
                    + " keys counts as part of the key: remove it" + OR_RAW);
        }
        warnings.forEach(warning -> terminal.warn("warning: " + name + ": " + warning));
    }
}
