package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.cli.trial.DurabilityWorkload;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** One round of faults on a healthy fleet with fresh data, followed by recovery and the checks of all invariants. */
final class Episode {
    /** The time that faults last at least, so that the routers detect them and stale values exceed their bound. */
    static final Duration DETECTION_TIME = Duration.ofSeconds(8);

    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(150);
    private static final Duration ADVICE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /** Injects and heals the faults of an episode. */
    interface Script {
        void run(Episode episode) throws Exception;
    }

    private final Testbed testbed;
    private final TopologySource source;
    private final List<String> violations;
    private final HealthCheck health;
    private final Operator operator;
    private final Instant start = Instant.now();
    private final Revision initialRevision;
    private Supplier<List<String>> failedRequests = List::of;

    Episode(Testbed testbed) {
        this.testbed = testbed;
        this.source = testbed.source();
        this.violations = testbed.violations;
        this.health = new HealthCheck(testbed);
        this.operator = new Operator(testbed);
        this.initialRevision = source.current();
    }

    Revision initialRevision() {
        return initialRevision;
    }

    /**
     * Runs the episode, and returns a summary of its load.
     *
     * @throws AssertionError if service does not return, so that no further episode can run
     */
    String run(Script script) throws Exception {
        testbed.backend.reconnectServers();
        awaitService();
        resetData();
        Machine router = testbed.routers.get(0);
        DurabilityWorkload durabilityWorkload = new DurabilityWorkload(
                IntStream.range(0, testbed.routers.size()).boxed().toList(),
                index -> Testbed.connect(testbed.routers.get(index)),
                Duration.ofMillis(100));
        if (!(testbed.backend instanceof ClusterBackend)) {
            durabilityWorkload.withScripts();
        }
        AppendWorkload appends = new AppendWorkload(testbed.routers, databases());
        failedRequests = appends::failures;
        try (appends;
                durabilityWorkload) {
            durabilityWorkload.start();
            Thread.sleep(1000); // some writes precede the faults
            script.run(this);
            endMove();
            awaitService();
        } finally {
            recordVersions();
        }
        List<HistoryEntry> history = source.history(initialRevision.version(), Long.MAX_VALUE);
        Backend.Guarantees guarantees = testbed.backend.guaranteesSince(
                start, history.stream().map(HistoryEntry::revision).toList());
        checkLossReports();
        appends.readAll(router);
        testbed.checkForSecrets("an error reply", String.join("\n", appends.failures()));
        history.forEach(entry -> testbed.checkForSecrets("version " + entry.version(), entry.command()));
        violations.addAll(appends.check(guarantees, testbed.backend.maxStaleness()));
        violations.addAll(Canaries.check(router, databases(), guarantees));
        violations.addAll(new FailoverCheck(testbed, start).check(history));
        boolean mayLoseWrites = Canaries.KEYS.stream().anyMatch(guarantees::mayLoseWrites);
        try {
            if (!mayLoseWrites) {
                durabilityWorkload.verify(0);
            }
        } catch (AssertionError e) {
            violations.add("the durability check failed: " + e.getMessage());
        }
        return appends + ", " + (history.size() - 1) + " versions" + (mayLoseWrites ? ", some loss permitted" : "");
    }

    /** A loss goes unnoticed if a mover, or a router that has never seen the server, is the first to mark it again. */
    private void checkLossReports() throws Exception {
        if (testbed.mover.hasStartedSince(start)
                || testbed.routers.stream().anyMatch(router -> router.hasStartedSince(start))) {
            return;
        }
        for (Node node : source.current().topology().nodes()) {
            for (Machine router : testbed.backend.mustReportLoss(node, start) ? testbed.routers : List.<Machine>of()) {
                retry(HEALTH_TIMEOUT, () -> health.findUnreportedLoss(router, node))
                        .ifPresent(violations::add);
            }
        }
    }

    private int databases() {
        return initialRevision.topology().databases();
    }

    /** The kernel retransmits a dead router's writes long after a partition, which would add them to this episode's data. */
    private void closeOrphanedConnections() throws Exception {
        for (Machine router : testbed.routers) {
            for (String address : testbed.network.orphanedSockets(router)) {
                for (Machine server : testbed.backend.servers) {
                    if (testbed.callServer(server, "CLIENT KILL ADDR " + address)
                            .equals(":1\r\n")) {
                        testbed.timeline.add(server + " closes an orphaned connection of " + router);
                    }
                }
            }
        }
    }

    private void resetData() throws Exception {
        closeOrphanedConnections();
        for (Machine spare : testbed.backend.spares(source.current())) {
            testbed.callServer(spare, "FLUSHALL");
        }
        try (TestClient client = Testbed.connect(testbed.routers.get(0))) {
            assertThat(client.call("FLUSHALL")).isEqualTo("+OK\r\n");
        }
        Canaries.write(testbed.routers.get(0), databases());
        testbed.backend.awaitMarks(source.current());
        testbed.backend.awaitRedisReplicas();
    }

