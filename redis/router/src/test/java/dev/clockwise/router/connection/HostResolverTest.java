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
        NodeAddress used = NodeAddress.of(Node.of("a.test:1"));
        NodeAddress idle = NodeAddress.of(Node.of("b.test:1"));
        HostTracker kept = resolver.tracker(used);
        HostTracker dropped = resolver.tracker(idle);
        for (int minute = 0; minute < 11; minute++) {
            clock.advanceTimeBy(1, TimeUnit.MINUTES);
            clock.runPendingTasks();
            assertThat(resolver.tracker(used)).isSameAs(kept);
        }
        assertThat(resolver.tracker(idle)).isNotSameAs(dropped);
    }
}
