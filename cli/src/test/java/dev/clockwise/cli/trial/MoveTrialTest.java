package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.mover.move.Step;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Checks that a move loses no acknowledged write when a router, the mover or the ZooKeeper leader fails at a given
 * protocol step. The cases share one deployment, and alternate between adding and removing a fifth node while clients
 * check every reply.
 *
 * <p>By default, a few small cases run, and some more if {@code clockwise.cases} is above 1.
 * {@code -Dclockwise.trial=whole} runs every combination of process, fault and step, and then {@code clockwise move}
 * with 300,000 keys. {@code clockwise.trial.cases} is a regular expression that selects cases by name.
 * {@code clockwise.trial.keys} sets the number of keys in the fault cases; with 300,000, each takes half a minute.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MoveTrialTest {

    private static final boolean FULL_MATRIX =
            System.getProperty("clockwise.trial", "").equals("whole");
    private static final int KEYS = Integer.getInteger("clockwise.trial.keys", FULL_MATRIX ? 15_000 : 4000);
    private static final int COMMANDS_PER_SECOND = FULL_MATRIX ? 10_000 : 800;

    /** A collection of this size is too large to copy during the hold, so the mover pauses writes to it. */
    private static final int BIG_KEY_ITEMS = 4000;

    /** The cases without faults, and one case for each kind of process. */
    private static final String DEFAULT_CASES =
            "no fault|routers KILLED.* HOLD|mover KILLED at SWITCH|leader KILLED at SWITCH";

    private static final String EXTENDED_CASES =
            DEFAULT_CASES + "|routers SUSPENDED.* LAST_COPY|mover PARTITIONED at COPY|mover SUSPENDED at LAST_COPY";
    private static final Pattern CASE_FILTER = Pattern.compile(System.getProperty(
            "clockwise.trial.cases",
            FULL_MATRIX ? "" : Integer.getInteger("clockwise.cases", 1) > 1 ? EXTENDED_CASES : DEFAULT_CASES));

    /** The steps at which faults are injected. These moves never reach PERSIST (persistence is off) or CANCEL. */
    private static final Set<Step> STEPS = EnumSet.complementOf(EnumSet.of(Step.PERSIST, Step.CANCEL));

    /** A failed router never acknowledges a step, so a longer timeout would only slow the test down. */
    private static final Duration SHORT_ROUTER_TIMEOUT = Duration.ofMillis(250);

    /** How many times a failed move is started, as an operator would rerun the command. */
    private static final int MAX_MOVE_ATTEMPTS = 10;

    private final KeyspaceModel model = new KeyspaceModel(KEYS);
    /** Faults affect only the first three routers. The fourth must keep serving while they are unavailable. */
    private final List<Deployment.Router> routers = new ArrayList<>();

    private final Deque<ChildProcess> movers = new ArrayDeque<>();
    private final List<ModelWorkload> workloads = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private Deployment deployment;
    private ProxyNetwork network;
    private ZooKeeperProcesses zooKeeper;
    private List<ModelKey> bigKeysInDoubtBeforeMove = List.of();
    private int nodeCount = 4;
    private boolean earlierCaseFailed;

    private interface TestCase {
        void run() throws Exception;
    }

    @BeforeAll
    void start() throws Exception {
        deployment = new Deployment();
        network = new ProxyNetwork(deployment);
        zooKeeper = new ZooKeeperProcesses(deployment, network);
        deployment.publishInitialTopology(zooKeeper.topologyUri(), network.proxyServers(deployment.startServers()));
        for (String name : List.of("router-1", "router-2", "router-3", "witness")) {
            String settings = FULL_MATRIX ? "" : ", timeouts: { connect: 60s, reply: 60s }";
            Deployment.Router router = deployment.startRouter(
                    name, FreePorts.take(), zooKeeper.proxiedTopologyUri(name, network), settings);
            router.process().awaitLine("serving");
            routers.add(router);
        }
        for (String name : List.of("mover-1", "mover-2")) {
            movers.add(deployment.startProcess(
                    name,
                    ChildProcess.withArguments(
                            ChildProcess.javaCommand(SteppedMover.class),
                            name,
                            zooKeeper.proxiedTopologyUri(name, network),
                            deployment.fifthNodeAddress())));
        }
        model.addBigKeys(BIG_KEY_ITEMS, deployment.movingKeys());
        populateServers(name -> true);
    }

    private void populateServers(Predicate<String> keyFilter) throws IOException {
        for (int server = 0; server < nodeCount; server++) {
            model.populate(deployment.servers.get(server), keyFilter.and(deployment.keysOwnedBy(server, nodeCount)));
        }
    }

    @AfterAll
    void stop() {
        deployment.close();
        workloads.forEach(ModelWorkload::close);
    }

    @TestFactory
    Stream<DynamicTest> noAcknowledgedWriteIsLost() {
        Map<String, TestCase> cases = new LinkedHashMap<>();
        cases.put("no fault, first move", this::moveWithoutFaults);
        cases.put("no fault, reverse move", this::moveWithoutFaults);
        for (Step step : STEPS) {
            for (ProcessFault fault : ProcessFault.values()) {
                List<ProcessFault> routerFaults = new ArrayList<>(List.of(ProcessFault.values()));
                Collections.rotate(routerFaults, -routerFaults.indexOf(fault));
                String names = routerFaults.stream().map(ProcessFault::name).collect(Collectors.joining(", "));
                cases.put("routers " + names + " at " + step, () -> moveWithRouterFaults(routerFaults, step));
                cases.put("mover " + fault + " at " + step, () -> moveWithMoverFault(fault, step));
                cases.put("leader " + fault + " at " + step, () -> moveWithStoreLeaderFault(fault, step));
            }
        }
        if (FULL_MATRIX) {
            cases.put("300,000 keys, first move", this::moveLargeDataset);
            cases.put("300,000 keys, reverse move", this::moveLargeDataset);
        }
        cases.keySet().removeIf(CASE_FILTER.asPredicate().negate());
        cases.put("final check of all keys", this::assertServersMatchModel);
        return cases.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> runCase(entry.getKey(), entry.getValue())));
    }

    private void moveLargeDataset() throws Exception {
        populateServers(model.growTo(300_000)::contains);
        moveWithoutFaults();
    }

    private void moveWithoutFaults() throws Exception {
        startWorkloads(3);
        toggleNodeCount();
        if (FULL_MATRIX) {
            deployment.startMove(zooKeeper.topologyUri(), nodeCount).awaitSuccess();
        } else { // On a slow machine, the default timeout could fence out a healthy router.
            runMoveToCompletion(movers.element(), Duration.ofSeconds(10));
        }
        stopAndVerifyWorkloads();
        assertThat(workloads).flatMap(ModelWorkload::errors).isEmpty();
        assertServersMatchModel();
    }

    /** Injects a different fault into each of three routers, from the given step until the move completes. */
    private void moveWithRouterFaults(List<ProcessFault> faults, Step step) throws Exception {
        ChildProcess mover = startMoveAndAdvanceTo(step);
        for (int i = 0; i < faults.size(); i++) {
            faults.get(i).inject(routers.get(i).process(), network);
        }
        resume(mover, step);
        finishOrRetryMove(mover);
        ModelWorkload.awaitProgress(workloads.subList(3, 4));
        for (int i = 0; i < faults.size(); i++) {
            faults.get(i).recover(routers.get(i).process(), network);
        }
        stopAndVerifyWorkloads();
    }

    /**
     * Fails the mover at the given step. The routers must keep serving, and a second mover completes the move. The
     * first mover then recovers and, unless it was killed, continues with its outdated move.
     */
    private void moveWithMoverFault(ProcessFault fault, Step step) throws Exception {
        ChildProcess mover = startMoveAndAdvanceTo(step);
        fault.inject(mover, network);
        if (fault != ProcessFault.KILLED) {
            resume(mover, step);
        }
        ModelWorkload.awaitProgress(workloads);
        movers.add(movers.remove());
        runMoveToCompletion(movers.element(), SHORT_ROUTER_TIMEOUT);
        ModelWorkload.awaitProgress(workloads);
        fault.recover(mover, network);
        if (fault != ProcessFault.KILLED) {
            advanceTo(mover, null);
        }
        stopAndVerifyWorkloads();
    }

    /** Fails the ZooKeeper leader from the given step until the move completes. */
    private void moveWithStoreLeaderFault(ProcessFault fault, Step step) throws Exception {
        ChildProcess leader = zooKeeper.awaitLeaderAndFollowers();
        ChildProcess mover = startMoveAndAdvanceTo(step);
        fault.inject(leader, network);
        resume(mover, step);
        finishOrRetryMove(mover);
        ModelWorkload.awaitProgress(workloads);
        fault.recover(leader, network);
        zooKeeper.awaitLeaderAndFollowers();
        stopAndVerifyWorkloads();
    }

    /** Sets the target of the next move: five nodes if there are four, and vice versa. */
    private void toggleNodeCount() {
        nodeCount = nodeCount == 4 ? 5 : 4;
    }

    /**
     * Starts the workloads and a move, and returns the mover once it is waiting before the given step. For COPY, it
     * returns while the copy is running instead, so that the fault interrupts the transfer.
     */
    private ChildProcess startMoveAndAdvanceTo(Step step) throws Exception {
        startWorkloads(4);
        toggleNodeCount();
        ChildProcess mover = movers.element();
        // The mover reaches PAUSE only if a big key keeps changing.
        LatencyProbe writer = step == Step.PAUSE
                ? new LatencyProbe(routers.get(3).port(), List.of(model.noOpWriteToBigKey()), 1)
                : null;
        try (writer) {
            runMoveUntil(mover, SHORT_ROUTER_TIMEOUT, step);
        }
        if (step == Step.COPY) {
            int target = nodeCount - 1;
            long minKeyCount = deployment.keyCount(target) + KEYS / 100;
            mover.writeLine("go");
            // On a slow machine, the copy may finish or fail before its progress is observed.
            ChildProcess.waitUntil(
                    "the copy is in progress",
                    () -> deployment.keyCount(target) >= minKeyCount || mover.hasUnreadLines());
        }
        return mover;
    }

    private static void resume(ChildProcess mover, Step step) throws IOException {
        if (step != Step.COPY) {
            mover.writeLine("go");
        }
    }

    private void finishOrRetryMove(ChildProcess mover) throws Exception {
        if (!advanceTo(mover, null)) {
            runMoveToCompletion(mover, SHORT_ROUTER_TIMEOUT);
        }
    }

    private void runMoveToCompletion(ChildProcess mover, Duration routerTimeout) throws Exception {
        runMoveUntil(mover, routerTimeout, null);
    }

    private void runMoveUntil(ChildProcess mover, Duration routerTimeout, @Nullable Step targetStep) throws Exception {
        for (int attempt = 0; attempt < MAX_MOVE_ATTEMPTS; attempt++) {
            mover.writeLine(nodeCount + " " + routerTimeout);
            if (advanceTo(mover, targetStep)) {
                return;
            }
        }
        throw new AssertionError("all move attempts failed: " + outcomes);
    }

    /**
     * Lets the mover run until the target step, or to successful completion if that is null. Returns false if the move
     * ends in any other way.
     */
    private boolean advanceTo(ChildProcess mover, @Nullable Step targetStep) throws Exception {
        while (true) {
            String line = mover.awaitLine("(step|done|undone) ");
            if (!line.startsWith("step")) {
                outcomes.add(line);
                return targetStep == null && line.startsWith("done");
            }
            if (line.equals("step " + targetStep)) {
                return true;
            }
            mover.writeLine("go");
        }
    }

    private void startWorkloads(int routerCount) {
        bigKeysInDoubtBeforeMove = model.bigKeysInDoubt();
        routers.subList(0, routerCount)
                .forEach(router ->
                        workloads.add(new ModelWorkload(model, router.port(), COMMANDS_PER_SECOND / routerCount)));
        ModelWorkload.awaitProgress(workloads);
    }

    private void stopAndVerifyWorkloads() throws IOException {
        ModelWorkload.awaitProgress(workloads);
        workloads.forEach(ModelWorkload::close);
        assertThat(workloads).flatMap(ModelWorkload::violations).isEmpty();
        assertThat(deployment.keyCount(4))
                .as("keys at the fifth server")
                .isBetween(nodeCount == 5 ? model.size() / 10 : 0, nodeCount == 5 ? model.size() / 2 : 0);
        resolveBigKeysInDoubt();
    }

    /**
     * Releases the big keys that were in doubt before this move, which has fenced out all earlier writes. Otherwise,
     * clients would soon have no big key left to write.
     */
    private void resolveBigKeysInDoubt() throws IOException {
        for (ModelKey key : bigKeysInDoubtBeforeMove) {
            int owner = IntStream.range(0, nodeCount)
                    .filter(server -> deployment.keysOwnedBy(server, nodeCount).test(key.name))
                    .findFirst()
                    .orElseThrow();
            try (TestClient client = deployment.servers.get(owner).connect()) {
                key.resolveByReading(client);
            }
        }
    }

    private void assertServersMatchModel() throws IOException {
        for (int server = 0; server < deployment.servers.size(); server++) {
            assertThat(
                            model
                                    .differences(
                                            deployment.servers.get(server), deployment.keysOwnedBy(server, nodeCount))
                                    .stream()
                                    .limit(20))
                    .isEmpty();
        }
        outcomes.add("keys in doubt after faults: " + model.inDoubtCount());
    }

    /** Runs a case, and prints its result as a Markdown table row. */
    private void runCase(String name, TestCase testCase) {
        assumeFalse(earlierCaseFailed, "an earlier case left the deployment in an unknown state");
        workloads.clear();
        outcomes.clear();
        long startNanos = System.nanoTime();
        try {
            testCase.run();
        } catch (Exception | AssertionError e) {
            earlierCaseFailed = true;
            List<String> errors = workloads.stream()
                    .flatMap(workload -> workload.errors().stream().reduce((first, last) -> last).stream())
                    .toList();
            throw new AssertionError(name + ": " + e + "\nthe last errors: " + errors + "\n" + deployment, e);
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f s | %,d commands a second | errors by router: %s | %s |%n",
                name,
                (System.nanoTime() - startNanos) / 1e9,
                workloads.stream().mapToLong(ModelWorkload::commandsPerSecond).sum(),
                workloads.stream().map(workload -> workload.errors().size()).toList(),
                String.join("; ", outcomes));
    }
}
