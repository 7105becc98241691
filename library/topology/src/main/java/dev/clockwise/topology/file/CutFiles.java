package dev.clockwise.topology.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;

/**
 * Refuses YAML that seems cut off, because the first half of a list is a valid list. Half of JSON is never valid.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class CutFiles {

    /** A full disk cuts a file at the end of a block. So does a killed writer that has a buffer. */
    private static final int BLOCK = 1024;

    private CutFiles() {}

    /**
     * The topology in a file's bytes.
     *
     * @param nodesInUse how many nodes the reader has now; 0 at its start
     * @throws DocumentException if they hold none, or seem cut off
     */
    public static Revision parse(byte[] bytes, String file, int nodesInUse) {
        Revision found = TopologyDocument.parseRevision(bytes, file);
        boolean atBlock = bytes.length % BLOCK == 0;
        String text = DocumentFile.text(bytes, file);
        boolean inLine = !text.endsWith("\n") && found.topology().nodes().size() < nodesInUse;
        if ((atBlock || inLine) && DocumentFormat.of(text) == DocumentFormat.YAML) {
            String sign = atBlock
                    ? "its " + bytes.length + " bytes end with a block of the disk"
                    : "it has fewer nodes, and its last line has no end";
            throw new DocumentException(
                    file, "seems cut off (" + sign + "): write it again; if it is whole, add an empty line");
        }
        return found;
    }

    /** The bytes of a whole document, which never seem cut off. */
    public static byte[] bytesOf(String document) {
        byte[] bytes = document.getBytes(UTF_8);
        return bytes.length % BLOCK == 0 ? (document + "\n").getBytes(UTF_8) : bytes;
    }
}
