package dev.clockwise.cli.keys;

import dev.clockwise.cli.terminal.ByteProgress;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads keys from a file or standard input, one per line. The final newline is optional. A raw source can contain
 * arbitrary bytes, and any other must be text that {@link TextDecoder} accepts. Memory per sink is bounded by the block
 * size and the longest line. A MONITOR log is read as the keys of its commands.
 */
public final class KeyReader {

    public static final int MAX_KEY_BYTES = 16 << 20;

    private static final String INPUT_KIND = "key file";

    private static final int BLOCK_BYTES = 1 << 18;

    private static final int MAX_THREADS = 16;

    /** Receives keys in batches. */
    public interface BatchSink {
        /** Receives a batch, which is valid only during this call. */
        void acceptBatch(KeyBatch batch);

        /** Called before a read that may block, so that the sink can flush its output. */
        default void onIdle() {}

        /** Returns whether the writer may wait for the result of one key before it sends the next. */
        default boolean isInteractive() {
            return false;
        }
    }

    /** Receives keys one at a time. */
    public interface Sink extends BatchSink {
        /** Receives a key. The byte range is valid only during this call. */
        void accept(byte[] bytes, int offset, int length);

        @Override
        default void acceptBatch(KeyBatch batch) {
            for (int i = 0; i < batch.count(); i++) {
                accept(batch.bytes(), batch.offset(i), batch.length(i));
            }
        }
    }

    /**
     * A sink that counts keys in parallel: each thread gets its own counter, and the results are merged.
     *
     * @param <C> the implementing type
     */
    public interface Counter<C extends Counter<C>> extends BatchSink {

        /** Returns a new counter with the same configuration and no counts. */
        C emptyCopy();

        /** Adds the counts of another counter to this one. */
        void merge(C other);
    }

    private KeyReader() {}

    /** Passes every key to {@code sink}, showing progress on standard error. Fails if there are no keys. */
    public static void readNonEmpty(KeySource source, Terminal terminal, Sink sink) {
        requireKeys(source, read(source, terminal, sink));
    }

    /** Passes every key to {@code sink} and returns the number of keys. Progress and warnings go to standard error. */
    public static long read(KeySource source, Terminal terminal, Sink sink) {
        return read(source, terminal, List.of(sink));
    }

    /** Passes every line to {@code sink}, including blank ones. The text is decoded unless the source is raw. */
    static void readLines(KeySource source, String name, Terminal terminal, Sink sink) {
        forEach(source, name, terminal, sink, List.of(sink));
    }

    static void warn(String name, Terminal terminal, List<String> warnings) {
        warnings.forEach(warning -> terminal.warn("warning: " + name + ": " + warning));
    }

    /** Returns the number of counting threads to use on this machine. */
    public static int defaultThreads() {
        return Math.min(Runtime.getRuntime().availableProcessors(), MAX_THREADS);
    }

    /**
     * Counts the keys in parallel, showing progress on standard error. Fails if there are no keys.
     *
     * @param threads the number of threads; keys arrive in file order only if this is 1
     * @param counter an empty counter, which receives the merged result
     */
    public static <C extends Counter<C>> void count(KeySource source, Terminal terminal, int threads, C counter) {
        List<C> counters = new ArrayList<>(List.of(counter));
        while (counters.size() < threads) {
            counters.add(counter.emptyCopy());
        }
        requireKeys(source, read(source, terminal, counters));
        counters.stream().skip(1).forEach(counter::merge);
    }

    private static void requireKeys(KeySource source, long keys) {
        if (keys == 0) {
            throw new CliException(source.name(INPUT_KIND) + " contains no keys: specify a file with one key per line");
        }
    }

    private static long read(KeySource source, Terminal terminal, List<? extends BatchSink> sinks) {
        String name = source.name(INPUT_KIND);
        KeyLineFilter filter = new KeyLineFilter();
        LongAdder keys = new LongAdder();
        List<BatchSink> lineSinks = new ArrayList<>();
        for (BatchSink sink : sinks) {
            BatchSink keySink = batch -> {
                keys.add(batch.count());
                source.hashTags().acceptBatch(batch);
                sink.acceptBatch(batch);
            };
            lineSinks.add(source.raw() ? keySink : lines -> filter.filter(lines, keySink));
        }
        Runnable printWarnings = () -> {
            warn(name, terminal, filter.warnings());
            source.hashTags().report(terminal);
        };
        try {
            forEach(source, name, terminal, sinks.get(0), lineSinks);
        } catch (Output.BrokenPipeException e) {
            printWarnings.run(); // they also apply to the output already printed
            throw e;
        }
        printWarnings.run();
        return keys.sum();
    }

    /** Passes each line to one of {@code sinks}. {@code consumer} determines how promptly that happens. */
    private static void forEach(
            KeySource source, String name, Terminal terminal, BatchSink consumer, List<? extends BatchSink> sinks) {
        try (InputStream file = source.open(name, terminal);
                ByteProgress progress = new ByteProgress(terminal, "reading keys", source.size());
                InputStream bytes = new ProgressInputStream(file, consumer::onIdle, progress::advance);
                InputStream lines = source.raw() ? bytes : TextDecoder.open(bytes)) {
            forEach(new BlockReader(lines, !source.raw() && !consumer.isInteractive()), name, sinks);
        } catch (TextDecoder.NotTextException e) {
            throw new CliException(name + ", " + e.getMessage() + ", or add --raw if the keys are binary", e);
        } catch (IOException e) {
            throw new CliException(name + " could not be read: " + DocumentFile.reason(e), e);
        }
    }

    private static void forEach(BlockReader reader, String name, List<? extends BatchSink> sinks) throws IOException {
        KeyWorkers workers = new KeyWorkers(reader, BLOCK_BYTES, MAX_KEY_BYTES + 1);
        try {
            workers.run(sinks);
        } catch (BlockReader.LineTooLongException e) {
            throw new CliException(
                    name + ", line " + (workers.lines() + 1) + ": key exceeds the limit of " + MAX_KEY_BYTES
                            + " bytes: check that the file has one key per line",
                    e);
        }
    }
}
