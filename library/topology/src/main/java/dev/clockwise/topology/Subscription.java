package dev.clockwise.topology;

/**
 * The registration of a listener with a {@link TopologySource}. It can be closed from any thread, even during a
 * notification.
 */
@FunctionalInterface
public interface Subscription extends AutoCloseable {

    /** Unregisters the listener, so that no further notification starts. Idempotent. */
    @Override
    void close();
}
