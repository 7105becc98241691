package dev.clockwise.mover.history;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import java.util.Set;

/**
 * The reason why a new owner may lack keys that were moved to it.
 *
 * @param markedDatabases the databases that still have a marker, and so have not lost all of their keys
 */
public record OwnerLoss(Node owner, Cause cause, Set<Integer> markedDatabases) {

    /** What has happened to the server since the cutover. */
    public enum Cause {
        FLUSHED("was flushed after the cutover"),
        RESTARTED("was restarted after the cutover, or replaced by another server"),
        FAILED_OVER("has failed over to a replica after the cutover"),
        UNREACHABLE("does not answer"),
        /** The evidence is missing, for example because an earlier release made the move. */
        UNKNOWN("has no record that shows that it still has the moved keys");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    public static OwnerLoss unreachable(Node owner) {
        return new OwnerLoss(owner, Cause.UNREACHABLE, Set.of());
    }

    /** Returns a sentence that names the node and the cause. */
    public String describe() {
        return AsyncNodeClient.describe(owner) + " " + cause.text;
    }
}
