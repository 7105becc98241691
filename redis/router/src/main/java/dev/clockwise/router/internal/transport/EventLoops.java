package dev.clockwise.router.internal.transport;

import dev.clockwise.router.internal.connection.HostResolver;
import dev.clockwise.router.internal.connection.ResolvingEnvironment;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.spool.Spool;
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
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.Errors;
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
 * The production {@link Environment}: one thread per event loop, the system clock, and TCP over epoll if available.
 * Thread-safe.
 */
public final class EventLoops implements ResolvingEnvironment, AutoCloseable {
    private static final WriteBufferWaterMark WRITE_BUFFER_WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private static final int SHUTDOWN_TIMEOUT_SECONDS = 5;
    private static final int CLIENT_KEEPALIVE_SECONDS = 300;
    private static final int NODE_KEEPALIVE_SECONDS = 30;
    private static final int KEEPALIVE_PROBES = 3;
    private static final long MAX_UNSENT_CLIENT_BYTES = 256 << 10;

    private final EventLoopGroup group;
    private final Map<SingleThreadEventExecutor, IoHandler> handlers = new HashMap<>();
    private final boolean epoll = !NettyVersion.isMixed() && Epoll.isAvailable();
    private final MemoryBudget memory;
    private final Spool spool;
    private final DescriptorBudget descriptors;
    private final HostResolver resolver;

    private EventLoops(String name, int threads, DescriptorBudget descriptors, MemoryBudget memory, Spool spool) {
        this.memory = memory;
        this.spool = spool;
        this.descriptors = descriptors;
        IoHandlerFactory factory = epoll
                ? BatchingIoHandler.factory(EpollIoHandler.newFactory(), HalfOpenEpoll::new)
                : NioIoHandler.newFactory();
        this.group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), loop -> {
            IoHandler handler = factory.newHandler(loop);
            handlers.put((SingleThreadEventExecutor) loop, handler);
            return handler;
        });
        this.resolver = new HostResolver(
                (EventLoop) group.iterator().next(),
                new DnsNameResolverBuilder()
                        .datagramChannelType(epoll ? EpollDatagramChannel.class : NioDatagramChannel.class)
                        .socketChannelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class));
    }

    /**
     * Starts the event loops.
     *
     * @param name the thread name prefix
     */
    public static EventLoops start(String name, int threads) {
        return start(name, threads, DescriptorBudget.unlimited(), MemoryBudget.UNBOUNDED);
    }

    /** Starts the event loops with limits on file descriptors and client buffer memory, and without a spool. */
    public static EventLoops start(String name, int threads, DescriptorBudget descriptors, MemoryBudget memory) {
        return start(name, threads, descriptors, memory, Spool.OFF);
    }

    /** Starts the event loops with limits on file descriptors and client buffer memory, and a spool. */
    public static EventLoops start(
            String name, int threads, DescriptorBudget descriptors, MemoryBudget memory, Spool spool) {
        return new EventLoops(name, threads, descriptors, memory, spool);
    }

    @Override
    public DescriptorBudget descriptors() {
        return descriptors;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public Spool spool() {
        return spool;
    }

    @Override
    public HostResolver hostResolver() {
        return resolver;
    }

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
                    .option(EpollChannelOption.TCP_KEEPIDLE, NODE_KEEPALIVE_SECONDS)
                    .option(EpollChannelOption.TCP_KEEPINTVL, NODE_KEEPALIVE_SECONDS / KEEPALIVE_PROBES)
                    .option(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
        }
        return bootstrap
                .group(loop)
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER_WATER_MARK)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .handler(handler)
                .connect(InetSocketAddress.createUnresolved(address.host(), address.port()));
    }

    /** With epoll, most errors share one type, so this compares with the system's own text for {@code ECONNREFUSED}. */
    @Override
    public boolean isRefusal(Throwable error, long elapsedNanos) {
        if (!epoll) {
            return ResolvingEnvironment.super.isRefusal(error, elapsedNanos);
        }
        String expected = String.valueOf(
                Errors.newIOException("", Errors.ERROR_ECONNREFUSED_NEGATIVE).getMessage());
        return String.valueOf(error.getMessage())
                .contains(expected.substring(expected.indexOf(':')) + ":"); // Netty appends the address
    }

    /** Creates a server channel of the address's protocol family, so that 0.0.0.0 accepts only IPv4. */
    public ServerChannel newServerChannel(InetAddress address) {
        SocketProtocolFamily family =
                address instanceof Inet4Address ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        return epoll
                ? new EpollServerSocketChannel(family)
                : new NioServerSocketChannel(SelectorProvider.provider(), family);
    }

    /**
     * Enables TCP keepalive for clients. As in Redis, three probes are sent 100 seconds apart after five idle minutes.
     * Without epoll, the operating system's defaults apply, which are often hours.
     */
    public void enableKeepAlive(ServerBootstrap bootstrap) {
        bootstrap.childOption(ChannelOption.SO_KEEPALIVE, true);
        if (epoll) {
            bootstrap
                    .childOption(EpollChannelOption.TCP_KEEPIDLE, CLIENT_KEEPALIVE_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, CLIENT_KEEPALIVE_SECONDS / KEEPALIVE_PROBES)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
        }
    }

    /**
     * Limits the unsent output in each client's socket, which the kernel otherwise lets grow to megabytes. A few hundred
     * stalled clients would then use up the memory for TCP, and the kernel would throttle the node connections too. Data
     * in flight is not limited. Does nothing without epoll.
     */
    public void limitUnsentOutput(ServerBootstrap bootstrap) {
        if (epoll) {
            bootstrap.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MAX_UNSENT_CLIENT_BYTES);
        }
    }

    /** Closes all channels and waits for the event loops to stop. */
    @Override
    public synchronized void close() {
        // Netty leaves channels open if a loop is shut down while it is running a task.
        handlers.forEach((loop, handler) -> {
            if (!loop.isShuttingDown()) {
                loop.addShutdownHook(handler::prepareToDestroy);
            }
        });
        Future<?> unused = group.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly();
        memory.largeBuffers().clear();
    }
}
