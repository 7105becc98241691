package dev.clockwise.topology.document;

import dev.clockwise.topology.document.Value.Mapping;
import java.nio.file.Path;

/**
 * Reads a document of Clockwise that is not a topology, such as the server document. It is as strict as the reader of
 * topologies and needs the same version in the field {@code clockwise}. No message shows a value that could be a secret.
 *
 * <p>All methods are thread-safe. Reading takes O(bytes) time, and memory in proportion to the document.
 */
public final class SettingsDocument {

    /** So deep may collections lie in each other. */
    private static final int MAX_DEPTH = 8;

    private SettingsDocument() {}

    /**
     * The fields of a file.
     *
     * @param kind what messages call such documents, as in "a server document"
     * @throws DocumentException if the file cannot be read, or holds no such document; its message begins with the path as
     *     given
     */
    public static Mapping read(Path file, String kind) {
        String name = file.toString();
        return parse(DocumentText.decode(DocumentFile.read(file), name), name, kind);
    }

    /**
     * The fields of a document.
     *
     * @param name what messages call the document
     * @param kind what messages call such documents
     * @throws DocumentException if it is malformed, no mapping, or of another version
     */
    public static Mapping parse(String document, String name, String kind) {
        return Tokens.read(document, name, DocumentKind.SETTINGS, tokens -> fields(tokens.get(), kind));
    }

    private static Mapping fields(Tokens tokens, String kind) {
        ValueReader values = new ValueReader(tokens, MAX_DEPTH);
        String remedy = ": begin it with clockwise: " + TopologyReader.VERSION;
        Token root = values.next();
        if (root.kind() == Token.Kind.END) {
            throw root.place().error(kind + " must not be empty" + remedy);
        }
        Value value = values.read(root);
        if (!(value instanceof Mapping mapping)) {
            throw value.isNot(kind, "a mapping", remedy);
        }
        values.requireEnd();
        TopologyReader.requireVersion(mapping.require(kind, "clockwise"));
        return mapping;
    }
}
