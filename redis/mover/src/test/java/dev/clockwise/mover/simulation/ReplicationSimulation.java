package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.simulation.ReshardingSimulation.Violation;
import dev.clockwise.mover.simulation.ReshardingSimulation.ViolationKind;
import dev.clockwise.mover.simulation.Workload.Consistency;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.fleet.ReplicationOptions.Reads;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a replicated fleet for one seed: enables replication, runs two rounds of the seed's
 * {@link ReplicationScenario}, and then a move without faults. Checks the invariants after each round and after the
 * move.
 */
final class ReplicationSimulation {
    private static final int ROUNDS = 2;
    private static final long TIMEOUT_NANOS = 120 * Simulator.SECONDS;

    /** Long enough for all timeouts caused by the last fault to fire. */
    private static final long SETTLE_NANOS = 6 * Simulator.SECONDS;

    private final Simulator simulator;
    private final ReplicationScenario scenario;
    private final Deployment deployment;
    private final Workload workload;
    private final ReplicaChecker replicaChecker;
    private final Operator operator;
    private final ReplicationFaultInjector replicationFaults;
    private final List<Violation> violations = new ArrayList<>();

    private ReplicationSimulation(
            Simulator simulator,
            ReplicationScenario scenario,
            boolean replicaReads,
            @Nullable ReplicationRule disabledRule) {
        this.simulator = simulator;
        this.scenario = scenario;
        boolean quorumReads = simulator.chance(65)
                && !replicaReads
                && scenario != ReplicationScenario.ISOLATED_ROUTER
                && scenario != ReplicationScenario.STORE_OUTAGE;
        this.deployment = new Deployment(
                simulator,
                Deployment.HOSTS.size(),
                scenario == ReplicationScenario.ZONE_FAILURE
                                || (scenario.compareTo(ReplicationScenario.ZONE_FAILURE) > 0 && simulator.chance(30))
                        ? Operator.zonedTopology()
                        : Operator.initialTopology(3 + simulator.nextInt(3)),
                quorumReads ? Consistency.QUORUM_READS : Consistency.PRIMARY_READS,
                owner -> new ReplicationRuleDisabler(owner, disabledRule));
        deployment.replicaReads = replicaReads;
        this.workload = deployment.workload;
        this.replicaChecker = new ReplicaChecker(deployment);
        this.operator = new Operator(deployment);
        this.replicationFaults = new ReplicationFaultInjector(deployment);
        workload.readsAfterWrites = replicaReads;
        workload.skipReadCheck = replicaChecker::hasFlushedHolder;
        deployment.replicationOptions = new ReplicationOptions(
                ReplicationOptions.Acknowledge.ALL,
                simulator.nextInt(2),
                quorumReads && disabledRule != ReplicationRule.WRITE_BACK ? Reads.QUORUM : Reads.PRIMARY,
                ReplicationOptions.DEFAULT.largestKey(),
                scenario == ReplicationScenario.ALL_HOLDERS_OF_A_CACHE_DOWN ? LostKeys.MISS : LostKeys.FAIL,
                null);
        simulator.trace("#", deployment.replicationOptions);
    }

