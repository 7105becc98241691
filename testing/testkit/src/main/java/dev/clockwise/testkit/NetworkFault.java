package dev.clockwise.testkit;

import java.time.Duration;

/** A network failure that a {@link FaultProxy} simulates. Immutable and thread-safe. */
public final class NetworkFault {

    /** Forwards all traffic unchanged. */
    public static final NetworkFault NONE = new NetworkFault(Kind.NONE, 0, 0, new byte[0]);

    /** Resets existing connections and refuses new ones. */
    public static final NetworkFault REFUSING = new NetworkFault(Kind.REFUSING, 0, 0, new byte[0]);

    /** Accepts connections but reads from neither side. No data is lost; forwarding resumes when the fault ends. */
    public static final NetworkFault STALLED = new NetworkFault(Kind.STALLED, 0, 0, new byte[0]);

    /** Reads and discards requests, so no replies arrive. */
    public static final NetworkFault DROP_REQUESTS = new NetworkFault(Kind.DROP_REQUESTS, 0, 0, new byte[0]);

    /** Forwards requests but discards their replies. */
    public static final NetworkFault DROP_REPLIES = new NetworkFault(Kind.DROP_REPLIES, 0, 0, new byte[0]);

    /** Sends EOF to the client, then keeps forwarding requests and discards their replies. */
    public static final NetworkFault HALF_CLOSED = new NetworkFault(Kind.HALF_CLOSED, 0, 0, new byte[0]);

    enum Kind {
        NONE,
        REFUSING,
        STALLED,
        DROP_REQUESTS,
        DROP_REPLIES,
        HALF_CLOSED,
        SLOW,
        RESET_AFTER,
        STALL_AFTER,
        GARBAGE
    }

    private final Kind kind;
    /** A limit on reply bytes or, for {@code SLOW}, a rate in bytes per second. */
    private final long bytes;

    private final long delayNanos;
    private final byte[] garbage;

    private NetworkFault(Kind kind, long bytes, long delayNanos, byte[] garbage) {
        this.kind = kind;
        this.bytes = bytes;
        this.delayNanos = delayNanos;
        this.garbage = garbage;
    }

    /**
     * Returns a fault that delays traffic in both directions, in chunks of up to 32 KiB.
     *
     * @param delay the delay per chunk
     * @param bytesPerSecond the bandwidth limit, applied in addition to the delay; must be positive
     */
    public static NetworkFault slow(Duration delay, long bytesPerSecond) {
        return new NetworkFault(Kind.SLOW, requirePositive(bytesPerSecond), delay.toNanos(), new byte[0]);
    }

    /**
     * Returns a fault that resets (RST) each connection after forwarding {@code bytes} more reply bytes.
     *
     * @param bytes the number of bytes per connection; must be positive
     */
    public static NetworkFault resetAfter(long bytes) {
        return new NetworkFault(Kind.RESET_AFTER, requirePositive(bytes), 0, new byte[0]);
    }

    /**
     * Returns a fault that stalls each connection's replies after forwarding {@code bytes} more bytes. The rest is
     * delivered when the fault ends.
     *
     * @param bytes the number of bytes per connection; must be positive
     */
    public static NetworkFault stallAfter(long bytes) {
        return new NetworkFault(Kind.STALL_AFTER, requirePositive(bytes), 0, new byte[0]);
    }

    /**
     * Returns a fault that forwards requests, replaces each connection's next reply with the given bytes, and discards
     * later replies.
     *
     * @param bytes the bytes to send; copied
     */
    public static NetworkFault garbage(byte[] bytes) {
        return new NetworkFault(Kind.GARBAGE, 0, 0, bytes.clone());
    }

    private static long requirePositive(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("bytes must be 1 or more (was " + bytes + ")");
        }
        return bytes;
    }

    Kind kind() {
        return kind;
    }

    long bytes() {
        return bytes;
    }

    long delayNanos() {
        return delayNanos;
    }

    /** Returns the internal array, which must not be modified. */
    byte[] garbage() {
        return garbage;
    }

    @Override
    public String toString() {
        return kind.toString();
    }
}
