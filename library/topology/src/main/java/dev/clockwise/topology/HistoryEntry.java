package dev.clockwise.topology;

import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.Optional;

/**
 * One version that a store has held. Immutable.
 *
 * @param when by the clock of the publisher; empty if the document was written by hand
 * @param who user and host, as the publisher reports them
 * @param command what published it, on one line and without passwords
 * @param revision the whole document
 */
public record HistoryEntry(Optional<Instant> when, String who, String command, Revision revision) {

    /** The version of the document. */
    public long version() {
        return revision.version();
    }
}
