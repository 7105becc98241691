package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.DocumentText;
import dev.clockwise.topology.internal.file.TruncationDetector;
import dev.clockwise.topology.internal.store.Store;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Serializes revisions, verifies that they round-trip, and caches the last two. A move ends with a hold followed by the
 * cutover. The cache allows the documents for both steps to be parsed in advance, rather than during the hold. Not
 * thread-safe.
 */
final class DocumentCache {

    /** One entry for the hold and one for the cutover. */
    private static final int MAX_ENTRIES = 2;

    private static final String PLACEHOLDER_DEADLINE = "2001-02-03T04:05:06Z";

    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on entries
    private record Entry(Revision revision, DocumentFormat format, byte[] bytes) {}

    /** The expected text of the next hold document, split around its deadline. */
    private record HoldTemplate(Revision copyingRevision, DocumentFormat format, String prefix, String suffix) {
        @Nullable
        Revision match(String text) {
            String rest = text.startsWith(prefix) ? text.substring(prefix.length()) : "";
            try {
                return rest.endsWith(suffix)
                        ? copyingRevision.thenHolding(Instant.parse(rest.substring(0, rest.length() - suffix.length())))
                        : null;
            } catch (DateTimeException | IllegalArgumentException e) {
                return null;
            }
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();
    private @Nullable HoldTemplate holdTemplate;

    /** Detects the format, falling back to YAML so that a corrupt document can still be replaced. */
    private static DocumentFormat formatOf(byte[] document) {
        try {
            return DocumentFormat.of(DocumentText.decode(document, "the current document"));
        } catch (DocumentException e) {
            return DocumentFormat.YAML;
        }
    }

    /** Serializes a revision in the format of the previous document. */
    byte[] serialize(Revision revision, Store.@Nullable Content previous) {
        DocumentFormat format = previous == null ? DocumentFormat.YAML : formatOf(previous.bytes());
        for (Entry entry : entries) {
            if (entry.format() == format && entry.revision().equals(revision)) {
                return entry.bytes();
            }
        }
        if (holdTemplate != null
                && holdTemplate.format() == format
                && revision.deadline().isPresent()) {
            String text = holdTemplate.prefix() + revision.deadline().get() + holdTemplate.suffix();
            if (revision.equals(holdTemplate.match(text))) {
                return text.getBytes(StandardCharsets.ISO_8859_1);
            }
        }
        byte[] bytes = TruncationDetector.encode(TopologyDocument.write(revision, format));
        Revision parsed = TopologyDocument.parseRevision(bytes, "the proposed topology");
        if (!parsed.equals(revision)) {
            throw new IllegalArgumentException("the proposed topology does not round-trip through " + format
                    + ": this is a bug in Clockwise; nothing was changed");
        }
        if (entries.size() == MAX_ENTRIES) {
            entries.removeLast();
        }
        entries.addFirst(new Entry(parsed, format, bytes));
        return bytes;
    }

    /**
     * Caches the hold and cutover documents that will follow a {@code COPYING} revision if no other change intervenes.
     */
    void precomputeCutover(Revision copying, Store.Content content) {
        try {
            Revision holding = copying.thenHolding(Instant.parse(PLACEHOLDER_DEADLINE));
            String[] parts = new String(serialize(holding, content), StandardCharsets.ISO_8859_1)
                    .split(PLACEHOLDER_DEADLINE, -1);
            holdTemplate =
                    parts.length == 2 ? new HoldTemplate(copying, formatOf(content.bytes()), parts[0], parts[1]) : null;
            serialize(holding.thenSwitched(), content);
        } catch (RuntimeException ignored) {
            // For example, the version would overflow. The error is reported when the cutover is actually proposed.
        }
    }

    /** Returns the cached revision for exactly these bytes, or null if they must be parsed. */
    @Nullable
    Revision lookUp(byte[] bytes) {
        for (Entry entry : entries) {
            if (Arrays.equals(entry.bytes(), bytes)) {
                return entry.revision();
            }
        }
        return holdTemplate == null ? null : holdTemplate.match(new String(bytes, StandardCharsets.ISO_8859_1));
    }
}
