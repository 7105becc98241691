package dev.clockwise.router.fleet;

import dev.clockwise.router.node.Descriptors;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.NodeAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The real {@link Environment}: a thread for each event loop, the system's clock, and TCP. It uses epoll where the
 * system has it. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class EventLoops implements Environment, AutoCloseable {
    /** Names are resolved anew at a connect when what is known of them is older, in seconds. */
    private static final int NAMES_SECONDS = 1;

    private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private static final int PATIENCE_SECONDS = 5;
    private static final int SILENT_SECONDS = 300;
    private static final int SILENT_NODE_SECONDS = 30;
    private static final int QUESTIONS = 3;

    private final EventLoopGroup group;
    private final Map<SingleThreadEventExecutor, IoHandler> handlers = new HashMap<>();
    private final boolean epoll = Epoll.isAvailable();
    private final Memory memory;
    private final Descriptors descriptors;
    private final AddressResolverGroup<InetSocketAddress> names;

    private EventLoops(String name, int threads, Descriptors descriptors, Memory memory) {
        this.memory = memory;
        this.descriptors = descriptors;
        IoHandlerFactory factory = epoll ? HalfOpenEpoll.factory() : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), loop -> {
            IoHandler handler = factory.newHandler(loop);
            handlers.put((SingleThreadEventExecutor) loop, handler);
            return handler;
        });
        this.names = new DnsAddressResolverGroup(new DnsNameResolverBuilder()
                .datagramChannelType(epoll ? EpollDatagramChannel.class : NioDatagramChannel.class)
                .ttl(0, NAMES_SECONDS)
                .negativeTtl(0));
    }

    /**
     * So many loops.
     *
     * @param name what their threads are called, with a number
     */
    public static EventLoops start(String name, int threads) {
        return start(name, threads, Descriptors.unlimited(), Memory.UNBOUNDED);
    }

    /** The same, with bounds on the file descriptors and the memory of clients. */
    public static EventLoops start(String name, int threads, Descriptors descriptors, Memory memory) {
        return new EventLoops(name, threads, descriptors, memory);
    }

    @Override
    public Descriptors descriptors() {
        return descriptors;
    }

    @Override
    public Memory memory() {
        return memory;
    }

    /** The loops, as Netty has them. */
    public EventLoopGroup group() {
        return group;
    }

    @Override
    public List<EventLoop> loops() {
        List<EventLoop> all = new ArrayList<>();
        for (EventExecutor executor : group) {
            all.add((EventLoop) executor);
        }
        return all;
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public ChannelFuture connect(EventLoop loop, NodeAddress address, Duration timeout, ChannelHandler handler) {
        Bootstrap bootstrap = new Bootstrap().option(ChannelOption.SO_KEEPALIVE, true);
        if (epoll) {
            bootstrap
                    .option(EpollChannelOption.TCP_KEEPIDLE, SILENT_NODE_SECONDS)
                    .option(EpollChannelOption.TCP_KEEPINTVL, SILENT_NODE_SECONDS / QUESTIONS)
                    .option(EpollChannelOption.TCP_KEEPCNT, QUESTIONS);
        }
        return bootstrap
                .group(loop)
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .resolver(names)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .handler(handler)
                .connect(InetSocketAddress.createUnresolved(address.host(), address.port()));
    }

    /** A channel that accepts clients at an address: of IPv4 only by IPv4, also where that is 0.0.0.0. */
    public ServerChannel listener(InetAddress at) {
        SocketProtocolFamily family =
                at instanceof Inet4Address ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        return epoll
                ? new EpollServerSocketChannel(family)
                : new NioServerSocketChannel(SelectorProvider.provider(), family);
    }

    /**
     * Lets the system end clients whose machines are gone without a word: as in Redis, five minutes of silence are followed
     * by three questions, 100 seconds apart. Where there is no epoll the system's own times hold, which are often hours.
     */
    public void keepAlive(ServerBootstrap clients) {
        clients.childOption(ChannelOption.SO_KEEPALIVE, true);
        if (epoll) {
            clients.childOption(EpollChannelOption.TCP_KEEPIDLE, SILENT_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, SILENT_SECONDS / QUESTIONS)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, QUESTIONS);
        }
    }

    /** Ends them with all their channels, and waits for it. */
    @Override
    public synchronized void close() {
        names.close();
        // Netty leaves the channels open if a loop is asked to end while it runs a task.
        handlers.forEach((loop, handler) -> {
            if (!loop.isShuttingDown()) {
                loop.addShutdownHook(handler::prepareToDestroy);
            }
        });
        Future<?> unused =
                group.shutdownGracefully(0, PATIENCE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
