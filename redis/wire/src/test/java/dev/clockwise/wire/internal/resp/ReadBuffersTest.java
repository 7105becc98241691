package dev.clockwise.wire.internal.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class ReadBuffersTest {

    private static ByteBuf bytes(int count) {
        return Unpooled.wrappedBuffer(new byte[count]);
    }

    private static ByteBuf join(ByteBuf unread, int count, int maxBytes) {
        return ReadBuffers.join(
                ByteBufAllocator.DEFAULT::ioBuffer,
                unread,
                bytes(count),
                ReadBuffers.targetCapacity(unread, 2L * unread.readableBytes(), maxBytes));
    }

    @Test
    void compactingSmallSliceReleasesParentBuffer() {
        ByteBuf parentBuffer =
                ByteBufAllocator.DEFAULT.ioBuffer(ReadBuffers.MAX_READ_BYTES).writeZero(3000);
        ByteBuf slice = parentBuffer.readRetainedSlice(3000);
        assertThat(ReadBuffers.retainedBytes(slice)).isEqualTo(ReadBuffers.MAX_READ_BYTES);
        ByteBuf compactedBuffer = ReadBuffers.compact(slice);
        assertThat(ReadBuffers.retainedBytes(compactedBuffer)).isEqualTo(3000);
        assertThat(parentBuffer.release()).isTrue();
        compactedBuffer.release();
    }

    @Test
    void bufferGrowsGeometricallyUpToLimit() {
        ByteBuf joinedBuffer = join(bytes(1000), 10, 1_000_000);
        assertThat(joinedBuffer.readableBytes()).isEqualTo(1010);
        assertThat(joinedBuffer.capacity()).isBetween(2000, 2100);
        joinedBuffer.release();

        ByteBuf bufferNearLimit = join(bytes(900_000), 10, 1_000_000);
        assertThat(bufferNearLimit.capacity()).isBetween(1_000_000, 1_100_000);
        bufferNearLimit.release();
    }

    @Test
    void receivedBytesFitEvenAboveLimit() {
        ByteBuf joinedBuffer = join(bytes(900), 600, 1000);
        assertThat(joinedBuffer.readableBytes()).isEqualTo(1500);
        joinedBuffer.release();
    }

    @Test
    void aFewBytesAreNotChargedAWholeReadBuffer() {
        // The extra reference makes the buffer shared, until copyIfSmall releases that reference.
        ByteBuf sharedBuffer = ByteBufAllocator.DEFAULT
                .ioBuffer(ReadBuffers.MAX_READ_BYTES)
                .writeZero(10)
                .retain();
        assertThat(ReadBuffers.exclusiveBytes(sharedBuffer)).isEqualTo(10);
        ByteBuf copy = ReadBuffers.copyIfSmall(sharedBuffer);
        assertThat(copy.readableBytes()).isEqualTo(10);
        // The copy is in a small buffer of 2 KiB.
        assertThat(ReadBuffers.exclusiveBytes(copy)).isEqualTo(2048);
        assertThat(ReadBuffers.exclusiveBytes(sharedBuffer)).isEqualTo(ReadBuffers.MAX_READ_BYTES);
        assertThat(sharedBuffer.release() && copy.release()).isTrue();
    }
}
