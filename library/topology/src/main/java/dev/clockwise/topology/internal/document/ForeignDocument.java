package dev.clockwise.topology.internal.document;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.IOException;

/**
 * Parses another system's YAML or JSON into a {@link Value}. Parsing is more lenient than for Clockwise documents: YAML
 * may contain anchors, aliases, merge keys, tags and multi-line values, and JSON may contain comments and trailing
 * commas. Thread-safe.
 */
public final class ForeignDocument {

    private static final int MAX_DEPTH = 100;

    private ForeignDocument() {}

    /**
     * Decodes a file with {@link TextDecoder}.
     *
     * @param name the document name to use in error messages
     * @throws DocumentException if the file is not text, is too large or contains a control character
     */
    public static String text(byte[] bytes, String name) {
        try {
            String text = TextDecoder.decode(bytes, TopologyDocument.MAX_BYTES);
            DocumentText.requireText(text, name);
            return text;
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Parses the document into a tree.
     *
     * @param name the document name to use in error messages
     * @throws DocumentException if the text is malformed, empty or too large, or contains more than one document
     */
    public static Value parse(String text, String name, DocumentFormat format) {
        ValueReader values = new ValueReader(Tokens.of(text, name, DocumentKind.FOREIGN, format), MAX_DEPTH, true);
        Token first = values.next();
        if (first.kind() == Token.Kind.END) {
            throw new Place(name, 1, 1).error("a document must not be empty: specify another file");
        }
        Value root = values.read(first);
        values.requireEnd();
        return root;
    }
}
