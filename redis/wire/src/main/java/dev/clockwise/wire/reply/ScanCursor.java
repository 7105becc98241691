package dev.clockwise.wire.reply;

import dev.clockwise.wire.resp.Value;
import java.util.List;

/**
 * One iteration of {@code SCAN}, {@code SSCAN} or {@code HSCAN}. While {@link #hasNext}, send {@link #nextCommand} and pass its reply
 * to {@link #advance}. An element may be returned twice. Not thread-safe.
 */
public final class ScanCursor {
    private static final String START = "0";

    private final List<Object> prefix;
    private String cursor = START;
    private boolean finished;

    private ScanCursor(Object... prefix) {
        this.prefix = List.of(prefix);
    }

    /** Returns a cursor over the keys of a server. */
    public static ScanCursor ofKeys() {
        return new ScanCursor("SCAN");
    }

    /** Returns a cursor over the elements of one key. */
    public static ScanCursor ofElements(String command, byte[] key) {
        return new ScanCursor(command, key);
    }

    public boolean hasNext() {
        return !finished;
    }

    /** Returns the command that reads the next page of about {@code count} elements. */
    public byte[][] nextCommand(int count) {
        return RespConversions.command(prefix, cursor, "COUNT", count);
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
