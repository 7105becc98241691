package dev.clockwise.router.internal.connection;

import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.io.OutputBuffer;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.io.TooLargeErrors;
import dev.clockwise.router.internal.io.WriteBatcher;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.router.internal.spool.SpooledBuffer;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.ProtocolException;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.ReplyReader;
import dev.clockwise.wire.internal.resp.ScriptReplyGuard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler for one channel to a node. Writes calls, and splits incoming data into replies and push messages.
 * It never stops reading: a reply that does not fit in memory is assembled in the spool. Confined to the channel's event
 * loop.
 */
final class NodeLink extends ChannelInboundHandlerAdapter {

    private static final String JAVA_TLS_REMEDY = " (in a Java application, NodeOptions.withSslContext)";
    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);

    /** Receives the channel's events. */
    interface Listener {

        /** Passes the address to dial for a server to {@code connect}, in the link's event loop, or fails the link. */
        default void resolve(NodeLink link, NodeAddress server, Consumer<NodeAddress> connect) {
            connect.accept(server);
        }

        void onConnected(NodeLink link);

        /** Called for each reply. The listener takes ownership of the buffer. */
        void onReply(NodeLink link, ByteBuf reply);

        /** Called for each push message. The listener takes ownership of the buffer. */
        void onPush(NodeLink link, ByteBuf message);

        /** Returns whether nobody needs the reply that is arriving. */
        default boolean isReplyAbandoned() {
            return false;
        }

        /** Returns whether the reply that is arriving is relayed to a client, rather than decoded by the router. */
        default boolean isReplyForClient() {
            return false;
        }

        void onWritable();

        /** Called at most once, when the channel breaks or cannot be opened. Not called after {@link #close}. */
        void onLost(NodeLink link, DisconnectReason reason);
    }

    private final Listener listener;
    private final WriteBatcher writeBatcher;
    private final RedisProtocol protocol;
    private final ReplyReader reader;
    private final ScriptReplyGuard replyGuard;

    /** The limit for a frame in memory. A larger one is <i>oversized</i>. */
    private final int maxReplyBytes;

    private @Nullable Channel channel;
    private @Nullable OutputBuffer outgoing;
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;
    private final MemoryBudget memory;
    private final MemoryBudget.Account account;

    private final Spool spool;

    /** The spooled bytes of an oversized reply that is arriving. */
    private final Spool.Account spoolAccount;

    /** The frame that is arriving, if it is being spooled or discarded. */
    private @Nullable PartialReply partial;

    private @Nullable LoadedScripts loadedScripts;
    private boolean closed;

    private long lastReadNanos;
    private long callCount;

    NodeLink(
            Listener listener,
            WriteBatcher writeBatcher,
            RedisProtocol protocol,
            Limits limits,
            MemoryBudget memory,
            Spool spool) {
        this.spool = spool;
        this.memory = memory;
        this.listener = listener;
        this.writeBatcher = writeBatcher;
        this.protocol = protocol;
        this.reader = new ReplyReader(limits.withFrameBytes(Integer.MAX_VALUE));
        this.replyGuard = new ScriptReplyGuard(reader);
        this.account = memory.openAccount(writeBatcher.loop(), this::discardForLackOfRoom, spool, this::trySpoolReply);
        this.spoolAccount = spool.openProvisionalAccount(writeBatcher.loop(), this::discardForLackOfRoom);
        this.maxReplyBytes = Math.min(limits.frameBytes(), memory.maxReplyBytes());
        this.lastReadNanos = LoopClock.nanoTime(writeBatcher.loop());
    }

    /** Lets the listener choose the IP address at which this link reaches a server. */
    void resolve(NodeAddress server, Consumer<NodeAddress> connect) {
        listener.resolve(this, server, connect);
    }

    /** Writes a call, followed by an end marker if it needs one. */
    void send(Call call) {
        call.markSent();
        if (outgoing != null && !closed) {
            callCount += 1 + call.repliesBeforeResult();
            outgoing.write(call.frame());
            if (call.needsEndMarker()) {
                outgoing.add(replyGuard.createMarker(callCount));
            } else if (call instanceof PipelineCall pipeline) {
                replyGuard.expectPipeline(callCount, pipeline.commandCount());
            }
        }
    }

    /** Returns the time of the last socket read, or the creation time if nothing has been read. */
    long lastReadNanos() {
        return lastReadNanos;
    }

    LoadedScripts loadedScripts() {
        if (loadedScripts == null) {
            loadedScripts = new LoadedScripts();
        }
        return loadedScripts;
    }

    boolean isWritable() {
        return outgoing == null || outgoing.isWritable();
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes the channel without notifying the listener. */
    void close() {
        closed = true;
        if (outgoing != null) {
            outgoing.clear();
        }
        if (channel != null) {
            Future<?> unused = channel.close();
        }
    }

    /** Closes the channel and notifies the listener, unless it is already closed. */
    void fail(DisconnectReason reason) {
        if (!closed) {
            close();
            listener.onLost(this, reason);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
        outgoing = new OutputBuffer(context.channel(), writeBatcher);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        start();
    }

    /** Called when the channel is connected and any TLS handshake is complete. */
    void start() {
        if (closed) {
            close();
        } else {
            listener.onConnected(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        lastReadNanos = LoopClock.nanoTime(writeBatcher.loop());
        memory.runPendingEvictions();
        ByteBuf arrived = (ByteBuf) message;
        long growth = ReadBuffers.allocationSize(unread, arrived, targetCapacity());
        if (growth > 0 && !tryReserve(unread.capacity() + growth) && !trySpoolReply()) {
            discardForLackOfRoom();
        }
        unread = ReadBuffers.join(memory.largeBuffers()::allocate, unread, arrived, targetCapacity());
        try {
            for (ByteBuf frame = replyGuard.readReply(unread); frame != null; frame = replyGuard.readReply(unread)) {
                onFrame(frame);
            }
        } catch (ProtocolException e) {
            fail(DisconnectReason.ofUnusable("the server violated the protocol: " + e.getMessage()));
        }
        if (partial != null && !closed) {
            partial.consume(unread);
        }
        if (partial == null ? isAssemblingLargeFrame() : !partial.isDiscarded()) {
            applySizeLimits();
        }
        updateUsage();
    }

    /** Returns a lower bound on the size of the frame that is arriving. */
    private long minFrameBytes() {
        return reader.minFrameBytes() + (partial == null ? 0 : partial.storedBytes());
    }

    private void applySizeLimits() {
        long frameBytes = minFrameBytes();
        boolean isOversized = frameBytes > maxReplyBytes;
        if ((isOversized && !mayBeOversized()) || (frameBytes > memory.backlogLimit() && listener.isReplyAbandoned())) {
            discardReply(() -> TooLargeErrors.inMemory(frameBytes, maxReplyBytes));
        } else if (isOversized && !tryKeepInSpool(frameBytes)) {
            discardForLackOfRoom();
        }
    }

    /** The router decodes errors and its own replies in memory, and a subscriber may have only that much unread. */
    private boolean mayBeOversized() {
        ByteBuf start = partial == null ? unread : Unpooled.wrappedBuffer(partial.prefix());
        return !RedisProtocol.isError(start) && !reader.isPush() && listener.isReplyForClient();
    }

    /** An oversized reply takes only free room, which must include its next read, so that it evicts no client. */
    private boolean tryKeepInSpool(long frameBytes) {
        long spooledBytes = partial == null ? 0 : partial.spooledBytes();
        return frameBytes <= Spool.MAX_REPLY_BYTES
                && spool.hasRoomFor(frameBytes - spooledBytes + 2 * ReadBuffers.MAX_READ_BYTES)
                && (partial == null ? trySpoolReply() : spooledBytes > 0);
    }

    private void discardForLackOfRoom() {
        long frameBytes = minFrameBytes();
        discardReply(() -> noRoomError(frameBytes));
    }

    /** Returns the error for a reply that fits neither in memory nor in the spool. */
    private RouterError noRoomError(long frameBytes) {
        return frameBytes > maxReplyBytes
                ? TooLargeErrors.inSpool(frameBytes, maxReplyBytes, spool)
                : RouterError.REPLY_NOT_STORED;
    }

    private void onFrame(ByteBuf frame) {
        PartialReply started = partial;
        partial = null;
        ByteBuf whole = started == null ? frame : started.complete(frame);
        clearUsage(); // from now on, the reply is charged to its client
        if (closed) {
            whole.release();
        } else if (!reader.isPush()) {
            listener.onReply(this, whole);
        } else if (started == null || !RedisProtocol.isError(whole)) {
            listener.onPush(this, whole);
        } else {
            whole.release();
            listener.onPush(
                    this,
                    protocol.encode(
                            out -> out.push(2).bulkString(RedisProtocol.DROPPED).bulkString(started.prefix())));
        }
    }

    private boolean tryReserve(long bytes) {
        account.setSpoolableBytes(isAssemblingLargeFrame() ? bytes : 0);
        return account.trySetUsage(bytes + partialMemoryBytes());
    }

    private long partialMemoryBytes() {
        return partial == null ? 0 : partial.memoryBytes();
    }

    private int targetCapacity() {
        return isAssemblingLargeFrame() ? ReadBuffers.targetCapacity(unread, reader.minFrameBytes(), maxReplyBytes) : 0;
    }

    private boolean isAssemblingLargeFrame() {
        return partial == null && !closed && unread.readableBytes() >= PartialReply.PREFIX_BYTES;
    }

    /** Moves the partial reply to the spool, where the rest of it is appended as it arrives. */
    private boolean trySpoolReply() {
        SpooledBuffer copy = isAssemblingLargeFrame() ? spool.tryWrite(unread) : null;
        if (copy != null) {
            partial =
                    PartialReply.spooled(reader, unread, copy, maxReplyBytes, account::trySetUsage, this::noRoomError);
            updateUsage();
        }
        return copy != null;
    }

    /** Discards the partial reply, and the rest of it as it arrives. Its call receives the error instead. */
    private void discardReply(Supplier<RouterError> error) {
        if (partial != null) {
            partial.discardRest(error);
        } else if (isAssemblingLargeFrame()) {
            partial = PartialReply.discarded(reader, unread, error.get());
        }
        updateUsage();
    }

    /** Frees the consumed input, and charges the rest to the account. */
    private void updateUsage() {
        unread = ReadBuffers.keepUnread(unread);
        account.setSpoolableBytes(isAssemblingLargeFrame() ? unread.capacity() : 0);
        account.setUsage(unread.capacity() + partialMemoryBytes());
        if (partial != null) {
            spoolAccount.setUsage(minFrameBytes() > maxReplyBytes ? partial.spooledBytes() : 0);
        }
    }

    private void clearUsage() {
        account.setSpoolableBytes(0);
        account.setUsage(0);
        if (spoolAccount.bytes() > 0) {
            spoolAccount.setUsage(0);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable() && !closed) {
            listener.onWritable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(new DisconnectReason(DisconnectReason.Kind.CLOSED_BY_PEER, "the server closed the connection"));
        unread.release();
        unread = Unpooled.EMPTY_BUFFER;
        discardReply(() -> RouterError.REPLY_NOT_STORED);
        clearUsage();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        failWithException(error);
    }

    @Nullable
    Void failWithException(Throwable error) {
        if (error instanceof SSLException || error.getCause() instanceof SSLException) {
            // In TLS 1.3 the node may refuse the router's certificate, or the lack of it, after the handshake.
            fail(tlsFailure(error instanceof SSLException ? error : error.getCause()));
        } else {
            if (error instanceof RuntimeException) {
                LOG.error("unexpected router error on a node connection", error);
            }
            fail(new DisconnectReason(
                    error instanceof IOException
                            ? DisconnectReason.Kind.CLOSED_BY_PEER
                            : DisconnectReason.Kind.UNUSABLE,
                    describe(error)));
        }
        return null;
    }

    static DisconnectReason tlsFailure(@Nullable Throwable cause) {
        String reason = describe(cause);
        // A server that is shutting down resets the connections that it has not accepted yet.
        boolean isNetworkFailure = cause instanceof SslHandshakeTimeoutException
                || (cause instanceof IOException && !(cause instanceof SSLException));
        return new DisconnectReason(
                isNetworkFailure ? DisconnectReason.Kind.OTHER : DisconnectReason.Kind.REFUSED,
                "TLS connection failed: " + reason + tlsRemedy(reason));
    }

    boolean isControl() {
        return protocol == RedisProtocol.CONTROL;
    }

    private static String tlsRemedy(String reason) {
        if (reason.contains("validity check failed")) {
            return "; the server's certificate has expired or is not valid yet";
        }
        if (reason.matches(".*alert: (certificate_required|bad_certificate|unknown_ca).*")) {
            return "; the server requires a trusted client certificate: set nodes.tls.certificate or --nodes-certificate"
                    + JAVA_TLS_REMEDY;
        }
        if (reason.contains("PKIX path building failed")) {
            return "; to trust the server's CA, set nodes.tls.ca or --nodes-ca" + JAVA_TLS_REMEDY;
        }
        return reason.contains("No subject alternative")
                ? "; use an address that is in the certificate"
                        + "; if the cluster's certificate has only the host name in cluster://, add verify=seed"
                        + "; for a replica, set replica-announce-ip"
                : "";
    }

    /** Returns a one-line description of an exception. */
    static String describe(@Nullable Throwable cause) {
        String message = cause == null
                ? "closed"
                : Objects.requireNonNullElse(
                        cause.getMessage(), cause.getClass().getSimpleName());
        return ServerText.sanitize(message);
    }
}
