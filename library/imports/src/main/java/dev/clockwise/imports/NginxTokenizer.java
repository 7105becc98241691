package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits an nginx configuration into statements as nginx does. A statement is a sequence of optionally quoted words
 * that ends with a semicolon or an opening brace. Single-use.
 */
final class NginxTokenizer {

    /** The token that ends a statement. */
    enum Terminator {
        SEMICOLON,
        OPEN_BRACE,
        /** A closing brace, which forms a statement with no words. */
        CLOSE_BRACE,
        END_OF_FILE
    }

    /** A statement's words, terminator and start location. */
    record Statement(List<Word> words, Terminator terminator, Place place) {

        /** Returns the first word, or an empty string if there is none. */
        String name() {
            return words.isEmpty() ? "" : words.get(0).text();
        }
    }

    private final ConfigText source;
    private final String text;
    private int index;
    private int line = 1;
    private int column = 1;

    NginxTokenizer(ConfigText source) {
        this.source = source;
        this.text = source.text();
    }

    /** Returns the next statement. The last one has the terminator {@code END_OF_FILE}. */
    Statement next() {
        List<Word> words = new ArrayList<>();
        @Nullable Place start = null;
        while (true) {
            skipSpace();
            Place location = source.place(line, column);
            start = start == null ? location : start;
            if (index == text.length()) {
                if (!words.isEmpty()) {
                    throw location.error("a statement must end with ; or { (was the end of the file, after "
                            + Formatting.quoted(words.get(0).text()) + ")");
                }
                return new Statement(words, Terminator.END_OF_FILE, location);
            }
            char c = text.charAt(index);
            if (c == ';' || c == '{') {
                if (words.isEmpty()) {
                    throw location.error("a statement must begin with a word (was " + c + ")");
                }
                advance();
                return skipIfLuaBlock(
                        new Statement(words, c == ';' ? Terminator.SEMICOLON : Terminator.OPEN_BRACE, start));
            }
            if (c == '}') {
                if (!words.isEmpty()) {
                    throw location.error("a statement must end with ; or { (was }, after "
                            + Formatting.quoted(words.get(0).text()) + ")");
                }
                advance();
                return new Statement(words, Terminator.CLOSE_BRACE, location);
            }
            words.add(c == '"' || c == '\'' ? readQuoted(location, c) : readUnquoted(location));
        }
    }

    private Statement skipIfLuaBlock(Statement statement) {
        if (statement.terminator != Terminator.OPEN_BRACE || !statement.name().endsWith("_by_lua_block")) {
            return statement;
        }
        skipLua(statement);
        return new Statement(statement.words, Terminator.SEMICOLON, statement.place);
    }

    private void skipSpace() {
        while (index < text.length()) {
            char c = text.charAt(index);
            if (c == '#') {
                skipLine();
            } else if (isSpace(c)) {
                advance();
            } else {
                return;
            }
        }
    }

    private void skipLine() {
        while (index < text.length() && text.charAt(index) != '\n') {
            advance();
        }
    }

    private Word readQuoted(Place location, char quote) {
        StringBuilder word = new StringBuilder();
        advance();
        while (index < text.length() && text.charAt(index) != quote) {
            if (text.charAt(index) == '\\' && index + 1 < text.length()) {
                unescape(word);
            } else {
                word.append(advance());
            }
        }
        if (index == text.length()) {
            throw location.error("a quoted string must end with " + quote + " (was the end of the file)");
        }
        advance();
        boolean isDelimited =
                index == text.length() || isSpace(text.charAt(index)) || ";{)".indexOf(text.charAt(index)) >= 0;
        if (!isDelimited) {
            throw source.place(line, column)
                    .error("a space, ; or { must follow a quoted string (was " + text.charAt(index) + ")");
        }
        return new Word(word.toString(), location);
    }

    private Word readUnquoted(Place location) {
        StringBuilder word = new StringBuilder();
        while (index < text.length()) {
            char c = text.charAt(index);
            boolean variable = c == '{' && word.length() > 0 && word.charAt(word.length() - 1) == '$';
            if (isSpace(c) || c == ';' || (c == '{' && !variable)) {
                break;
            }
            if (c == '\\' && index + 1 < text.length()) {
                unescape(word);
            } else {
                word.append(advance());
            }
        }
        return new Word(word.toString(), location);
    }

    /** Decodes an escape sequence. As in nginx, an unknown sequence keeps its backslash. */
    private void unescape(StringBuilder word) {
        advance();
        char c = advance();
        switch (c) {
            case '"', '\'', '\\' -> word.append(c);
            case 't' -> word.append('\t');
            case 'r' -> word.append('\r');
            case 'n' -> word.append('\n');
            default -> word.append('\\').append(c);
        }
    }

    /** Skips a Lua block up to its closing brace, ignoring braces in strings and comments. */
    private void skipLua(Statement statement) {
        int depth = 1;
        while (depth > 0) {
            if (index == text.length()) {
                throw statement.place.error("the block of " + Formatting.quoted(statement.name())
                        + " must end with } (was the end of the file)");
            }
            char c = advance();
            if (c == '"' || c == '\'') {
                skipLuaString(c);
            } else if (c == '-' && text.startsWith("-", index)) {
                skipLine();
            } else if (c == '{') {
                depth++;
            } else if (c == '}') {
                depth--;
            }
        }
    }

    private void skipLuaString(char quote) {
        while (index < text.length() && text.charAt(index) != quote && text.charAt(index) != '\n') {
            if (advance() == '\\' && index < text.length()) {
                advance();
            }
        }
        if (index < text.length()) {
            advance();
        }
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\t' || c == '\n' || c == '\r';
    }

    private char advance() {
        char c = text.charAt(index++);
        if (c == '\n') {
            line++;
            column = 1;
        } else if (!Character.isLowSurrogate(c)) {
            column++;
        }
        return c;
    }
}
