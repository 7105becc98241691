package dev.clockwise.router;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.internal.resp.RespWriter;
import dev.clockwise.wire.resp.Value;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Runs the whole router on the test thread, with a virtual clock and an in-memory network. */
class VirtualClockTest implements Environment {
    private final MockTicker clock = Ticker.newMockTicker();
    private final ManualIoEventLoop loop =
            new ManualIoEventLoop(null, Thread.currentThread(), LocalIoHandler.newFactory(), clock);
    private final RandomGenerator random = new SplittableRandom(1);

    @Override
    public List<EventLoop> loops() {
        return List.of(loop);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public ChannelFuture connect(EventLoop eventLoop, NodeAddress address, Duration timeout, ChannelHandler handler) {
        return new Bootstrap()
                .group(eventLoop)
                .channel(LocalChannel.class)
                .handler(handler)
                .connect(new LocalAddress(address.host()));
    }

    private void advanceMinutes(int minutes) {
        clock.advance(minutes, TimeUnit.MINUTES);
        while (loop.runNow() > 0) {
            // Run all tasks that are due.
        }
    }

    /** Answers nil to everything but INCR, which it never answers. */
    @ChannelHandler.Sharable
    private static final class EmptyNode extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            RequestReader reader = new RequestReader(Limits.DEFAULT);
            for (Request request = reader.read(bytes); request != null; request = reader.read(bytes)) {
                if (!request.argumentEquals(0, "incr")) {
                    ChannelFuture unused = context.writeAndFlush(RedisProtocol.RESP2.encode(RespWriter::nullValue));
                }
                request.release();
            }
            bytes.release();
        }
    }

    @Test
    void oneHourTimeoutFiresWhenTheVirtualClockAdvances() {
        Channel node = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(new EmptyNode())
                .bind(new LocalAddress("a"))
                .channel();
        advanceMinutes(0);
        // A null period disables health checks.
        FleetOptions options = FleetOptions.of(NodeOptions.of("test").withReplyTimeout(Duration.ofHours(1)))
                .withChecks(new Checks(null, 3, 3));
        try (TopologySource source = new FixedTopologySource(Topology.of(RingRule.NATIVE, List.of(Node.of("a"))));
                RedisRouter router = new RedisRouter(source, this, options, FailurePolicy.STAND_IN_LIFE)) {
            FleetLoop fleetLoop = router.fleet().controlLoop();
            Connection client = new Connection(new InProcessClient(
                    fleetLoop, router.newCommandHandler(fleetLoop, ClientPolicy.OPEN), Limits.DEFAULT));
            CompletableFuture<Value> getReply = client.send("GET", "user:42");
            CompletableFuture<String> incrFailure =
                    client.send("INCR", "n").handle((value, problem) -> String.valueOf(problem));
            advanceMinutes(0);
            assertThat(getReply).isCompletedWithValue(new Value.Nothing());
            advanceMinutes(59);
            assertThat(incrFailure).isNotDone();
            advanceMinutes(2);
            advanceMinutes(1); // a timer that runs late first lets the event loop read
            assertThat(incrFailure.getNow("")).contains("OUTCOMEUNKNOWN");
        } finally {
            ChannelFuture unused = node.close();
            advanceMinutes(0);
        }
    }
}
