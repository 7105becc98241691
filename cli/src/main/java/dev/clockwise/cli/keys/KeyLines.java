package dev.clockwise.cli.keys;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.Progress;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys as lines. A key is any bytes, and a last line needs no newline. Unless the source is raw, it is read as text that a
 * person saved. Memory is bounded by a block and the longest key, for each sink.
 */
public final class KeyLines {

    /** The longest key, in bytes. */
    public static final int MAX_KEY_BYTES = 16 << 20;

    private static final String KIND = "key file";

    private static final int BLOCK = 1 << 18;

    private static final int MOST_THREADS = 16;

    /** Takes keys, many at once. */
    public interface BatchSink {
        /** Takes the keys of a batch, which is valid during the call only. */
        void keys(KeyBatch batch);

        /** Is called where more keys are not at hand yet, so that a reader may see what was written so far. */
        default void pause() {}
    }

    /** Takes keys one by one. */
    public interface Sink extends BatchSink {
        /** Takes a key as a range of bytes, which is valid during the call only. */
        void key(byte[] bytes, int offset, int length);

        @Override
        default void keys(KeyBatch batch) {
            for (int i = 0; i < batch.count(); i++) {
                key(batch.bytes(), batch.offset(i), batch.length(i));
            }
        }
    }

    /**
     * Counts keys, and is one of several that share them.
     *
     * @param <C> the counter itself
     */
    public interface Counter<C extends Counter<C>> extends BatchSink {

        /** A counter of the same at zero. */
        C fresh();

        /** Counts what another has counted too. */
        void add(C other);
    }

    private KeyLines() {}

    /** Gives every key, of which there must be one, to {@code sink}, with progress on standard error. */
    public static void ofFile(KeySource source, Terminal terminal, Sink sink) {
        requireKeys(source, read(source, terminal, sink));
    }

    /** Gives every key to {@code sink}, with progress and warnings on standard error; how many there were. */
    public static long read(KeySource source, Terminal terminal, Sink sink) {
        return read(source, terminal, List.of(sink));
    }

    /** Gives every line to {@code sink}: decoded unless the source is raw, but with its CR, and also if it is blank. */
    static void readLines(KeySource source, String name, Terminal terminal, Sink sink) {
        forEach(source, name, terminal, () -> {}, List.of(sink));
    }

    /** On how many threads keys are best counted here. */
    public static int threads() {
        return Math.min(Runtime.getRuntime().availableProcessors(), MOST_THREADS);
    }

    /**
     * Counts the keys of a file, of which there must be one, with progress on standard error.
     *
     * @param threads how many count, each with a counter of its own; with one, keys come in the order of the file
     * @param counter a counter at zero, which has all counts in the end
     */
    public static <C extends Counter<C>> void count(KeySource source, Terminal terminal, int threads, C counter) {
        List<C> counters = new ArrayList<>(List.of(counter));
        while (counters.size() < threads) {
            counters.add(counter.fresh());
        }
        requireKeys(source, read(source, terminal, counters));
        counters.stream().skip(1).forEach(counter::add);
    }

    private static void requireKeys(KeySource source, long keys) {
        if (keys == 0) {
            throw new Fault(source.name(KIND) + " holds no keys: name a file with one key a line");
        }
    }

    private static long read(KeySource source, Terminal terminal, List<? extends BatchSink> sinks) {
        String name = source.name(KIND);
        Runnable pause = sinks.get(0)::pause;
        if (source.raw()) {
            return forEach(source, name, terminal, pause, sinks);
        }
        List<SavedLines> saved = sinks.stream().map(SavedLines::new).toList();
        try {
            forEach(source, name, terminal, pause, saved);
        } catch (Output.ReaderGone e) {
            SavedLines.doubts(saved).report(name, terminal); // the lines that head has shown may be wrong too
            throw e;
        }
        Doubts doubts = SavedLines.doubts(saved);
        doubts.report(name, terminal);
        return doubts.keys();
    }

    private static long forEach(
            KeySource source, String name, Terminal terminal, Runnable pause, List<? extends BatchSink> sinks) {
        try (InputStream file = source.open(name, terminal);
                Progress progress = new Progress(terminal, "reading keys", source.size());
                InputStream watched = new WatchedStream(file, pause, progress::advance);
                InputStream text = source.raw() ? watched : SavedText.open(watched)) {
            return forEach(new BlockReader(source.raw() ? text : CarriageReturns.asNewlines(text)), name, sinks);
        } catch (IOException e) {
            throw new Fault(name + " could not be read: " + DocumentFile.reason(e), e);
        }
    }

    private static long forEach(BlockReader reader, String name, List<? extends BatchSink> sinks) throws IOException {
        KeyWorkers workers = new KeyWorkers(reader, BLOCK, MAX_KEY_BYTES + 1);
        try {
            workers.run(sinks);
        } catch (BlockReader.TooLong e) {
            throw new Fault(
                    name + ", line " + (workers.lines() + 1) + ": a key must be at most " + MAX_KEY_BYTES
                            + " bytes (was longer): is this a file of lines?",
                    e);
        }
        return workers.lines();
    }
}
