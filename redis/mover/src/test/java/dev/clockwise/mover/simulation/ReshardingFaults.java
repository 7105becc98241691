package dev.clockwise.mover.simulation;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Implements each {@link ReshardingScenario} by registering fault triggers before a move starts. A scenario behaves the
 * same whether or not a protocol rule is disabled.
 */
final class ReshardingFaults {
    private static final List<Step> STEPS = List.of(Step.values());

    private final Deployment deployment;
    private final Simulator simulator;
    private final FaultTriggers triggers;
    private final Workload workload;
    private final FaultInjector faults;
    private final Topology original;
    private final Topology target;

    ReshardingFaults(Deployment deployment, Topology target) {
        this.deployment = deployment;
        this.simulator = deployment.simulator;
        this.triggers = deployment.triggers;
        this.workload = deployment.workload;
        this.faults = new FaultInjector(deployment);
        this.original = deployment.store.latest().topology();
        this.target = target;
    }

    /** Schedules many faults, drawn from a few randomly chosen kinds. */
    void randomFaults() {
        List<Consumer<SimulatedProcess>> kinds =
                Stream.generate(this::randomFault).limit(5).toList();
        IntStream.range(0, 14).forEach(i -> injectAtRandomStep(simulator.oneOf(kinds)));
    }

    void addRandomFault() {
        injectAtRandomStep(randomFault());
    }

    private void injectAtRandomStep(Consumer<SimulatedProcess> fault) {
        triggers.atStep(simulator.oneOf(STEPS), mover -> {
            switch (simulator.nextInt(4)) {
                case 0 -> injectAtRandomStep(fault); // defer to a later step or attempt
                case 1 ->
                    triggers.beforeCommand(
                            (connection, command) -> connection.process == mover && command.is(Command.RAISE_FENCE),
                            connection -> injectAfterShortDelay(fault, mover));
                default -> injectAfterShortDelay(fault, mover);
            }
        });
    }

    private void injectAfterShortDelay(Consumer<SimulatedProcess> fault, SimulatedProcess mover) {
        simulator.schedule(simulator.nextLogUniform(10 * Simulator.MICROS, 10 * Simulator.MILLIS), () -> {
            fault.accept(mover);
            workload.burst();
        });
    }

    private Consumer<SimulatedProcess> randomFault() {
        return simulator.oneOf(List.<Consumer<SimulatedProcess>>of(
                mover -> faults.randomProcess(mover).suspendUntil(faults.randomFaultEnd()),
                mover -> faults.delayTopologyUpdates(faults.randomProcess(mover), faults.randomFaultEnd()),
                mover -> faults.partitionFromStore(faults.randomProcess(mover), faults.randomFaultEnd()),
                mover -> faults.randomConnections(mover).forEach(SimulatedConnection::reset),
                mover -> faults.randomConnections(mover)
                        .forEach(connection -> faults.delayRequests(connection, faults.randomFaultEnd())),
                mover -> faults.randomConnections(mover)
                        .forEach(connection -> faults.delayReplies(connection, faults.randomFaultEnd())),
                mover -> faults.reconnectWithDelayedAccept(faults.randomProcess(mover), faults.randomFaultEnd()),
                mover -> faults.restartRouter(),
                mover -> simulator.oneOf(deployment.servers).restart(),
                mover -> simulator.oneOf(deployment.servers).loseFence(),
                mover -> faults.stallServer(simulator.oneOf(deployment.servers), faults.randomFaultEnd()),
                mover -> workload.flush(),
                mover -> deployment.startMove(
                        simulator.oneOf(List.of(original, target, ReshardingSimulation.randomTopology(simulator)))),
                mover -> deployment.startCancel(),
                mover -> faults.interruptMovers(),
                faults::timeOutNextPublish,
                SimulatedProcess::kill));
    }

    /** A router misses the hold and the cutover, and keeps serving with the old topology. */
    void staleRouter() {
        triggers.atStep(
                randomStep(Step.BEGIN, Step.HOLD, Step.HOLD),
                mover -> faults.delayTopologyUpdates(faults.randomRouter(), triggers.untilRoundEndOrTimeout()));
    }

    /** A router is suspended during the cutover. When it resumes, the fences are missing or outdated. */
    void lostFence() {
        triggers.atStep(Step.HOLD, mover -> {
            SimulatedProcess router = faults.randomRouter();
            Gate resume = triggers.untilRoundEndOrTimeout();
            faults.delayTopologyUpdates(router, triggers.untilRoundEndOrTimeout());
            router.suspendUntil(resume);
            mover.exited.whenOpen(() -> {
                deployment.servers.forEach(simulator.chance(65) ? ModelServer::restart : ModelServer::loseFence);
                resume.open();
            });
        });
    }

    /** A router that has missed the hold reconnects just as the mover raises the fences. */
    void handshakeDuringFencing() {
        triggers.atStep(Step.HOLD, mover -> {
            SimulatedProcess router = faults.randomRouter();
            faults.delayTopologyUpdates(router, triggers.untilRoundEndOrTimeout());
            triggers.beforeCommand(
                    (connection, command) -> connection.process == mover && command.is(Command.RAISE_FENCE), unused -> {
                        Gate delayEnd = triggers.afterMillis(2, 15);
                        mover.connections.forEach(connection -> connection.toServer.delayUntil(delayEnd));
                        router.connections.forEach(SimulatedConnection::reset);
                    });
        });
    }

    /** Router connections are reset just after sending a write, and in the middle of a transaction. */
    void lostReply() {
        for (int i = 0; i < 3; i++) {
            triggers.atStep(
                    simulator.oneOf(STEPS),
                    mover -> triggers.beforeCommand(
                            (connection, command) -> !connection.process.isMover() && command.isWrite(), connection -> {
                                if (simulator.chance(40)) {
                                    faults.delayRequests(connection, faults.randomFaultEnd());
                                }
                                connection.reset();
                            }));
            triggers.atStep(simulator.oneOf(STEPS), mover -> faults.breakTransaction());
        }
    }

