package dev.clockwise.router.testing;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The settings of a router that a {@link TestFleet} is about to start. */
public final class RouterBuilder {
    private final TestFleet fleet;
    private final TopologySource source;
    private FleetOptions options = TestFleet.routerOptions("test");
    private @Nullable NearCacheOptions nearCache;
    private ClientPolicy clientPolicy = ClientPolicy.OPEN;
    private boolean awaitsReadiness = true;

    /** Starts a router behind some kind of listener. */
    public interface Launcher<T extends TestRouter> {
        T launch(TestFleet fleet, TopologySource source, FleetOptions options) throws IOException;
    }

    RouterBuilder(TestFleet fleet, TopologySource source) {
        this.fleet = fleet;
        this.source = source;
    }

    public RouterBuilder options(UnaryOperator<FleetOptions> change) {
        options = change.apply(options);
        return this;
    }

    /** Shortens the reply timeout, and the connect timeout to its default, for a test in which they must expire. */
    public RouterBuilder timeout(Duration reply) {
        Duration connect = NodeOptions.of("defaults").connectTimeout();
        NodeOptions nodes = options.nodes().withConnectTimeout(connect).withReplyTimeout(reply);
        options = new FleetOptions(
                nodes,
                options.policy(),
                options.checks(),
                options.events(),
                options.replication(),
                options.readPolicy());
        return this;
    }

    public RouterBuilder nearCache(NearCacheOptions cache) {
        nearCache = cache;
        return this;
    }

    public RouterBuilder sharedSubscribers() {
        clientPolicy = new ClientPolicy(
                Authenticator.NONE, 0, new Compatibility(MultiKeyRule.SAME_TAG, false, false), List.of());
        return this;
    }

    public RouterBuilder scriptGuard(GuardMode mode, MultiKeyRule rule) {
        clientPolicy = new ClientPolicy(
                Authenticator.NONE, 0, new Compatibility(rule, mode, false, true, false, Set.of()), List.of());
        return this;
    }

    /** Skips the wait for readiness, for a test in which a node does not answer its handshake. */
    public RouterBuilder withoutWaiting() {
        awaitsReadiness = false;
        return this;
    }

    /** Starts the router, and waits until it is {@linkplain TestRouter#awaitReady ready}. */
    public TestRouter start() throws IOException {
        return start((owner, topology, settings) -> new TestRouter(owner, listen()));
    }

    public <T extends TestRouter> T start(Launcher<T> launcher) throws IOException {
        T router = fleet.add(launcher.launch(fleet, source, options));
        if (awaitsReadiness) {
            router.awaitReady();
        }
        return router;
    }

    /** Starts a router with frequent health checks, and enables replication unless {@code replicas} is 1. */
    public ReplicatedRouter startReplicated(int replicas) throws IOException {
        if (options.checks().equals(Checks.DEFAULT)) {
            options = options.withChecks(new Checks(Checks.SHORTEST, 3, 2));
        }
        ReplicatedRouter router = start((owner, topology, settings) -> new ReplicatedRouter(owner, listen()));
        if (replicas > 1) {
            router.startReplication(topology -> topology.withReplicas(replicas));
        }
        return router;
    }

    private TestListener listen() {
        return TestListener.start(source, options, nearCache, clientPolicy);
    }
}
