package dev.clockwise.mover.move;

import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a move.
 *
 * @param status how the move ended
 * @param problem why the move failed or was superseded, or why leftover keys remain; otherwise null
 * @param originalsKept whether the originals were kept because a new owner may have lost keys
 * @param loss the evidence if the originals were kept; null if they were not, or if the cause is unknown
 * @param needsForce whether the leftover keys can be deleted only by force
 * @param revision the newest revision that the mover has seen
 * @param keys the number of keys copied
 * @param bytes the number of bytes copied
 * @param removed the number of leftover keys deleted
 * @param compared the number of values verified before the cutover
 * @param hold the longest hold of commands for a cutover, including the time to publish its start and end
 * @param pause the longest write pause for big keys
 * @param duration the total time
 * @param attempts how often the copy was started
 * @param notes all messages passed to {@link MoveListener#onNotice}
 */
public record MoveOutcome(
        Status status,
        @Nullable String problem,
        boolean originalsKept,
        @Nullable LossReport loss,
        boolean needsForce,
        Revision revision,
        long keys,
        long bytes,
        long removed,
        long compared,
        Duration hold,
        Duration pause,
        Duration duration,
        int attempts,
        List<String> notes) {

    public enum Status {
        /** The new owners serve the keys. */
        MOVED,
        /** The move was canceled, and the old owners serve the keys. */
        CANCELLED,
        /** Another process started a move or changed the topology. */
        OVERTAKEN,
        /** The move failed. The old owners serve the keys, unless the problem says that the outcome is unknown. */
        FAILED
    }
}
