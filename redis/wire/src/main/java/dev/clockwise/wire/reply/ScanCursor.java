package dev.clockwise.wire.reply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * One iteration of {@code SCAN}, {@code SSCAN} or {@code HSCAN}. While {@link #hasNext}, send {@link #nextCommand} and pass its reply
 * to {@link #advance}. An element may be returned twice. Not thread-safe.
 */
public final class ScanCursor {
    private static final String START = "0";

    private final List<byte[]> prefix;
    private String cursor = START;
    private boolean finished;

    private ScanCursor(byte[]... prefix) {
        this.prefix = List.of(prefix);
    }

    /** Returns a cursor over the keys of a server. */
    public static ScanCursor ofKeys() {
        return new ScanCursor("SCAN".getBytes(UTF_8));
    }

    /** Returns a cursor over the elements of one key. */
    public static ScanCursor ofElements(String command, byte[] key) {
        return new ScanCursor(command.getBytes(UTF_8), key);
    }

    public boolean hasNext() {
        return !finished;
    }

    /** Returns the command that reads the next page of about {@code count} elements. */
    public byte[][] nextCommand(int count) {
        Stream<String> arguments = Stream.of(cursor, "COUNT", Integer.toString(count));
        return Stream.concat(prefix.stream(), arguments.map(word -> word.getBytes(UTF_8)))
                .toArray(byte[][]::new);
    }

    /**
     * Moves past a page, and returns its elements.
     *
     * @throws IllegalArgumentException if the reply is not a page
     */
    public List<Value> advance(Value reply) {
        if (!(reply instanceof Value.Values page
                && page.values().size() == 2
                && page.values().get(1) instanceof Value.Values elements)) {
            throw new IllegalArgumentException("the reply to a scan is not a cursor and a list");
        }
        cursor = page.values().get(0).toString();
        finished = cursor.equals(START);
        return elements.values();
    }
}
