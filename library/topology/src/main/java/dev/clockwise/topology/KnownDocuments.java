package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.CutFiles;
import dev.clockwise.topology.store.Store;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Writes documents, checks that they read the same, and remembers the last two. So the hold and the switch of a move
 * are parsed before any client waits for them. Not thread-safe.
 */
final class KnownDocuments {

    /** The hold and the switch. */
    private static final int KEPT = 2;

    private static final String ANY_DEADLINE = "2001-02-03T04:05:06Z";

    @SuppressWarnings("ArrayRecordComponent") // they are not compared as a whole
    private record Known(Revision revision, DocumentFormat format, byte[] bytes) {}

    /** The text of the next hold, around its deadline. */
    private record Hold(Revision copying, String head, String tail) {
        @Nullable
        Revision read(String text) {
            String rest = text.startsWith(head) ? text.substring(head.length()) : "";
            try {
                return rest.endsWith(tail)
                        ? copying.thenHolding(Instant.parse(rest.substring(0, rest.length() - tail.length())))
                        : null;
            } catch (DateTimeException | IllegalArgumentException another) {
                return null;
            }
        }
    }

    private final Deque<Known> known = new ArrayDeque<>();
    private @Nullable Hold hold;

    /** A damaged document may be replaced too. */
    private static DocumentFormat formatOf(byte[] document) {
        try {
            return DocumentFormat.of(DocumentFile.text(document, "the present document"));
        } catch (DocumentException e) {
            return DocumentFormat.YAML;
        }
    }

    /** The document of a revision, in the format of the one before it. */
    byte[] write(Revision revision, Store.@Nullable Content before) {
        DocumentFormat format = before == null ? DocumentFormat.YAML : formatOf(before.bytes());
        for (Known each : known) {
            if (each.format() == format && each.revision().equals(revision)) {
                return each.bytes();
            }
        }
        byte[] bytes = CutFiles.bytesOf(TopologyDocument.write(revision, format));
        Revision read = TopologyDocument.parseRevision(bytes, "the proposed topology");
        if (!read.equals(revision)) {
            throw new IllegalArgumentException("the proposed topology cannot be written as " + format
                    + " so that it reads the same: this is a fault in Clockwise; nothing was changed");
        }
        if (known.size() == KEPT) {
            known.removeLast();
        }
        known.addFirst(new Known(read, format, bytes));
        return bytes;
    }

    /** Writes the hold and the switch that follow a copying document, if nothing comes between. */
    void foresee(Revision copying, Store.Content content) {
        try {
            Revision holding = copying.thenHolding(Instant.parse(ANY_DEADLINE));
            String[] parts = new String(write(holding, content), StandardCharsets.ISO_8859_1).split(ANY_DEADLINE, -1);
            hold = parts.length == 2 ? new Hold(copying, parts[0], parts[1]) : null;
            write(holding.thenSwitched(), content);
        } catch (RuntimeException impossible) {
            // No version is left, for example. Whoever proposes that switch hears of it.
        }
    }

    /** What exactly these bytes mean; null if they must be parsed. */
    @Nullable
    Revision read(byte[] bytes) {
        for (Known each : known) {
            if (Arrays.equals(each.bytes(), bytes)) {
                return each.revision();
            }
        }
        return hold == null ? null : hold.read(new String(bytes, StandardCharsets.ISO_8859_1));
    }
}
