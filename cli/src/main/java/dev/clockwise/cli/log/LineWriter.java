package dev.clockwise.cli.log;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Writes lines on the log's own thread, so that a full pipe stops nobody else. When too much waits, new lines are
 * dropped, and one line in their place reports how many. Thread-safe.
 */
final class LineWriter {

    private static final int MOST_CHARACTERS = 1 << 20;

    private final PrintStream out;
    private final Executor thread;
    private final LongFunction<String> droppedLine;
    private List<String> waiting = new ArrayList<>();
    private long characters;
    private long dropped;

    LineWriter(PrintStream out, Executor thread, LongFunction<String> droppedLine) {
        this.out = out;
        this.thread = thread;
        this.droppedLine = droppedLine;
    }

    /** Takes a line, without its end. Never waits for the stream. */
    synchronized void add(String line) {
        if (characters >= MOST_CHARACTERS) {
            dropped++;
            return;
        }
        waiting.add(line);
        characters += line.length();
        if (waiting.size() == 1) {
            thread.execute(this::write);
        }
    }

    private void write() {
        take().forEach(line -> out.print(line + "\n"));
        out.flush();
    }

    private synchronized List<String> take() {
        List<String> lines = waiting;
        if (dropped > 0) {
            lines.add(droppedLine.apply(dropped));
        }
        waiting = new ArrayList<>();
        characters = 0;
        dropped = 0;
        return lines;
    }
}
