package dev.clockwise.cli.keys;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the blocks of a stream to several sinks, one thread per sink. Each thread reads the next block when it
 * finishes the previous one, so a sink receives a subset of the blocks in input order and holds one block at a time. The
 * first sink runs on the calling thread, and finishes the first block before the others start.
 */
final class KeyWorkers {

    private final BlockReader reader;
    private final int blockSize;
    private final int maxLineBytes;
    private final AtomicLong lines = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /**
     * Creates workers for the given reader.
     *
     * @param blockSize the read buffer size in bytes
     * @param maxLineBytes the maximum line length, including the newline
     */
    KeyWorkers(BlockReader reader, int blockSize, int maxLineBytes) {
        this.reader = reader;
        this.blockSize = blockSize;
        this.maxLineBytes = maxLineBytes;
    }

    /** Returns the number of lines processed so far. */
    long lines() {
        return lines.get();
    }

    /**
     * Passes each line to one of the sinks and waits for all threads to finish. If a sink throws, the other threads
     * stop after their current block and the exception is rethrown here.
     */
    void run(List<? extends KeyReader.BatchSink> sinks) throws IOException {
        List<Thread> threads = new ArrayList<>();
        for (KeyReader.BatchSink sink : sinks.subList(1, sinks.size())) {
            Thread thread = new Thread(() -> work(sink, () -> {}), "clockwise-keys-" + threads.size());
            thread.setDaemon(true);
            threads.add(thread);
        }
        work(sinks.get(0), () -> threads.forEach(Thread::start));
        threads.forEach(KeyWorkers::joinUninterruptibly);
        Throwable thrown = failure.get();
        if (thrown instanceof UncheckedIOException ioError) {
            throw ioError.getCause();
        } else if (thrown instanceof Error error) {
            throw error;
        } else if (thrown instanceof RuntimeException exception) {
            throw exception;
        }
    }

    private void work(KeyReader.BatchSink sink, Runnable afterFirstBlock) {
        try {
            KeyBlock block = new KeyBlock(blockSize, maxLineBytes);
            KeyBatch batch = new KeyBatch();
            while (failure.get() == null && reader.read(block)) {
                lines.addAndGet(block.forEach(batch, sink));
                if (block.number() == 0) {
                    afterFirstBlock.run();
                }
            }
        } catch (IOException e) {
            failure.compareAndSet(null, new UncheckedIOException(e));
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
        }
    }

    private static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
