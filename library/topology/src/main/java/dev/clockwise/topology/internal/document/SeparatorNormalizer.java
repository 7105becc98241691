package dev.clockwise.topology.internal.document;

import dev.clockwise.topology.internal.text.Whitespace;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.Scanner;

/**
 * Replaces tabs, no-break spaces and invalid bytes that would cause a parse error. Only characters between tokens or in
 * comments are replaced, so names, values, and line and column numbers are preserved. JSON is scanned as YAML.
 * Stores and their histories contain such documents, because they keep hand-written ones unchanged.
 */
final class SeparatorNormalizer {

    private SeparatorNormalizer() {}

    /**
     * Replaces separating tabs with spaces: YAML 1.2 allows them, but the parser does not. Tabs used for indentation
     * remain an error.
     */
    static String withoutTabs(String text) {
        return text.indexOf('\t') < 0 ? text : replaceOutsideTokens(text, separatingTabs(text), ' ');
    }

    private static BitSet separatingTabs(String text) {
        BitSet tabs = find(text, c -> c == '\t');
        int searchFrom = 0;
        for (int tab = tabs.nextSetBit(0); tab >= 0; tab = tabs.nextSetBit(searchFrom)) {
            int contentStart = text.lastIndexOf('\n', tab) + 1;
            int lineStart = contentStart;
            while (contentStart < text.length()
                    && (text.charAt(contentStart) == ' ' || text.charAt(contentStart) == '\t')) {
                contentStart++;
            }
            if (contentStart < text.length() && "#\r\n".indexOf(text.charAt(contentStart)) < 0) {
                tabs.clear(lineStart, contentStart);
            }
            int lineEnd = text.indexOf('\n', tab);
            searchFrom = lineEnd < 0 ? text.length() : lineEnd;
        }
        return tabs;
    }

    /** Replaces no-break spaces between tokens with ordinary spaces. */
    static String withoutNoBreakSpaces(String text) {
        return replaceOutsideTokens(text, find(text, Whitespace::isNoBreakSpace), ' ');
    }

    /** Replaces invalid UTF-8 bytes in comments with underscores. */
    static String withoutInvalidBytes(String text) {
        return replaceOutsideTokens(text, find(text, c -> c == DocumentText.INVALID_BYTES), '_');
    }

    private static BitSet find(String text, IntPredicate predicate) {
        BitSet found = new BitSet();
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            if (predicate.test(c)) {
                found.set(i);
            }
            i += Character.charCount(c);
        }
        return found;
    }

    /**
     * Replaces the given positions unless they are inside a token. Tokens are found by scanning a copy in which all
     * positions are replaced.
     */
    private static String replaceOutsideTokens(String text, BitSet positions, char replacement) {
        if (positions.isEmpty()) {
            return text;
        }
        Scanner scanner = YamlTokens.scanner(makeScannable(replaceAt(text, positions, replacement)));
        Cursor cursor = new Cursor(text);
        try {
            while (scanner.hasNext()) {
                var token = scanner.next();
                int start = cursor.moveTo(token.getStartMark().orElseThrow());
                positions.clear(start, cursor.moveTo(token.getEndMark().orElseThrow()));
            }
        } catch (MarkedYamlEngineException e) {
            // The parser will report this error. Leave the remaining text alone, since it may be part of a value.
            positions.clear(e.getProblemMark().map(cursor::moveTo).orElse(0), text.length());
        } catch (YamlEngineException | NumberFormatException e) {
            return text;
        }
        return replaceAt(text, positions, replacement);
    }

    /** Replaces tabs and invalid bytes, which would otherwise stop the scanner. */
    private static String makeScannable(String text) {
        return replaceAt(
                replaceAt(text, separatingTabs(text), ' '), find(text, c -> c == DocumentText.INVALID_BYTES), '_');
    }

    private static String replaceAt(String text, BitSet positions, char replacement) {
        if (positions.isEmpty()) {
            return text;
        }
        StringBuilder result = new StringBuilder(text);
        positions.stream().forEach(index -> result.setCharAt(index, replacement));
        return result.toString();
    }

    /** Converts parser marks, which count code points, to string indexes. Only moves forward. */
    private static final class Cursor {
        private final String text;
        private int codePoints;
        private int index;

        Cursor(String text) {
            this.text = text;
        }

        int moveTo(Mark mark) {
            for (; codePoints < mark.getIndex() && index < text.length(); codePoints++) {
                index += Character.charCount(text.codePointAt(index));
            }
            return index;
        }
    }
}
