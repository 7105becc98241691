package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code clockwise audit} on hashes whose expired fields a server has not reclaimed yet. */
@Tag("long")
class AuditExpiringFieldsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyLiveFieldsAreCompared(boolean valkey) throws Exception {
        RedisServer lazy = start(valkey);
        RedisServer eager = start(valkey);
        fleet.writeTopology(
                Revision.of(Topology.of(TestFleet.node("a", lazy.port()), TestFleet.node("b", eager.port()))));
        operator.run(0, "move --replicas 2 --yes");
        assertThat(lazy.call("DEBUG SET-ACTIVE-EXPIRE 0")).startsWith("+OK");
        for (RedisServer server : List.of(lazy, eager)) {
            server.call("HSET partly lasting v");
            server.call("HSETEX partly PX 100 FIELDS 1 f v");
            server.call("HSETEX expired PX 100 FIELDS 1 f v");
            server.call("HSETEX withTtl PX 100 FIELDS 1 f v");
            server.call("EXPIRE withTtl 9000");
        }
        Waits.until(() -> eager.call("EXISTS expired withTtl").startsWith(":0")
                && eager.call("HLEN partly").startsWith(":1"));
        assertThat(lazy.call("EXISTS expired withTtl")).startsWith(":2");

        assertThat(operator.run(0, "audit").text()).contains("0 keys differ");

        eager.call("HSETEX expired EX 9000 FIELDS 1 f v");
        assertThat(operator.run(1, "audit").text()).contains("1 key differs").doesNotContain("different value");
    }

    private RedisServer start(boolean valkey) throws Exception {
        return fleet.add(RedisServer.start(
                valkey ? OtherServers.valkey() : OtherServers.redis8(), "--enable-debug-command", "yes"));
    }
}
