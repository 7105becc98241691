package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves many hashes that each lose a field faster than all of them can be copied. */
@Tag("exhaustive")
class ManyExpiringHashesTest {
    private static final int HASHES = 1_000;
    private static final String FILL = """
            for i = 1, 1000 do redis.call('HSETEX', KEYS[1], 'PX', math.random(600000), 'FIELDS', 1, i, 'v') end
            redis.call('HSETEX', KEYS[1], 'EX', 9000, 'FIELDS', 1, 'last', 'v')
            """;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    /** The bandwidth limit makes the copy exceed --max-pause, even on a fast machine. Valkey needs a command per field. */
    @ParameterizedTest
    @CsvSource({"false,8000000", "true,50000000"})
    void refusalNamesTheCauseAndARemedyThatWorks(boolean toValkey, long bytesPerSecond) throws Exception {
        RedisServer source = fleet.add(RedisServer.start(OtherServers.redis8()));
        RedisServer target = fleet.add(RedisServer.start(toValkey ? OtherServers.valkey() : OtherServers.redis8()));
        fleet.writeTopology(Revision.of(Topology.of(TestFleet.node("a", source.port()))));
        try (TestClient client = source.connect()) {
            for (int i = 0; i < HASHES; i++) {
                client.ask("EVAL", FILL, "1", "h" + i);
            }
        }
        FaultProxy link = fleet.add(FaultProxy.start(target.port()));
        link.setFault(NetworkFault.slow(Duration.ZERO, bytesPerSecond));
        String move = "move --yes --replace a=127.0.0.1:" + link.port();

        String refusal = operator.run(2, move + " --max-pause 500ms").err();
        assertThat(refusal).contains("hashes with expiring fields").doesNotContain("clients modify");
        Matcher remedy =
                Pattern.compile("accept the wait with( --max-pause \\d+s)").matcher(refusal);
        assertThat(remedy.find()).as(refusal).isTrue();
        operator.run(0, move + remedy.group(1));
        try (TestClient client = target.connect()) {
            for (int i = 0; i < HASHES; i++) {
                assertThat(client.call("HTTL h" + i + " FIELDS 1 last")).matches("\\*1\r\n:\\d+\r\n");
            }
        }
    }
}