    Fault inject(Fault fault) throws Exception {
        testbed.timeline.add("+ " + fault);
        fault.inject(testbed);
        testbed.recordConditions();
        return fault;
    }

    void heal(Fault fault) throws Exception {
        fault.heal(testbed);
        testbed.recordConditions();
        testbed.timeline.add("- " + fault);
    }

    /** Injects faults, heals them in reverse order, and checks that no request has failed. No other fault may precede them. */
    void checkHarmless(Fault... faults) throws Exception {
        for (Fault fault : faults) {
            inject(fault);
        }
        for (int i = faults.length - 1; i >= 0; i--) {
            heal(faults[i]);
        }
        List<String> failures = failedRequests.get();
        if (!failures.isEmpty()) {
            violations.add(failures.size() + " requests failed during " + List.of(faults) + "; " + failures.get(0));
        }
    }

    /** Waits until a router's health has a state or a cause that matches a pattern. */
    void awaitHealth(Machine router, String pattern) {
        Testbed.await(
                pattern + " at " + router,
                () -> testbed.queryAdmin(router, "/ready").body().matches("(?s).*\"(" + pattern + ")\".*"));
    }

    void awaitFailover(String nodeId) {
        Testbed.await(
                "the failover of " + nodeId,
                () -> !source.current()
                        .replication()
                        .orElseThrow()
                        .member(nodeId)
                        .orElseThrow()
                        .isInSync());
    }

    /** Checks that a router serves every key despite the active faults. */
    void checkFullService(Machine router) throws Exception {
        retry(HEALTH_TIMEOUT, () -> health.findRefusal(router)).ifPresent(violations::add);
    }

    /** Lets the active faults take effect, compares each router's health with probes, and follows the advice. */
    void checkDuringFaults() throws Exception {
        Thread.sleep(DETECTION_TIME.toMillis());
        Conditions conditions = testbed.recordConditions();
        for (Machine router : testbed.routers) {
            if (router.isRunning()) {
                retry(HEALTH_TIMEOUT, () -> health.findMismatch(router, conditions))
                        .ifPresent(violations::add);
            }
        }
        operator.followAdvice();
    }

    /** Waits for the mover. If it has failed or was killed, cancels its move, as the manual prescribes. */
    private void endMove() throws Exception {
        if (!testbed.mover.hasStartedSince(start)) {
            return;
        }
        testbed.backend.reconnectServers();
        require(retry(
                RECOVERY_TIMEOUT, () -> Optional.of("the mover does not end").filter(any -> testbed.mover.isAlive())));
        testbed.timeline.add("the mover has ended with exit code " + testbed.mover.exitCode());
        require(retry(RECOVERY_TIMEOUT, operator::repairMissedMembers));
        if (testbed.mover.exitCode() != 0) {
            require(retry(RECOVERY_TIMEOUT, () -> {
                Testbed.CommandResult cancel = testbed.runVerb("move", "--cancel");
                testbed.timeline.add("move --cancel has ended with exit code " + cancel.exitCode());
                return Optional.of("the move cannot be canceled: " + cancel.output())
                        .filter(any -> cancel.exitCode() > 1);
            }));
        }
    }

    private void awaitService() throws Exception {
        Instant deadline = Instant.now().plus(RECOVERY_TIMEOUT);
        Optional<String> problem = retry(ADVICE_INTERVAL, this::findServiceProblem);
        while (problem.isPresent() && Instant.now().isBefore(deadline)) {
            testbed.backend.reconnectServers();
            if (testbed.backend.mayNeedOperator(start)) {
                operator.followAdvice();
            }
            problem = retry(ADVICE_INTERVAL, this::findServiceProblem);
        }
        require(problem.map(text -> "service does not return: " + text));
        testbed.timeline.add("all routers are healthy");
    }

    private Optional<String> findServiceProblem() {
        Conditions conditions = testbed.recordConditions();
        try {
            if (!testbed.backend.isSettled()) {
                return Optional.of("the servers have not recovered");
            }
        } catch (IOException e) {
            return Optional.of("a server does not respond: " + e);
        }
        return testbed.routers.stream()
                .flatMap(router -> health.findProblem(router, conditions).stream())
                .findFirst();
    }

    private void recordVersions() {
        try {
            for (HistoryEntry entry : source.history(initialRevision.version() + 1, Long.MAX_VALUE)) {
                testbed.timeline.add(entry.when().orElseThrow(), "version " + entry.version() + ": " + entry.command());
            }
        } catch (StoreException e) {
            testbed.timeline.add("the history cannot be read: " + e.getMessage());
        }
    }

    /** Repeats a check until it finds no problem. Returns the last problem after the timeout. */
    private static Optional<String> retry(Duration timeout, Callable<Optional<String>> check) throws Exception {
        Instant deadline = Instant.now().plus(timeout);
        Optional<String> problem = check.call();
        while (problem.isPresent() && Instant.now().isBefore(deadline)) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            problem = check.call();
        }
        return problem;
    }

    private static void require(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new AssertionError(problem.get());
        }
    }
}
