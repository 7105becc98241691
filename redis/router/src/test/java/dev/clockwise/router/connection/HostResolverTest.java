package dev.clockwise.router.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostResolverTest {
    @Test
    void unusedNameIsDropped() {
        EmbeddedChannel clock = new EmbeddedChannel();
        HostResolver resolver = new HostResolver(clock.eventLoop(), NioDatagramChannel.class);
        NodeAddress usedAddress = NodeAddress.of(Node.of("a.test:1"));
        NodeAddress idleAddress = NodeAddress.of(Node.of("b.test:1"));
        HostTracker usedTracker = resolver.tracker(usedAddress);
        HostTracker idleTracker = resolver.tracker(idleAddress);
        // A sweep runs every five minutes and drops the names unused since the previous one, so two must run.
        for (int minute = 0; minute < 11; minute++) {
            clock.advanceTimeBy(1, TimeUnit.MINUTES);
            clock.runPendingTasks();
            assertThat(resolver.tracker(usedAddress)).isSameAs(usedTracker);
        }
        assertThat(resolver.tracker(idleAddress)).isNotSameAs(idleTracker);
    }
}
