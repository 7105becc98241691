package dev.clockwise.router.internal.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.wire.internal.resp.ValueParser;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A source that is flushed during its scan looks like one that has no more keys to copy. */
@Tag("every-redis")
class ResyncSourceFlushTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void fullResyncFailsIfASourceIsFlushedDuringItsScan() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(3, 3);
        Revision inSyncRevision = router.source().current();
        Member joiner = new Member(
                "c",
                router.member("c").incarnation(),
                Member.State.JOINING,
                inSyncRevision.version(),
                Member.Missing.ALL);
        Membership membership = Membership.of(inSyncRevision.withReplication(
                Optional.of(inSyncRevision.replication().orElseThrow().with(joiner))));
        String key = router.keyStoredOn("k", "a");
        router.close(); // it would detect the flush, too
        fleet.callNode("a", "SET " + key + " v");
        fleet.callNode("b", "SET " + key + " v");
        Resync resync = new Resync(
                membership,
                holder -> clientThatFlushesA(holder.node().id()),
                Resync.Pacer.UNTHROTTLED,
                Resync.OnLoss.KEEP);
        EventLoop loop = fleet.add(EventLoops.start("test", 1)).loops().get(0);

        CompletableFuture<Void> result = CompletableFuture.completedFuture(resync)
                .thenComposeAsync(started -> started.run(loop, System::nanoTime), loop);
        Throwable failure = catchThrowable(result::join);

        assertThat(fleet.callNode("c", "EXISTS " + key)).isEqualTo(":0\r\n");
        assertThat(failure).as("the failure of the incomplete resync").isNotNull();
        assertThat(ReplicationException.of(failure).kind()).isEqualTo(ReplicationException.Kind.DATA_LOST);
    }

    /** Returns a blocking client for a node. The client of node "a" flushes its server before each SCAN. */
    private NodeClient clientThatFlushesA(String nodeId) {
        return command -> {
            try (TestClient server = fleet.server(nodeId).connect()) {
                if (nodeId.equals("a") && new String(command[0], UTF_8).equals("SCAN")) {
                    server.call("FLUSHALL");
                }
                server.send(TestClient.request(command));
                return CompletableFuture.completedFuture(ValueParser.parse(Unpooled.wrappedBuffer(server.read())));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }
}
