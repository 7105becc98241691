package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.text.Wording;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the history of a store. An entry is gzip of three lines (when, who, command) and the document. */
final class History {

    static final int MOST_ENTRIES = 256;

    private static final Logger LOG = LoggerFactory.getLogger(History.class);
    /** A move takes three or four. */
    private static final int FEWEST_ENTRIES = 16;

    private static final int MOST_BYTES = 16 << 20;
    /** etcd takes 128 steps in one transaction. */
    private static final int MOST_DROPPED = 32;

    private static final int LONGEST_LINE = 1000;

    private final Store store;

    /** What this has published last. Publishes come one at a time. */
    private @Nullable Revision own;

    /** Found once, because it may ask DNS. */
    private @Nullable String author;

    History(Store store) {
        this.store = store;
    }

    /** Every entry that can be read. */
    List<HistoryEntry> all() {
        return store.versions().stream()
                .flatMap(version -> entry(version).stream())
                .toList();
    }

    /** The entries within two versions. The store holds {@code present}; an entry above that was never published. */
    List<HistoryEntry> between(long first, long last, Revision present) {
        List<HistoryEntry> entries = new ArrayList<>();
        for (long version : store.versions()) {
            if (first <= version && version <= last && version < present.version()) {
                entry(version).ifPresent(entries::add);
            }
        }
        if (first <= present.version() && present.version() <= last) {
            entries.add(entryOf(present).orElseGet(() -> byHand(present)));
        }
        return List.copyOf(entries);
    }

    /** Whether this has published that step of a move. Clients may wait for the next step, so it only writes. */
    boolean isOwnMove(@Nullable Revision before) {
        return before != null && before.state() != Revision.State.PLAIN && before.equals(own);
    }

    /**
     * Replaces the document and records that. A document that was written by hand is recorded before it goes.
     *
     * @return false if somebody else wrote first
     */
    boolean publish(
            Store.@Nullable Content expected,
            @Nullable Revision before,
            Revision next,
            byte[] document,
            String command) {
        author = author == null ? who() : author;
        byte[] entry =
                pack(new HistoryEntry(Optional.of(Instant.now()), author, withoutSecrets(command), next), document);
        Map<Long, byte[]> added = new HashMap<>(Map.of(next.version(), entry));
        if (expected != null
                && before != null
                && !before.equals(own)
                && entryOf(before).isEmpty()) {
            added.put(before.version(), pack(byHand(before), expected.bytes()));
        }
        Set<Long> dropped = isOwnMove(before) ? Set.of() : surplus(added.keySet(), next.version(), entry.length);
        boolean replaced = store.replace(expected, document, added, dropped);
        own = replaced ? next : null;
        return replaced;
    }

    /** The entries to drop: first those that a restored file has left ahead of itself, then the oldest. */
    private Set<Long> surplus(Set<Long> added, long newest, int entryBytes) {
        List<Long> others = new ArrayList<>(store.versions());
        others.removeAll(added);
        Collections.rotate(others, (int)
                others.stream().filter(version -> version > newest).count());
        int kept = Math.max(FEWEST_ENTRIES, Math.min(MOST_ENTRIES, MOST_BYTES / entryBytes));
        return Set.copyOf(others.subList(0, Math.max(0, Math.min(MOST_DROPPED, others.size() + added.size() - kept))));
    }

    private static HistoryEntry byHand(Revision revision) {
        return new HistoryEntry(Optional.empty(), "unknown", "written by hand", revision);
    }

    private Optional<HistoryEntry> entryOf(Revision revision) {
        return entry(revision.version()).filter(entry -> entry.revision().equals(revision));
    }

    private Optional<HistoryEntry> entry(long version) {
        return store.entry(version).flatMap(bytes -> unpack(bytes, version));
    }

    private Optional<HistoryEntry> unpack(byte[] bytes, long version) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] text = in.readNBytes(TopologyDocument.MAX_BYTES + 16 * LONGEST_LINE);
            String[] parts = new String(text, StandardCharsets.UTF_8).split("\n", 4);
            if (parts.length < 4) {
                throw new IOException("it has no document");
            }
            Optional<Instant> when = parts[0].isEmpty() ? Optional.empty() : Optional.of(Instant.parse(parts[0]));
            Revision revision = TopologyDocument.parseRevision(document(text), "its document");
            return Optional.of(new HistoryEntry(when, line(parts[1]), line(parts[2]), revision));
        } catch (IOException | DateTimeException | DocumentException e) {
            LOG.warn(
                    "{}: the history leaves out version {}, which is damaged: {}",
                    store.name(),
                    version,
                    e.getMessage());
            return Optional.empty();
        }
    }

    /** The bytes behind the three lines of an entry's head. A document that a person saved need not be UTF-8. */
    private static byte[] document(byte[] entry) {
        int start = 0;
        for (int lines = 0; lines < 3; start++) {
            lines += entry[start] == '\n' ? 1 : 0;
        }
        return Arrays.copyOfRange(entry, start, entry.length);
    }

    private static byte[] pack(HistoryEntry entry, byte[] document) {
        String head = entry.when().map(Instant::toString).orElse("") + "\n" + line(entry.who()) + "\n"
                + line(entry.command()) + "\n";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(head.getBytes(StandardCharsets.UTF_8));
            out.write(document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static String line(String text) {
        return Wording.message(text, LONGEST_LINE);
    }

    /** Leaves out the logins of addresses, and values that are called a password. In doubt it leaves out too much. */
    static String withoutSecrets(String command) {
        String[] parts = command.split("://", -1);
        for (int i = 1; i < parts.length; i++) {
            parts[i] = parts[i].substring(parts[i].lastIndexOf('@') + 1);
        }
        return String.join("://", parts)
                .replaceAll(":\\S*@", ":***@")
                .replaceAll("(?i)(password=|--password )\\S+", "$1***");
    }

    private static String who() {
        String user = System.getProperty("user.name", "unknown");
        try {
            return user + "@" + InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return user;
        }
    }
}
