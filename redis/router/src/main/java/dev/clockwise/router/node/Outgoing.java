package dev.clockwise.router.node;

import dev.clockwise.wire.resp.Pieces;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Buffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * What is about to be written to a channel. Small pieces are gathered, and large ones are passed on as they are. All leave
 * when the event loop has read what had arrived: one write for many commands, of whichever clients. Used in that loop.
 *
 * <p>Gathered pieces go straight to a plain socket if nothing is queued there. Netty's queue takes all else: TLS, large
 * pieces, what the socket does not take, and a write that fails.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Outgoing {
    /** Pieces of up to so many bytes are copied. */
    public static final int SMALL = 2 << 10;

    private static final int FEW = 128;
    private static final int BATCH = 64 << 10;
    private static final FastThreadLocal<ByteBuffer> BUFFER = new FastThreadLocal<>() {
        @Override
        protected ByteBuffer initialValue() {
            return ByteBuffer.allocateDirect(BATCH);
        }
    };

    private final Channel channel;
    private final @Nullable Socket socket;
    private final LoopFlush loop;
    private List<byte[]> pieces = new ArrayList<>();
    private int gathered;
    private boolean dirty;
    /** Whether Netty's queue may hold bytes. Asking it costs more than the rest of a small write. */
    private boolean queued;

    /** The channel's TLS handler must be in place, and nobody else may write. A plain socket also gets the {@link SharedReadBuffer}. */
    public Outgoing(Channel channel, LoopFlush loop) {
        this.channel = channel;
        this.loop = loop;
        boolean plain = channel.pipeline().get(SslHandler.class) == null;
        this.socket = plain && channel instanceof UnixChannel unix && unix.fd() instanceof Socket own ? own : null;
        this.queued = socket == null;
        if (socket != null) {
            channel.config().setRecvByteBufAllocator(SharedReadBuffer.ALLOCATOR);
        }
    }

    /** Writes bytes, which this owns from now on. */
    public void add(ByteBuf bytes) {
        write(bytes);
        bytes.release();
    }

    /** Writes bytes, which stay the caller's and must not change. */
    void write(ByteBuf bytes) {
        int length = bytes.readableBytes();
        if (length > SMALL) {
            pass(false);
            enqueue(Pieces.tight(bytes.retainedDuplicate()));
        } else {
            if (gathered + length > BATCH) {
                pass(true);
            }
            pieces.add(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), length, false));
            gathered += length;
        }
        touch();
    }

    /** About how many bytes the socket has not taken yet. */
    public long unwritten() {
        ChannelOutboundBuffer buffer = queued ? channel.unsafe().outboundBuffer() : null;
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    /** Whether the other side takes what is written. */
    public boolean isWritable() {
        return !queued || channel.isWritable();
    }

    /** Runs something when the socket has taken all bytes so far, or is closed. */
    public void whenWritten(Runnable then) {
        pass(false);
        queued = true;
        channel.write(Unpooled.EMPTY_BUFFER).addListener(done -> then.run());
        touch();
    }

    private void touch() {
        if (!dirty) {
            dirty = true;
            loop.add(this);
        }
    }

    private void enqueue(ByteBuf bytes) {
        queued = true;
        Future<?> unused = channel.write(bytes, channel.voidPromise());
    }

    private void pass(boolean now) {
        if (pieces.isEmpty()) {
            return;
        }
        ByteBuffer batch = BUFFER.get().clear();
        for (int i = 0; i < pieces.size(); i++) {
            batch.put(pieces.get(i));
        }
        batch.flip();
        clear();
        if (now && socket != null && socket.isOpen() && unwritten() == 0) {
            try {
                batch.position(socket.sendAddress(Buffer.memoryAddress(batch), 0, batch.limit()));
            } catch (IOException ignored) {
                // Netty's own write fails too, and reports it.
            }
        }
        if (batch.hasRemaining()) {
            enqueue(channel.alloc().ioBuffer(batch.remaining()).writeBytes(batch));
        }
    }

    /** Lets all of it leave. */
    void flush() {
        dirty = false;
        pass(true);
        if (queued) {
            channel.flush();
            queued = socket == null || unwritten() > 0 || !channel.isWritable();
        }
    }

    /** Forgets what has not left. */
    public void clear() {
        pieces = pieces.size() > FEW ? new ArrayList<>() : pieces; // an idle connection keeps no long list
        pieces.clear();
        gathered = 0;
    }
}
