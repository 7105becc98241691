package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates resharding without replication for one seed: two moves under the seed's {@link ReshardingScenario}, and
 * then one without faults. Checks all values after each move. Two thirds of the seeds use several databases, and
 * finally try to lower their count. The seed determines the entire run.
 */
final class ReshardingSimulation {
    private static final int MOVES_WITH_FAULTS = 2;
    private static final int SERVERS = 3;
    private static final int ALL_NODES_MASK = 0b111;
    private static final RingRule RING = RingRule.ofPoints(8);
    private static final long TIMEOUT_NANOS = 120 * Simulator.SECONDS;

    enum ViolationKind {
        /** A write was lost or applied twice, or a stale or deleted value reappeared. */
        WRONG_VALUE,
        /** A hold was never released. */
        STUCK_HOLD,
        /** Something failed or hung, and no active fault explains it. */
        UNEXPECTED_FAILURE
    }

    record Violation(ViolationKind kind, String message) {}

    private final Simulator simulator;
    private final ReshardingScenario scenario;
    private final Deployment deployment;
    private final Workload workload;
    private final List<Violation> violations = new ArrayList<>();
    private Topology previousTopology;

    private ReshardingSimulation(
            Simulator simulator, ReshardingScenario scenario, int databases, @Nullable ReshardingRule disabledRule) {
        this.simulator = simulator;
        this.scenario = scenario;
        this.previousTopology = scenario == ReshardingScenario.PARTIAL_FLUSH
                ? topology(RING, ALL_NODES_MASK, 0)
                : randomTopology(simulator);
        this.deployment = new Deployment(
                simulator,
                SERVERS,
                previousTopology.withDatabases(databases),
                Workload.Consistency.UNREPLICATED,
                owner -> new ReshardingRuleDisabler(owner, disabledRule));
        this.workload = deployment.workload;
    }

