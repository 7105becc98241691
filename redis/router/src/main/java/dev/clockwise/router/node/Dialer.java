package dev.clockwise.router.node;

import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Opens channels to nodes within one event loop. Used in that loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Dialer {

    private static final int MOST_WARNINGS = 1000;

    private final EventLoop loop;
    private final LoopFlush flush;
    private final Environment environment;
    private final NodeOptions options;
    private final NodeMeters meters = new NodeMeters();

    private final Killer killer = new Killer(this);
    private final Shared shared;
    private final Set<String> warnings = new HashSet<>();

    /**
     * What the dialers of one router share.
     *
     * @param source is asked when a node has no fence, or a newer one
     * @param doubtful by the server's run id, so all addresses of a server share them; by host and port if it hides that
     */
    public record Shared(TopologySource source, Map<String, DoubtfulConnections> doubtful) {
        /** For a router that has no connection yet. */
        public Shared(TopologySource source) {
            this(source, new ConcurrentHashMap<>());
        }
    }

    /** A dialer for one of the environment's loops. */
    public Dialer(Environment environment, EventLoop loop, LoopFlush flush, NodeOptions options, Shared shared) {
        this.environment = environment;
        this.loop = loop;
        this.flush = flush;
        this.options = options;
        this.shared = shared;
    }

    /** How long to wait before the next connect, after so many failures in a row. */
    long backoffNanos(int failures) {
        return options.backoffNanos(failures, environment.random());
    }

    DoubtfulConnections doubtful(NodeAddress address, String runId) {
        String server = runId.equals(HandshakeContext.UNKNOWN_RUN) ? address.toString() : runId;
        return shared.doubtful().computeIfAbsent(server, absent -> new DoubtfulConnections(address.toString()));
    }

    Killer killer() {
        return killer;
    }

    /** The version in the store. It completes in this loop, and fails if the store stays silent. */
    CompletableFuture<Long> storedVersion() {
        CompletableFuture<Long> version =
                shared.source().readNewest().toCompletableFuture().thenApply(Revision::version);
        Duration patience = options.connectTimeout().plus(hasRemoteStore() ? options.replyTimeout() : Duration.ZERO);
        Future<?> timer = loop.schedule(() -> version.cancel(false), patience.toNanos(), TimeUnit.NANOSECONDS);
        return version.whenCompleteAsync((found, problem) -> timer.cancel(false), loop);
    }

    boolean hasRemoteStore() {
        return shared.source().isRemote();
    }

    /** Whether this loop has not given this warning lately. */
    boolean isNews(String warning) {
        if (warnings.size() == MOST_WARNINGS) {
            warnings.clear();
        }
        return warnings.add(warning);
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
    void dial(NodeAddress address, NodeProtocol protocol, NodeLink.Listener listener, boolean forClient) {
        NodeLink link = new NodeLink(listener, flush, protocol, options.limits(), memory(), loop.ticker());
        // Not at once: the new socket may get the number of one that was just closed. With epoll it would then get
        // that socket's events, which this turn of the loop still holds.
        loop.execute(() -> connect(address, link, forClient));
    }

    private void connect(NodeAddress address, NodeLink link, boolean forClient) {
        if (forClient && !environment.descriptors().takeForConnection()) {
            link.lose(Descriptors.NONE_LEFT);
            return;
        }
        ChannelFuture connecting = environment.connect(
                loop, address, options.connectTimeout(), address.tls() ? new Secured(address, link) : link);
        Future<?> unused = connecting.addListener(done -> {
            if (!done.isSuccess()) {
                link.lose(NodeLink.words(done.cause()));
            }
            if (forClient) {
                Future<?> over = done.isSuccess() ? connecting.channel().closeFuture() : done;
                Future<?> unusedEnd =
                        over.addListener(closed -> environment.descriptors().giveBack());
            }
        });
    }

    /** Puts TLS before a link, which begins when the node has proved who it is. */
    private final class Secured extends ChannelInitializer<Channel> {
        private final NodeAddress address;
        private final NodeLink link;

        Secured(NodeAddress address, NodeLink link) {
            this.address = address;
            this.link = link;
        }

        @Override
        protected void initChannel(Channel channel) {
            SslHandler tls = options.tlsContext().newHandler(channel.alloc(), address.host(), address.port());
            tls.setHandshakeTimeoutMillis(options.connectTimeout().toMillis());
            channel.pipeline().addLast(tls, new TlsHandshake(link));
        }
    }

    /** Lets a link begin after the handshake. */
    private static final class TlsHandshake extends ChannelInboundHandlerAdapter {
        private final NodeLink link;

        TlsHandshake(NodeLink link) {
            this.link = link;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            // The link is informed below.
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    context.pipeline().replace(this, "link", link);
                    link.begin();
                } else {
                    link.lose("TLS with it failed: " + NodeLink.words(handshake.cause()));
                    Future<?> unused = context.close();
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            link.lose("it closed the connection during the TLS handshake");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            link.lose("TLS with it failed: " + NodeLink.words(thrown));
            Future<?> unused = context.close();
        }
    }
}
