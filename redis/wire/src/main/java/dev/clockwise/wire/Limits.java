package dev.clockwise.wire;

/**
 * What the other side may ask memory for. A reply has one limit only: its bytes. Immutable.
 *
 * @param frameBytes the longest request or reply, in bytes
 * @param arguments the most arguments of a request
 * @param lineBytes the longest line of a request, in bytes without its end
 */
public record Limits(int frameBytes, int arguments, int lineBytes) {

    /** What Redis allows: 512 MiB a value, 1,048,576 arguments, 64 KiB a line. */
    public static final Limits DEFAULT = new Limits((512 << 20) + (64 << 10), 1 << 20, 64 << 10);

    /**
     * Limits.
     *
     * @throws IllegalArgumentException if one of them is below 1
     */
    public Limits {
        require("frameBytes", frameBytes);
        require("arguments", arguments);
        require("lineBytes", lineBytes);
    }

    private static void require(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be 1 or more (was " + value + ")");
        }
    }

    /** These limits with another for frames, in bytes. */
    public Limits withFrameBytes(int bytes) {
        return new Limits(bytes, arguments, lineBytes);
    }
}
