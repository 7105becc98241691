package dev.clockwise.topology.document;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The tokens of one document, well nested, of which {@link Token.Kind#END} is the last. Not thread-safe.
 */
interface Tokens {

    /**
     * Reads one of our own documents, with or without a byte order mark. If it fails and has no-break spaces, it is read
     * again with spaces between its tokens. So a document that is valid as it stands never changes its meaning.
     *
     * @param name what messages call the document
     * @param reader is given the tokens, which it may ask for several times
     * @throws DocumentException if it is no plain text, or the reader refuses it
     */
    static <T> T read(String document, String name, DocumentKind kind, Function<Supplier<Tokens>, T> reader) {
        String text = DocumentText.withoutMark(document);
        try {
            return reader.apply(() -> of(text, name, kind));
        } catch (DocumentException e) {
            String spaced = BetweenTokens.withoutNoBreakSpaces(text);
            if (spaced.equals(text)) {
                throw e;
            }
            return reader.apply(() -> of(spaced, name, kind));
        }
    }

    private static Tokens of(String document, String name, DocumentKind kind) {
        DocumentFormat format =
                JsonTokens.beginsWithComment(document) ? DocumentFormat.JSON : DocumentFormat.of(document);
        String text = format == DocumentFormat.YAML ? BetweenTokens.withoutStrayBytes(document) : document;
        DocumentText.requireText(text, name);
        return of(text, name, kind, format);
    }

    /** The tokens of a plain text in a given format. */
    static Tokens of(String text, String name, DocumentKind kind, DocumentFormat format) {
        return switch (format) {
            case YAML -> new YamlTokens(BetweenTokens.withoutTabs(text), name, kind);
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
