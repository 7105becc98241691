package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.router.node.NodeOptions;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * How a mover works.
 *
 * @param command what the history reports as the cause
 * @param throttle how much the copy and the removal may cost clients
 * @param nodes changes how nodes are reached
 * @param progress hears how it goes on
 * @param patience so long a hold waits for a late router. The deadline of a hold is three times that, and 3 s at least.
 * @param forced whether the move goes on if it shuts a router out, or if a target may not save its copy
 * @param saves whether the move waits until the copy is on the disks of the targets */
public record MoveOptions(
        String command,
        Throttle throttle,
        UnaryOperator<NodeOptions> nodes,
        Progress progress,
        Duration patience,
        boolean forced,
        boolean saves) {

    /** The default throttle, no listener, and one second of patience. */
    public static MoveOptions of(String command) {
        return new MoveOptions(
                command, Throttle.DEFAULT, nodes -> nodes, new Progress() {}, Duration.ofSeconds(1), false, true);
    }

    /** These with another throttle. */
    public MoveOptions withThrottle(Throttle other) {
        return new MoveOptions(command, other, nodes, progress, patience, forced, saves);
    }

    /** These with another way to reach nodes. */
    public MoveOptions withNodes(UnaryOperator<NodeOptions> other) {
        return new MoveOptions(command, throttle, other, progress, patience, forced, saves);
    }

    /** These with another listener. */
    public MoveOptions withProgress(Progress other) {
        return new MoveOptions(command, throttle, nodes, other, patience, forced, saves);
    }

    /** These with another patience. */
    public MoveOptions withPatience(Duration other) {
        return new MoveOptions(command, throttle, nodes, progress, other, forced, saves);
    }

    /** These with or without force. */
    public MoveOptions withForce(boolean other) {
        return new MoveOptions(command, throttle, nodes, progress, patience, other, saves);
    }

    /** These with or without the wait for the disks. */
    public MoveOptions withSaving(boolean other) {
        return new MoveOptions(command, throttle, nodes, progress, patience, forced, other);
    }

    /** After so long any router ends a hold. */
    Duration longestHold() {
        return Duration.ofMillis(3 * Math.max(1000, patience.toMillis()));
    }
}
