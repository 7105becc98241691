package dev.clockwise.topology;

/**
 * A listener's place at a source, until it is closed. Closing it is safe from any thread, also during a notification.
 */
@FunctionalInterface
public interface Subscription extends AutoCloseable {

    /** Ends it: no further notification begins. Does nothing the second time. */
    @Override
    void close();
}