    /** FLUSHALL reaches the sources before the copy, and a target after it. */
    void partialFlush() {
        List<ModelServer> targets = Participants.of(MovingKeys.of(original, target)).targets().stream()
                .map(deployment::server)
                .toList();
        triggers.atStep(Step.CLEAN, mover -> {
            mover.suspendUntil(triggers.afterMillis(30, 40));
            triggers.beforeCommand(
                    (connection, command) -> command.is("FLUSHALL") && targets.contains(connection.server),
                    connection -> faults.delayRequests(
                            connection, triggers.untilStep(simulator.chance(60) ? Step.HOLD : Step.SWITCH)));
            workload.flush();
            triggers.afterMillis(10, 20).whenOpen(workload::writeAll);
        });
    }

    /** Keys change while the mover reads them, or just before the hold, and the mover's incoming data is delayed. */
    void delayedInvalidations() {
        if (simulator.chance(50)) {
            triggers.beforeCommand((connection, command) -> command.is(Command.READ_KEYS), connection -> {
                faults.delayReplies(connection, triggers.afterMillis(15, 30));
                triggers.afterMillis(6, 10).whenOpen(workload::writeAll);
            });
        } else {
            triggers.atStep(Step.HOLD, mover -> {
                trackingConnections(mover)
                        .forEach(connection -> faults.delayReplies(connection, triggers.afterMillis(20, 600)));
                workload.writeAll();
            });
        }
    }

    /** The mover's tracking connections are reset while clients write, so it misses invalidations. */
    void lostTracking() {
        triggers.atStep(randomStep(Step.COMPARE, Step.HOLD), mover -> {
            trackingConnections(mover).forEach(SimulatedConnection::reset);
            workload.writeAll();
        });
    }

    /** Ctrl-Z: the mover reads nothing while clients write. Then it resumes. */
    void suspendedMover() {
        triggers.atStep(randomStep(Step.COMPARE, Step.HOLD, Step.LAST_COPY, Step.SWITCH), mover -> {
            mover.suspendUntil(triggers.afterMillis(500, 4000));
            IntStream.range(0, 12).forEach(i -> triggers.afterMillis(1, 600).whenOpen(workload::writeAll));
        });
    }

    /** A mover's write is delayed until the next attempt, by the same mover or another one, has nearly finished. */
    void delayedCopy() {
        triggers.beforeCommand(
                (connection, command) -> connection.process.isMover() && command.isWrite(), connection -> {
                    faults.delayRequests(connection, triggers.untilStep(Step.SWITCH, Step.REMOVE));
                    workload.writeAll();
                    if (simulator.chance(50)) {
                        deployment.startMove(target);
                    } else if (simulator.chance(80)) {
                        connection.reset();
                    }
                });
    }

    /** A mover is suspended while another takes over, and then resumes without knowing that it was superseded. */
    void supersededMover() {
        Consumer<SimulatedProcess> supersede = oldMover -> {
            faults.delayTopologyUpdates(oldMover, triggers.untilRoundEndOrTimeout());
            oldMover.suspendUntil(triggers.untilStep(Step.COMPARE));
            deployment.startMove(target);
            triggers.atStep(Step.COMPARE, successor -> successor.suspendUntil(triggers.afterMillis(20, 50)));
            triggers.beforeCommand(
                    (connection, command) -> connection.process == oldMover && command.isWrite(), connection -> {
                        faults.delayRequests(connection, triggers.untilStep(Step.SWITCH, Step.REMOVE));
                        workload.writeAll();
                    });
        };
        if (randomStep(Step.CLEAN, Step.COPY, Step.COPY) == Step.CLEAN) {
            triggers.atStep(Step.CLEAN, supersede);
        } else {
            // The cutover record is the mover's last use of its old connections before it opens those for the copy.
            triggers.beforeCommand(
                    (connection, command) ->
                            command.is("SCRIPT") && command.arg(2).startsWith("-- cutover"),
                    connection -> supersede.accept(connection.process));
        }
    }

    /** A mover dies during the hold. Alternatively, it dies earlier and clients delete the keys that it has copied. */
    void moverCrash() {
        if (simulator.chance(50)) {
            triggers.atStep(randomStep(Step.SEAL, Step.LAST_COPY, Step.SWITCH), SimulatedProcess::kill);
        } else {
            triggers.atStep(Step.COMPARE, mover -> {
                mover.kill();
                workload.deleteAll();
                deployment.startMove(target);
            });
        }
    }

    /** An operator cancels the move and deletes the copies while the mover is suspended in the hold. */
    void cancel() {
        triggers.atStep(randomStep(Step.SEAL, Step.SWITCH), mover -> {
            faults.delayTopologyUpdates(mover, triggers.untilRoundEndOrTimeout());
            mover.suspendUntil(triggers.afterMillis(10, 150));
            deployment.startCancel();
        });
    }

    /** One of the mover's publishes, usually the cutover, times out but may still take effect. */
    void publishTimeout() {
        triggers.atStep(
                randomStep(Step.BEGIN, Step.HOLD, Step.SWITCH, Step.SWITCH, Step.SWITCH), faults::timeOutNextPublish);
    }

    private Step randomStep(Step... steps) {
        return simulator.oneOf(List.of(steps));
    }

    private static Stream<SimulatedConnection> trackingConnections(SimulatedProcess mover) {
        return mover.connections.stream()
                .filter(connection -> connection.session.tracking == ServerSession.Tracking.BCAST);
    }
}
