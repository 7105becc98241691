package dev.clockwise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A loopback TCP relay that delays each direction by half a round trip. It buffers without limit, so throughput does
 * not depend on the delay. The TCP handshake is not delayed, and a half-close closes both directions.
 *
 * <p>Measurements use this relay. {@link NetworkFault#slow} delays each chunk in turn, which also limits throughput.
 *
 * <p>One thread reads and a timer thread writes, because a selector can only wait for whole milliseconds.
 */
public final class DelayRelay {

    /** Linux wakes a sleeping thread this much later than requested. */
    private static final long TIMER_SLACK_NANOS = 50_000;

    private static final long WRITE_RETRY_NANOS = 100_000;
    private static final ByteBuffer END_OF_STREAM = ByteBuffer.allocate(0);

    private final Selector selector = Selector.open();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ByteBuffer readBuffer = ByteBuffer.allocateDirect(1 << 18);
    private final long delayNanos;

    private DelayRelay(int rttMillis) throws IOException {
        delayNanos = TimeUnit.MILLISECONDS.toNanos(rttMillis) / 2 - TIMER_SLACK_NANOS;
    }

    /**
     * Prints a line with each server's port and the port that relays to it, and runs until the process is stopped.
     *
     * @param arguments the round-trip time in milliseconds, and the ports of the servers
     */
    public static void main(String[] arguments) throws IOException {
        DelayRelay relay = new DelayRelay(Integer.parseInt(arguments[0]));
        for (int i = 1; i < arguments.length; i++) {
            System.out.println(arguments[i] + " " + relay.listen(Integer.parseInt(arguments[i])));
        }
        try {
            while (true) {
                relay.selector.select(key -> ((Runnable) key.attachment()).run());
            }
        } finally {
            relay.timer.shutdownNow();
        }
    }

    private int listen(int serverPort) throws IOException {
        ServerSocketChannel listener =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1024);
        Runnable onAccept = () -> accept(listener, serverPort);
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, onAccept);
        return listener.socket().getLocalPort();
    }

    private void accept(ServerSocketChannel listener, int serverPort) {
        try {
            SocketChannel client = listener.accept();
            SocketChannel server = SocketChannel.open();
            Runnable onConnect = () -> finishConnect(client, server);
            server.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT, onConnect);
            if (server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort))) {
                onConnect.run();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot relay to port " + serverPort, e);
        }
    }

    private void finishConnect(SocketChannel client, SocketChannel server) {
        try {
            if (server.finishConnect()) {
                forward(client, server);
                forward(server, client);
            }
        } catch (IOException refused) {
            close(client);
            close(server);
        }
    }

    private void forward(SocketChannel from, SocketChannel to) throws IOException {
        Queue<ByteBuffer> unwritten = new ArrayDeque<>();
        Runnable onRead = () -> {
            ByteBuffer data = read(from);
            schedule(delayNanos, () -> {
                unwritten.add(data);
                if (unwritten.size() == 1) { // Otherwise a retry is already scheduled.
                    write(unwritten, to);
                }
            });
        };
        from.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        from.register(selector, SelectionKey.OP_READ, onRead);
    }

    private ByteBuffer read(SocketChannel from) {
        try {
            int count = from.read(readBuffer.clear());
            if (count >= 0) {
                return ByteBuffer.allocate(count).put(readBuffer.flip()).flip();
            }
        } catch (IOException reset) {
            // Forwarded like a normal close.
        }
        close(from);
        return END_OF_STREAM;
    }

    @SuppressWarnings("ReferenceEquality")
    private void write(Queue<ByteBuffer> unwritten, SocketChannel to) {
        try {
            for (; !unwritten.isEmpty(); unwritten.remove()) {
                ByteBuffer data = unwritten.element();
                if (data == END_OF_STREAM) {
                    close(to);
                } else if (data.remaining() > to.write(data)) {
                    schedule(WRITE_RETRY_NANOS, () -> write(unwritten, to));
                    return;
                }
            }
        } catch (IOException closed) {
            unwritten.clear(); // The reading thread sees the close too, and forwards it.
        }
    }

    private void schedule(long nanos, Runnable task) {
        Future<?> unused = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
