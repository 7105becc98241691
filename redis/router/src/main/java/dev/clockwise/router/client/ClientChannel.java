package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Outgoing;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client at the other end of a channel. Used in the channel's event loop, which is that of the session. */
public final class ClientChannel extends ChannelInboundHandlerAdapter implements ReplySink {

    private static final Logger LOG = LoggerFactory.getLogger(ClientChannel.class);

    /** A refused client has so long to finish sending. */
    private static final long LINGER_SECONDS = 10;

    private final Channel channel;
    private final Outgoing outgoing;
    private final ClientSession session;
    private boolean heard;

    /** Whether the client takes no more replies. What it has sent is still served, as Redis does. */
    private boolean gone;

    /** A client that has just come. {@code open} makes its session, which gives its replies to this. */
    public ClientChannel(Channel channel, FleetLoop loop, Function<ReplySink, ClientSession> open) {
        this.channel = channel;
        this.outgoing = new Outgoing(channel, loop.flush());
        this.session = open.apply(this);
    }

    /** The client's session. */
    public ClientSession session() {
        return session;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!heard) {
            // Not earlier: a client that leaves in the TLS handshake is closed at once.
            heard = true;
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            channel.config().setOption(ChannelOption.AUTO_CLOSE, false);
        }
        session.loop().memory().evict();
        session.received((ByteBuf) message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            if (session.isClosed()) {
                close();
            } else {
                session.inputEnded();
            }
        } else if (event instanceof ChannelOutputShutdownEvent && !session.isClosed()) {
            broke(); // TLS reports a failed write in no other way
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (isWritable()) {
            session.resume();
        } else {
            session.paused();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        outgoing.clear();
        if (gone && !session.isClosed()) {
            session.inputEnded();
        } else {
            session.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        if (!(thrown instanceof IOException)) {
            LOG.error("a fault of the router with client {}", session.id(), thrown);
            abort();
        } else if (thrown instanceof SSLException || !heard || session.isClosed()) {
            abort();
        } else {
            broke();
        }
    }

    /** Redis drops what a blocked client has sent, too. */
    private void broke() {
        if (session.isBlocked()) {
            abort();
        } else if (!gone) {
            gone = true;
            channel.eventLoop().execute(session::resume);
        }
    }

    @Override
    public void reply(ByteBuf reply) {
        if (gone) {
            reply.release();
        } else {
            outgoing.add(reply);
        }
    }

    @Override
    public void message(ByteBuf message) {
        reply(message);
    }

    @Override
    public boolean sharesBytes() {
        return channel.pipeline().get(SslHandler.class) == null;
    }

    @Override
    public long unread() {
        return outgoing.unwritten();
    }

    @Override
    public void whenTaken(Runnable then) {
        outgoing.whenWritten(then);
    }

    /** Closing a socket with unread bytes resets it, and the last reply is lost. So the bytes are read and dropped. */
    @Override
    public void linger() {
        read(true);
        outgoing.whenWritten(() -> {
            if (channel instanceof DuplexChannel socket && !socket.isInputShutdown()) {
                Future<?> unused = socket.shutdownOutput();
                Future<?> timer = channel.eventLoop().schedule(this::abort, LINGER_SECONDS, TimeUnit.SECONDS);
                channel.closeFuture().addListener(closed -> timer.cancel(false));
            } else {
                abort();
            }
        });
    }

    @Override
    public void abort() {
        if (gone) {
            session.close(); // the channel may be closed already
        }
        Future<?> unused = channel.close();
    }

    @Override
    public boolean isWritable() {
        return gone || outgoing.isWritable();
    }

    @Override
    public void read(boolean wanted) {
        if (channel.config().isAutoRead() != wanted) {
            channel.config().setAutoRead(wanted);
        }
    }

    @Override
    public void close() {
        if (gone) {
            abort();
        } else {
            outgoing.whenWritten(this::abort);
        }
    }

    @Override
    public String remoteAddress() {
        return text(channel.remoteAddress());
    }

    @Override
    public String localAddress() {
        return text(channel.localAddress());
    }

    private static String text(@Nullable SocketAddress address) {
        return address == null ? "?" : address.toString().replaceFirst("^[^/]*/", "");
    }
}
