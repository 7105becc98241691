package dev.clockwise.topology.store;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one document and its history entries, as bytes. Thread-safe.
 *
 * <p>A store can be made while its servers are unreachable. Calls wait for their answer, but only some seconds. They throw
 * {@link StoreException} when the store is unreachable or refuses.
 */
public interface Store extends AutoCloseable {

    /**
     * A document as it was read.
     *
     * @param stamp differs after each write; only the store that made it looks into it
     */
    @SuppressWarnings("ArrayRecordComponent") // documents are large, and nobody changes or compares them
    record Content(byte[] bytes, Object stamp) {}

    /** Hears of a store. All methods return at once, so any thread may call them. */
    interface Watcher {

        /**
         * The document may have changed. Also called each time the watch begins to work: at first, and after the store was unreachable. A call too many does no harm.
         */
        void onChange();

        /** The same, from a store whose watch brings the document along. It may be replaced already. */
        default void onWritten(Content written) {
            onChange();
        }

        /** Changes cannot be seen now. The store tries again by itself. */
        void onAway(StoreException problem);
    }

    /** What messages call this store. It holds no secret. */
    String name();

    /** The document, with every write that ended before this call; empty if there is none. */
    Optional<Content> read();

    /**
     * Replaces the document if nobody wrote since it was read, and changes the history in the same step. A write that
     * may have arrived never takes effect twice. If its outcome stays unknown, a {@link StoreException} says so.
     *
     * @param expected what {@link #read} gave; null to create the document
     * @param added history entries by version, one or two; each replaces an entry of the same version
     * @param dropped a few versions of {@link #versions} whose entries go; none of them is in {@code added}
     * @return false if somebody else wrote first; then nothing was changed
     */
    boolean replace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped);

    /**
     * Whether this process has the rights for {@link #replace}. It changes nothing.
     *
     * @throws StoreException if that is unknown, which is the default
     */
    default boolean mayReplace() {
        throw new StoreException(name(), "does not report its rights");
    }

    /** Whether others may reach this store while this process cannot. The default is true. */
    default boolean isRemote() {
        return true;
    }

    /**
     * The revision in a document that was read.
     *
     * @param nodesInUse how many nodes the last good document had, or 0; it helps to notice a document that was cut short
     * @throws DocumentException if it is no topology document
     */
    default Revision parse(Content content, int nodesInUse) {
        return TopologyDocument.parseRevision(content.bytes(), name());
    }

    /** What to throw if there is no document. {@code remedy} says how to publish one. */
    default DocumentException missing(String remedy) {
        return new DocumentException(name(), "holds no topology: " + remedy);
    }

    /** Throws if {@link #read} may return a late copy of the document. By default it never does. */
    default void requireNewest() {}

    /** The versions that have a history entry, lowest first. */
    List<Long> versions();

    /** The history entry of a version; empty if there is none. */
    Optional<byte[]> entry(long version);

    /** Notifies the watcher of changes until this store is closed. Called at most once. Does not wait or throw. */
    void watch(Watcher watcher);

    /** Says whether clients may soon wait for the next change. A store that polls then does it more often. */
    default void hurry(boolean wanted) {}

    /** Ends the watch and the connections. Does nothing the second time. */
    @Override
    void close();
}