    /** Runs a seed and returns the violations found. With a negative seed, the routers read from replicas. */
    static List<Violation> run(long seed, @Nullable ReplicationRule disabledRule, @Nullable StringBuilder trace) {
        try (Simulator simulator = new Simulator(seed, trace)) {
            simulator.trace("# seed", seed, ReplicationScenario.forSeed(seed));
            return new ReplicationSimulation(simulator, ReplicationScenario.forSeed(seed), seed < 0, disabledRule)
                    .execute();
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "the run crashed: replay it with -Dseed=" + seed
                            + (disabledRule == null ? "" : " -Dwithout=" + disabledRule),
                    e);
        }
    }

    private List<Violation> execute() {
        deployment.store.observers.add(entry -> replicaChecker.recordReplicaValues());
        if (deployment.replicaReads) {
            // Shortly after a publication, a joining node is reachable but still lacks keys.
            deployment.store.observers.add(
                    entry -> simulator.schedule(simulator.nextInt(8000) * Simulator.MICROS, workload::readAll));
        }
        IntStream.range(0, 2 + simulator.nextInt(2)).forEach(i -> deployment.startRouter(deployment.store.latest()));
        writeAll();
        if (scenario != ReplicationScenario.MOVE_WITH_RANDOM_FAULTS || simulator.chance(70)) {
            moveWithoutFaults(operator.currentTopology()
                    .withReplicas(scenario == ReplicationScenario.TWO_NODE_FAILURES ? 3 : 2 + simulator.nextInt(2)));
        }
        for (int round = 0; round < ROUNDS && violations.isEmpty(); round++) {
            if (round > 0 && operator.currentTopology().replicas() == 1) {
                moveWithoutFaults();
            }
            replicationFaults.snapshotAllServers();
            Topology topologyOfSnapshots = operator.currentTopology();
            writeAll();
            scenario.round.accept(this);
            endFaultsAndRecover(topologyOfSnapshots);
            checkInvariants();
        }
        if (violations.isEmpty()) {
            moveWithoutFaults();
            checkInvariants();
        }
        if (violations.isEmpty() && deployment.store.latest().storedReplicas() > 1) {
            checkHolderChangeWithoutMoveIsRejected();
        }
        if (deployment.replicaReads && scenario == ReplicationScenario.CRASH) {
            require(
                    deployment.readMeters.stream()
                            .flatMap(meter -> meter.byZone().values().stream())
                            .anyMatch(counts -> counts.replica().sum() > 0),
                    "no read went to a replica");
        }
        return violations;
    }

    <S> S newScenarios(BiFunction<Deployment, ReplicationFaultInjector, S> factory) {
        return factory.apply(deployment, replicationFaults);
    }

    void moveWithoutFaults() {
        moveWithoutFaults(operator.randomTarget());
    }

    void moveAwayFromDeadNode() {
        Topology target = newScenarios(ReplicatedMoveScenarios::new).killNodePermanently();
        awaitClients();
        moveWithoutFaults(target);
    }

    void runZoneFailure() {
        List<String> errors = newScenarios(AvailabilityScenarios::new).zoneFailure();
        require(errors.isEmpty(), "errors after the failover of a zone: " + errors);
    }

    void runPartition(Function<PartitionScenarios, List<String>> scenario) {
        scenario.apply(newScenarios(PartitionScenarios::new))
                .forEach(problem -> addViolation(ViolationKind.UNEXPECTED_FAILURE, problem));
    }

    /**
     * Runs a move that must succeed without client errors, whatever state earlier faults have left. The operator
     * intervenes only to empty a former server that rejoins with old data.
     */
    private void moveWithoutFaults(Topology target) {
        simulator.trace("# move without faults");
        workload.errors.clear();
        do {
            deployment.moveOutcomes.clear();
            operator.startMove(target);
            for (int i = 0; i < 6; i++) {
                simulator.sleep(simulator.nextInt(40) * Simulator.MILLIS);
                workload.burst();
            }
            awaitMovers();
        } while (operator.emptyRefusedSpareServer());
        awaitClients();
        Revision latest = deployment.store.latest();
        require(
                latest.state() == Revision.State.PLAIN
                        && latest.topology().nodes().equals(target.nodes())
                        && latest.storedReplicas() == target.replicas(),
                "a move without faults did not reach the target topology");
        requireMovesSucceeded();
        require(workload.errors.isEmpty(), "clients got errors during a move without faults: " + workload.errors);
    }

    /**
     * Ends all faults and waits until the fleet is in sync. The operator intervenes only to cancel a dead mover's move,
     * to empty servers whose data cannot be recognized, and to recover keys whose last holders have lost their
     * incarnations.
     */
    private void endFaultsAndRecover(Topology topologyOfSnapshots) {
        simulator.trace("# all faults end");
        deployment.triggers.endAllFaults();
        awaitMovers();
        simulator.sleep(SETTLE_NANOS);
        if (!simulator.awaitCondition(() -> deployment.store.latest().deadline().isEmpty(), TIMEOUT_NANOS)) {
            addViolation(ViolationKind.STUCK_HOLD, "the hold was never released");
        }
        if (deployment.store.latest().next().isPresent()) {
            deployment.startCancel();
            awaitMovers();
        }
        operator.emptyUnrecognizedServers(topologyOfSnapshots);
        simulator.awaitCondition(
                () -> replicaChecker.isFullyInSync() || replicaChecker.needsManualRecovery(), TIMEOUT_NANOS);
        if (replicaChecker.needsManualRecovery()) {
            deployment.moveOutcomes.clear();
            operator.startRecovery();
            awaitMovers();
            requireMovesSucceeded();
        }
        await(
                () -> replicaChecker.isFullyInSync() && areRoutersHealthyAndCurrent(),
                "timed out waiting for the fleet to return to sync");
        awaitClients();
    }

    private boolean areRoutersHealthyAndCurrent() {
        return deployment.areNodesUp()
                && deployment.routers.stream()
                        .map(router -> router.fleet().table())
                        .allMatch(table -> {
                            Membership membership = table.membership();
                            return table.version() == deployment.store.latest().version()
                                    && (membership == null || membership.isHealthy());
                        });
    }

    /**
     * Checks the copies directly, then through every router. The order matters: a quorum read would repair a bad copy.
     */
    private void checkInvariants() {
        replicaChecker.recordReplicaValues();
        workload.errors.clear();
        workload.readAll();
        awaitClients();
        if (workload.isIdle()) {
            workload.findViolation().ifPresent(message -> addViolation(ViolationKind.WRONG_VALUE, message));
        }
        workload.keys.stream().filter(key -> workload.history(key).isCut()).forEach(workload::resetKey);
        awaitClients();
        deployment.servers.forEach(server -> server.lostData = false);
        require(workload.errors.isEmpty(), "requests failed although no fault was active: " + workload.errors);
        simulator.sleep(Workload.MAX_TTL_NANOS);
        if (!simulator.awaitCondition(() -> replicaChecker.unexpiredKeys().isEmpty(), TIMEOUT_NANOS)) {
            addViolation(ViolationKind.WRONG_VALUE, "these keys did not expire: " + replicaChecker.unexpiredKeys());
        }
        if (scenario == ReplicationScenario.NO_FAULTS) {
            require(
                    replicaChecker.misplacedKeys().isEmpty(),
                    "these keys differ or are left over: " + replicaChecker.misplacedKeys());
        }
    }

    /**
     * Routers must reject a document whose replication section does not match its topology (K15). Publishes one that
     * drops a node, changes the replication factor, or omits the section.
     */
    private void checkHolderChangeWithoutMoveIsRejected() {
        Revision valid = deployment.store.latest();
        Topology topology = valid.topology();
        Node node = simulator.oneOf(topology.nodes());
        deployment.store.observers.clear();
        deployment.store.overwrite(simulator.oneOf(List.of(
                valid.then(topology.minus(node.id())),
                valid.then(topology.withReplicas(topology.replicas() + 1)),
                valid.withReplication(Optional.empty()))));
        simulator.sleep(50 * Simulator.MILLIS);
        writeAll();
        for (Deployment.RunningRouter router : deployment.routers) {
            require(
                    router.fleet().refusal() != null && router.fleet().table().version() == valid.version(),
                    router.process() + " accepted a change of holders without a move");
        }
        deployment.store.overwrite(valid);
        await(this::areRoutersHealthyAndCurrent, "the routers did not adopt the corrected document");
        checkInvariants();
    }

    private void writeAll() {
        workload.errors.clear();
        workload.writeAll();
        awaitClients();
        require(workload.errors.isEmpty(), "writes failed although no fault was active: " + workload.errors);
    }

    private void requireMovesSucceeded() {
        for (MoveOutcome outcome : deployment.moveOutcomes) {
            require(
                    outcome.status() == MoveOutcome.Status.MOVED && outcome.problem() == null,
                    outcome.status() + ": " + outcome.problem());
        }
    }

    private void awaitMovers() {
        await(deployment.movers::isEmpty, "timed out waiting for the movers to exit");
    }

    private void awaitClients() {
        simulator.sleep(10 * Simulator.MILLIS); // lets the last burst start
        await(workload::isIdle, "timed out waiting for replies to client requests");
    }

    private void await(BooleanSupplier condition, String failureMessage) {
        require(simulator.awaitCondition(condition, TIMEOUT_NANOS), failureMessage);
    }

    private void require(boolean condition, String failureMessage) {
        if (!condition) {
            addViolation(ViolationKind.UNEXPECTED_FAILURE, failureMessage);
        }
    }

    private void addViolation(ViolationKind kind, String message) {
        simulator.trace("#", kind, message);
        violations.add(new Violation(kind, message));
    }
}
