package dev.clockwise.bench.limits;

import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Many clients on one thread. Each sends a batch, and awaits all its replies. Values must not begin with a minus or hold a line end. */
public final class Load {

    private static final int CLIENTS = 50;
    private static final int BATCHES = 4096;

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final int pipeline;

    /** The lines of the replies to one batch. */
    private final int lines;

    private static final class Client {

        int missing;
        boolean atLineStart = true;
    }

    /**
     * Batches of commands.
     *
     * @param commands gives one line after another
     * @param replyLines how many lines the reply to each has
     * @param wait whether each batch ends with {@code WAIT 1 0}
     */
    public Load(Supplier<String> commands, int replyLines, int pipeline, boolean wait) {
        this.pipeline = pipeline;
        this.lines = pipeline * replyLines + (wait ? 1 : 0);
        for (int batch = 0; batch < BATCHES; batch++) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int i = 0; i < pipeline; i++) {
                bytes.writeBytes(TestClient.request(TestClient.words(commands.get())));
            }
            bytes.writeBytes(wait ? TestClient.request(TestClient.words("WAIT 1 0")) : new byte[0]);
            batches.add(ByteBuffer.allocateDirect(bytes.size()).put(bytes.toByteArray()));
        }
    }

    /** Sends so many commands, and returns how many that were a second. An error reply ends it. */
    public double run(int port, int commands) throws IOException {
        List<SocketChannel> channels = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            while (channels.size() < CLIENTS) {
                SocketChannel channel =
                        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                channels.add(channel);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true)
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_READ, new Client());
            }
            long start = System.nanoTime();
            int total = commands / pipeline;
            int sent = 0;
            for (SelectionKey key : selector.keys()) {
                send(key, sent++);
            }
            byte[] replies = new byte[1 << 16];
            for (int done = 0; done < total; ) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    if (read(key, replies)) {
                        done++;
                        if (sent < total) {
                            send(key, sent++);
                        }
                    }
                }
                selector.selectedKeys().clear();
            }
            return 1e9 * total * pipeline / (System.nanoTime() - start);
        } finally {
            for (SocketChannel channel : channels) {
                channel.close();
            }
        }
    }

    private void send(SelectionKey key, int number) throws IOException {
        ByteBuffer batch = batches.get(number % BATCHES).rewind();
        ((Client) key.attachment()).missing = lines;
        while (batch.hasRemaining()) {
            ((SocketChannel) key.channel()).write(batch);
        }
    }

    /** Returns whether the batch has all its replies. */
    private static boolean read(SelectionKey key, byte[] bytes) throws IOException {
        Client client = (Client) key.attachment();
        int count = ((SocketChannel) key.channel()).read(ByteBuffer.wrap(bytes));
        if (count < 0) {
            throw new IOException("the server closed a connection");
        }

        for (int i = 0; i < count; i++) {
            if (client.atLineStart && bytes[i] == '-') {
                throw new IOException(new String(bytes, i, Math.min(200, count - i), StandardCharsets.UTF_8));
            }
            client.atLineStart = bytes[i] == '\n';
            client.missing -= client.atLineStart ? 1 : 0;
        }
        return count > 0 && client.missing == 0;
    }
}
