package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.router.node.NodeOptions;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * The options of a {@link Mover}.
 *
 * @param command the command line recorded in the topology history
 * @param throttle the load limits for copying and deleting
 * @param nodes customizes the connection options
 * @param progress the progress listener
 * @param routerTimeout how long a hold (the pause of commands at cutover) waits for a slow router ({@code --patience});
 *     the hold's deadline is three times this timeout, and at least 3 s
 * @param forced whether to continue if a lagging router would be locked out or a target cannot persist its keys
 * @param waitsForPersistence whether to wait until the targets have persisted the copied keys
 */
public record MoveOptions(
        String command,
        Throttle throttle,
        UnaryOperator<NodeOptions> nodes,
        MoveListener progress,
        Duration routerTimeout,
        boolean forced,
        boolean waitsForPersistence) {

    /** Returns options with the default throttle, no listener, and a router timeout of one second. */
    public static MoveOptions of(String command) {
        return new MoveOptions(
                command, Throttle.DEFAULT, nodes -> nodes, new MoveListener() {}, Duration.ofSeconds(1), false, true);
    }

    public MoveOptions withThrottle(Throttle other) {
        return new MoveOptions(command, other, nodes, progress, routerTimeout, forced, waitsForPersistence);
    }

    public MoveOptions withNodes(UnaryOperator<NodeOptions> other) {
        return new MoveOptions(command, throttle, other, progress, routerTimeout, forced, waitsForPersistence);
    }

    public MoveOptions withProgress(MoveListener other) {
        return new MoveOptions(command, throttle, nodes, other, routerTimeout, forced, waitsForPersistence);
    }

    public MoveOptions withRouterTimeout(Duration other) {
        return new MoveOptions(command, throttle, nodes, progress, other, forced, waitsForPersistence);
    }

    public MoveOptions withForce(boolean other) {
        return new MoveOptions(command, throttle, nodes, progress, routerTimeout, other, waitsForPersistence);
    }

    public MoveOptions withSaving(boolean other) {
        return new MoveOptions(command, throttle, nodes, progress, routerTimeout, forced, other);
    }

    /** Returns the time after which any router may abort a hold. */
    Duration maxHold() {
        return Duration.ofMillis(3 * Math.max(1000, routerTimeout.toMillis()));
    }
}
