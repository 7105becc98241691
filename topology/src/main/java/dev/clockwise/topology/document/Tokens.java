package dev.clockwise.topology.document;

/**
 * The tokens of one document, well nested, of which {@link Token.Kind#END} is the last. Not safe for several threads.
 */
interface Tokens {

    /**
     * The tokens of a text, with or without a byte order mark, in the format that it has.
     *
     * @param name what messages call the document
     * @throws DocumentException if it is no plain text
     */
    static Tokens of(String document, String name, DocumentKind kind) {
        String text = DocumentText.withoutMark(document);
        DocumentText.requireText(text, name);
        return of(text, name, kind, DocumentFormat.of(text));
    }

    /** The tokens of a plain text in a given format. */
    static Tokens of(String text, String name, DocumentKind kind, DocumentFormat format) {
        return switch (format) {
            case YAML -> new YamlTokens(text, name, kind);
            case JSON -> new JsonTokens(text, name, kind);
        };
    }

    /**
     * The next token.
     *
     * @throws DocumentException if the document breaks the rules of its format
     */
    Token next();
}
