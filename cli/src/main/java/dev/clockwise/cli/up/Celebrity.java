package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.wire.reply.Words;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** {@code up --celebrity}: a client of the router that reads one key up to 10,000 times a second, and seldom writes it. */
final class Celebrity implements AutoCloseable {

    private static final String KEY = "clockwise-traffic:celebrity";
    private static final int PIPELINE = 100;
    private static final int PIPELINES_A_WRITE = 100;
    private static final long PAUSE_NANOS = 10_000_000;

    private final Terminal terminal;
    private final BlockingNodeClient client;
    private volatile boolean closed;

    /** Begins at once. */
    Celebrity(InetSocketAddress router, Terminal terminal) {
        this.terminal = terminal;
        client = BlockingNodeClient.open(router, Traffic.TIMEOUT);
        new Thread(this::run, "clockwise-celebrity").start();
    }

    private void run() {
        List<byte[][]> reads = Collections.nCopies(PIPELINE, Words.command("GET", KEY));
        try {
            for (long round = 0; ; round++) {
                if (round % PIPELINES_A_WRITE == 0) {
                    client.send("SET", KEY, round, "EX", 86_400);
                }
                client.line().sendAll(reads).forEach(reply -> client.await("GET", reply));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (MoveException e) {
            if (!closed) {
                terminal.warn("the reads of the celebrity have ended: " + e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
