package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import java.util.stream.Stream;

/** Injects single faults into processes, connections and store access. Most last until a given gate opens. */
final class FaultInjector {
    private final Deployment deployment;
    private final Simulator simulator;
    private final FaultTriggers triggers;
    private final Workload workload;

    FaultInjector(Deployment deployment) {
        this.deployment = deployment;
        this.simulator = deployment.simulator;
        this.triggers = deployment.triggers;
        this.workload = deployment.workload;
    }

    /**
     * Delays either the next proposal or its reply until about the timeout, so the publisher cannot know the outcome.
     */
    void timeOutNextPublish(SimulatedProcess publisher) {
        simulator.trace("!", publisher, "will time out on its next publish");
        if (simulator.chance(60)) {
            publisher.storeClient.proposalReplies = triggers.afterMillis(2001, 2200);
        } else {
            publisher.storeClient.proposals = triggers.afterMillis(1995, 2015);
        }
        triggers.afterMillis(20, 1000).whenOpen(workload::writeAll);
    }

    void delayTopologyUpdates(SimulatedProcess process, Gate faultEnd) {
        simulator.trace("!", process, "stops receiving topology updates");
        process.storeClient.notifications = faultEnd;
    }

    void partitionFromStore(SimulatedProcess process, Gate faultEnd) {
        simulator.trace("!", process, "is cut off from the store");
        process.storeClient.notifications = faultEnd;
        process.storeClient.reads = faultEnd;
        process.storeClient.proposals = faultEnd;
    }

    void delayRequests(SimulatedConnection connection, Gate faultEnd) {
        simulator.trace("!", connection, "delays requests");
        connection.toServer.delayUntil(faultEnd);
    }

    void delayReplies(SimulatedConnection connection, Gate faultEnd) {
        simulator.trace("!", connection, "delays replies");
        connection.toProcess.delayUntil(faultEnd);
    }

    /** Breaks a connection just before or just after the EXEC of a pipelined transaction. */
    void breakTransaction() {
        triggers.beforeCommand(
                (connection, command) -> !connection.process.isMover() && command.isWrite(),
                writeConnection -> triggers.beforeCommand(
                        (connection, command) -> connection == writeConnection && command.is("EXEC"),
                        simulator.chance(50) ? SimulatedConnection::resetAndDropUnsent : SimulatedConnection::reset));
        workload.pipelineTransactions();
    }

    void reconnectWithDelayedAccept(SimulatedProcess process, Gate faultEnd) {
        simulator.trace("!", process, "has its connections accepted late");
        process.acceptDelayEnd = faultEnd;
        process.connections.forEach(SimulatedConnection::reset);
    }

    void stallServer(ModelServer server, Gate faultEnd) {
        server.sessions.forEach(session -> delayRequests(session.connection, faultEnd));
    }

    void restartRouter() {
        randomRouter().kill();
        deployment.startRouter(deployment.store.randomRevision());
        if (simulator.chance(50)) {
            delayTopologyUpdates(
                    deployment.routers.get(deployment.routers.size() - 1).process(), randomFaultEnd());
        }
    }

    void interruptMovers() {
        simulator.trace("!", "Ctrl-C");
        deployment.movers.forEach(running -> running.mover().stop());
    }

    Gate randomFaultEnd() {
        Gate faultEnd = simulator.chance(50) ? triggers.afterMillis(1, 7000) : triggers.untilStep(Step.values());
        faultEnd.whenOpen(workload::burst);
        return faultEnd;
    }

    SimulatedProcess randomRouter() {
        return simulator.oneOf(deployment.routers).process();
    }

    SimulatedProcess randomProcess(SimulatedProcess mover) {
        return simulator.chance(30) ? mover : randomRouter();
    }

    Stream<SimulatedConnection> randomConnections(SimulatedProcess mover) {
        return randomProcess(mover).connections.stream().filter(connection -> simulator.chance(50));
    }
}
