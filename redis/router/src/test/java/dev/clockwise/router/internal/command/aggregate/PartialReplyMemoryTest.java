package dev.clockwise.router.internal.command.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.ReplySink;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that partial replies to a multi-node command count toward the client's memory usage. */
@Tag("long")
class PartialReplyMemoryTest {

    private static final int VALUE_BYTES = 1 << 20;

    @TempDir
    private Path folder = Path.of("");

    /** Discards replies and signals when the first one arrives. */
    private static final class Sink implements ReplySink {
        private final CountDownLatch replied = new CountDownLatch(1);

        @Override
        public void writeReply(ByteBuf reply) {
            reply.release();
            replied.countDown();
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void setReading(boolean wanted) {}

        @Override
        public void close() {}

        @Override
        public String remoteAddress() {
            return "test";
        }

        @Override
        public String localAddress() {
            return "test";
        }
    }

    private static ByteBuf request(String line) {
        String[] words = line.split(" ", -1);
        byte[][] bytes = new byte[words.length][];
        for (int i = 0; i < words.length; i++) {
            bytes[i] = words[i].getBytes(StandardCharsets.US_ASCII);
        }
        return RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, bytes).frame();
    }

    private static <T> T callOnLoop(FleetLoop loop, Callable<T> action) throws Exception {
        return loop.eventLoop().submit(action).get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static long heldBytes(FleetLoop loop, ClientSession session) throws Exception {
        return callOnLoop(loop, session.memory()::heldBytes);
    }

    private static String keyOwnedBy(Fleet fleet, String node) {
        for (int i = 0; ; i++) {
            if (fleet.table().placement().owner("k" + i).id().equals(node)) {
                return "k" + i;
            }
        }
    }

    @Test
    void partialRepliesCountTowardClientMemoryUntilTheCommandCompletes() throws Exception {
        try (RedisServer node = RedisServer.start();
                ServerSocket silentNode = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EventLoops loops = EventLoops.start("test", 1)) {
            Path file = folder.resolve("topology.yaml");
            Topology topology = Topology.of(
                    RingRule.NATIVE.withTag(HashTag.BRACES),
                    List.of(
                            Node.of("a").withAddress("redis://127.0.0.1:" + node.port()),
                            Node.of("b").withAddress("redis://127.0.0.1:" + silentNode.getLocalPort())));
            Files.writeString(file, TopologyDocument.write(topology, DocumentFormat.YAML));
            // Node b never replies, so the router holds node a's reply until the connection to b times out.
            NodeOptions options = NodeOptions.of("test").withConnectTimeout(Duration.ofSeconds(3));
            try (StoreSource source = TopologySource.open(file);
                    RedisRouter router =
                            new RedisRouter(source, loops, FleetOptions.of(options), FailurePolicy.STAND_IN_LIFE);
                    Socket direct = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                Fleet fleet = router.fleet();
                String healthyNodeKey = keyOwnedBy(fleet, "a");
                ByteBuf set = request("SET " + healthyNodeKey + " " + "v".repeat(VALUE_BYTES));
                set.readBytes(direct.getOutputStream(), set.readableBytes()).release();
                assertThat(direct.getInputStream().readNBytes(5))
                        .isEqualTo("+OK\r\n".getBytes(StandardCharsets.US_ASCII));
                FleetLoop loop = fleet.controlLoop();

                Sink sink = new Sink();
                ClientSession session = callOnLoop(
                        loop,
                        () -> router.newCommandHandler(loop, ClientPolicy.OPEN).open(Limits.DEFAULT, sink));
                ByteBuf request = request("MGET " + healthyNodeKey + " " + keyOwnedBy(fleet, "b"));
                callOnLoop(loop, () -> {
                    session.onData(request);
                    return session;
                });
                long clientBytes = 0;
                while (clientBytes < VALUE_BYTES && sink.replied.getCount() > 0) {
                    clientBytes = heldBytes(loop, session);
                }
                assertThat(clientBytes).isGreaterThanOrEqualTo(VALUE_BYTES);
                assertThat(sink.replied.await(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isTrue();
                assertThat(heldBytes(loop, session)).isZero();
                callOnLoop(loop, () -> {
                    session.close();
                    return session;
                });
            }
        }
    }
}
