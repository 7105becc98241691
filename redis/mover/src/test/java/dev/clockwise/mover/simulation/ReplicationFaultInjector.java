package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Injects the faults that replication must survive, such as crashes, data loss and partitions, singly or as a random
 * mix. Complements {@link FaultInjector}.
 */
final class ReplicationFaultInjector {
    private static final List<String> SCRIPT_OPERATIONS =
            List.of("enter", "take", "take", "put", "put", "report", "claim");

    /** The data that a crashed server restarts with. */
    enum DiskState {
        INTACT,
        LAST_SNAPSHOT,
        EMPTY
    }

    private final Deployment deployment;
    private final Simulator simulator;
    private final FaultTriggers triggers;
    private final ReplicaChecker replicaChecker;
    private final Operator operator;
    private final FaultInjector faults;
    private final Map<ModelServer, Map<String, Keyspace.StoredValue>> snapshots = new HashMap<>();

    ReplicationFaultInjector(Deployment deployment) {
        this.deployment = deployment;
        this.simulator = deployment.simulator;
        this.triggers = deployment.triggers;
        this.replicaChecker = new ReplicaChecker(deployment);
        this.operator = new Operator(deployment);
        this.faults = new FaultInjector(deployment);
    }

    void snapshotAllServers() {
        deployment.servers.forEach(server -> snapshots.put(server, server.keyspace.snapshot()));
    }

    DiskState randomDiskState() {
        return simulator.oneOf(List.of(DiskState.values()));
    }

    void crash(ModelServer server, DiskState disk, Gate restart) {
        if (server.isRunning()) {
            server.kill();
            restart.whenOpen(() -> {
                server.start(
                        switch (disk) {
                            case INTACT -> null;
                            case LAST_SNAPSHOT -> snapshots.getOrDefault(server, Map.of());
                            case EMPTY -> Map.of();
                        });
                replicaChecker.recordReplicaValues();
            });
        }
    }

    void flush(ModelServer server) {
        server.flush();
        replicaChecker.recordReplicaValues();
    }

    void pause(ModelServer server, Gate faultEnd) {
        simulator.trace("!", server, "is paused");
        server.resumed = faultEnd;
        server.sessions.forEach(session -> session.connection.toServer.delayUntil(faultEnd));
    }

    /** Resets the process's connections to the server, and refuses new ones until the fault ends. */
    void refuseConnections(SimulatedProcess process, ModelServer server, Gate faultEnd) {
        simulator.trace("!", process, "cannot connect to", server);
        process.refusedUntil.put(server, faultEnd);
        connections(process, server).forEach(SimulatedConnection::reset);
    }

    void refuseAllRouters(ModelServer server, Gate faultEnd) {
        deployment.routers.forEach(router -> refuseConnections(router.process(), server, faultEnd));
    }

    /** Delays everything that the process sends to the server until the fault ends. No connection is reset. */
    void partition(SimulatedProcess process, ModelServer server, Gate faultEnd) {
        simulator.trace("!", process, "is partitioned from", server);
        process.partitionedUntil.put(server, faultEnd);
        connections(process, server).forEach(connection -> connection.toServer.delayUntil(faultEnd));
    }

    private static Stream<SimulatedConnection> connections(SimulatedProcess process, ModelServer server) {
        return process.connections.stream().filter(connection -> connection.server == server);
    }

    void loseHints() {
        ModelServer server = randomServer();
        simulator.trace("!", server, "loses its hints");
        server.keyspace.remove(ModelScript.HINTS);
    }

    void dropGuards() {
        simulator.trace("!", "all servers drop their guards");
        deployment.servers.forEach(server -> server.script.dropGuards());
    }

    /**
     * Schedules {@code count} faults of a few random kinds. Each is triggered by a timer, a publish, a script operation
     * or a mover step.
     */
    void scheduleRandomFaults(int count, boolean includeMoverFaults) {
        List<Runnable> kinds =
                Stream.generate(() -> randomFault(includeMoverFaults)).limit(5).toList();
        for (int i = 0; i < count; i++) {
            Runnable kind = simulator.oneOf(kinds);
            Runnable fault = () -> {
                deployment.workload.burst();
                triggers.afterMillis(1, 8).whenOpen(kind);
            };
            switch (simulator.nextInt(includeMoverFaults ? 8 : 3)) {
                case 0 -> simulator.schedule(simulator.nextInt(4000) * Simulator.MILLIS, unlessRoundEnded(fault));
                case 1 -> atPublish(simulator.nextInt(6), fault);
                case 2 -> atScriptOperation(simulator.oneOf(SCRIPT_OPERATIONS), simulator.nextInt(40), kind);
                default -> triggers.atStep(simulator.oneOf(List.of(Step.values())), mover -> fault.run());
            }
        }
    }

