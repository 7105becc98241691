package dev.clockwise.topology.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.DocumentText;

/**
 * Rejects YAML files that appear truncated. A truncated YAML list still parses, whereas truncated JSON never does.
 */
public final class TruncationDetector {

    /** A full disk, or a buffered writer that is killed, truncates a file at a multiple of this size. */
    private static final int BLOCK_BYTES = 1024;

    private TruncationDetector() {}

    /**
     * Parses the content of a topology file.
     *
     * @param currentNodeCount the number of nodes in the caller's current topology, or 0 at startup
     * @throws DocumentException if the content is invalid or appears truncated
     */
    public static Revision parse(byte[] bytes, String file, int currentNodeCount) {
        Revision revision = TopologyDocument.parseRevision(bytes, file);
        boolean endsAtBlockBoundary = bytes.length % BLOCK_BYTES == 0;
        String text = DocumentText.decode(bytes, file);
        boolean endsMidLine =
                !text.endsWith("\n") && revision.topology().nodes().size() < currentNodeCount;
        if ((endsAtBlockBoundary || endsMidLine) && DocumentFormat.of(text) == DocumentFormat.YAML) {
            String evidence = endsAtBlockBoundary
                    ? "its " + bytes.length + " bytes end exactly on a disk block boundary"
                    : "it has fewer nodes than before and no final newline";
            throw new DocumentException(
                    file, "appears truncated (" + evidence + "): write it again; if it is complete, add an empty line");
        }
        return revision;
    }

    /** Encodes a complete document, adding a newline if it would otherwise appear truncated. */
    public static byte[] encode(String document) {
        byte[] bytes = document.getBytes(UTF_8);
        return bytes.length % BLOCK_BYTES == 0 ? (document + "\n").getBytes(UTF_8) : bytes;
    }
}
