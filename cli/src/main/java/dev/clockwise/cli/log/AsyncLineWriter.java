package dev.clockwise.cli.log;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Writes log lines on a dedicated thread, so that a full pipe cannot block callers. If the queue is full, new lines are
 * dropped and their number is logged later. Thread-safe.
 */
final class AsyncLineWriter {

    private static final int MAX_QUEUED_CHARS = 1 << 20;

    private final PrintStream out;
    private final Executor executor;
    private final LongFunction<String> droppedMessage;
    private List<String> queue = new ArrayList<>();
    private long queuedChars;
    private long dropped;

    AsyncLineWriter(PrintStream out, Executor executor, LongFunction<String> droppedMessage) {
        this.out = out;
        this.executor = executor;
        this.droppedMessage = droppedMessage;
    }

    /** Queues a line, given without its terminator. Never blocks on the stream. */
    synchronized void add(String line) {
        if (queuedChars >= MAX_QUEUED_CHARS) {
            dropped++;
            return;
        }
        queue.add(line);
        queuedChars += line.length();
        if (queue.size() == 1) {
            executor.execute(this::write);
        }
    }

    private void write() {
        drain().forEach(line -> out.print(line + "\n"));
        out.flush();
    }

    private synchronized List<String> drain() {
        List<String> lines = queue;
        if (dropped > 0) {
            lines.add(droppedMessage.apply(dropped));
        }
        queue = new ArrayList<>();
        queuedChars = 0;
        dropped = 0;
        return lines;
    }
}
