package dev.clockwise.topology.document;

/**
 * Reads the YAML or JSON of another system as a {@link Value}. It allows more than our own documents do. YAML may have
 * anchors, aliases, tags and values of several lines. JSON may have comments and trailing commas. Safe for any thread.
 */
public final class ForeignDocument {

    private static final int MAX_DEPTH = 100;

    private ForeignDocument() {}

    /**
     * Decodes UTF-8 and drops a byte order mark.
     *
     * @param name what messages call the document
     * @throws DocumentException at the first byte that is not plain text
     */
    public static String text(byte[] bytes, String name) {
        String text = DocumentText.withoutMark(DocumentText.decode(bytes, name));
        DocumentText.requireText(text, name);
        return text;
    }

    /**
     * The whole document as a tree.
     *
     * @param name what messages call the document
     * @throws DocumentException if the text is malformed, empty, too large or more than one document
     */
    public static Value parse(String text, String name, DocumentFormat format) {
        ValueReader values = new ValueReader(Tokens.of(text, name, DocumentKind.FOREIGN, format), MAX_DEPTH);
        Token first = values.next();
        if (first.kind() == Token.Kind.END) {
            throw new Place(name, 1, 1).error("a document must not be empty: name another file");
        }
        Value root = values.read(first);
        values.requireEnd();
        return root;
    }
}
