package dev.clockwise.router.connection;

import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.spool.Spool;
import dev.clockwise.router.spool.SpooledBuffer;
import dev.clockwise.wire.resp.ReplyReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * An incoming frame that is not assembled in memory. Its bytes are appended to the spool as they arrive, or discarded.
 * Confined to the channel's event loop.
 */
final class PartialReply {

    /** The number of leading bytes that stay in memory, to identify the Pub/Sub channel of a discarded message. */
    static final int PREFIX_BYTES = 1 << 10;

    private final ReplyReader reader;
    private final byte[] prefix;

    /** The bytes received so far, or null if the frame is being discarded. */
    private @Nullable SpooledBuffer spooled;

    /** The error that replaces the frame if it is discarded. */
    private RouterError error;

    /** The number of bytes at the start of the input that are already spooled, but that the reader still needs. */
    private int keptBytes;

    private PartialReply(ReplyReader reader, ByteBuf input, @Nullable SpooledBuffer spooled, RouterError error) {
        this.reader = reader;
        this.prefix = ByteBufUtil.getBytes(input, input.readerIndex(), PREFIX_BYTES);
        this.spooled = spooled;
        this.error = error;
        skip(input);
    }

    /** Moves the start of a frame from the input to the spool. Returns null, and leaves the input as it is, on failure. */
    static @Nullable PartialReply trySpool(ReplyReader reader, ByteBuf input, Spool spool) {
        SpooledBuffer spooled = spool.tryWrite(input);
        return spooled == null ? null : new PartialReply(reader, input, spooled, RouterError.REPLY_NOT_STORED);
    }

    /** Discards the start of a frame from the input. */
    static PartialReply discard(ReplyReader reader, ByteBuf input, RouterError error) {
        return new PartialReply(reader, input, null, error);
    }

    byte[] prefix() {
        return prefix;
    }

    /** Returns the number of the frame's bytes that have left the input for the spool. */
    long spooledBytes() {
        return spooled == null ? 0 : spooled.readableBytes() - keptBytes;
    }

    /** Consumes further input, which does not complete the frame. */
    void consume(ByteBuf input) {
        append(input);
        skip(input);
    }

    private void skip(ByteBuf input) {
        reader.discardPartialFrame(input);
        keptBytes = input.readableBytes();
    }

    private void append(ByteBuf input) {
        if (spooled != null
                && !spooled.tryAppend(input, input.readerIndex() + keptBytes, input.readableBytes() - keptBytes)) {
            discardRest(RouterError.REPLY_NOT_STORED);
        }
    }

    /** Frees the spooled bytes, and discards the remaining ones as they arrive. Does nothing if that is so already. */
    void discardRest(RouterError replacement) {
        if (spooled != null) {
            spooled.release();
            spooled = null;
            error = replacement;
        }
    }

    /** Takes ownership of the end of the frame. Returns the whole frame, or the error that replaces it. */
    ByteBuf complete(ByteBuf tail) {
        append(tail);
        tail.release();
        return spooled == null ? error.encode() : spooled;
    }
}
