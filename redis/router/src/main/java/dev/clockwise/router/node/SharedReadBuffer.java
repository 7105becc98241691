package dev.clockwise.router.node;

import dev.clockwise.wire.resp.Pieces;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * Lets all plain sockets of an event loop read into one buffer. Small frames are copied out of it, so it is nearly always free
 * again. If somebody keeps it, the loop takes a new one. Thread-safe.
 */
final class SharedReadBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    static final SharedReadBuffer ALLOCATOR = new SharedReadBuffer();

    private static final int READS_IN_A_ROW = 16;
    private static final FastThreadLocal<ByteBuf> BUFFER = new FastThreadLocal<>() {
        @Override
        protected ByteBuf initialValue() {
            return ByteBufAllocator.DEFAULT.directBuffer(Pieces.READ, Pieces.READ);
        }

        @Override
        protected void onRemoval(ByteBuf buffer) {
            buffer.release();
        }
    };

    private SharedReadBuffer() {
        super(READS_IN_A_ROW);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public ByteBuf allocate(ByteBufAllocator unused) {
                if (BUFFER.get().refCnt() > 1) {
                    BUFFER.remove();
                }
                return BUFFER.get().clear().retain();
            }

            @Override
            public int guess() {
                return Pieces.READ;
            }
        };
    }
}
