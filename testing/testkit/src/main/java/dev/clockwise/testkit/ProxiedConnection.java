package dev.clockwise.testkit;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * One client connection through a {@link FaultProxy}. Real TCP never loses bytes mid-stream, so once a fault has
 * dropped or injected data, the connection keeps that fault until it closes. Confined to the proxy thread.
 */
final class ProxiedConnection {

    private static final int CHUNK_BYTES = 32 << 10;

    private final SocketChannel client;
    private final SocketChannel target;
    private final SelectionKey clientKey;
    private final SelectionKey targetKey;
    private final Runnable onRequestChunk;
    private final Direction requests = new Direction();
    private final Direction replies = new Direction();

    private NetworkFault fault = NetworkFault.NONE;
    /** The number of reply bytes that may still be forwarded under the current fault. */
    private long replyBudgetBytes;

    private String firstClientBytes = "";
    private boolean corrupted;
    private boolean halfClosed;
    private boolean garbageSent;
    private boolean closed;

    /** The data in transit in one direction. */
    private static final class Direction {
        private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES).limit(0);
        /** The pending output: either {@code chunk} or injected bytes. */
        private ByteBuffer bytes = chunk;

        private boolean reachedEof;
        private boolean eofForwarded;
        /** The earliest time to write, or 0 for immediately. */
        private long dueNanos;
    }

    ProxiedConnection(SocketChannel client, SocketChannel target, Selector selector, Runnable onRequestChunk)
            throws IOException {
        this.onRequestChunk = onRequestChunk;
        this.client = client;
        this.target = target;
        client.configureBlocking(false);
        client.setOption(StandardSocketOptions.TCP_NODELAY, true);
        target.setOption(StandardSocketOptions.TCP_NODELAY, true);
        clientKey = client.register(selector, 0);
        targetKey = target.register(selector, 0);
    }

    /** Returns the first bytes that the client sent, or an empty string if there are none yet. */
    String firstClientBytes() {
        return firstClientBytes;
    }

    /** Returns the port from which the server sees this connection. */
    int sourcePort() {
        return target.socket().getLocalPort();
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Forwards as much data as possible and updates the selector's interest set.
     *
     * @param nowNanos the proxy's clock in nanoseconds; positive
     * @return the time at which to call again even without I/O, or {@link Long#MAX_VALUE} if there is none
     */
    long forward(NetworkFault requestedFault, long nowNanos) {
        try {
            if (target.isConnectionPending() && !target.finishConnect()) {
                setInterest(0, SelectionKey.OP_CONNECT);
                return Long.MAX_VALUE;
            }
            applyFault(requestedFault);
            halfCloseIfRequested();
            pump(requests, client, target, true, nowNanos);
            if (!closed) {
                pump(replies, target, client, false, nowNanos);
            }
            if (!closed && requests.eofForwarded && replies.eofForwarded) {
                close(false);
            }
            if (closed) {
                return Long.MAX_VALUE;
            }
            setInterest(interestOps(requests, replies, true), interestOps(replies, requests, false));
            return Math.min(nextWakeup(requests), nextWakeup(replies));
        } catch (IOException e) {
            close(true);
            return Long.MAX_VALUE;
        }
    }

    private void applyFault(NetworkFault requestedFault) {
        if (!corrupted && fault != requestedFault) {
            fault = requestedFault;
            replyBudgetBytes = requestedFault.bytes();
        }
    }

    private void halfCloseIfRequested() throws IOException {
        if (fault.kind() == NetworkFault.Kind.HALF_CLOSED && !halfClosed) {
            halfClosed = true;
            corrupted = true;
            client.shutdownOutput();
        }
    }

    private boolean isPaused(boolean isRequest) {
        return switch (fault.kind()) {
            case STALLED -> true;
            case STALL_AFTER -> !isRequest && replyBudgetBytes == 0;
            default -> false;
        };
    }

    private boolean shouldDiscard(boolean isRequest) {
        return switch (fault.kind()) {
            case DROP_REQUESTS -> true;
            case DROP_REPLIES, HALF_CLOSED -> !isRequest;
            default -> false;
        };
    }

    private boolean countsAgainstBudget(boolean isRequest) {
        return !isRequest
                && (fault.kind() == NetworkFault.Kind.RESET_AFTER || fault.kind() == NetworkFault.Kind.STALL_AFTER);
    }

    private void pump(Direction direction, SocketChannel from, SocketChannel to, boolean isRequest, long nowNanos)
            throws IOException {
        while (!closed && !isPaused(isRequest)) {
            if (!direction.bytes.hasRemaining() && !fill(direction, from, isRequest, nowNanos)) {
                forwardEof(direction, to);
                return;
            }
            if (isRequest && firstClientBytes.isEmpty()) {
                firstClientBytes = StandardCharsets.ISO_8859_1
                        .decode(direction.bytes.slice(0, direction.bytes.limit()))
                        .toString();
                return; // Forward in the next iteration, after the proxy has checked whether these bytes identify an
                // isolated client.
            }
            if (direction.dueNanos > nowNanos) {
                return;
            }
            direction.dueNanos = 0;
            if (!drain(direction, to, isRequest)) {
                return;
            }
        }
    }

    /** Reads a chunk and returns whether there is data to write. */
    private boolean fill(Direction direction, SocketChannel from, boolean isRequest, long nowNanos) throws IOException {
        if (direction.reachedEof) {
            return false;
        }
        direction.bytes = direction.chunk.clear();
        int count = from.read(direction.bytes);
        direction.bytes.flip();
        direction.reachedEof = count < 0;
        if (count <= 0) {
            return false;
        }
        if (isRequest) {
            onRequestChunk.run();
        }
        if (shouldDiscard(isRequest)) {
            corrupted = true;
            direction.bytes.limit(0);
            return false;
        }
        if (fault.kind() == NetworkFault.Kind.GARBAGE && !isRequest) {
            direction.bytes = ByteBuffer.wrap(garbageSent ? new byte[0] : fault.garbage());
            garbageSent = true;
            corrupted = true;
            return direction.bytes.hasRemaining();
        }
        if (fault.kind() == NetworkFault.Kind.SLOW) {
            direction.dueNanos = nowNanos + fault.delayNanos() + count * 1_000_000_000L / fault.bytes();
        }
        return true;
    }

    /** Writes pending data and returns whether all of it was written. */
    private boolean drain(Direction direction, SocketChannel to, boolean isRequest) throws IOException {
        if (shouldDiscard(isRequest)) {
            corrupted = true;
            direction.bytes.limit(0);
            return true;
        }
        int end = direction.bytes.limit();
        if (countsAgainstBudget(isRequest)) {
            direction.bytes.limit((int) Math.min(end, direction.bytes.position() + replyBudgetBytes));
        }
        int count = to.write(direction.bytes);
        boolean fullyWritten = !direction.bytes.hasRemaining();
        direction.bytes.limit(end);
        if (countsAgainstBudget(isRequest)) {
            replyBudgetBytes -= count;
            if (replyBudgetBytes == 0 && fault.kind() == NetworkFault.Kind.RESET_AFTER) {
                close(true);
            }
        }
        return fullyWritten && !direction.bytes.hasRemaining();
    }

    private void forwardEof(Direction direction, SocketChannel to) throws IOException {
        if (direction.reachedEof && !direction.eofForwarded) {
            direction.eofForwarded = true;
            if (!(halfClosed && to == client)) {
                to.shutdownOutput();
            }
        }
    }

    /** Returns the selector interest for a channel that is read for one direction and written for the other. */
    private int interestOps(Direction read, Direction written, boolean readsRequests) {
        int ops = 0;
        if (!read.reachedEof && !read.bytes.hasRemaining() && !isPaused(readsRequests)) {
            ops |= SelectionKey.OP_READ;
        }
        if (written.bytes.hasRemaining() && !isPaused(!readsRequests) && written.dueNanos == 0) {
            ops |= SelectionKey.OP_WRITE;
        }
        return ops;
    }

    private void setInterest(int clientOps, int targetOps) {
        clientKey.interestOps(clientOps);
        targetKey.interestOps(targetOps);
    }

    private static long nextWakeup(Direction direction) {
        return direction.dueNanos == 0 ? Long.MAX_VALUE : direction.dueNanos;
    }

    /** Closes both sides, with a TCP reset or gracefully. */
    void close(boolean reset) {
        closed = true;
        try {
            if (reset) {
                client.setOption(StandardSocketOptions.SO_LINGER, 0);
                target.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException alreadyClosed) {
            /* A closed channel needs no reset. */
        }
        for (SocketChannel side : new SocketChannel[] {client, target}) {
            try {
                side.close();
            } catch (IOException alreadyClosed) {
                /* The channel is already closed. */
            }
        }
    }
}
