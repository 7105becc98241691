package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.repeatWhile;

import dev.clockwise.inspect.client.AsyncNodeClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A key that blocks its server if one command copies it. So it is copied in pieces, if that loses nothing.
 *
 * @param key its name
 * @param type as {@code TYPE} reports it
 * @param elements its fields, members or entries; 0 for a string
 * @param bytes about so much memory it takes
 * @param whole whether pieces would lose something; then one command copies it, and all clients of both servers wait
 */
@SuppressWarnings("ArrayRecordComponent") // nobody changes or compares the array
public record BigKey(byte[] key, String type, long elements, long bytes, boolean whole) {
    /** A key with more elements is big. */
    public static final int ELEMENTS = 2_000;

    /** A key with more bytes is big. */
    public static final int BYTES = 256 * 1024;

    /** The DUMP of a larger key may take longer than a connection waits for a reply. */
    private static final int MOST_WHOLE_BYTES = 128 << 20;

    private static final long NANOS_PER_ELEMENT = 3_000;

    /** DUMP and RESTORE together took 6 to 36 ns for each byte of memory, with arrays, streams and vector sets. */
    private static final long NANOS_PER_WHOLE_BYTE = 40;

    /** A key of which only the type reports whether it is copied whole. */
    public BigKey(byte[] key, String type, long elements, long bytes) {
        this(key, type, elements, bytes, !Pieces.canRead(type));
    }

    /** The big ones among some keys of a server. It reads no values, and keeps to the default budget. */
    public static CompletableFuture<List<BigKey>> among(AsyncNodeClient line, List<byte[]> keys) {
        Deque<Key> rest = new ArrayDeque<>(keys.stream().map(Key::new).toList());
        List<BigKey> big = new ArrayList<>();
        Server server = new Server(line, new Halt());
        int micros = BatchSizer.micros(Throttle.DEFAULT);
        return repeatWhile(
                        () -> !rest.isEmpty(),
                        () -> Reading.sizes(server, Reading.first(rest, Reading.keysIn(micros)), micros)
                                .thenAccept(readings -> readings.forEach(reading -> {
                                    rest.remove();
                                    if (reading.big() != null) {
                                        big.add(reading.big());
                                    }
                                })))
                .thenApply(over -> big);
    }

    /** About so long its copy takes on a fast network. */
    public Duration copyTime() {
        return Copied.estimate(1, bytes)
                .plusNanos(elements * NANOS_PER_ELEMENT + (whole ? bytes * NANOS_PER_WHOLE_BYTE : 0));
    }

    /** Why it cannot be copied at all. */
    public Optional<String> refusal() {
        return whole && bytes > MOST_WHOLE_BYTES
                ? Optional.of("the key \"" + name() + "\" has " + bytes + " bytes, and this " + type
                        + " can only be copied whole; the limit is " + MOST_WHOLE_BYTES + ": split or delete it")
                : Optional.empty();
    }

    /** Its name for people: one short line. */
    public String name() {
        return new Key(key).toString();
    }
}
