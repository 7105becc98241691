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

/**
 * A single-threaded load generator with 50 connections. Each sends a pipelined batch and waits for all its replies.
 * Replies are counted by line, so values must not start with a minus sign or contain line breaks.
 */
public final class LoadGenerator {

    private static final int CLIENTS = 50;
    private static final int BATCHES = 4096;

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final int pipelineDepth;

    private final int replyLinesPerBatch;

    private static final class Client {

        int remainingLines;
        boolean atLineStart = true;
    }

    /**
     * Pre-encodes the batches.
     *
     * @param commands supplies the command lines
     * @param replyLines the number of lines in each reply
     * @param waitForReplica whether to end each batch with {@code WAIT 1 0}
     */
    public LoadGenerator(Supplier<String> commands, int replyLines, int pipelineDepth, boolean waitForReplica) {
        this.pipelineDepth = pipelineDepth;
        this.replyLinesPerBatch = pipelineDepth * replyLines + (waitForReplica ? 1 : 0);
        for (int batch = 0; batch < BATCHES; batch++) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int i = 0; i < pipelineDepth; i++) {
                bytes.writeBytes(TestClient.request(TestClient.splitArguments(commands.get())));
            }
            bytes.writeBytes(waitForReplica ? TestClient.request(TestClient.splitArguments("WAIT 1 0")) : new byte[0]);
            batches.add(ByteBuffer.allocateDirect(bytes.size()).put(bytes.toByteArray()));
        }
    }

    /** Sends the given number of commands and returns the rate per second. Throws on an error reply. */
    public double run(int port, int commandCount) throws IOException {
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
            int totalBatches = commandCount / pipelineDepth;
            int sentBatches = 0;
            for (SelectionKey key : selector.keys()) {
                send(key, sentBatches++);
            }
            byte[] replies = new byte[1 << 16];
            for (int completedBatches = 0; completedBatches < totalBatches; ) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    if (read(key, replies)) {
                        completedBatches++;
                        if (sentBatches < totalBatches) {
                            send(key, sentBatches++);
                        }
                    }
                }
                selector.selectedKeys().clear();
            }
            return 1e9 * totalBatches * pipelineDepth / (System.nanoTime() - start);
        } finally {
            for (SocketChannel channel : channels) {
                channel.close();
            }
        }
    }

    private void send(SelectionKey key, int batchNumber) throws IOException {
        ByteBuffer batch = batches.get(batchNumber % BATCHES).rewind();
        ((Client) key.attachment()).remainingLines = replyLinesPerBatch;
        while (batch.hasRemaining()) {
            ((SocketChannel) key.channel()).write(batch);
        }
    }

    /** Reads available replies and returns whether the batch is complete. */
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
            client.remainingLines -= client.atLineStart ? 1 : 0;
        }
        return count > 0 && client.remainingLines == 0;
    }
}
