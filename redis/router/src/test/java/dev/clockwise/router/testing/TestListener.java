package dev.clockwise.router.testing;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.client.ClientChannel;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.internal.Limits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A router, its topology source, the port at which it serves clients, and the action that stops it. */
public record TestListener(RedisRouter router, TopologySource source, int port, Runnable stop) {
    /** Starts a router with two event loops behind a plain socket: no users, TLS or client timeouts. */
    static TestListener start(
            TopologySource source,
            FleetOptions options,
            @Nullable NearCacheOptions nearCache,
            ClientPolicy clientPolicy) {
        EventLoops loops = EventLoops.start("clockwise", 2, DescriptorBudget.unlimited(), MemoryBudget.PROCESS);
        RedisRouter router =
                new RedisRouter(source, loops, options, FailurePolicy.STAND_IN_LIFE, KeySampleSink.NONE, nearCache);
        List<FleetLoop> serving = router.fleet().loops();
        List<RedisCommands> commands = serving.stream()
                .map(loop -> router.newCommandHandler(loop, clientPolicy))
                .toList();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Channel channel = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> loops.newServerChannel(loopback))
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(128 << 10, 256 << 10))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        int loop = loops.loops().indexOf(client.eventLoop());
                        client.pipeline()
                                .addLast(new ClientChannel(
                                        client,
                                        serving.get(loop),
                                        sink -> commands.get(loop).open(Limits.DEFAULT, sink)));
                    }
                })
                .bind(loopback, 0)
                .syncUninterruptibly()
                .channel();
        return new TestListener(router, source, ((InetSocketAddress) channel.localAddress()).getPort(), () -> {
            Future<?> unused = channel.close().awaitUninterruptibly();
            router.close();
            loops.close();
        });
    }
}
