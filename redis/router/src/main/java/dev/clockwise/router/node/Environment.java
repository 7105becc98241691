package dev.clockwise.router.node;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The router's entry point to the outside: time, timers, randomness and connections. A test replaces it to run the router on a
 * virtual clock and network. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface Environment {

    /** The event loops. They run all work and all timers, and their {@link EventLoop#ticker() ticker} is the clock. */
    List<EventLoop> loops();

    /** The time of day, for the deadlines in documents. It may differ between machines, and it may jump. */
    default Instant now() {
        return Instant.now();
    }

    /** Bounds what clients make the router hold. */
    default Memory memory() {
        return Memory.UNBOUNDED;
    }

    /** Randomness, for the calling thread. */
    RandomGenerator random();

    /** The file descriptors that clients may use. */
    default Descriptors descriptors() {
        return Descriptors.unlimited();
    }

    /** Begins to open a channel to a node, in one of the loops. It fails when the timeout is over. */
    ChannelFuture connect(EventLoop loop, NodeAddress address, Duration timeout, ChannelHandler handler);
}
