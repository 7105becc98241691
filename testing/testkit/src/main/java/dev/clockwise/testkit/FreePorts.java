package dev.clockwise.testkit;

import dev.clockwise.local.LocalPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Provides ports for tests that need a port number before anything listens on it. {@link LocalPorts} reserves the ports
 * across JVMs.
 */
public final class FreePorts {

    private FreePorts() {}

    /** Returns a reserved loopback port. */
    public static int take() {
        try {
            return LocalPorts.reserve();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns distinct reserved loopback ports. */
    public static List<Integer> take(int count) {
        return Stream.generate(FreePorts::take).limit(count).toList();
    }
}
