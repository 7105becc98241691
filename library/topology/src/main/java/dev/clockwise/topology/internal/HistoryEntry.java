package dev.clockwise.topology.internal;

import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.Optional;

/**
 * One version in the history of a topology store. Immutable.
 *
 * @param when the publication time according to the publisher's clock, or empty if the document was edited by hand
 * @param who the user and host, as reported by the publisher
 * @param command the command that published this version, on one line and without passwords
 * @param revision the complete document
 */
public record HistoryEntry(Optional<Instant> when, String who, String command, Revision revision) {
    /** The {@link #command} of a router that has aborted a move at its deadline. Part of the stored format. */
    public static final String HOLD_EXPIRED_COMMAND = "router: the hold is past its deadline";

    /** Follows the {@link #command} of a mover that has cancelled its move on request, as after Ctrl-C. */
    public static final String INTERRUPTED_SUFFIX = " # interrupted";

    /** Returns the version of the document. */
    public long version() {
        return revision.version();
    }
}
