package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;

/** {@code up --celebrity}: a client of the router that reads one key up to 10,000 times a second, and seldom writes it. */
final class Celebrity implements AutoCloseable {

    private static final String KEY = "clockwise-traffic:celebrity";
    private static final int PIPELINE = 100;
    private static final int PIPELINES_A_WRITE = 100;
    private static final long PAUSE_NANOS = 10_000_000;

    private final Terminal terminal;
    private final Socket socket;
    private final BufferedReader replies;

    /** Begins at once. */
    Celebrity(InetSocketAddress router, Terminal terminal) throws IOException {
        this.terminal = terminal;
        socket = new Socket(router.getAddress(), router.getPort());
        replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        new Thread(this::run, "clockwise-celebrity").start();
    }

    private void run() {
        try {
            for (long round = 0; ; round++) {
                if (round % PIPELINES_A_WRITE == 0) {
                    ask("SET " + KEY + " " + round + " EX 86400", 1);
                }
                ask("GET " + KEY, PIPELINE);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                terminal.warn("the reads of the celebrity have ended: " + e.getMessage());
            }
        }
    }

    private void ask(String command, int times) throws IOException {
        socket.getOutputStream().write((command + "\r\n").repeat(times).getBytes(StandardCharsets.UTF_8));
        for (int left = times; left > 0; ) {
            String line = replies.readLine();
            if (line == null) {
                throw new EOFException("the router closed the connection");
            }
            boolean valueFollows = line.startsWith("$") && !line.equals("$-1");
            left -= valueFollows ? 0 : 1;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
