package dev.clockwise.topology.document;

import dev.clockwise.topology.text.SavedText;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.Scanner;

/**
 * Replaces characters that the parser refuses, where they lie between tokens or in comments. Names and values keep every
 * character, and each character keeps its line and column. JSON is scanned as YAML.
 */
final class BetweenTokens {

    private BetweenTokens() {}

    /** YAML 1.2 allows a tab wherever a space separates, but the parser does not. A tab that indents stays an error. */
    static String withoutTabs(String text) {
        return text.indexOf('\t') < 0 ? text : replace(text, separatingTabs(text), ' ');
    }

    private static BitSet separatingTabs(String text) {
        BitSet tabs = find(text, c -> c == '\t');
        int line = 0;
        for (int tab = tabs.nextSetBit(0); tab >= 0; tab = tabs.nextSetBit(line)) {
            int content = text.lastIndexOf('\n', tab) + 1;
            int start = content;
            while (content < text.length() && (text.charAt(content) == ' ' || text.charAt(content) == '\t')) {
                content++;
            }
            if (content < text.length() && "#\r\n".indexOf(text.charAt(content)) < 0) {
                tabs.clear(start, content);
            }
            int end = text.indexOf('\n', tab);
            line = end < 0 ? text.length() : end;
        }
        return tabs;
    }

    /** The text with a space for each no-break space that separates. */
    static String withoutNoBreakSpaces(String text) {
        return replace(text, find(text, SavedText::isNoBreakSpace), ' ');
    }

    /** The text without the bytes in its comments that are not UTF-8. */
    static String withoutStrayBytes(String text) {
        return replace(text, find(text, SavedText::isStrayByte), '_');
    }

    private static BitSet find(String text, IntPredicate wanted) {
        BitSet found = new BitSet();
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            if (wanted.test(c)) {
                found.set(i);
            }
            i += Character.charCount(c);
        }
        return found;
    }

    /** Scans the text with all places filled, and then fills only those that were in no token. */
    private static String replace(String text, BitSet places, char filler) {
        if (places.isEmpty()) {
            return text;
        }
        Scanner scanner = YamlTokens.scanner(scannable(filled(text, places, filler)));
        Cursor cursor = new Cursor(text);
        try {
            while (scanner.hasNext()) {
                var token = scanner.next();
                int start = cursor.moveTo(token.getStartMark().orElseThrow());
                places.clear(start, cursor.moveTo(token.getEndMark().orElseThrow()));
            }
        } catch (MarkedYamlEngineException e) {
            // The parser reports this fault. What follows it may be in a value.
            places.clear(e.getProblemMark().map(cursor::moveTo).orElse(0), text.length());
        } catch (YamlEngineException | NumberFormatException e) {
            return text;
        }
        return filled(text, places, filler);
    }

    /** The scanner must get past the characters that another call replaces. */
    private static String scannable(String text) {
        return filled(filled(text, separatingTabs(text), ' '), find(text, SavedText::isStrayByte), '_');
    }

    private static String filled(String text, BitSet places, char filler) {
        if (places.isEmpty()) {
            return text;
        }
        StringBuilder filled = new StringBuilder(text);
        places.stream().forEach(place -> filled.setCharAt(place, filler));
        return filled.toString();
    }

    /** Turns marks, which count code points, into indexes of the text. It never moves back. */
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
