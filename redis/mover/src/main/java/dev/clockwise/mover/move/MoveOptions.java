package dev.clockwise.mover.move;

import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.node.NodeOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The options of a {@link Mover}.
 *
 * @param command the command line recorded in the topology history
 * @param throttle the load limits for copying and deleting
 * @param nodeOptions customizes the connection options
 * @param listener the progress listener
 * @param routerTimeout how long a hold waits for a slow router ({@code --patience});
 *     the hold's deadline is three times this timeout, and at least 3 s
 * @param forced whether to continue if a lagging router would be locked out or a target cannot persist its keys
 * @param waitsForPersistence whether to wait until the targets have persisted the copied keys
 * @param maxPause how long routers may hold a key's writes without interruption; if empty, derived from the estimate
 */
public record MoveOptions(
        String command,
        Throttle throttle,
        UnaryOperator<NodeOptions> nodeOptions,
        MoveListener listener,
        Duration routerTimeout,
        boolean forced,
        boolean waitsForPersistence,
        Optional<Duration> maxPause) {

    /** Returns options with the default throttle, no listener, and a router timeout of one second. */
    public static MoveOptions of(String command) {
        return new MoveOptions(
                command,
                Throttle.DEFAULT,
                nodeOptions -> nodeOptions,
                new MoveListener() {},
                Duration.ofSeconds(1),
                false,
                true,
                Optional.empty());
    }

    public MoveOptions withThrottle(Throttle value) {
        return new MoveOptions(
                command, value, nodeOptions, listener, routerTimeout, forced, waitsForPersistence, maxPause);
    }

    public MoveOptions withNodeOptions(UnaryOperator<NodeOptions> value) {
        return new MoveOptions(
                command, throttle, value, listener, routerTimeout, forced, waitsForPersistence, maxPause);
    }

    public MoveOptions withListener(MoveListener value) {
        return new MoveOptions(
                command, throttle, nodeOptions, value, routerTimeout, forced, waitsForPersistence, maxPause);
    }

    public MoveOptions withRouterTimeout(Duration value) {
        return new MoveOptions(command, throttle, nodeOptions, listener, value, forced, waitsForPersistence, maxPause);
    }

    public MoveOptions withForce(boolean value) {
        return new MoveOptions(
                command, throttle, nodeOptions, listener, routerTimeout, value, waitsForPersistence, maxPause);
    }

    public MoveOptions withWaitForPersistence(boolean value) {
        return new MoveOptions(command, throttle, nodeOptions, listener, routerTimeout, forced, value, maxPause);
    }

    public MoveOptions withMaxPause(Optional<Duration> value) {
        return new MoveOptions(
                command, throttle, nodeOptions, listener, routerTimeout, forced, waitsForPersistence, value);
    }

    /** Returns the time after which any router may abort a hold. */
    Duration maxHold() {
        return Duration.ofMillis(3 * Math.max(1000, routerTimeout.toMillis()));
    }
}
