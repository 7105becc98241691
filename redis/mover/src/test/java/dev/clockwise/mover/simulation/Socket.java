package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.wire.Limits;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalAddress;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A program's end of a connection, as Netty sees it. Bytes are texts in ISO 8859-1. */
final class Socket extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final RequestReader reader = new RequestReader(Limits.DEFAULT);
    private final Consumer<List<String>> sent;
    private final Runnable closed;
    private final ByteBuf unread = Unpooled.buffer();
    private boolean open = true;
    private boolean connected;

    Socket(Consumer<List<String>> sent, Runnable closed) {
        super(null);
        this.sent = sent;
        this.closed = closed;
    }

    void connected(ChannelPromise promise) {
        connected = true;
        if (!open) {
            promise.tryFailure(new ConnectException("Connection reset"));
        } else if (promise.trySuccess()) {
            pipeline().fireChannelActive();
        }
    }

    void refused(ChannelPromise promise) {
        promise.tryFailure(new ConnectException("Connection refused"));
        unsafe().close(voidPromise());
    }

    void receive(String bytes) {
        eventLoop().execute(() -> {
            if (open) {
                pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes.getBytes(ISO_8859_1)));
                pipeline().fireChannelReadComplete();
            }
        });
    }

    void end() {
        eventLoop().execute(() -> unsafe().close(voidPromise()));
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) {
        while (out.current() instanceof ByteBuf bytes) {
            unread.writeBytes(bytes);
            out.remove();
        }
        for (Request request = reader.read(unread); request != null; request = reader.read(unread)) {
            List<String> words = new ArrayList<>();
            for (int i = 0; i < request.argumentCount(); i++) {
                words.add(request.argument(i).toString(ISO_8859_1));
            }
            request.release();
            sent.accept(words);
        }
    }

    @Override
    protected void doClose() {
        open = false;
        closed.run();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                throw new UnsupportedOperationException("the wire connects it");
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return LocalAddress.ANY;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return LocalAddress.ANY;
    }

    @Override
    protected void doBind(SocketAddress local) {}

    @Override
    protected void doDisconnect() {}

    @Override
    protected void doBeginRead() {}

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open && connected;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