    /** Runs a seed and returns the violations found. Appends all events to {@code trace}, unless it is null. */
    static List<Violation> run(long seed, @Nullable ReshardingRule disabledRule, @Nullable StringBuilder trace) {
        try (Simulator simulator = new Simulator(seed, trace)) {
            simulator.trace("# seed", seed, ReshardingScenario.forSeed(seed));
            int scenarios = ReshardingScenario.values().length;
            int databases = (seed / scenarios + seed % scenarios) % 3 == 0 ? 1 : ModelServer.DATABASES;
            return new ReshardingSimulation(simulator, ReshardingScenario.forSeed(seed), databases, disabledRule)
                    .execute();
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "the run crashed: replay it with -Dseed=" + seed
                            + (disabledRule == null ? "" : " -Dwithout=" + disabledRule),
                    e);
        }
    }

    private List<Violation> execute() {
        IntStream.range(0, 2 + simulator.nextInt(2)).forEach(i -> deployment.startRouter(deployment.store.latest()));
        for (int moves = 0; moves <= MOVES_WITH_FAULTS && violations.isEmpty(); moves++) {
            workload.writeAll();
            awaitClients();
            if (scenario == ReshardingScenario.NO_FAULTS || moves == MOVES_WITH_FAULTS) {
                moveWithoutFaults(nextTarget());
            } else {
                moveWithFaults(nextTarget());
            }
            checkValues();
        }
        if (violations.isEmpty() && workload.keys.contains(Workload.LATE_KEY)) {
            dropLastDatabase();
        }
        return violations;
    }

    /** Lowers the count while clients may write to the last database. That may fail, but must not strand a key. */
    private void dropLastDatabase() {
        workload.writeAll();
        awaitClients();
        Topology before = deployment.store.latest().topology();
        deployment.moveOutcomes.clear();
        deployment.startMover("mover", mover -> mover.move(before, before.withDatabases(before.databases() - 1)));
        awaitMovers();
        simulator.sleep(20 * Simulator.MILLIS);
        awaitClients();
        require(
                deployment.store.latest().topology().databases() == before.databases()
                        || deployment
                                .owner(Workload.LATE_KEY)
                                .valueOf(Workload.LATE_KEY)
                                .isEmpty(),
                ViolationKind.WRONG_VALUE,
                "a key remains in a dropped database");
        MoveOutcome outcome = deployment.moveOutcomes.get(0);
        require(
                outcome.status() == MoveOutcome.Status.MOVED
                        || String.valueOf(outcome.problem()).contains("uses db2 (1 key)"),
                ViolationKind.UNEXPECTED_FAILURE,
                outcome.status() + ": " + outcome.problem());
    }

    private void moveWithFaults(Topology target) {
        ReshardingFaults faults = new ReshardingFaults(deployment, target);
        scenario.setup.accept(faults);
        while (simulator.chance(30)) {
            faults.addRandomFault();
        }
        deployment.startMove(target);
        awaitMovers();
        simulator.sleep(20 * Simulator.MILLIS);
        workload.writeAll();
        simulator.sleep(20 * Simulator.MILLIS);

        simulator.trace("# all faults end");
        deployment.triggers.endAllFaults();
        awaitMovers();
        simulator.sleep(20 * Simulator.MILLIS);
        require(
                simulator.awaitCondition(
                        () -> deployment.store.latest().deadline().isEmpty(), TIMEOUT_NANOS),
                ViolationKind.STUCK_HOLD,
                "the hold was never released");
        awaitClients();
        require(
                simulator.awaitCondition(deployment::areNodesUp, TIMEOUT_NANOS),
                ViolationKind.UNEXPECTED_FAILURE,
                "a router still reports a node as down");
        deployment.servers.forEach(ModelServer::acceptIfMarkWasFlushed);
    }

    /**
     * Models the remedy for the preflight's identity refusal. An abandoned replacement leaves a node's mark and copies
     * on a spare server, which cannot join as another node until the operator has emptied it. So does a cleanup that a flush
     * has stopped, because it leaves cutover markers, which count as keys outside database 0.
     */
    private void flushTargetsWithAnotherNodesData(Topology target) {
        List<Node> members = deployment.store.latest().topology().nodes();
        for (Node node : target.nodes()) {
            ModelServer server = deployment.server(node);
            boolean isJoining = members.stream().map(deployment::server).noneMatch(server::equals);
            boolean hasKeys =
                    workload.keys.stream().anyMatch(key -> !server.valueOf(key).isEmpty())
                            || server.databases.stream().skip(1).anyMatch(database -> database.size() > 0);
            if (isJoining
                    && hasKeys
                    && !server.isMarkedFor(node)
                    && members.stream().anyMatch(server::isMarkedFor)) {
                server.flush();
            }
        }
    }

    /** Runs a move that must succeed without client errors, whatever state earlier faults have left. */
    private void moveWithoutFaults(Topology target) {
        flushTargetsWithAnotherNodesData(target);
        workload.errors.clear();
        deployment.moveOutcomes.clear();
        deployment.startMove(target);
        awaitMovers();
        awaitClients();
        Revision latest = deployment.store.latest();
        require(
                latest.state() == Revision.State.PLAIN
                        && latest.topology().nodes().equals(target.nodes()),
                ViolationKind.UNEXPECTED_FAILURE,
                "a move without faults did not reach the target topology");
        for (MoveOutcome outcome : deployment.moveOutcomes) {
            require(
                    outcome.status() == MoveOutcome.Status.MOVED && outcome.problem() == null,
                    ViolationKind.UNEXPECTED_FAILURE,
                    outcome.status() + ": " + outcome.problem());
        }
        require(
                workload.errors.isEmpty(),
                ViolationKind.UNEXPECTED_FAILURE,
                "clients got errors during a move without faults: " + workload.errors);
        if (scenario == ReshardingScenario.NO_FAULTS) {
            for (String key : workload.keys) {
                require(
                        deployment.servers.stream()
                                .allMatch(server -> server == deployment.owner(key)
                                        || server.valueOf(key).isEmpty()),
                        ViolationKind.UNEXPECTED_FAILURE,
                        key + " remains on a server that does not own it");
            }
        }
    }

    /**
     * Reads every key through every router and directly from its owner, and checks that the histories are linearizable.
     */
    private void checkValues() {
        simulator.sleep(Workload.MAX_TTL_NANOS);
        workload.errors.clear();
        workload.readAll();
        awaitClients();
        workload.keys.forEach(
                key -> workload.recordStoredValue(key, deployment.owner(key).valueOf(key)));
        if (workload.isIdle()) {
            workload.findViolation()
                    .ifPresent(message -> violations.add(new Violation(ViolationKind.WRONG_VALUE, message)));
        }
        require(
                workload.errors.isEmpty(),
                ViolationKind.UNEXPECTED_FAILURE,
                "requests failed although no fault was active: " + workload.errors);
    }

    private void awaitMovers() {
        require(
                simulator.awaitCondition(deployment.movers::isEmpty, TIMEOUT_NANOS),
                ViolationKind.UNEXPECTED_FAILURE,
                "timed out waiting for the movers to exit");
    }

    private void awaitClients() {
        require(
                simulator.awaitCondition(workload::isIdle, TIMEOUT_NANOS),
                ViolationKind.UNEXPECTED_FAILURE,
                "timed out waiting for replies to client requests");
    }

    private void require(boolean condition, ViolationKind kind, String message) {
        if (!condition) {
            simulator.trace("#", kind, message);
            violations.add(new Violation(kind, message));
        }
    }

    /** Returns the previous topology or a random one, such that at least one of the workload's keys moves. */
    private Topology nextTarget() {
        Topology current = deployment.store.latest().topology();
        Topology target = simulator.chance(40) ? previousTopology : randomTopology(simulator);
        if (scenario == ReshardingScenario.PARTIAL_FLUSH && current.nodes().size() > 1) {
            target = current.minus(
                    simulator.oneOf(current.nodes()).id()); // FLUSHALL reaches only targets already in the topology
        }
        while (!movesKeys(MovingKeys.of(current, target))) {
            target = randomTopology(simulator);
        }
        previousTopology = current;
        return target;
    }

    private boolean movesKeys(MovingKeys moving) {
        return workload.keys.stream()
                .anyMatch(key -> moving.moves(Workload.nameOf(key).getBytes(ISO_8859_1)));
    }

    /**
     * Returns a topology with random nodes, and occasionally other servers, another placement rule or unsharded keys.
     */
    static Topology randomTopology(Simulator simulator) {
        Topology topology = topology(
                simulator.chance(15) ? ModuloRule.NATIVE : RING,
                1 + simulator.nextInt(ALL_NODES_MASK),
                simulator.chance(15) ? 1 : 0);
        return simulator.chance(15)
                ? topology.withSharding(Sharding.of(
                        List.of(simulator.oneOf(List.of("k", "list"))),
                        simulator.oneOf(topology.nodes()).id()))
                : topology;
    }

    /** Builds a topology of the nodes whose bits are set. {@code hostOffset} rotates their assignment to servers. */
    private static Topology topology(PlacementRule rule, int nodeMask, int hostOffset) {
        List<Node> nodes = IntStream.range(0, 3)
                .filter(i -> ((nodeMask >> i) & 1) == 1)
                .mapToObj(i -> Node.of("n" + i).withAddress(Deployment.HOSTS.get((i + hostOffset) % 3) + ":1"))
                .toList();
        return Topology.of(rule, nodes);
    }
}
