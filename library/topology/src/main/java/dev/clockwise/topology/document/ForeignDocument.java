package dev.clockwise.topology.document;

import dev.clockwise.topology.text.SavedText;
import java.util.regex.Pattern;

/**
 * Reads the YAML or JSON of another system as a {@link Value}. It allows more than our own documents do. YAML may have
 * anchors, aliases, merge keys, tags and values of several lines. JSON may have comments and trailing commas. Thread-safe.
 */
public final class ForeignDocument {

    private static final int MAX_DEPTH = 100;

    private static final Pattern COLOUR = Pattern.compile("\\e\\[[0-9;]*+[mK]");

    private ForeignDocument() {}

    /**
     * The text of a file in any form that {@link SavedText} reads. A byte that is not UTF-8 may stand in a comment, so it
     * becomes U+FFFD. Only 0xa0 becomes a no-break space, which it is in Latin-1. The colour codes of a terminal
     * are dropped.
     *
     * @param name what messages call the document
     * @throws DocumentException if the file is damaged or too large, or at the first control character
     */
    public static String text(byte[] bytes, String name) {
        String text = DocumentText.decode(bytes, name);
        if (SavedText.strayByte(text).isPresent()) {
            StringBuilder replaced = new StringBuilder(text.length());
            text.codePoints().map(ForeignDocument::withoutStrayByte).forEach(replaced::appendCodePoint);
            text = replaced.toString();
        }
        text = COLOUR.matcher(text).replaceAll("");
        DocumentText.requireText(text, name);
        return text;
    }

    private static int withoutStrayByte(int codePoint) {
        if (!SavedText.isStrayByte(codePoint)) {
            return codePoint;
        }
        return (codePoint & 0xff) == 0xa0 ? 0xa0 : 0xfffd;
    }

    /**
     * The whole document as a tree.
     *
     * @param name what messages call the document
     * @throws DocumentException if the text is malformed, empty, too large or more than one document
     */
    public static Value parse(String text, String name, DocumentFormat format) {
        ValueReader values = new ValueReader(Tokens.of(text, name, DocumentKind.FOREIGN, format), MAX_DEPTH, true);
        Token first = values.next();
        if (first.kind() == Token.Kind.END) {
            throw new Place(name, 1, 1).error("a document must not be empty: name another file");
        }
        Value root = values.read(first);
        values.requireEnd();
        return root;
    }
}
