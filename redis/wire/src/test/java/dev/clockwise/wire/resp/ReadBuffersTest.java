package dev.clockwise.wire.resp;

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
                ByteBufAllocator.DEFAULT,
                unread,
                bytes(count),
                ReadBuffers.targetCapacity(unread, 2L * unread.readableBytes(), maxBytes));
    }

    @Test
    void compactingSmallSliceReleasesParentBuffer() {
        ByteBuf whole =
                ByteBufAllocator.DEFAULT.ioBuffer(ReadBuffers.MAX_READ_BYTES).writeZero(3000);
        ByteBuf slice = whole.readRetainedSlice(3000);
        assertThat(ReadBuffers.retainedBytes(slice)).isEqualTo(ReadBuffers.MAX_READ_BYTES);
        ByteBuf tight = ReadBuffers.compact(slice);
        assertThat(ReadBuffers.retainedBytes(tight)).isEqualTo(3000);
        assertThat(whole.release()).isTrue();
        tight.release();
    }

    @Test
    void bufferGrowsGeometricallyUpToLimit() {
        ByteBuf joined = join(bytes(1000), 10, 1_000_000);
        assertThat(joined.readableBytes()).isEqualTo(1010);
        assertThat(joined.capacity()).isBetween(2000, 2100);
        joined.release();

        ByteBuf close = join(bytes(900_000), 10, 1_000_000);
        assertThat(close.capacity()).isBetween(1_000_000, 1_100_000);
        close.release();
    }

    @Test
    void receivedBytesFitEvenAboveLimit() {
        ByteBuf joined = join(bytes(900), 600, 1000);
        assertThat(joined.readableBytes()).isEqualTo(1500);
        joined.release();
    }

    @Test
    void aFewBytesAreNotChargedAWholeReadBuffer() {
        ByteBuf shared = ByteBufAllocator.DEFAULT
                .ioBuffer(ReadBuffers.MAX_READ_BYTES)
                .writeZero(10)
                .retain();
        assertThat(ReadBuffers.exclusiveBytes(shared)).isEqualTo(10);
        ByteBuf kept = ReadBuffers.copyIfSmall(shared);
        assertThat(kept.readableBytes()).isEqualTo(10);
        assertThat(ReadBuffers.exclusiveBytes(kept)).isEqualTo(2048);
        assertThat(ReadBuffers.exclusiveBytes(shared)).isEqualTo(ReadBuffers.MAX_READ_BYTES);
        assertThat(shared.release() && kept.release()).isTrue();
    }
}
