package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.server.ListenRefusal;
import dev.clockwise.server.front.TlsFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The admin's connections. When there are too many, the one that has kept us waiting longest is closed. So a crowd
 * that asks nothing keeps nobody out. All state belongs to one event loop; other threads make the answers.
 */
final class HttpListener implements AutoCloseable {

    static final int LONGEST_LINE = 256 << 10;
    static final int LONGEST_HEADERS = 64 << 10;

    private static final Duration FOR_FIRST_REQUEST = Duration.ofSeconds(5);

    /** To take an answer, and to send the next request. */
    private static final Duration AFTER_ANSWER = Duration.ofSeconds(30);

    private final EventLoops loop = EventLoops.start("clockwise-admin-http", 1);
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("clockwise-admin", true));
    private final Function<HttpRequest, FullHttpResponse> answers;
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final int most;
    private final InetSocketAddress address;

    /** Connections that we wait for, the oldest first. Each has the timer that will close it. */
    private final Map<Channel, Future<?>> awaited = new LinkedHashMap<>();

    /** The number of the other connections. A thread makes the answer of each. */
    private int answering;

    HttpListener(AdminOptions options, int most, Function<HttpRequest, FullHttpResponse> answers) throws IOException {
        this.answers = answers;
        this.most = most;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop.group())
                .channelFactory(() -> loop.listener(options.address().getAddress()))
                .option(ChannelOption.SO_REUSEADDR, true)
                // One new connection in each turn of the loop, so its request is read before others push it out.
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, options.tls());
                    }
                })
                .bind(options.address())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("the admin " + new ListenRefusal(options.address(), bound.cause()), bound.cause());
        }
        channels.add(bound.channel());
        address = (InetSocketAddress) bound.channel().localAddress();
    }

    private void accept(Channel channel, @Nullable TlsFiles tls) {
        channels.add(channel);
        if (tls != null) {
            SslHandler handler = tls.handler(channel.alloc(), FOR_FIRST_REQUEST);
            handler.setCloseNotifyFlushTimeoutMillis(1); // a peer that does not read must not keep its descriptor
            channel.pipeline().addLast(handler);
        }
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(LONGEST_LINE).setMaxHeaderSize(LONGEST_HEADERS);
        channel.pipeline().addLast(new HttpRequestDecoder(limits), new HttpResponseEncoder(), new Connection());
        await(channel, FOR_FIRST_REQUEST);
        channel.closeFuture().addListener(closed -> stopAwaiting(channel));
        if (awaited.size() + answering > most) {
            end(awaited.keySet().iterator().next());
        }
    }

    private void await(Channel channel, Duration patience) {
        awaited.put(
                channel, channel.eventLoop().schedule(() -> end(channel), patience.toNanos(), TimeUnit.NANOSECONDS));
    }

    private void stopAwaiting(Channel channel) {
        Future<?> timer = awaited.remove(channel);
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void end(Channel channel) {
        stopAwaiting(channel);
        Future<?> unused = channel.close();
    }

    /** One request at a time. If the next one comes before the answer, the connection ends after that answer. */
    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        private boolean busy;
        private boolean last;

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (!(message instanceof HttpRequest request) || !context.channel().isActive()) {
                return;
            }
            if (busy) {
                last = true;
                return;
            }
            busy = true;
            answering++;
            stopAwaiting(context.channel());
            var unused = CompletableFuture.supplyAsync(() -> answers.apply(request), threads)
                    .whenCompleteAsync((response, problem) -> send(context.channel(), response), context.executor());
        }

        private void send(Channel channel, @Nullable FullHttpResponse response) {
            answering--;
            if (response == null) {
                end(channel);
                return;
            }
            last |= !HttpUtil.isKeepAlive(response);
            HttpUtil.setKeepAlive(response, !last);
            await(channel, AFTER_ANSWER);
            channel.writeAndFlush(response).addListener(written -> {
                busy = false;
                if (last || !written.isSuccess()) {
                    end(channel);
                }
            });
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                last = true;
                if (!busy) {
                    end(context.channel());
                }
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            end(context.channel());
        }
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        // Through the pipelines, so that TLS clients get close_notify. The end of the loop would only close the
        // sockets.
        Future<?> unusedClose = channels.close().awaitUninterruptibly();
        loop.close();
        var unused = threads.shutdownNow();
    }
}
