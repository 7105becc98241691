package dev.clockwise.server;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.clockwise.router.node.Descriptors;
import java.lang.management.ManagementFactory;

/** How the file descriptors of this process ({@code ulimit -n}) are divided. */
public final class OpenFiles {

    /** For topology files, certificates, listeners, the lesson, and the client that is being refused. */
    private static final int SPARE = 24;

    /** Three to wait for events, and one to resolve names. */
    private static final int PER_LOOP = 4;

    /** RESP 2, RESP 3, subscriptions, and the kill of a broken connection. */
    private static final int PER_NODE_AND_LOOP = 4;

    /** For the router's own questions, and the pipes to an embedded server. */
    private static final int PER_NODE = 4;

    private static final int MOST_ADMIN_CONNECTIONS = 64;

    private OpenFiles() {}

    /** So many connections the admin may have at a time. */
    public static int forAdmin() {
        return (int) Math.min(MOST_ADMIN_CONNECTIONS, limit() / 16);
    }

    /** What these nodes may need, with room for one that joins. */
    static long forNodes(int nodes, int loops) {
        return (nodes + 1L) * (PER_NODE + PER_NODE_AND_LOOP * (long) loops);
    }

    /** What is left for nodes and clients, once so many event loops and the admin's have started. */
    static Descriptors left(int loops) {
        long open = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getOpenFileDescriptorCount()
                : 0;
        return new Descriptors(limit() - open - SPARE - forAdmin() - PER_LOOP * (loops + 1L));
    }

    private static long limit() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        return limit > 0 ? limit : Integer.MAX_VALUE;
    }
}
