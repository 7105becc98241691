package dev.clockwise.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Connections to a local Redis server that send many requests and never read the replies. Not thread-safe. */
public final class SlowReaders implements AutoCloseable {

    private final List<SocketChannel> clients = new ArrayList<>();

    private SlowReaders() {}

    /**
     * Opens connections, each of which immediately pipelines the same request many times.
     *
     * @param port the server's loopback port
     * @param count the number of connections
     * @param request an inline command without its line terminator
     * @param times the number of repetitions per connection
     * @throws IOException if a connection is refused
     */
    public static SlowReaders open(int port, int count, String request, int times) throws IOException {
        SlowReaders readers = new SlowReaders();
        byte[] bytes = (request + "\r\n").repeat(times).getBytes(StandardCharsets.UTF_8);
        boolean opened = false;
        try {
            for (int i = 0; i < count; i++) {
                SocketChannel client = SocketChannel.open();
                readers.clients.add(client);
                /* A small receive buffer forces the server to buffer the unread replies. */
                client.setOption(StandardSocketOptions.SO_RCVBUF, 16 << 10);
                client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                client.configureBlocking(false);
                client.write(ByteBuffer.wrap(bytes));
            }
            opened = true;
            return readers;
        } finally {
            if (!opened) {
                readers.close();
            }
        }
    }

    /**
     * Drains the received data and returns the number of connections that the server has closed.
     *
     * @throws IOException if reading fails
     */
    public int closedByServer() throws IOException {
        int closed = 0;
        ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
        for (SocketChannel client : clients) {
            try {
                int count;
                do {
                    buffer.clear();
                    count = client.read(buffer);
                } while (count > 0);
                closed += count < 0 ? 1 : 0;
            } catch (IOException reset) {
                closed++;
            }
        }
        return closed;
    }

    /** Closes all connections. */
    @Override
    public void close() throws IOException {
        for (SocketChannel client : clients) {
            client.close();
        }
    }
}
