package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.ForeignDocument;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a configuration, its lines without their ends, and what messages call it. */
record Source(String name, String text, List<String> lines) {

    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern VERSION = Pattern.compile("[\\s{]*+\"?clockwise\"?\\s*:\\s*\"?[0-9].*");

    static Source of(String name, byte[] bytes) {
        String text = ForeignDocument.text(bytes, name);
        return new Source(name, text, text.lines().toList());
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
