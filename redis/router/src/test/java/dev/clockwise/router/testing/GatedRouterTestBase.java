package dev.clockwise.router.testing;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.router.internal.spool.SpoolOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.FixedTopologySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Base class for tests of a router on a {@link GatedNetwork}. */
@SuppressWarnings("NullAway.Init") // each test starts a router
public abstract class GatedRouterTestBase {
    /** A reply timeout that the virtual clock never reaches, and no health checks. */
    protected static final FleetOptions OPTIONS = FleetOptions.of(
                    NodeOptions.of("gated").withReplyTimeout(Duration.ofHours(1)))
            .withChecks(new Checks(null, 3, 3));

    @RegisterExtension
    protected final TestFleet fleet = new TestFleet();

    protected GatedNetwork network;
    protected RedisRouter router;

    /** A direct connection to the first server. */
    protected TestClient direct;

    /** The spool of the next router, or null for none. */
    protected @Nullable SpoolOptions spoolOptions = SpoolOptions.of(Path.of(System.getProperty("java.io.tmpdir")));

    private RedisCommands commands;

    protected int loopCount() {
        return 1;
    }

    protected final TopologySource startServers(int count, String... options) throws Exception {
        List<Node> nodes = fleet.startNodes(count, options);
        direct = fleet.add(fleet.server("a").connect());
        return new FixedTopologySource(TestFleet.ring(nodes));
    }

    protected final void startRouter(TopologySource source) throws IOException {
        startRouter(source, OPTIONS, null);
    }

    /** Starts a router that splits transactions, and lets it connect. */
    protected final void startRouter(TopologySource source, FleetOptions options, @Nullable NearCacheOptions nearCache)
            throws IOException {
        fleet.add(source);
        network = fleet.add(new GatedNetwork(loopCount(), Spool.open(spoolOptions)));
        router = fleet.add(
                new RedisRouter(source, network, options, FailurePolicy.STAND_IN_LIFE, KeySampleSink.NONE, nearCache));
        Compatibility splitting = new Compatibility(MultiKeyRule.SAME_TAG, true, false);
        commands = router.newCommandHandler(
                router.fleet().controlLoop(), new ClientPolicy(Authenticator.NONE, 0, splitting, List.of()));
        network.idle(Duration.ofSeconds(1));
    }

    protected final GatedClient newClient() {
        return fleet.add(new GatedClient(network, commands));
    }

    /** Repeats commands, with the number of the repetition in place of {@code #}. */
    protected static String repeat(int count, String commands) {
        return IntStream.range(0, count)
                .mapToObj(i -> commands.replace("#", Integer.toString(i)))
                .collect(Collectors.joining());
    }
}
