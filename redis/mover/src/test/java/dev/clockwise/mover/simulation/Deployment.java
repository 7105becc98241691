package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.command.ClientPolicy;
import dev.clockwise.router.internal.command.RedisCommands;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.reads.ReadMeter;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The components of one simulation run: servers, topology store, routers, movers and clients. Starts the routers and
 * movers, which run the production code.
 */
final class Deployment {
    static final List<String> HOSTS = List.of("a", "b", "c", "d", "e", "f");

    /** A live router, with one command handler for each of its event loops. */
    record RunningRouter(SimulatedProcess process, Fleet fleet, List<RedisCommands> handlers) {}

    record RunningMover(SimulatedProcess process, Mover mover) {}

    final Simulator simulator;
    final ProtocolInterceptor interceptor;
    final FaultTriggers triggers;
    final ModelStore store;
    final Workload workload;
    final List<ModelServer> servers;
    final List<RunningRouter> routers = new ArrayList<>();
    final List<RunningMover> movers = new ArrayList<>();
    final List<MoveOutcome> moveOutcomes = new ArrayList<>();

    /** The options of the routers that start from now on. */
    ReplicationOptions replicationOptions = ReplicationOptions.DEFAULT;

    /** Whether the routers that start from now on read from replicas, each with a random policy. */
    boolean replicaReads;

    final List<ReadMeter> readMeters = new ArrayList<>();

    private int processCount;

    Deployment(
            Simulator simulator,
            int serverCount,
            Topology initialTopology,
            Workload.Consistency consistency,
            Function<Deployment, ProtocolInterceptor> interceptorFactory) {
        this.simulator = simulator;
        this.interceptor = interceptorFactory.apply(this);
        this.triggers = new FaultTriggers(simulator);
        this.store = new ModelStore(simulator, interceptor, initialTopology);
        this.servers = HOSTS.stream()
                .limit(serverCount)
                .map(host -> new ModelServer(simulator, host))
                .toList();
        this.workload = new Workload(simulator, routers, interceptor, store, consistency);
        store.observers.add(entry -> triggers.firePublish(entry.revision()));
    }

    ModelServer server(String host) {
        return servers.get(HOSTS.indexOf(host));
    }

    ModelServer server(Node node) {
        return server(NodeAddress.of(node).host());
    }

    /** Returns the server that owns the key in the latest revision. */
    ModelServer owner(String key) {
        return server(Placement.of(store.latest().topology()).owner(Workload.nameOf(key)));
    }

    /** Starts a router from the given revision, which may be outdated, as a router's cached topology can be. */
    void startRouter(Revision initialRevision) {
        SimulatedProcess process =
                new SimulatedProcess(this, "router" + ++processCount, 1 + simulator.nextInt(2), initialRevision);
        simulator.trace("#", process, "starts with version", initialRevision.version());
        FleetOptions options = FleetOptions.of(process.withStableClientName(NodeOptions.of("router")))
                .withReplication(replicationOptions)
                .withReadPolicy(replicaReads ? randomReadPolicy() : ReadPolicy.PRIMARY);
        RedisRouter router = new RedisRouter(process.storeClient, process, options, FailurePolicy.STAND_IN_LIFE);
        RunningRouter running = new RunningRouter(
                process,
                router.fleet(),
                router.fleet().loops().stream()
                        .map(loop -> router.newCommandHandler(loop, ClientPolicy.OPEN))
                        .toList());
        routers.add(running);
        process.onShutdown(router::close);
        readMeters.add(router.readMeter());
        process.exited.whenOpen(() -> routers.remove(running));
    }

    private ReadPolicy randomReadPolicy() {
        String zone = simulator.oneOf(store.latest().topology().nodes()).zone();
        return zone != null && simulator.chance(50)
                ? ReadPolicy.ofZone(zone)
                : ReadPolicy.of(simulator.chance(70) ? ReadPolicy.From.REPLICA : ReadPolicy.From.ANY);
    }

    boolean areNodesUp() {
        return routers.stream()
                .flatMap(router -> router.fleet().statuses().stream())
                .noneMatch(status -> status.state() == NodeState.DOWN);
    }

    /** Starts a move that keeps the database count. */
    void startMove(Topology target) {
        Topology before = store.latest().topology();
        startMover("mover", mover -> mover.move(before, target.withDatabases(before.databases())));
    }

    void startCancel() {
        startMover("canceler", Mover::cancel);
    }

    void startMover(String namePrefix, Function<Mover, MoveOutcome> action) {
        SimulatedProcess process = new SimulatedProcess(this, namePrefix + ++processCount, 1, store.latest());
        process.step = Step.BEGIN;
        // Only a forced move fences out a lagging router, which is the case that most rules exist for.
        boolean forced = simulator.chance(80);
        MoveOptions options = MoveOptions.of(namePrefix)
                .withForce(forced)
                .withNodeOptions(process::withStableClientName)
                .withListener(new MoveListener() {
                    @Override
                    public void onStep(Step step) {
                        simulator.trace("#", process, "begins", step);
                        process.step = step;
                        workload.burst();
                        triggers.fireStep(process);
                        process.await(CompletableFuture.completedFuture(step)); // yield, so that a suspension or kill
                        // takes effect
                    }

                    @Override
                    public void onNotice(String line) {
                        simulator.trace("#", process, "notice:", line);
                    }
                });
        RunningMover running =
                new RunningMover(process, new Mover(process.storeClient, options, process, process::await));
        movers.add(running);
        process.exited.whenOpen(() -> movers.remove(running));
        simulator.startThread(process.toString(), () -> {
            MoveOutcome outcome = action.apply(running.mover());
            simulator.trace("#", process, "ends:", outcome.status(), Objects.toString(outcome.problem(), ""));
            moveOutcomes.add(outcome);
            process.kill();
        });
    }
}
