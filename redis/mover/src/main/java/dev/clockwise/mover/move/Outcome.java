package dev.clockwise.mover.move;

import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a move ended.
 *
 * @param end who owns the keys now
 * @param problem why it failed or was overtaken; with the other ends, why leftover keys remain; else null
 * @param originalsKept whether the problem is that a new owner may have lost keys
 * @param revision the newest document that the mover has seen
 * @param keys so many keys were copied
 * @param bytes so many bytes were copied
 * @param removed so many leftover keys were deleted
 * @param compared the values of so many keys were compared before the hold
 * @param hold the longest hold, from before its publish until after the next publish
 * @param pause the longest time for which writes of big keys had to wait
 * @param took the time of it all
 * @param attempts so often the copy was begun
 * @param notes all that {@link Progress#note} has heard
 */
public record Outcome(
        End end,
        @Nullable String problem,
        boolean originalsKept,
        Revision revision,
        long keys,
        long bytes,
        long removed,
        long compared,
        Duration hold,
        Duration pause,
        Duration took,
        int attempts,
        List<String> notes) {

    /** The ways to end. */
    public enum End {
        /** The new owners serve. */
        MOVED,
        /** Somebody stopped the move. The old owners serve. */
        CANCELLED,
        /** Somebody else has begun a move, or changed the topology. */
        OVERTAKEN,
        /** The move is not possible now. The old owners serve, unless the problem says that this is unknown. */
        FAILED
    }
}
