package dev.clockwise.mover.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.PresenceAnnouncer;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.FixedTopologySource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares two topologies whose lists of addresses differ, but have the same {@link List#hashCode}. */
@Tag("long")
class SeenAddressesTest {

    @RegisterExtension
    private final Resources resources = new Resources();

    private Topology served;
    private Topology other;

    @BeforeEach
    void startServer() throws Exception {
        Node node = Node.of("a")
                .withAddress("127.0.0.1:" + resources.add(RedisServer.start()).port());
        served = Topology.of(node, drained("b", "127.0.0.11:1"), drained("c", "127.0.0.25:1"));
        other = Topology.of(node, drained("b", "127.0.0.12:1"), drained("c", "127.0.0.15:1"));
    }

    @Test
    void documentWithOtherAddressesIsNotTheNewest() {
        announce("one", served);

        await().untilAsserted(() -> assertThat(findContradiction(other).orElse(""))
                .contains("has other owners or addresses than the routers"));
        assertThat(findContradiction(served)).isEmpty();
    }

    private static Optional<String> findContradiction(Topology topology) {
        return SeenVersions.read(Revision.of(topology), options -> options)
                .findContradiction("copy", Revision.of(topology))
                .map(SeenVersions.Contradiction::problem);
    }

    private void announce(String name, Topology topology) {
        Router router =
                resources.add(Router.connect(new FixedTopologySource(topology), FleetOptions.of(NodeOptions.of(name))));
        resources.add(new PresenceAnnouncer(router.fleet(), Duration.ZERO)).start();
    }

    private static Node drained(String id, String address) {
        return Node.of(id).withAddress(address).withWeight(0);
    }
}
