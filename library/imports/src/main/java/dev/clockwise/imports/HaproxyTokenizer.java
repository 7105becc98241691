package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a line of an HAProxy configuration into words, handling quotes, escapes and comments. */
final class HaproxyTokenizer {

    private static final String HEX = "0123456789abcdefABCDEF";

    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{[^}\"]*+}|[A-Za-z0-9_]++)");

    private final ConfigText source;
    private final int lineNumber;
    private final String text;
    private final List<Word> variables = new ArrayList<>();
    private int index;
    private int countedIndex;
    private int column = 1;

    private HaproxyTokenizer(ConfigText source, int lineNumber) {
        this.source = source;
        this.lineNumber = lineNumber;
        this.text = source.lines().get(lineNumber - 1);
    }

    /**
     * A tokenized line.
     *
     * @param words the words of the line
     * @param variables the environment variable references, each with the location of its enclosing word
     */
    record Line(List<Word> words, List<Word> variables) {}

    /**
     * Tokenizes a line.
     *
     * @throws DocumentException if a quote is not closed
     */
    static Line of(ConfigText source, int lineNumber) {
        HaproxyTokenizer tokenizer = new HaproxyTokenizer(source, lineNumber);
        return new Line(tokenizer.words(), tokenizer.variables);
    }

    private List<Word> words() {
        List<Word> words = new ArrayList<>();
        while (true) {
            while (index < text.length() && isSpace(text.charAt(index))) {
                index++;
            }
            if (index == text.length() || text.charAt(index) == '#') {
                return words;
            }
            words.add(readWord());
        }
    }

    private Word readWord() {
        Place place = locationOf(index);
        StringBuilder word = new StringBuilder();
        while (index < text.length() && !isSpace(text.charAt(index)) && text.charAt(index) != '#') {
            char c = text.charAt(index++);
            switch (c) {
                case '\\' -> unescape(word);
                case '"', '\'' -> readQuoted(word, c, place);
                default -> word.append(c);
            }
        }
        return new Word(word.toString(), place);
    }

    private void readQuoted(StringBuilder word, char quote, Place wordStart) {
        Place start = locationOf(index - 1);
        while (index < text.length() && text.charAt(index) != quote) {
            if (quote == '"') {
                findVariable(wordStart);
            }
            char c = text.charAt(index++);
            if (c == '\\' && quote == '"') {
                unescape(word);
            } else {
                word.append(c);
            }
        }
        if (index == text.length()) {
            throw start.error("a quoted string must end with " + quote + " (was the end of the line)");
        }
        index++;
    }

    /** Records an environment variable reference. HAProxy expands these only inside double quotes. */
    private void findVariable(Place wordStart) {
        Matcher variable = VARIABLE.matcher(text).region(index, text.length());
        if (variable.lookingAt()) {
            variables.add(new Word(variable.group(), wordStart));
        }
    }

    private void unescape(StringBuilder word) {
        if (index == text.length()) {
            word.append('\\');
            return;
        }
        char c = text.charAt(index++);
        switch (c) {
            case 'n' -> word.append('\n');
            case 'r' -> word.append('\r');
            case 't' -> word.append('\t');
            case 'x' -> readHex(word);
            default -> word.append(c);
        }
    }

    private void readHex(StringBuilder word) {
        boolean hasTwoDigits = index + 2 <= text.length()
                && HEX.indexOf(text.charAt(index)) >= 0
                && HEX.indexOf(text.charAt(index + 1)) >= 0;
        if (!hasTwoDigits) {
            throw locationOf(index - 2).error("\\x must be followed by two hexadecimal digits");
        }
        word.append((char) Integer.parseInt(text, index, index + 2, 16));
        index += 2;
    }

    /**
     * Returns the location of an index. Indexes must not decrease between calls, because columns are counted
     * incrementally.
     */
    private Place locationOf(int position) {
        column += text.codePointCount(countedIndex, position);
        countedIndex = position;
        return source.place(lineNumber, column);
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\t';
    }
}
