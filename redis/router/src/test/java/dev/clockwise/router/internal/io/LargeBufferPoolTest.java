package dev.clockwise.router.internal.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LargeBufferPoolTest {

    private static final int MIB = 1 << 20;

    private final LargeBufferPool pool = new LargeBufferPool(8 * MIB);

    @AfterEach
    void clearPool() {
        pool.clear();
    }

    @Test
    void clearingFreesIdleBuffersAndLeavesOthersToTheirOwners() {
        ByteBuf inUse = pool.allocate(2 * MIB);
        ByteBuf idle = pool.allocate(2 * MIB);
        idle.release();
        pool.clear();
        assertThat(idle.refCnt()).isZero();
        assertThat(inUse.release()).isTrue();
    }

    @Test
    void aReleasedBufferIsReusedEmpty() {
        ByteBuf first = pool.allocate(2 * MIB).writeInt(1);
        first.release();
        ByteBuf second = pool.allocate(2 * MIB - 1000);
        assertThat(second).isSameAs(first);
        assertThat(second.writerIndex()).isZero();
        second.release();
    }

    @Test
    void aBufferIsNotReusedWhileASliceOfItIsRetained() {
        ByteBuf first = pool.allocate(2 * MIB).writeInt(1);
        ByteBuf frame = first.readRetainedSlice(Integer.BYTES);
        first.release();
        pool.allocate(2 * MIB).writeInt(2).release();
        List.of(pool.allocate(4 * MIB), pool.allocate(4 * MIB)).forEach(ByteBuf::release); // evicts it
        assertThat(frame.readInt()).isEqualTo(1);
        assertThat(frame.release()).isTrue();
    }

    @Test
    void aBufferOfAnUnsuitableSizeIsNotReused() {
        pool.allocate(2 * MIB).release();
        for (int capacity : new int[] {2 * MIB + 1, 3 * MIB / 2}) {
            ByteBuf buffer = pool.allocate(capacity);
            assertThat(buffer.capacity()).isEqualTo(capacity);
            buffer.release();
        }
    }

    @Test
    void thePoolKeepsNoMoreThanItsLimit() {
        List<ByteBuf> buffers =
                IntStream.range(0, 10).mapToObj(i -> pool.allocate(2 * MIB)).toList();
        buffers.forEach(ByteBuf::release);
        assertThat(buffers.stream().filter(buffer -> buffer.refCnt() > 0)).hasSize(4);
        assertThat(pool.allocate(4 * MIB + 1).release())
                .as("a buffer above half the limit is freed")
                .isTrue();
    }
}
