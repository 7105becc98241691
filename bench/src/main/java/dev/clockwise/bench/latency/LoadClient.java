package dev.clockwise.bench.latency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a workload on many connections from one thread, and verifies every byte of the replies. Not thread-safe. */
final class LoadClient implements AutoCloseable {

    private static final AtomicInteger CONNECTION_IDS = new AtomicInteger();

    private final Selector selector = Selector.open();
    private final ByteBuffer readBuffer = ByteBuffer.allocate(1 << 18);
    private final List<Connection> connections = new ArrayList<>();
    private final String peer;
    private final Workload workload;
    private final int maxInFlight;
    private int sent;
    private int completed;

    LoadClient(String peer, int port, int connectionCount, Workload workload, int maxInFlight) throws IOException {
        this.peer = peer;
        this.workload = workload;
        this.maxInFlight = maxInFlight;
        while (connections.size() < connectionCount) {
            Connection connection =
                    new Connection(SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
            connections.add(connection);
            connection.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            connection.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, connection);
        }
    }

    /**
     * Sends until both minimums are reached, waits for all replies, and returns the exchanges per second.
     *
     * @throws ProtocolException if the peer replies with an error or closes a connection
     */
    double run(int minExchanges, int minMillis) throws IOException {
        sent = 0;
        completed = 0;
        long startNanos = System.nanoTime();
        long endNanos = startNanos + minMillis * 1_000_000L;
        for (Connection connection : connections) {
            connection.send(minExchanges, endNanos);
        }
        while (completed < sent) {
            if (selector.select(30_000) == 0) {
                throw new IOException(peer + " did not reply for 30 s");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                Connection connection = (Connection) key.attachment();
                connection.receive();
                connection.send(minExchanges, endNanos);
            }
            selector.selectedKeys().clear();
        }
        return 1e9 * completed / (System.nanoTime() - startNanos);
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Connection connection : connections) {
            connection.channel.close();
        }
    }

    private final class Connection {

        final SocketChannel channel;
        final String keyPrefix = CONNECTION_IDS.incrementAndGet() + ":counter:";
        final Queue<ByteBuffer> expectedReplies = new ArrayDeque<>();
        int nextIndex;

        Connection(SocketChannel channel) {
            this.channel = channel;
        }

        void send(int minExchanges, long endNanos) throws IOException {
            boolean hasTime = System.nanoTime() - endNanos < 0;
            StringBuilder requests = new StringBuilder();
            for (; expectedReplies.size() < maxInFlight && (hasTime || sent < minExchanges); sent++) {
                Workload.Exchange exchange = workload.exchange(keyPrefix, nextIndex++);
                requests.append(exchange.request());
                expectedReplies.add(ByteBuffer.wrap(exchange.reply().getBytes(ISO_8859_1)));
            }
            ByteBuffer bytes = ByteBuffer.wrap(requests.toString().getBytes(ISO_8859_1));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }

        void receive() throws IOException {
            try {
                if (channel.read(readBuffer.clear()) < 0) {
                    throw new SocketException("Connection closed");
                }
            } catch (SocketException e) {
                throw new ProtocolException(peer + " refused: " + e.getMessage());
            }
            for (readBuffer.flip(); readBuffer.hasRemaining(); ) {
                ByteBuffer expected = expectedReplies.isEmpty() ? ByteBuffer.allocate(0) : expectedReplies.element();
                int mismatch = readBuffer.mismatch(expected);
                int matched = mismatch < 0 ? expected.remaining() : mismatch;
                if (matched == 0) {
                    String line = ISO_8859_1.decode(readBuffer).toString().split("\r", 2)[0];
                    boolean isError = line.matches("-[A-Z].*");
                    throw isError
                            ? new ProtocolException(peer + " refused: " + line)
                            : new IOException(peer + " sent a wrong reply at: " + line);
                }
                readBuffer.position(readBuffer.position() + matched);
                if (!expected.position(expected.position() + matched).hasRemaining()) {
                    expectedReplies.remove();
                    completed++;
                }
            }
        }
    }
}
