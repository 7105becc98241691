package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rerouted node that gets a new address is readmitted, which deletes its keys from the fallback node. */
@Tag("long")
class NewAddressReadmissionTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void nodeComesUpWithoutLeavingStaleValues(boolean healthChecks, boolean connectsDuringAMove) throws Exception {
        List<Node> nodes = fleet.startNodes(3);
        TestRouter router = fleet.newRouter(nodes.subList(0, 2))
                .options(options -> options.withPolicy(FailurePolicy.REROUTE)
                        .withChecks(new Checks(healthChecks ? Duration.ofMillis(100) : null, 2, 2)))
                .start();
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(candidate -> router.owner(candidate).equals("b"))
                .findFirst()
                .orElseThrow();
        TestClient standIn = fleet.add(fleet.server("a").connect());
        fleet.kill("b");
        router.await("b", NodeState.DOWN);
        router.openClient().call("SET " + key + " written-during-the-outage");
        assertThat(standIn.call("EXISTS " + key)).isEqualTo(":1\r\n");

        Topology readdressed =
                router.topology().with(TestFleet.node("b", fleet.server("c").port()));
        if (connectsDuringAMove) {
            router.serve(router.revision().thenCopying(readdressed));
            TestClient replacement = fleet.add(fleet.server("c").connect());
            Waits.eventually(() -> assertThat(replacement.call("CLIENT LIST")).contains(",version:"));
        }
        router.serve(router.revision().then(readdressed));

        router.await("b", NodeState.UP);
        assertThat(standIn.call("EXISTS " + key)).isEqualTo(":0\r\n");
    }
}
