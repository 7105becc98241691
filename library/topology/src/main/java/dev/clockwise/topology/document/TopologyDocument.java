package dev.clockwise.topology.document;

import dev.clockwise.Topology;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.document.DocumentKind;
import dev.clockwise.topology.internal.document.DocumentText;
import dev.clockwise.topology.internal.document.NodeLimitChecker;
import dev.clockwise.topology.internal.document.Tokens;
import dev.clockwise.topology.internal.document.TopologyReader;
import dev.clockwise.topology.internal.document.TopologyWriter;
import java.nio.file.Path;

/**
 * Reads and writes topology documents in YAML or JSON. Version 1 of the format is specified in
 * {@code specs/formats/topology-v1.md}.
 *
 * <p>Parsing is strict: unknown, duplicate, ambiguous or out-of-range fields, and nodes that cannot be placed, are
 * reported with their line number. Documents round-trip: parsing a written document gives an equal topology, and
 * writing that gives identical bytes.
 *
 * <p>Thread-safe. Parsing time and memory are linear in the document size.
 */
public final class TopologyDocument {

    /** The maximum document size, in UTF-8 bytes. */
    public static final int MAX_BYTES = 64 << 20;

    /** The maximum number of nodes in a document. */
    public static final int MAX_NODES = 1_000_000;

    /** The maximum total number of explicit points in a document. */
    public static final int MAX_POINTS = 4_000_000;

    private TopologyDocument() {}

    /**
     * Reads a topology from a file.
     *
     * @throws DocumentException if the file is unreadable or invalid; the message starts with the given path
     */
    public static Topology read(Path file) {
        return parse(DocumentFile.read(file), file.toString());
    }

    /**
     * Parses a topology from UTF-8 or UTF-16 bytes, which may have a byte order mark and may be gzip-compressed.
     *
     * @param name the document name to use in error messages
     * @throws DocumentException if the document is invalid
     */
    public static Topology parse(byte[] document, String name) {
        return parseRevision(document, name).topology();
    }

    /**
     * Reads a complete revision from a file, including its version and move state.
     *
     * @throws DocumentException if the file is unreadable or invalid
     */
    public static Revision readRevision(Path file) {
        return parseRevision(DocumentFile.read(file), file.toString());
    }

    /**
     * Parses a complete revision, including its version and move state.
     *
     * @throws DocumentException if the document is invalid
     */
    public static Revision parseRevision(byte[] document, String name) {
        return parseText(DocumentText.decode(document, name), name);
    }

    /**
     * Parses a topology from a string.
     *
     * @param name the document name to use in error messages
     * @throws DocumentException if the document is invalid
     */
    public static Topology parse(String document, String name) {
        if (document.length() > MAX_BYTES) {
            throw DocumentText.tooLargeError(name, document.length());
        }
        return parseText(document, name).topology();
    }

    private static Revision parseText(String document, String name) {
        return Tokens.read(document, name, DocumentKind.TOPOLOGY, tokens -> {
            if (document.length() >= NodeLimitChecker.MIN_CHECKED_LENGTH) {
                NodeLimitChecker.check(tokens.get());
            }
            return new TopologyReader(tokens.get()).read();
        });
    }

    /**
     * Serializes a topology with one node per line, sorted by id. Most fields with default values are omitted.
     *
     * @throws IllegalArgumentException if the result could not be read back, because the format does not support the
     *     rule or the rule cannot place the nodes
     */
    public static String write(Topology topology, DocumentFormat format) {
        return write(Revision.of(topology), format);
    }

    /** Serializes a revision. The version is omitted if it equals the epoch. */
    public static String write(Revision revision, DocumentFormat format) {
        return new TopologyWriter(format).write(revision);
    }
}
