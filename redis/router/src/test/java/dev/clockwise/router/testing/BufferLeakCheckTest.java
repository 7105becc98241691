package dev.clockwise.router.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

/** Fails if the build does not enable {@link BufferLeakCheck}, without which no leak would be noticed. */
public class BufferLeakCheckTest {

    @Test
    void unreleasedBufferIsCounted() {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.ioBuffer(1);
        assertThat(BufferLeakCheck.hasUnreleasedBuffers()).isTrue();
        buffer.release();
        assertThat(BufferLeakCheck.hasUnreleasedBuffers()).isFalse();
    }
}
