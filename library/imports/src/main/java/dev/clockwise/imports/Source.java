package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.ForeignDocument;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a configuration, its lines without their ends, and what messages call it.
 *
 * @param hadNoBreakSpaces whether some of its spaces were saved as no-break spaces
 */
record Source(String name, String text, List<String> lines, boolean hadNoBreakSpaces) {

    /** The most servers of a file, in lines or from templates. So many can be imported in a heap of 256 MiB. */
    static final int MAX_SERVERS = 200_000;

    private static final int MAX_LINES = 1_000_000;

    /** A line with a server of nginx, HAProxy, twemproxy or mcrouter. */
    private static final Pattern SERVER =
            Pattern.compile("(?m)^[ \\t]*+(?:server[ \\t]++[^{\\s]|(?:- ++|\")[^\\s:]++:\\d)");

    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern VERSION = Pattern.compile("[\\s{]*+\"?clockwise\"?\\s*:\\s*\"?[0-9].*");

    static Source of(String name, byte[] bytes) {
        // Files that were joined have byte order marks in the middle.
        String saved = ForeignDocument.text(bytes, name).replace("\n\ufeff", "\n");
        String text = SavedText.withPlainSpaces(saved);
        return of(name, text, !text.equals(saved));
    }

    private static Source of(String name, String text, boolean hadNoBreakSpaces) {
        long lines = text.chars().filter(c -> c == '\n').count();
        if (lines > MAX_LINES) {
            throw new DocumentException(
                    name,
                    "a configuration must have at most " + MAX_LINES + " lines (had " + lines
                            + "): import only the part with the pool");
        }
        long servers = lines > MAX_SERVERS ? SERVER.matcher(text).results().count() : 0;
        if (servers > MAX_SERVERS) {
            throw new DocumentException(
                    name,
                    "a configuration must have at most " + MAX_SERVERS + " servers (had " + servers
                            + "): import only the part with the pool");
        }
        return new Source(name, text, text.lines().toList(), hadNoBreakSpaces);
    }

    /** A text that was taken out of this one. */
    Source part(String partName, String partText) {
        return of(partName, partText, hadNoBreakSpaces);
    }

    /** A part of this text that begins in the given line, so that its places are those of this text. */
    Source partFrom(int line, List<String> partLines) {
        return part(name, "\n".repeat(line - 1) + String.join("\n", partLines) + "\n");
    }

    /** Whether it begins as JSON does. */
    boolean isJson() {
        String start = text.stripLeading();
        return start.startsWith("{") || start.startsWith("[");
    }

    Value yaml() {
        return ForeignDocument.parse(text, name, DocumentFormat.YAML);
    }

    Value json() {
        return ForeignDocument.parse(text, name, DocumentFormat.JSON);
    }

    /** Whether a whole line matches. The pattern must take linear time. */
    boolean hasLine(Pattern pattern) {
        return lines.stream().anyMatch(line -> pattern.matcher(line).matches());
    }

    /** Whether it has the version field of a Clockwise document. */
    boolean isOwnDocument() {
        return hasLine(VERSION);
    }

    Place place(int line, int column) {
        return new Place(name, line, column);
    }

    /** The words of a line, split at white space. */
    List<Word> words(int line) {
        String row = lines.get(line - 1);
        List<Word> words = new ArrayList<>();
        int column = 1;
        Matcher word = WORD.matcher(row);
        for (int counted = 0; word.find(); counted = word.start()) {
            column += row.codePointCount(counted, word.start());
            words.add(new Word(word.group(), place(line, column)));
        }
        return words;
    }
}