    private Runnable unlessRoundEnded(Runnable fault) {
        Gate roundEnd = triggers.newGate();
        return () -> {
            if (!roundEnd.isOpen()) {
                fault.run();
            }
        };
    }

    void atPublish(int toSkip, Runnable fault) {
        triggers.onPublish(any -> true, toSkip == 0 ? fault : () -> atPublish(toSkip - 1, fault));
    }

    /**
     * Injects the fault after {@code toSkip} calls of the operation. Half of the time, it also delays the triggering
     * call.
     */
    private void atScriptOperation(String operation, int toSkip, Runnable fault) {
        triggers.beforeCommand((connection, command) -> command.isOperation(operation), connection -> {
            if (toSkip > 0) {
                atScriptOperation(operation, toSkip - 1, fault);
                return;
            }
            if (simulator.chance(50)) {
                faults.delayRequests(connection, randomFaultEnd());
            }
            simulator.schedule(0, unlessRoundEnded(fault));
        });
    }

    private Runnable randomFault(boolean includeMoverFaults) {
        List<Runnable> candidates = new ArrayList<>(List.of(
                () -> injectDataLoss(() -> crash(randomServer(), randomDiskState(), randomFaultEnd())),
                () -> injectDataLoss(() -> crash(randomServer(), randomDiskState(), triggers.afterMillis(1, 100))),
                () -> injectDataLoss(() -> flush(randomServer())),
                () -> pause(randomServer(), triggers.afterMillis(100, 15_000)),
                () -> refuseAllRouters(randomServer(), triggers.afterMillis(300, 3000)),
                () -> refuseConnections(randomProcess(), randomServer(), randomFaultEnd()),
                () -> partition(randomProcess(), randomServer(), triggers.afterMillis(100, 15_000)),
                () -> randomProcess().suspendUntil(randomFaultEnd()),
                () -> faults.delayTopologyUpdates(randomProcess(), randomFaultEnd()),
                () -> faults.partitionFromStore(randomProcess(), randomFaultEnd()),
                () -> partitionAllFromStore(randomFaultEnd()),
                () -> faults.timeOutNextPublish(randomProcess()),
                () -> faults.randomConnections(randomProcess()).forEach(SimulatedConnection::reset),
                () -> faults.randomConnections(randomProcess())
                        .forEach(connection -> faults.delayRequests(connection, randomFaultEnd())),
                () -> faults.randomConnections(randomProcess())
                        .forEach(connection -> faults.delayReplies(connection, randomFaultEnd())),
                () -> faults.reconnectWithDelayedAccept(randomProcess(), randomFaultEnd()),
                () -> randomServer().scriptLoaded = false,
                faults::restartRouter,
                deployment.workload::flush,
                this::snapshotAllServers,
                this::loseHints,
                this::dropGuards));
        if (includeMoverFaults) {
            candidates.addAll(List.of(
                    this::killMover,
                    this::killMover,
                    faults::interruptMovers,
                    deployment::startCancel,
                    () -> deployment.store.latest().next().ifPresent(operator::startMove),
                    () -> operator.startMove(operator.randomTarget())));
        }
        return simulator.oneOf(candidates);
    }

    /** Injects the loss if the fleet can tolerate it, and otherwise only occasionally. */
    private void injectDataLoss(Runnable loss) {
        if (replicaChecker.canTolerateAnotherFailure() || simulator.chance(10)) {
            loss.run();
        }
    }

    private void partitionAllFromStore(Gate faultEnd) {
        processes().forEach(process -> faults.partitionFromStore(process, faultEnd));
    }

    void killMover() {
        deployment.movers.stream()
                .findFirst()
                .ifPresent(running -> running.process().kill());
    }

    private Gate randomFaultEnd() {
        Gate faultEnd = triggers.afterMillis(simulator.chance(50) ? 1 : 400, 7000);
        faultEnd.whenOpen(deployment.workload::burst);
        return faultEnd;
    }

    private ModelServer randomServer() {
        List<Node> nodes = deployment
                .store
                .latest()
                .next()
                .orElse(operator.currentTopology())
                .nodes();
        return deployment.server(simulator.oneOf(simulator.chance(50) ? nodes : replicaChecker.nodes()));
    }

    private SimulatedProcess randomProcess() {
        return simulator.oneOf(processes());
    }

    private List<SimulatedProcess> processes() {
        return Stream.concat(
                        deployment.routers.stream().map(Deployment.RunningRouter::process),
                        deployment.movers.stream().map(Deployment.RunningMover::process))
                .toList();
    }
}
