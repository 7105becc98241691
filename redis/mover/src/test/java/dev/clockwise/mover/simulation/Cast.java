package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.command.ClientPolicy;
import dev.clockwise.router.command.RedisCommands;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.reads.ReadMeter;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** All who take part in one run. */
final class Cast {
    static final List<String> HOSTS = List.of("a", "b", "c", "d", "e", "f");

    /** A router, and its entry point for clients in each of its loops. */
    record RunningRouter(Program program, Fleet fleet, List<RedisCommands> doors) {}

    record RunningMover(Program program, Mover mover) {}

    final World world;
    final Tampering sabotage;
    final Cues cues;
    final ModelStore store;
    final Traffic traffic;
    final List<ModelServer> servers;
    final List<RunningRouter> routers = new ArrayList<>();
    final List<RunningMover> movers = new ArrayList<>();
    final List<MoveOutcome> outcomes = new ArrayList<>();

    /** The options of the routers that start from now on. */
    ReplicationOptions replication = ReplicationOptions.DEFAULT;

    /** Whether the routers that start from now on read from replicas, each with a random policy. */
    boolean replicaReads;

    final List<ReadMeter> readMeters = new ArrayList<>();

    private int programs;

    Cast(World world, int serverCount, Topology first, Traffic.Promise promise, Function<Cast, Tampering> tampering) {
        this.world = world;
        this.sabotage = tampering.apply(this);
        this.cues = new Cues(world);
        this.store = new ModelStore(world, sabotage, first);
        this.servers = HOSTS.stream()
                .limit(serverCount)
                .map(host -> new ModelServer(world, host))
                .toList();
        this.traffic = new Traffic(world, routers, sabotage, store, promise);
        store.observers.add(entry -> cues.publishing(entry.revision()));
    }

    ModelServer server(String host) {
        return servers.get(HOSTS.indexOf(host));
    }

    ModelServer server(Node node) {
        return server(NodeAddress.of(node).host());
    }

    /** The server that owns a key by the newest document. */
    ModelServer owner(String key) {
        return server(Placement.of(store.newest().topology()).owner(key));
    }

    /** Starts a router from a document that may be old, as its local copy may be. */
    void startRouter(Revision known) {
        Program program = new Program(this, "router" + ++programs, 1 + world.below(2), known);
        world.report("#", program, "starts with version", known.version());
        FleetOptions options = FleetOptions.of(program.named(NodeOptions.of("router")))
                .withReplication(replication)
                .withReadPolicy(replicaReads ? randomReadPolicy() : ReadPolicy.PRIMARY);
        RedisRouter router = new RedisRouter(program.source, program, options, FailurePolicy.STAND_IN_LIFE);
        RunningRouter running = new RunningRouter(
                program,
                router.fleet(),
                router.fleet().loops().stream()
                        .map(loop -> router.newCommandHandler(loop, ClientPolicy.OPEN))
                        .toList());
        routers.add(running);
        readMeters.add(router.readMeter());
        program.end.then(() -> routers.remove(running));
    }

    private ReadPolicy randomReadPolicy() {
        String zone = world.oneOf(store.newest().topology().nodes()).zone();
        return zone != null && world.chance(50)
                ? ReadPolicy.ofZone(zone)
                : ReadPolicy.of(world.chance(70) ? ReadPolicy.From.REPLICA : ReadPolicy.From.ANY);
    }

    boolean areNodesUp() {
        return routers.stream()
                .flatMap(router -> router.fleet().statuses().stream())
                .noneMatch(status -> status.state() == NodeState.DOWN);
    }

    void move(Topology target) {
        Topology before = store.newest().topology();
        startMover("mover", mover -> mover.move(before, target));
    }

    void cancel() {
        startMover("remover", Mover::cancel);
    }

    void startMover(String kind, Function<Mover, MoveOutcome> work) {
        Program program = new Program(this, kind + ++programs, 1, store.newest());
        program.step = Step.BEGIN;
        // Only a forced move shuts out a router, which is what most rules are for.
        boolean forced = world.chance(80);
        MoveOptions options = MoveOptions.of(kind)
                .withForce(forced)
                .withNodeOptions(program::named)
                .withListener(new MoveListener() {
                    @Override
                    public void onStep(Step step) {
                        world.report("#", program, "begins", step);
                        program.step = step;
                        traffic.burst();
                        cues.stepping(program);
                        program.await(CompletableFuture.completedFuture(step)); // a stall or a kill strikes here
                    }

                    @Override
                    public void onNotice(String line) {
                        world.report("#", program, "notes:", line);
                    }
                });
        RunningMover running = new RunningMover(program, new Mover(program.source, options, program, program::await));
        movers.add(running);
        program.end.then(() -> movers.remove(running));
        world.start(program.toString(), () -> {
            MoveOutcome outcome = work.apply(running.mover());
            world.report("#", program, "ends:", outcome.status(), Objects.toString(outcome.problem(), ""));
            outcomes.add(outcome);
            program.kill();
        });
    }
}
