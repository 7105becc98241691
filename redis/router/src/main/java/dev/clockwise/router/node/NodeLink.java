package dev.clockwise.router.node;

import dev.clockwise.wire.Limits;
import dev.clockwise.wire.ProtocolException;
import dev.clockwise.wire.resp.EndMarks;
import dev.clockwise.wire.resp.Pieces;
import dev.clockwise.wire.resp.ReplyReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One channel to a node, from its connect to its end: gives the replies that arrive, and takes bytes. Used in the
 * channel's event loop.
 */
final class NodeLink extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);

    /** Hears of a channel. */
    interface Listener {

        /** It is connected. */
        void connected(NodeLink link);

        /** A reply has arrived, which the listener owns. */
        void received(NodeLink link, ByteBuf reply);

        /** A message that is no reply has arrived, which the listener owns. */
        void pushed(NodeLink link, ByteBuf message);

        /** The node takes bytes again. */
        void writable();

        /** It broke, or was not to be had, for this reason. Called at most once, and not after {@link #close}. */
        void lost(NodeLink link, Cause why);
    }

    private static final String REFUSED = "Connection refused";

    /** So many bytes of a dropped message are kept. They report whose it was. */
    private static final int HEAD = 1 << 10;

    private final Listener listener;
    private final LoopFlush flush;
    private final RedisProtocol protocol;
    private final ReplyReader reader;
    private final EndMarks marks;

    private final int mostBytes;
    private @Nullable Channel channel;
    private @Nullable Outgoing outgoing;
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;
    private final Memory memory;
    private final Memory.Account account;

    /** The beginning of the reply that arrives, if that is dropped because there is no room for it. */
    private byte @Nullable [] skipping;

    private boolean over;

    private long readAt;
    private long calls;

    NodeLink(Listener listener, LoopFlush flush, RedisProtocol protocol, Limits limits, Memory memory) {
        this.memory = memory;
        this.listener = listener;
        this.flush = flush;
        this.protocol = protocol;
        this.reader = new ReplyReader(limits.withFrameBytes(Integer.MAX_VALUE));
        this.marks = new EndMarks(reader);
        this.account = memory.open(flush.loop(), this::skip);

        this.mostBytes = Math.min(limits.frameBytes(), memory.largestReply());
        this.readAt = flush.loop().ticker().nanoTime();
    }

    /** Writes a call, and its end mark if it needs one. */
    void send(Call call) {
        call.sending();
        if (outgoing != null && !over) {
            calls++;
            outgoing.write(call.frame());
            if (call.isMarked()) {
                outgoing.add(marks.mark(calls));
            }
        }
    }

    /**
     * When what is received now was read, or what was received last, in nanoseconds: once for all replies that came
     * together. The beginning, if nothing was.
     */
    long readAt() {
        return readAt;
    }

    /** Whether the node takes what is written. */
    boolean isWritable() {
        return outgoing == null || outgoing.isWritable();
    }

    /** Whether it has ended. */
    boolean isOver() {
        return over;
    }

    /** Ends it. The listener hears no more. */
    void close() {
        over = true;
        if (outgoing != null) {
            outgoing.clear();
        }
        if (channel != null) {
            Future<?> unused = channel.close();
        }
    }

    /** Ends it for a reason, and notifies the listener, unless it has ended. */
    void lose(Cause why) {
        if (!over) {
            close();
            listener.lost(this, why);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
        outgoing = new Outgoing(context.channel(), flush);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        begin();
    }

    /** The channel is ready for bytes. */
    void begin() {
        if (over) {
            close();
        } else {
            listener.connected(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        readAt = flush.loop().ticker().nanoTime();
        memory.evict();
        ByteBuf arrived = (ByteBuf) message;
        long growth = Pieces.growth(unread, arrived, aim());
        if (growth > 0 && !account.tryHold(unread.capacity() + growth)) {
            skip();
        }
        unread = Pieces.join(context.alloc(), unread, arrived, aim());
        try {
            for (ByteBuf frame = marks.next(unread); frame != null; frame = marks.next(unread)) {
                account.hold(0); // from here on its client holds it
                if (over) {
                    frame.release();
                } else if (skipping != null) {
                    frame.release();
                    skipped(skipping);
                } else if (reader.isPush()) {
                    listener.pushed(this, frame);
                } else {
                    listener.received(this, frame);
                }
            }
        } catch (ProtocolException breach) {
            lose(Cause.of("it broke the protocol: " + breach.getMessage()));
        }
        unread = Pieces.rest(unread);
        if (skipping != null || reader.expected() > mostBytes) {
            skip();
        }
        account.hold(unread.capacity());
    }

    private int aim() {
        return skipping != null || unread.readableBytes() < HEAD ? 0 : Pieces.aim(unread, reader.expected(), mostBytes);
    }

    /** Drops what has arrived of a reply. Its rest is dropped as it comes. */
    private void skip() {
        if (!over && unread.readableBytes() >= (skipping == null ? HEAD : 1)) {
            if (skipping == null) {
                skipping = ByteBufUtil.getBytes(unread, unread.readerIndex(), HEAD);
            }
            reader.skip(unread);
            unread = Pieces.rest(unread);
            account.hold(unread.capacity());
        }
    }

    private void skipped(byte[] head) {
        skipping = null;
        if (reader.isPush()) {
            listener.pushed(
                    this,
                    protocol.write(
                            out -> out.push(2).blob(RedisProtocol.DROPPED).blob(head)));
        } else {
            listener.received(this, protocol.write(out -> out.error(memory.replyRefusal())));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable() && !over) {
            listener.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        lose(new Cause(Cause.Kind.CUT, "it closed the connection"));
        unread.release();
        unread = Unpooled.EMPTY_BUFFER;
        account.hold(0);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        failed(thrown);
    }

    /** Ends it for an exception. */
    @Nullable
    Void failed(Throwable thrown) {
        if (thrown instanceof SSLException || thrown.getCause() instanceof SSLException) {
            // In TLS 1.3 the node may refuse the router's certificate, or the lack of it, after the handshake.
            lose(tlsFailure(thrown instanceof SSLException ? thrown : thrown.getCause()));
        } else {
            if (thrown instanceof RuntimeException) {
                LOG.error("a fault of the router in a connection to a node", thrown);
            }
            lose(new Cause(thrown instanceof IOException ? Cause.Kind.CUT : Cause.Kind.OTHER, words(thrown)));
        }
        return null;
    }

    static Cause tlsFailure(@Nullable Throwable cause) {
        String why = words(cause);
        boolean refusesOurs = why.matches(".*alert: (certificate_required|bad_certificate|unknown_ca).*");
        return Cause.of("TLS with it failed: " + why
                + (refusesOurs
                        ? "; it wants a client certificate that it trusts: set nodes.tls.certificate or --nodes-certificate"
                        : why.startsWith("No subject alternative")
                                ? "; if a cluster certifies only the name in cluster://, add verify=seed"
                                : ""));
    }

    /** What went wrong, for people, on one line. */
    static String words(@Nullable Throwable cause) {
        String message = cause == null
                ? "closed"
                : Objects.requireNonNullElse(
                        cause.getMessage(), cause.getClass().getSimpleName());
        // The system's own words, which each kind of channel puts others around.
        String first = message.contains(REFUSED) ? REFUSED : message;
        return Failure.shown(first);
    }
}
