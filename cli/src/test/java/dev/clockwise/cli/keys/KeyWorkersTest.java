package dev.clockwise.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.cli.terminal.CliException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyWorkersTest {

    private static final int MAX_KEY_BYTES = 64;

    /** Records each key with its block number. */
    private static final class RecordingSink implements KeyReader.Sink {
        private record Key(long block, String text) {}

        private final List<Key> keys = new ArrayList<>();
        private long block;

        @Override
        public void acceptBatch(KeyBatch batch) {
            assertThat(batch.blockNumber()).isGreaterThanOrEqualTo(block);
            block = batch.blockNumber();
            KeyReader.Sink.super.acceptBatch(batch);
        }

        @Override
        public void accept(byte[] bytes, int offset, int length) {
            keys.add(new Key(block, new String(bytes, offset, length, StandardCharsets.ISO_8859_1)));
        }
    }

    /** Returns a random number of bytes from each read. */
    private static final class ShortReadStream extends InputStream {
        private final byte[] bytes;
        private final SplittableRandom random;
        private int position;

        ShortReadStream(byte[] bytes, SplittableRandom random) {
            this.bytes = bytes;
            this.random = random;
        }

        @Override
        public int read() {
            throw new AssertionError("keys are read in blocks");
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            if (position == bytes.length) {
                return -1;
            }
            int read = Math.min(1 + random.nextInt(length), bytes.length - position);
            System.arraycopy(bytes, position, into, offset, read);
            position += read;
            return read;
        }
    }

    private static KeyWorkers workers(InputStream in, int blockSize) {
        return new KeyWorkers(new BlockReader(in, false), blockSize, MAX_KEY_BYTES + 1);
    }

    private static List<RecordingSink> sinks(int count) {
        return IntStream.range(0, count).mapToObj(i -> new RecordingSink()).toList();
    }

    private static List<String> linesOf(String text) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        if (lines.get(lines.size() - 1).isEmpty()) {
            lines.remove(lines.size() - 1); // nothing follows the last newline
        }
        return lines;
    }

    private static String randomText(SplittableRandom random) {
        StringBuilder text = new StringBuilder();
        for (int lines = random.nextInt(60); lines > 0; lines--) {
            int length = random.nextInt(4) == 0 ? 0 : random.nextInt(random.nextBoolean() ? 8 : MAX_KEY_BYTES + 1);
            for (int i = 0; i < length; i++) {
                text.append((char) (11 + random.nextInt(245)));
            }
            text.append(random.nextInt(5) == 0 ? "\r\n" : lines == 1 && random.nextBoolean() ? "" : "\n");
        }
        return text.toString();
    }

    @AfterEach
    void noThreadIsLeft() {
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("clockwise-keys"));
    }

    @Test
    @Tag("long")
    void deliversEveryLineOnceForAnyBlockSize() throws IOException {
        SplittableRandom random = new SplittableRandom(3);
        for (int round = 0; round < 3000; round++) {
            String text = randomText(random).replaceAll("[^\n]{" + MAX_KEY_BYTES + "}\r\n", "\n");
            byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
            InputStream in =
                    random.nextBoolean() ? new ByteArrayInputStream(bytes) : new ShortReadStream(bytes, random.split());
            List<RecordingSink> sinks = sinks(1 + round % 4);
            KeyWorkers workers = workers(in, 1 + random.nextInt(100));
            workers.run(sinks);
            List<String> keys = sinks.stream()
                    .flatMap(sink -> sink.keys.stream())
                    .sorted((one, other) -> Long.compare(one.block, other.block))
                    .map(RecordingSink.Key::text)
                    .toList();
            assertThat(keys).isEqualTo(linesOf(text));
            assertThat(workers.lines()).isEqualTo(keys.size());
        }
    }

    @Test
    void aBlockMayHoldMoreLinesThanABatch() throws IOException {
        String text = "\n".repeat(3 * KeyBatch.MAX_KEYS) + "k\n".repeat(KeyBatch.MAX_KEYS) + "last";
        List<RecordingSink> sinks = sinks(1);
        workers(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), 1 << 16)
                .run(sinks);
        assertThat(sinks.get(0).keys).extracting(RecordingSink.Key::text).isEqualTo(linesOf(text));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void overlongLineFailsAfterAllEarlierLines(int threads) {
        for (int precedingLinePairs = 0; precedingLinePairs < 50; precedingLinePairs += 7) {
            for (String end : List.of("", "\n", "\nmore\n")) {
                String longestValidKey = "l".repeat(MAX_KEY_BYTES);
                String text = (longestValidKey + "\nx\n").repeat(precedingLinePairs) + longestValidKey + "l" + end;
                KeyWorkers workers = workers(
                        new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), 10 + precedingLinePairs);
                assertThatThrownBy(() -> workers.run(sinks(threads)))
                        .isInstanceOf(BlockReader.LineTooLongException.class);
                assertThat(workers.lines()).isEqualTo(2L * precedingLinePairs);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void readFailureStopsAllWorkers(int threads) {
        InputStream failingStream = new InputStream() {
            private int reads;

            @Override
            public int read() {
                throw new AssertionError("keys are read in blocks");
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (++reads > 20) {
                    assertThat(reads).as("reads, none of them behind the fault").isEqualTo(21);
                    throw new IOException("disk is gone");
                }
                into[offset] = '\n';
                return 1;
            }
        };
        KeyWorkers workers = workers(failingStream, 16);
        assertThatThrownBy(() -> workers.run(sinks(threads)))
                .isInstanceOf(IOException.class)
                .hasMessage("disk is gone");
        assertThat(workers.lines()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void sinkExceptionIsRethrown(int threads) {
        byte[] lines = "k\n".repeat(10_000).getBytes(StandardCharsets.UTF_8);
        for (Throwable failure : List.of(new CliException("no"), new OutOfMemoryError("full"))) {
            List<KeyReader.Sink> sinks = Collections.nCopies(threads, (bytes, offset, length) -> {
                if (failure instanceof Error error) {
                    throw error;
                }
                throw (CliException) failure;
            });
            assertThatThrownBy(
                            () -> workers(new ByteArrayInputStream(lines), 16).run(sinks))
                    .isSameAs(failure);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void thereAreNoMoreBlocksThanSinks(int threads) throws IOException {
        IdentityHashMap<byte[], Integer> blocks = new IdentityHashMap<>();
        InputStream keys = new ByteArrayInputStream("some key\n".repeat(50_000).getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                blocks.put(into, into.length);
                return super.read(into, offset, length);
            }
        };
        workers(keys, 48).run(sinks(threads));
        assertThat(blocks.size()).isBetween(1, threads);
        assertThat(Set.copyOf(blocks.values())).containsExactly(48);
    }
}
