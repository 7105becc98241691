package dev.clockwise.bench.floor;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A minimal Redis proxy. It splits the input into frames, hashes each request's first argument, forwards the request over
 * a connection that the event loop's clients share, and returns the replies in request order. Each connection is written
 * once per event loop iteration.
 *
 * <p>It has no command table, limits, timeouts, metrics or error handling, and supports only single-key commands in RESP2.
 * It copies every frame and uses Netty's outbound queue, so it is a baseline for small values, and no lower bound for large ones.
 */
public final class FloorRelay {

    private static final int INCOMPLETE = -1;

    private FloorRelay() {}

    /** Takes the number of threads, the port to listen on, and the servers' ports, all on the loopback address. */
    public static void main(String[] arguments) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(Integer.parseInt(arguments[0]), EpollIoHandler.newFactory());
        Map<EventExecutor, Loop> loops = new HashMap<>();
        for (EventExecutor executor : group) {
            Loop loop = new Loop((EventLoop) executor);
            for (int i = 2; i < arguments.length; i++) {
                Server server = new Server(loop);
                loop.servers.add(server);
                Future<?> unused = new Bootstrap()
                        .group(loop.eventLoop)
                        .channel(EpollSocketChannel.class)
                        .handler(server)
                        .connect(loopback, Integer.parseInt(arguments[i]))
                        .syncUninterruptibly();
            }
            loops.put(executor, loop);
        }
        Future<?> unused = new ServerBootstrap()
                .group(group)
                .channel(EpollServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Client(Objects.requireNonNull(loops.get(channel.eventLoop()))));
                    }
                })
                .bind(loopback, Integer.parseInt(arguments[1]))
                .syncUninterruptibly();
    }

    /** Returns the index after the value that starts at an index, or {@link #INCOMPLETE}. */
    private static int valueEnd(ByteBuf in, int start) {
        int number = 0;
        int end = start + 1;
        for (; end < in.writerIndex() && in.getByte(end) != '\r'; end++) {
            number = 10 * number + in.getByte(end) - '0'; // negative for a null, and unused for other types
        }
        end += 2;
        if (end > in.writerIndex()) {
            return INCOMPLETE;
        }
        byte type = in.getByte(start);
        if (type == '$' && number >= 0) {
            end += number + 2;
        }
        for (int i = 0; type == '*' && i < number && end != INCOMPLETE; i++) {
            end = valueEnd(in, end);
        }
        return end > in.writerIndex() ? INCOMPLETE : end;
    }

    /** The server connections of an event loop, and the connections that it must flush. */
    private static final class Loop implements Runnable {
        final EventLoop eventLoop;
        final List<Server> servers = new ArrayList<>();
        final List<Connection> unflushed = new ArrayList<>();

        Loop(EventLoop eventLoop) {
            this.eventLoop = eventLoop;
        }

        @Override
        public void run() {
            unflushed.forEach(Connection::flush);
            unflushed.clear();
        }
    }

    private abstract static class Connection extends ByteToMessageDecoder {
        final Loop loop;
        private @Nullable ChannelHandlerContext context;
        private @Nullable ByteBuf batch;

        Connection(Loop loop) {
            this.loop = loop;
        }

        /** Handles the frame at the reader index. */
        abstract void onFrame(ByteBuf in, int length);

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
        }

        @Override
        protected void decode(ChannelHandlerContext unused, ByteBuf in, List<Object> out) {
            for (int end = valueEnd(in, in.readerIndex()); end != INCOMPLETE; end = valueEnd(in, end)) {
                onFrame(in, end - in.readerIndex());
                in.readerIndex(end);
            }
        }

        /** Returns the buffer that is written at the end of this event loop iteration. */
        ByteBuf batch() {
            if (batch == null) {
                batch = Objects.requireNonNull(context).alloc().ioBuffer();
                if (loop.unflushed.isEmpty()) {
                    loop.eventLoop.execute(loop);
                }
                loop.unflushed.add(this);
            }
            return batch;
        }

        void flush() {
            Future<?> unused = Objects.requireNonNull(context).writeAndFlush(batch, context.voidPromise());
            batch = null;
        }
    }

    /** A position in a client's reply queue. */
    private static final class Slot {
        final Client client;
        byte @Nullable [] earlyReply;

        Slot(Client client) {
            this.client = client;
        }
    }

    private static final class Client extends Connection {
        private final Queue<Slot> slots = new ArrayDeque<>();

        Client(Loop loop) {
            super(loop);
        }

        @Override
        void onFrame(ByteBuf in, int length) {
            int start = in.readerIndex();
            int keyStart = valueEnd(in, in.indexOf(start, start + length, (byte) '$'));
            int hash = ByteBufUtil.hashCode(in.slice(keyStart, valueEnd(in, keyStart) - keyStart));
            Server server = loop.servers.get(((hash * 0x9E3779B9) >>> 16) % loop.servers.size());
            Slot slot = new Slot(this);
            slots.add(slot);
            server.slots.add(slot);
            server.batch().writeBytes(in, start, length);
        }

        void onReply(Slot slot, ByteBuf in, int length) {
            if (slot != slots.peek()) {
                slot.earlyReply = ByteBufUtil.getBytes(in, in.readerIndex(), length);
                return;
            }
            slots.remove();
            batch().writeBytes(in, in.readerIndex(), length);
            while (!slots.isEmpty() && slots.element().earlyReply != null) {
                batch().writeBytes(slots.remove().earlyReply);
            }
        }
    }

    private static final class Server extends Connection {
        final Queue<Slot> slots = new ArrayDeque<>();

        Server(Loop loop) {
            super(loop);
        }

        @Override
        void onFrame(ByteBuf in, int length) {
            Slot slot = slots.remove();
            slot.client.onReply(slot, in, length);
        }
    }
}
