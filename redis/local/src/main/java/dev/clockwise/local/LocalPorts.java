package dev.clockwise.local;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates loopback TCP ports that stay reserved while no server is listening on them, such as before startup or
 * between a crash and a restart. Thread-safe.
 *
 * <p>The ports are below the ephemeral range, so outgoing connections never use them. To exclude other JVMs, a JVM
 * locks a block of ports by binding the block's first port for UDP. The operating system releases the lock when the JVM
 * exits.
 */
public final class LocalPorts {
    /** Offset from a Redis Cluster node's client port to its bus port, which is reserved too. */
    static final int CLUSTER_BUS_OFFSET = 10_000;

    private static final int FIRST_PORT = 12_000;
    private static final int BLOCK_SIZE = 50;
    private static final int BLOCK_COUNT = CLUSTER_BUS_OFFSET / BLOCK_SIZE;

    /** Maximum number of port blocks that a JVM locks before it starts reusing its oldest ports. */
    private static final int MAX_BLOCKS_PER_JVM = 16;

    private static final List<DatagramSocket> blockLocks = new ArrayList<>();
    private static int nextIndex;

    private LocalPorts() {}

    /**
     * Reserves a free port that this class will not give to another JVM while this JVM is running.
     *
     * @return the port, which this JVM reuses only after cycling through 799 others
     * @throws IOException if no port is free
     */
    public static synchronized int reserve() throws IOException {
        for (int attempt = 0; attempt < MAX_BLOCKS_PER_JVM * BLOCK_SIZE; attempt++) {
            if (nextIndex / BLOCK_SIZE == blockLocks.size()) {
                blockLocks.add(lockBlock());
            }
            int port = blockLocks.get(nextIndex / BLOCK_SIZE).getLocalPort() + nextIndex % BLOCK_SIZE;
            nextIndex = (nextIndex + 1) % (MAX_BLOCKS_PER_JVM * BLOCK_SIZE);
            if (isFree(port) && isFree(port + CLUSTER_BUS_OFFSET)) {
                return port;
            }
        }
        throw noFreePort();
    }

    private static DatagramSocket lockBlock() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(BLOCK_COUNT);
        for (int i = 0; i < BLOCK_COUNT; i++) {
            try {
                int firstPort = FIRST_PORT + (start + i) % BLOCK_COUNT * BLOCK_SIZE;
                return new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort));
            } catch (BindException expected) {
                // Another JVM has this block.
            }
        }
        throw noFreePort();
    }

    /**
     * Tests a port by binding without listening, so that a child process that briefly inherits the socket cannot block
     * the port.
     */
    private static boolean isFree(int port) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException inUse) {
            return false;
        }
    }

    private static IOException noFreePort() {
        return new IOException("no free port from " + FIRST_PORT + " to " + (FIRST_PORT + CLUSTER_BUS_OFFSET - 1)
                + " at " + LocalRedis.HOST + ": stop some local servers");
    }
}
