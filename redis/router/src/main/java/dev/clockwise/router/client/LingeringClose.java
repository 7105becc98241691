package dev.clockwise.router.client;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Discards a client's input until the client closes its socket. A socket that is closed with unread input, or receives
 * more, sends a TCP reset, which discards the replies that are still in transit.
 */
final class LingeringClose extends ChannelInboundHandlerAdapter {
    /** The wait for a client that sends nothing. An idle connection in a pool does not notice the end of the output. */
    private static final long IDLE_SECONDS = 1;

    private static final long MAX_SECONDS = 10;

    private boolean clientIsSending;

    LingeringClose(boolean clientIsSending) {
        this.clientIsSending = clientIsSending;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        clientIsSending = true;
        ReferenceCountUtil.release(message);
    }

    /** Ends the output, and closes the socket if the client does not. All replies must have been written. */
    void shutDownOutput(DuplexChannel socket) {
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        (tls == null ? socket.newSucceededFuture() : tls.closeOutbound()).addListener(sent -> {
            Future<?> unused = socket.shutdownOutput();
        });
        closeAfter(socket, IDLE_SECONDS, false);
        closeAfter(socket, MAX_SECONDS, true);
    }

    private void closeAfter(DuplexChannel socket, long seconds, boolean evenIfSending) {
        Runnable close = () -> {
            if (evenIfSending || !clientIsSending) {
                Future<?> unused = socket.close();
            }
        };
        Future<?> timer = socket.eventLoop().schedule(close, seconds, TimeUnit.SECONDS);
        socket.closeFuture().addListener(closed -> timer.cancel(false));
    }
}
