package dev.clockwise.router.node;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens channels to nodes within one event loop. Used in that loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Dialer {

    private final EventLoop loop;
    private final LoopFlush flush;
    private final Environment environment;
    private final NodeOptions options;
    private final NodeMeters meters = new NodeMeters();

    private final Killer killer = new Killer(this);
    private final Map<String, DoubtfulConnections> doubtful;
    private final Handshake.Step lastStep;
    private final Function<SentinelAddress, PrimaryTracker> trackers;

    /**
     * A dialer for one of the environment's loops.
     *
     * @param doubtful a concurrent map that all dialers of a router share. Its key is a server's run id, or else its address
     * @param lastStep ends each handshake
     * @param trackers finds the primaries of addresses that name Sentinels
     */
    public Dialer(
            Environment environment,
            EventLoop loop,
            NodeOptions options,
            Map<String, DoubtfulConnections> doubtful,
            Handshake.Step lastStep,
            Function<SentinelAddress, PrimaryTracker> trackers) {
        this.environment = environment;
        this.loop = loop;
        this.flush = new LoopFlush(loop);
        this.options = options;
        this.doubtful = doubtful;
        this.lastStep = lastStep;
        this.trackers = trackers;
    }

    /** Returns the tracker of the primary at an address; null if it names no Sentinels. */
    @Nullable
    PrimaryTracker tracker(NodeAddress address) {
        return address.group() == null ? null : trackers.apply(address.group());
    }

    /** How long to wait before the next connect, after so many failures in a row. */
    long backoffNanos(int failures) {
        return options.backoffNanos(failures, environment.random());
    }

    DoubtfulConnections doubtful(NodeAddress address, String runId) {
        String server = runId.equals(Handshake.UNKNOWN_RUN) ? address.toString() : runId;
        return doubtful.computeIfAbsent(server, absent -> new DoubtfulConnections(address.toString()));
    }

    Killer killer() {
        return killer;
    }

    Handshake.Step lastStep() {
        return lastStep;
    }

    /** The present turn of the loop. */
    public LoopFlush flush() {
        return flush;
    }

    EventLoop loop() {
        return loop;
    }

    /** What became of the calls of this loop, by node. */
    public NodeMeters meters() {
        return meters;
    }

    Memory memory() {
        return environment.memory();
    }

    NodeOptions options() {
        return options;
    }

    /**
     * Begins to connect to an address, whose name is resolved now; the listener hears how it goes on.
     *
     * @param forClient whether it needs one of the {@link Descriptors} of clients
     */
    NodeLink dial(NodeAddress address, RedisProtocol protocol, NodeLink.Listener listener, boolean forClient) {
        NodeLink link = new NodeLink(listener, flush, protocol, options.limits(), memory());
        // Not at once: the new socket may get the number of one that was just closed. With epoll it would then get
        // that socket's events, which this turn of the loop still holds.
        PrimaryTracker tracker = tracker(address);
        if (tracker == null) {
            loop.execute(() -> connect(address, link, forClient));
            return link;
        }
        CompletableFuture<?> unused = tracker.primary()
                .whenCompleteAsync(
                        (primary, problem) -> {
                            if (problem != null) {
                                link.lose(Cause.of(NodeLink.words(problem.getCause())));
                            } else {
                                connect(address.at(primary.host(), primary.port()), link, forClient);
                            }
                        },
                        loop);
        return link;
    }

    private void connect(NodeAddress address, NodeLink link, boolean forClient) {
        if (address.host().equals(NodeAddress.UNKNOWN_HOST)) {
            link.lose(Cause.of("the cluster knows no address for it"));
            return;
        }
        if (forClient && !environment.descriptors().takeForConnection()) {
            link.lose(Cause.of(Descriptors.NONE_LEFT));
            return;
        }
        ChannelFuture connecting = environment.connect(
                loop, address, options.connectTimeout(), address.tls() ? secured(address, link) : link);
        Future<?> unused = connecting.addListener(done -> {
            if (!done.isSuccess()) {
                link.lose(Cause.of(NodeLink.words(done.cause())));
            }
            if (forClient) {
                Future<?> over = done.isSuccess() ? connecting.channel().closeFuture() : done;
                Future<?> unusedEnd =
                        over.addListener(closed -> environment.descriptors().giveBack());
            }
        });
    }

    /** Puts TLS before a link, which begins when the node has proved who it is. */
    private ChannelInitializer<Channel> secured(NodeAddress address, NodeLink link) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                SslHandler tls = options.tlsContext().newHandler(channel.alloc(), address.host(), address.port());
                tls.setHandshakeTimeoutMillis(options.connectTimeout().toMillis());
                channel.pipeline().addLast(tls, new TlsHandshake(link));
            }
        };
    }

    /** Lets a link begin after the handshake. */
    private static final class TlsHandshake extends ChannelInboundHandlerAdapter {
        private final NodeLink link;

        TlsHandshake(NodeLink link) {
            this.link = link;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            // The link begins after the handshake.
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    context.pipeline().replace(this, "link", link);
                    link.begin();
                } else {
                    link.lose(NodeLink.tlsFailure(handshake.cause()));
                    Future<?> unused = context.close();
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            link.lose(Cause.of("it closed the connection during the TLS handshake"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            link.lose(NodeLink.tlsFailure(thrown));
            Future<?> unused = context.close();
        }
    }
}
