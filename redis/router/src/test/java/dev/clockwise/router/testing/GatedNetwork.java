package dev.clockwise.router.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A router environment with a virtual clock, whose connections lead to real servers through a gate. Requests wait at
 * the gate until {@link #roundTrip}, so tests can count round trips exactly. Everything runs in the test's thread.
 */
public final class GatedNetwork implements Environment, AutoCloseable {
    private final AtomicLong nanos = new AtomicLong();
    private final List<ManualIoEventLoop> loops = new ArrayList<>();
    private final RandomGenerator random = new SplittableRandom(1);
    private final MemoryBudget memory = new MemoryBudget(256 << 20);
    private final Spool spool;
    private final List<Relay> relays = new ArrayList<>();
    private final Map<Link, IOException> connectErrors = new HashMap<>();
    private final Set<Integer> suspendedPorts = new HashSet<>();
    private int failedConnects;
    private int maxChunksPerRoundTrip = Integer.MAX_VALUE;

    private record Link(EventLoop loop, int port) {}

    GatedNetwork(int loopCount, Spool spool) {
        this.spool = spool;
        while (loops.size() < loopCount) {
            loops.add(new ManualIoEventLoop(
                    null, Thread.currentThread(), LocalIoHandler.newFactory(), new VirtualTicker()));
        }
    }

    @Override
    public List<EventLoop> loops() {
        return List.copyOf(loops);
    }

    @Override
    public RandomGenerator random() {
        return random;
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
    public ChannelFuture connect(EventLoop loop, NodeAddress address, Duration timeout, ChannelHandler handler) {
        IOException error = connectErrors.get(new Link(loop, address.port()));
        if (error != null) {
            failedConnects++;
            return new DefaultChannelPromise(new LocalChannel(), loop).setFailure(error);
        }
        LocalAddress gate = new LocalAddress(UUID.randomUUID().toString());
        Relay relay = new Relay(address.port());
        ChannelFuture unusedListener = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(relay)
                .bind(gate);
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(handler)
                .connect(gate);
        relay.routerSide = connected.channel();
        return connected;
    }

    /** Makes an event loop's new connections to a server fail. */
    public void failConnects(int loop, int port, IOException error) {
        connectErrors.put(new Link(loops.get(loop), port), error);
    }

    public void allowConnects(int loop, int port) {
        connectErrors.remove(new Link(loops.get(loop), port));
    }

    /** Keeps all requests for a server at the gate, so that it seems to hang. */
    public void suspend(int port) {
        suspendedPorts.add(port);
    }

    public void resume(int port) {
        suspendedPorts.remove(port);
    }

    /** Slows the servers down. A chunk is one reply, or 64 KiB of a larger one. */
    public void limitChunksPerRoundTrip(int chunks) {
        maxChunksPerRoundTrip = chunks;
    }

    public int failedConnects() {
        return failedConnects;
    }

    /** Returns the number of connections that the router has ever opened. */
    public int openedConnections() {
        return relays.size();
    }

    public long openConnections() {
        return relays.stream().filter(relay -> relay.channel.isOpen()).count();
    }

    /** Returns the number of requests with this command name that are waiting at the gate. */
    public long waiting(String command) {
        runTasks();
        return relays.stream()
                .flatMap(relay -> relay.requests.stream())
                .filter(request -> request.argumentEquals(0, command))
                .count();
    }

    public void runTasks() {
        while (loops.stream().mapToInt(ManualIoEventLoop::runNow).sum() > 0) {
            // A task may schedule another one.
        }
    }

    /** Delivers the waiting requests and their replies. Requests that the replies cause wait for the next call. */
    public void roundTrip() throws IOException {
        runTasks();
        List<Relay> current = List.copyOf(relays);
        List<Integer> counts = new ArrayList<>();
        for (Relay relay : current) {
            counts.add(relay.forwardRequests());
        }
        for (int i = 0; i < current.size(); i++) {
            current.get(i).forwardReplies(counts.get(i));
        }
    }

    public void advance(Duration duration) {
        nanos.addAndGet(duration.toNanos());
    }

    /** Advances the clock in steps of 50 ms, with a round trip after each. */
    public void idle(Duration duration) throws IOException {
        for (int i = 0; i < duration.toMillis() / 50; i++) {
            advance(Duration.ofMillis(50));
            roundTrip();
        }
    }

    /** Lets virtual time pass until the condition holds, for at most {@link Waits#TIMEOUT}. */
    public void idleUntil(BooleanSupplier condition) throws IOException {
        long deadlineNanos = nanos.get() + Waits.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(nanos.get()).as("virtual time of the wait").isLessThan(deadlineNanos);
            idle(Duration.ofMillis(50));
        }
    }

    /** Breaks all connections. If {@code delivered} is set, the servers first execute the waiting requests. */
    public void breakConnections(boolean delivered) throws IOException {
        runTasks();
        for (Relay relay : List.copyOf(relays)) {
            for (int i = delivered ? relay.forwardRequests() : 0; i > 0; i--) {
                relay.server.read();
            }
            ChannelFuture unused = relay.channel.close();
        }
        runTasks();
    }

    @Override
    public void close() throws IOException {
        breakConnections(false);
        memory.largeBuffers().clear();
        assertThat(spool.usedBytes())
                .as("spooled bytes that were never released")
                .isZero();
    }

    /** Advances by a nanosecond at each reading, so that events have distinct times. */
    private final class VirtualTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nanos.incrementAndGet();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            nanos.addAndGet(unit.toNanos(delay));
        }
    }

    @SuppressWarnings("NullAway.Init") // channelActive sets the fields
    private final class Relay extends ChannelInboundHandlerAdapter {
        private final int port;
        private final List<Request> requests = new ArrayList<>();
        private Channel channel;
        private Channel routerSide;
        private int dueReplies;
        private ByteBuf unsent = Unpooled.EMPTY_BUFFER;
        private TestClient server;

        Relay(int port) {
            this.port = port;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) throws IOException {
            channel = context.channel();
            ChannelFuture unused = channel.parent().close();
            server = new TestClient(port);
            relays.add(this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            RequestReader reader = new RequestReader(Limits.DEFAULT);
            while (bytes.isReadable()) {
                requests.add(requireNonNull(reader.read(bytes), "the router writes whole requests"));
            }
            bytes.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws IOException {
            requests.forEach(Request::release);
            requests.clear();
            server.close();
        }

        int forwardRequests() throws IOException {
            if (suspendedPorts.contains(port)) {
                return 0;
            }
            int count = requests.size();
            for (Request request : requests) {
                server.send(ByteBufUtil.getBytes(request.frame()));
                request.release();
            }
            requests.clear();
            return count;
        }

        void forwardReplies(int count) throws IOException {
            dueReplies += count;
            for (int i = 0; i < maxChunksPerRoundTrip && channel.isOpen(); i++) {
                assertThat(routerSide.config().isAutoRead())
                        .as("the router reads its node connections")
                        .isTrue();
                if (!unsent.isReadable()) {
                    if (dueReplies == 0) {
                        return;
                    }
                    unsent = Unpooled.wrappedBuffer(server.read());
                    dueReplies -= unsent.getByte(0) == '>' ? 0 : 1;
                }
                int length = Math.min(ReadBuffers.MAX_READ_BYTES, unsent.readableBytes());
                ChannelFuture unused = channel.writeAndFlush(Unpooled.copiedBuffer(unsent.readSlice(length)));
                runTasks();
            }
        }
    }
}
