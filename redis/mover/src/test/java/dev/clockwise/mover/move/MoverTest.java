package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.Router;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.store.Store;
import dev.clockwise.wire.reply.ClientName;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests moves on real servers. Servers a and b start with 300 keys between them, and c is empty. Each entry in
 * {@code faults} runs once, just before its step.
 */
@Tag("every-redis")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class MoverTest {
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "k" + i).toList();

    private final List<RedisServer> servers = new ArrayList<>();
    private final Map<String, TestClient> clients = new LinkedHashMap<>();
    private final Node a = start("a");
    private final Node b = start("b");
    private final Node c = start("c");
    private final Topology twoNodes = Topology.of(a, b);
    private final Topology threeNodes = twoNodes.plus(c);
    private final Map<Step, Consumer<Mover>> faults = new LinkedHashMap<>();
    private final List<String> bigKeys = new ArrayList<>();
    private TopologySource source = new FixedTopologySource(twoNodes);
    private Duration routerTimeout = LONG_TIMEOUT;
    private boolean forced;
    private Optional<Duration> maxPause = Optional.empty();

    /** Thrown to simulate a mover crash, after which the mover publishes nothing. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    MoverTest() throws Exception {}

    private Node start(String id) throws Exception {
        RedisServer server = RedisServer.start();
        Node node = Node.of(id).withAddress("127.0.0.1:" + server.port());
        servers.add(server);
        clients.put(NodeClientFactory.hostAndPort(node), server.connect());
        return node;
    }

    @BeforeEach
    void fill(@TempDir Path folder) throws IOException {
        faults.clear();
        bigKeys.clear();
        routerTimeout = LONG_TIMEOUT;
        forced = false;
        maxPause = Optional.empty();
        for (TestClient client : clients.values()) {
            client.call("ACL SETUSER default +@all");
            client.send("CONFIG", "SET", "save", "");
            client.read();
            client.call("CONFIG SET maxmemory 0");
            client.call("FLUSHALL");
            client.call("SCRIPT FLUSH");
            client.call("CONFIG RESETSTAT");
        }
        for (Node node : twoNodes.nodes()) {
            call(node, "MSET " + String.join(" value ", keysOf(twoNodes, node)) + " value");
        }
        openStore(folder.resolve("topology.yaml").toString());
    }

    @AfterEach
    void close() {
        source.close();
        assertThat(faults).as("faults that never struck").isEmpty();
    }

    @AfterAll
    void stop() throws IOException {
        for (TestClient client : clients.values()) {
            client.close();
        }
        servers.forEach(RedisServer::close);
    }

    @Test
    void aNodeJoinsAndLeavesUnderWrites() {
        List<String> counters = KEYS.stream().limit(40).map(key -> "n" + key).toList();
        underWrites(counters.stream().map(key -> "INCR " + key).toList(), () -> {
            MoveOutcome joined = assertEndsWith(Status.MOVED, move(threeNodes));
            assertThat(joined.removed()).isEqualTo(joined.keys()).isPositive();
            assertThat(joined.hold()).isPositive();
            assertEndsWith(
                    Status.MOVED, move(LastMove.find(source).orElseThrow().before()));
        });
        twoNodes.nodes().forEach(node -> call(node, "DEL " + String.join(" ", counters)));
        assertServes(twoNodes);
    }

    /** With this many servers, the mover polls only one of them before it raises the fences. */
    @Test
    void tenNodesJoinAndLeaveUnderWrites() throws Exception {
        List<Node> all = new ArrayList<>(twoNodes.nodes());
        while (all.size() < 12) {
            RedisServer server = RedisServer.start();
            servers.add(server);
            all.add(Node.of("n" + all.size()).withAddress("127.0.0.1:" + server.port()));
        }
        underWrites(KEYS.stream().limit(40).map(key -> "INCR n" + key).toList(), () -> {
            assertThat(assertEndsWith(Status.MOVED, move(Topology.of(twoNodes.rule(), all)))
                            .attempts())
                    .isOne();
            assertThat(assertEndsWith(Status.MOVED, move(twoNodes)).attempts()).isOne();
        });
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"zk", "etcd"})
    void nodeJoinsAndLeavesUnderWritesWithARemoteStore(String scheme) throws Exception {
        try (Ensemble ensemble = Ensemble.start(scheme, 1)) {
            openStore(ensemble.storeUri("/site"));
            aNodeJoinsAndLeavesUnderWrites();
            source.close();
        }
    }

    @Test
    void aBigKeyThatChangesAtTheLastMomentIsPausedAndTheCopyIsKept() {
        call(a, "ACL SETUSER default -monitor");
        call(c, "ACL SETUSER default -monitor");
        String big = unusedKey(a, c);
        call(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, mover -> assertThat(bigKeys).containsExactly(big));
        MoveOutcome outcome = assertEndsWith(Status.MOVED, move(threeNodes));
        assertThat(outcome.notes()).anyMatch(note -> note.contains("a hold was released"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(big) && note.contains("will wait"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(big + " must be copied in full: MONITOR failed"));
        assertThat(outcome.attempts()).isOne();
        assertThat(call(c, "HLEN " + big)).isEqualTo(":50001\r\n");

        underWrites(List.of("HINCRBY " + big + " count 1"), () -> assertEndsWith(Status.MOVED, move(twoNodes)));
    }

    /** The target stalls until the mover releases the pause. A null limit selects the default. */
    @ParameterizedTest
    @CsvSource({"PAUSE,1000", "LAST_COPY,1000", "PAUSE,"})
    void stalledPauseIsReleasedAtTheLimit(Step stalled, @Nullable Long limitMillis) {
        maxPause = Optional.ofNullable(limitMillis).map(Duration::ofMillis);
        routerTimeout = limitMillis == null ? Duration.ofSeconds(1) : LONG_TIMEOUT;
        String big = unusedKey(a, c);
        call(a, "EVAL for\ti=1,10000\tdo\tredis.call('RPUSH',KEYS[1],i)end 1 " + big);
        Consumer<Mover> stall = mover -> {
            call(
                    a,
                    "SET "
                            + keysOf(threeNodes, c).stream()
                                    .filter(keysOf(twoNodes, a)::contains)
                                    .findFirst()
                                    .orElseThrow()
                            + " new");
            call(c, "CLIENT PAUSE 30000 WRITE");
        };
        Consumer<Mover> change = mover -> call(a, "RPUSH " + big + " late");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, stalled == Step.PAUSE ? stall : mover -> faults.put(stalled, stall));
        faults.put(Step.CANCEL, mover -> {
            call(c, "CLIENT UNPAUSE");
            assertThat(source.current().deadline()).isEmpty();
        });

        MoveOutcome outcome = move(threeNodes);

        assertThat(outcome.problem()).contains("the big key " + big, "released at the limit", "raise --max-pause");
        assertThat(outcome.attempts()).isOne();
        assertThat(call(a, "DEL " + big)).isEqualTo(":1\r\n");
        assertServes(twoNodes);
    }

    /** The copy takes 6 s, whereas the estimate would allow less than 4 s. */
    @Test
    void defaultPauseLimitGrowsWhileASlowCopyProgresses() throws IOException {
        routerTimeout = Duration.ofSeconds(1);
        String big = unusedKey(a, c);
        call(a, "SETRANGE " + big + " 6000000 x");
        try (FaultProxy link = FaultProxy.start(servers.get(2).port())) {
            Consumer<Mover> change = mover -> call(a, "APPEND " + big + " x");
            faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
            faults.put(
                    Step.PAUSE,
                    mover -> assertThatCode(() -> link.setFault(NetworkFault.slow(Duration.ZERO, 1_000_000)))
                            .doesNotThrowAnyException());
            MoveOutcome outcome =
                    assertEndsWith(Status.MOVED, move(twoNodes.plus(c.withAddress("127.0.0.1:" + link.port()))));
            assertThat(outcome.notes()).anyMatch(note -> note.contains("slower than estimated"));
        }
    }

    @Test
    void cancelIgnoresTheClaimOfACompletedMove() {
        assertEndsWith(Status.MOVED, move(threeNodes));
        assertEndsWith(Status.MOVED, move(twoNodes));
        crashMoveAt(Step.CLEAN, threeNodes);
        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    private void evictAllKeysOfTheTarget() {
        call(c, "CONFIG SET maxmemory-policy allkeys-lru");
        call(c, "CONFIG SET maxmemory 1");
        await().until(() -> call(c, "DBSIZE").equals(":0\r\n"));
        call(c, "CONFIG SET maxmemory 0");
        call(c, "CONFIG SET maxmemory-policy noeviction");
    }

    @Test
    void claimReplacesAnEvictedFenceUntilTheCleanup() {
        crashMoveAt(Step.COMPARE, threeNodes);
        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedKey(a, c) + " copy");
        assertThat(new MovePlan(source, source.current(), threeNodes, false)
                        .preflight(MoveOptions.of("move"), false)
                        .findings())
                .filteredOn(finding -> finding.name().equals("not-empty"))
                .extracting(PreflightFinding::level)
                .containsExactly(PreflightFinding.Level.WARNING);
        assertThat(run(source, Mover::cancel).removed()).isOne();

        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancelByForce).removed()).isZero();
    }

    @Test
    void cancelKeepsAndReportsCopiesWithoutAFenceOrAClaim() {
        crashMoveAt(Step.COMPARE, threeNodes);
        evictAllKeysOfTheTarget();
        call(c, "SCRIPT FLUSH");
        call(c, "SET " + unusedKey(a, c) + " unproven");
        MoveOutcome outcome = run(source, Mover::cancel);
        assertThat(outcome.notes()).anyMatch(note -> note.contains("evicted its fence") && note.contains("FLUSHALL"));
        assertThat(call(c, "GET " + unusedKey(a, c))).contains("unproven");
    }

    @Test
    void maxPauseCapsTheDeadlineThatADeadMoverLeaves() {
        maxPause = Optional.of(Duration.ofSeconds(5));
        crashMoveAt(Step.SEAL, threeNodes);
        assertThat(source.current().deadline().orElseThrow())
                .isBeforeOrEqualTo(Instant.now().plusSeconds(6));
    }

    @Test
    void maxPauseLimitsTheHoldOfAReplicatedMove() {
        maxPause = Optional.of(Duration.ofMillis(1));
        assertThat(new MovePlan(source, source.current(), twoNodes.withReplicas(2), true)
                        .preflight(MoveOptions.of("move").withMaxPause(maxPause), false)
                        .findings())
                .anyMatch(finding ->
                        finding.name().equals("max-pause") && finding.level() == PreflightFinding.Level.REFUSED);
        assertThat(run(source, mover -> mover.replicate(twoNodes, twoNodes.withReplicas(2)))
                        .problem())
                .contains("the moving keys were released at the limit of 1 ms");
        assertServes(twoNodes);
    }

    /** MONITOR starts only after the first hold has raised the fence. */
    @Test
    void aBigHashThatKeepsChangingIsNotPaused() {
        String big = unusedKey(a, c);
        call(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        assertThat(assertEndsWith(Status.MOVED, move(threeNodes)).notes())
                .noneMatch(note -> note.contains("will wait"));
        assertThat(call(c, "HGET " + big + " late")).isEqualTo("$1\r\n2\r\n");

        underWrites(
                List.of("HINCRBY " + big + " count 1"),
                () -> assertThat(assertEndsWith(Status.MOVED, move(twoNodes)).notes())
                        .noneMatch(note -> note.contains("will wait")));
    }

    @Test
    void changingThePlacementOrAnAddressMovesKeys() {
        Topology slots = twoNodes.withRule(SlotsRule.NATIVE);
        Topology swapped = slots.with(a.withAddress(b.address())).with(b.withAddress(a.address()));
        for (Topology next : List.of(
                twoNodes.withRule(ModuloRule.NATIVE),
                slots,
                swapped,
                swapped.with(b.withAddress(c.address())),
                threeNodes.withRule(RendezvousRule.NATIVE))) {
            assertEndsWith(Status.MOVED, move(next));
            assertServes(next);
        }
    }

    @Test
    void strayKeysAreNeitherCopiedNorServed() {
        String stray = unusedKey(a, c);
        call(b, "SET " + stray + " old");
        call(c, "SET " + stray + " old");
        assertEndsWith(Status.MOVED, move(threeNodes));
        assertThat(call(b, "DEL " + stray)).as("it may be an only copy").isEqualTo(":1\r\n");
        assertServes(threeNodes);
    }

    @Test
    void oneServerUnderTwoNamesLosesNothing() throws IOException {
        try (FaultProxy alias = FaultProxy.start(servers.get(0).port())) {
            assertThat(move(twoNodes.with(a.withAddress("127.0.0.1:" + alias.port())))
                            .problem())
                    .contains("are the same server");
        }
        assertServes(twoNodes);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEGIN", "CLEAN", "COMPARE", "SEAL", "SWITCH"})
    void stoppedMoveLeavesTheFleetUnchanged(Step step) {
        faults.put(step, Mover::stop);
        assertEndsWith(Status.CANCELLED, move(threeNodes));
        assertServes(twoNodes);
        assertThat(LastMove.find(source)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARE", "SWITCH", "REMOVE"})
    void nextMoverCompletesACrashedMove(Step step) {
        Topology replaced = twoNodes.with(b.withAddress(c.address()));
        crashMoveAt(step, replaced);
        assertEndsWith(Status.MOVED, run(source, mover -> mover.move(twoNodes, replaced)));
        assertServes(replaced);

        call(b, "SET " + keysOf(twoNodes, b).get(0) + " other");
        assertThat(run(source, Mover::cancel).removed())
                .as("b has another use now")
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aServerThatHasJoinedAnotherFleetIsLeftAlone(int versionsBehind) throws IOException {
        assertEndsWith(Status.MOVED, move(twoNodes.minus("b")));
        String runId = call(b, "INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
        String fence = Fence.encode(source.current().version() - versionsBehind, runId);
        String key = keysOf(twoNodes, b).get(0);
        try (TestClient other = servers.get(1).connect()) {
            other.send("MSET", Fence.KEY, fence, key, "other");
            other.read();
        }
        assertThat(run(source, Mover::cancel).removed()).isZero();
        assertEndsWith(Status.MOVED, move(threeNodes.minus("b")));
        assertThat(call(b, "GET " + key)).contains("other");
    }

    @Test
    void aServerOutsideTheFleetIsCleanedOnlyByForce() {
        crashMoveAt(Step.REMOVE, twoNodes.minus("b"));
        assertThat(run(source, Mover::cancel).problem()).contains(NodeClientFactory.hostAndPort(b), "--force");
        assertEndsWith(Status.CANCELLED, run(source, Mover::cancelByForce));
        assertServes(twoNodes.minus("b"));
    }

    @Test
    void dataLossOnTheNewOwnerIsReportedBeforeForceIsSuggested() {
        crashMoveAt(Step.REMOVE, twoNodes.minus("b"));
        call(a, "FLUSHALL");
        assertThat(run(source, Mover::cancel).problem()).contains("only copies");
    }

    @Test
    void canceledMoveDoesNotHideDataLossFromAReverseMove() {
        crashMoveAt(Step.REMOVE, threeNodes);
        call(c, "FLUSHALL");
        crashMoveAt(Step.CLEAN, threeNodes.minus("b"));
        publish(threeNodes, "cancel");
        assertThat(findingsOfMoveTo(twoNodes)).contains("only copies");
    }

    @Test
    void copiesOfAKilledReverseMoveAreNotReportedAsARisk() {
        assertEndsWith(Status.MOVED, move(threeNodes));
        crashMoveAt(Step.HOLD, twoNodes);
        assertThat(findingsOfMoveTo(twoNodes)).contains("not-empty").doesNotContain("only copies");
    }

    @Test
    void copiesOfAMoveAbortedByARouterAreNotReportedAsARisk() {
        assertEndsWith(Status.MOVED, move(threeNodes));
        crashMoveAt(Step.SWITCH, twoNodes);
        publish(source.current().topology(), "router: the hold is past its deadline");
        assertThat(findingsOfMoveTo(twoNodes)).contains("not-empty").doesNotContain("only copies");
    }

    @Test
    void cancelAfterTheCutoverReportsThatItIsTooLate() {
        List<Mover> cancelling = new ArrayList<>();
        faults.put(Step.SWITCH, mover -> cancelling.add(Mover.open(source, MoveOptions.of("cancel"))));
        assertEndsWith(Status.MOVED, move(threeNodes));
        try (Mover late = cancelling.get(0)) {
            MoveOutcome outcome = late.cancel();
            assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
            assertThat(outcome.problem()).contains("nothing was cancelled", "--reverse");
        }
        assertServes(threeNodes);
    }

    private String findingsOfMoveTo(Topology after) {
        return Preflight.of(source, source.current(), after, false, MoverTest::withLongTimeouts)
                .findings()
                .toString();
    }

    @Test
    void aCancelDeletesTheCopiesWhileASourceIsDead() throws IOException {
        try (FaultProxy proxyToB = FaultProxy.start(servers.get(1).port())) {
            Topology before = twoNodes.with(b.withAddress("127.0.0.1:" + proxyToB.port()));
            publish(before, "apply");
            crashMoveAt(Step.HOLD, before.plus(c));
        }
        assertEndsWith(Status.CANCELLED, run(source, Mover::cancel));
        assertThat(call(c, "KEYS k*")).startsWith("*0");
    }

    @Test
    void cleanupKeepsKeysIfTheTargetMayBeAnAliasOfAnUnreachableSource() {
        publish(twoNodes.with(b.withAddress("127.0.0.1:1")), "apply");
        Revision now = source.current();
        source.propose(now.version(), now.thenCopying(twoNodes), "a mover that died at once")
                .toCompletableFuture()
                .join();
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCH", "REMOVE"})
    @SuppressWarnings("try") // the test closes the server early
    void theOriginalsStayAfterATargetHasRestarted(Step step) throws Exception {
        try (RedisServer first = RedisServer.start();
                FaultProxy address = FaultProxy.start(first.port())) {
            faults.put(step, mover -> {
                address.setTarget(servers.get(2).port());
                first.close();
            });
            MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:" + address.port())));
            assertThat(outcome.status()).isEqualTo(Status.MOVED);
            assertThat(outcome.removed()).isZero();
            assertThat(outcome.problem()).contains("node \"c\"", "the remaining originals are kept");
            assertThat(run(source, Mover::cancel).problem()).contains("restarted", "--force");
            assertThat(run(source, Mover::cancelByForce).removed()).isEqualTo(outcome.keys());
        }
    }

    @Test
    void foreignServerThatTakesATargetsAddressKeepsItsKeys() throws Exception {
        try (RedisServer foreign = RedisServer.start();
                TestClient direct = foreign.connect();
                FaultProxy address = FaultProxy.start(servers.get(2).port())) {
            direct.call("MSET " + String.join(" foreign ", KEYS) + " foreign");
            faults.put(Step.COPY, mover -> address.setTarget(foreign.port()));

            MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:" + address.port())));

            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(direct.call("MGET " + String.join(" ", KEYS)).lines().filter("foreign"::equals))
                    .hasSameSizeAs(KEYS);
        }
    }

    @Test
    void targetCrashStopsTheDeletionOfOriginals() throws Exception {
        RedisServer target = RedisServer.start();
        MoveListener killing = new MoveListener() {
            @Override
            public void onRemoved(long keys) {
                target.close();
            }
        };
        Topology after = twoNodes.plus(c.withAddress("127.0.0.1:" + target.port()));
        MoveOptions slow = MoveOptions.of("move")
                .withThrottle(new Throttle(Throttle.DEFAULT.delay(), 2, 0))
                .withListener(killing)
                .withNodeOptions(MoverTest::withLongTimeouts);
        try (target;
                Mover mover = Mover.open(source, slow)) {
            crashMoveAt(Step.REMOVE, after);
            MoveOutcome outcome = mover.cancel();
            assertThat(outcome.problem()).contains("node \"c\"");
            assertThat(outcome.removed()).isLessThan(keysOf(threeNodes, c).size());
        }
    }

    @Test
    void moveFencesAnAuditThatIsAboutToDelete() {
        call(a, "SET " + keysOf(twoNodes, b).get(0) + " stray");
        Revision plain = source.current();
        AtomicLong checks = new AtomicLong();
        BooleanSupplier lateCheck = () -> {
            if (checks.incrementAndGet() == 3) { // the last check before the first batch
                assertEndsWith(Status.MOVED, move(twoNodes.minus("b")));
            }
            return true;
        };
        try (Audit audit = Audit.run(plain, List::of, Placement.of(twoNodes), 1000, MoverTest::withLongTimeouts)) {
            assertThat(audit.prepareRemoval(lateCheck, true).run(() -> true).stopReason())
                    .contains("MULTI failed");
        }
        try (Audit late = Audit.run(plain, List::of, Placement.of(twoNodes), 1000, MoverTest::withLongTimeouts)) {
            assertThat(late.serverResults().get(0).problem()).contains("fenced");
            assertThat(late.prepareRemoval(() -> true, true).run(() -> true).removed())
                    .isZero();
        }
        assertServes(twoNodes.minus("b"));
    }

    @Test
    void copiesForAnotherTargetAreRemoved() {
        crashMoveAt(Step.SWITCH, threeNodes);
        assertEndsWith(Status.MOVED, move(twoNodes.minus("b")));
        assertServes(twoNodes.minus("b"));
    }

    @Test
    void theOriginalsStayIfTheTargetIsAppliedWithoutAMove() {
        faults.put(Step.COPY, mover -> publish(threeNodes, "apply"));
        assertThat(move(threeNodes).status()).isEqualTo(Status.OVERTAKEN);
        assertThat(move(threeNodes).removed()).isZero();
    }

    @Test
    void aRollbackEndsTheRemoval() {
        faults.put(Step.REMOVE, mover -> publish(twoNodes, "rollback"));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.problem()).contains("rollback");
        assertThat(outcome.removed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLEAN", "SWITCH"})
    void supersededMoverStops(Step step) {
        faults.put(step, mover -> assertEndsWith(Status.MOVED, move(threeNodes)));
        assertThat(move(threeNodes).status()).isEqualTo(Status.OVERTAKEN);
        assertServes(threeNodes);
    }

    @ParameterizedTest
    @CsvSource({"router: the hold is past its deadline, MOVED", "clockwise move --cancel, CANCELLED"})
    void moveRestartsAfterAHoldDeadlineButNotAfterACancel(String command, Status expectedStatus) {
        faults.put(Step.SWITCH, mover -> publish(twoNodes, command));
        assertEndsWith(expectedStatus, move(threeNodes));
        assertServes(expectedStatus == Status.MOVED ? threeNodes : twoNodes);
    }

    @Test
    void aCancelMayRaceWithTheDeadline() {
        crashMoveAt(Step.SWITCH, threeNodes);
        faults.put(Step.CANCEL, mover -> publish(twoNodes, "router: the hold is past its deadline"));
        assertEndsWith(Status.CANCELLED, run(source, Mover::cancel));
        assertServes(twoNodes);
    }

    @Test
    void moveRestartsAfterAFlush() {
        faults.put(Step.LAST_COPY, mover -> call(c, "FLUSHALL"));
        assertThat(assertEndsWith(Status.MOVED, move(threeNodes)).attempts()).isEqualTo(2);
        assertServes(threeNodes);
    }

    @Test
    void moveFailsAfterTooManyRestarts() {
        MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:1")));
        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(outcome.attempts()).isEqualTo(5);
        assertServes(twoNodes);
    }

    @ParameterizedTest
    @CsvSource({
        "COPYING, NOW, 2",
        "COPYING, LATE, 3",
        "HOLDING, NOW, 1",
        "PLAIN, NOW, 1",
        "PLAIN, LATE, 2",
        "PLAIN, NEVER, 2"
    })
    void publishWithALostReplyIsResolvedByRereading(Revision.State state, UnclearSource.Arrival arrival, int attempts) {
        MoveOutcome outcome = run(new UnclearSource(source, state, arrival), mover -> mover.move(twoNodes, threeNodes));
        assertThat(assertEndsWith(Status.MOVED, outcome).attempts()).isEqualTo(attempts);
        assertServes(threeNodes);
    }

    @Test
    void forcedMoveClosesOnlyOutdatedRouterAndMoverConnections() throws IOException {
        forced = true;
        routerTimeout = Duration.ofMillis(10);
        try (TestClient stopped = connectWithName(0, "stopped/0123abcd,version:0");
                TestClient slow = connectWithName(
                        2, "slow/0123abcd,version:" + (source.current().version() + 1));
                TestClient earlier = connectWithName(2, ClientName.MOVER_PREFIX + "7/0123abcd,version:0");
                TestClient presence = connectWithName(0, "stopped/0123abcd,serves:x,version:0,stand-in:0,at:0");
                TestClient subscriber = connectWithName(0, "stopped/0123abcd")) {
            assertThat(assertEndsWith(Status.MOVED, move(threeNodes)).notes())
                    .anyMatch(note -> note.contains("stopped/0123abcd has not reached"));
            assertThat(stopped.isClosed()).isTrue();
            assertThat(slow.isClosed()).isTrue();
            assertThat(earlier.isClosed()).isTrue();
            assertThat(presence.call("PING") + subscriber.call("PING")).isEqualTo("+PONG\r\n+PONG\r\n");
        }
    }

    /** Simulates a router that receives no topology updates from the given step on. */
    @ParameterizedTest
    @EnumSource(names = {"BEGIN", "HOLD"})
    void routerCutOffFromTheStoreFailsTheMoveAndStaysConnected(Step step) throws IOException {
        routerTimeout = Duration.ofMillis(300);
        long lastSeenVersion = source.current().version() + (step == Step.BEGIN ? 0 : 1);
        try (Router healthy = Router.connect(source, FleetOptions.of(withLongTimeouts(NodeOptions.of("test"))));
                TestClient atSource = connectWithName(0, "cut/0123abcd,version:" + lastSeenVersion);
                TestClient atTarget = connectWithName(2, "cut/0123abcd,version:" + lastSeenVersion)) {
            healthy.send(TestClient.splitArguments("GET k1")).join();
            MoveOutcome outcome = move(threeNodes);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.problem()).contains("cut/0123abcd", "--force");
            setClientName(atSource, "gone");
            setClientName(atTarget, "gone");
        }
        assertServes(twoNodes);
    }

    @Test
    void supersededMoverReportsItsLeftoverCopies() {
        faults.put(Step.HOLD, mover -> {
            Revision now = source.current();
            source.propose(now.version(), now.thenCopying(twoNodes.minus("b")), "another mover")
                    .toCompletableFuture()
                    .join();
        });
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
        assertThat(call(c, "KEYS k*")).doesNotStartWith("*0");
        assertThat(outcome.problem()).contains("copies", NodeClientFactory.hostAndPort(c));
    }

    /** Source b blocks the mover's reads of a small key until the pause of the big key on source a has ended. */
    @Test
    void aBigKeyIsNotPausedForTheCatchUpOfOtherKeys() {
        call(a, "ACL SETUSER default -monitor");
        String big = unusedKey(a, c);
        String small = unusedKey(b, c);
        call(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        AtomicReference<Revision> afterPause = new AtomicReference<>();
        faults.put(Step.PAUSE, mover -> {
            call(b, "RPUSH " + small + " changed"); // a list is read by the script, which the pause stalls
            call(b, "CLIENT PAUSE 20000 WRITE");
            long pause = source.current().version() + 1;
            TopologySource watched = source;
            new Thread(() -> {
                        try {
                            await().atMost(Duration.ofSeconds(15))
                                    .until(() -> watched.current().version() > pause
                                            && watched.current().held().isEmpty());
                            afterPause.set(watched.current());
                        } finally {
                            call(b, "CLIENT UNPAUSE");
                        }
                    })
                    .start();
        });
        assertEndsWith(Status.MOVED, move(threeNodes));
        assertThat(afterPause.get()).extracting(Revision::state).isEqualTo(Revision.State.COPYING);
        assertThat(call(c, "LINDEX " + small + " 0")).contains("changed");
    }

    @Test
    void copyIsSavedEvenIfConfigIsForbidden() throws IOException {
        useSnapshots();
        threeNodes.nodes().forEach(node -> call(node, "ACL SETUSER default -config"));
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertEndsWith(Status.MOVED, move(threeNodes));
    }

    @Test
    void aTargetThatMayNotSaveNeedsForce() throws IOException {
        useSnapshots();
        call(c, "ACL SETUSER default -config -bgsave");
        assertThat(move(threeNodes).problem()).contains("node \"c\"", "+bgsave");
        assertServes(twoNodes);
        forced = true;
        assertThat(assertEndsWith(Status.MOVED, move(threeNodes)).notes()).anyMatch(note -> note.contains("BGSAVE"));
    }

    /**
     * Simulates swapped BEFORE and AFTER arguments: the routers serve two nodes, but the mover's document has three.
     */
    @Test
    void noServerIsTouchedIfNoRouterFollows() throws IOException {
        routerTimeout = Duration.ofMillis(10);
        publish(threeNodes, "a draft");
        try (TestClient router = connectWithName(0, "elsewhere/0123abcd,version:0")) {
            MoveOutcome outcome = move(twoNodes);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.problem()).contains("no router follows", "elsewhere/0123abcd");
            assertThat(router.call("CLIENT SETNAME gone")).isEqualTo("+OK\r\n");
        }
        assertThat(call(a, "EXISTS " + Fence.KEY)).isEqualTo(":0\r\n");
        publish(twoNodes, "what the routers serve");
        assertServes(twoNodes);
    }

    /** BEFORE and AFTER are swapped, and the mover is killed while it waits for the routers. */
    @Test
    void aMoveThatTouchedNoServerHasLeftNoCopies() {
        publish(threeNodes, "a draft");
        crashMoveAt(Step.CLEAN, twoNodes);
        assertThat(run(source, Mover::cancel).removed()).isZero();
        publish(twoNodes, "what the routers serve");
        assertServes(twoNodes);
    }

    @Test
    void moveThatModifiedNoServerDoesNotExcuseConflictingKeys(@TempDir Path folder) throws IOException {
        source.close();
        source = TopologySource.open(Files.writeString(
                folder.resolve("draft.yaml"), TopologyDocument.write(threeNodes, DocumentFormat.YAML)));
        faults.put(Step.CLEAN, Mover::stop);
        assertEndsWith(Status.CANCELLED, move(twoNodes));
        assertThat(findingsOfMoveTo(twoNodes)).contains("only copies");
    }

    @Test
    void routerThatStartsDuringTheCopyMustReachTheTargets() throws IOException {
        routerTimeout = Duration.ofMillis(10);
        try (TestClient router = connectWithName(0, "not-yet")) {
            faults.put(
                    Step.COMPARE,
                    mover -> setClientName(
                            router,
                            "walled/0123abcd,version:" + source.current().version()));
            MoveOutcome outcome = move(threeNodes);
            assertThat(outcome.notes())
                    .anyMatch(note -> note.contains("no connection to " + NodeClientFactory.hostAndPort(c)));
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            setClientName(router, "gone");
        }
        assertServes(twoNodes);
    }

    @Test
    void sourceDisconnectAtCutoverDoesNotMarkOriginalsAsKept() {
        String big = unusedKey(a, c);
        call(a, "EVAL for\ti=1,2100\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        faults.put(Step.SWITCH, mover -> call(a, "CLIENT KILL TYPE normal"));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.status()).isEqualTo(Status.MOVED);
        assertThat(outcome.problem()).contains("node \"a\"");
        assertThat(outcome.originalsKept()).isFalse();
    }

    @Test
    void aRouterMustReachTheNewOwners() throws IOException {
        routerTimeout = Duration.ofMillis(10);
        try (TestClient router = connectWithName(
                0, "walled/0123abcd,version:" + (source.current().version() + 1))) {
            MoveOutcome outcome = move(threeNodes);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.notes())
                    .anyMatch(note ->
                            note.contains("walled/0123abcd has no connection to " + NodeClientFactory.hostAndPort(c)));
            assertThat(call(c, "EXISTS " + Fence.KEY)).as("c is untouched").isEqualTo(":0\r\n");
            setClientName(router, "gone");
        }
        assertServes(twoNodes);
    }

    private static void setClientName(TestClient client, String name) {
        try {
            client.call("CLIENT SETNAME " + name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void keysCanMoveOffAFullServer() {
        call(a, "CONFIG SET maxmemory 1");
        assertThat(call(a, "SET k v")).startsWith("-OOM");
        assertEndsWith(Status.MOVED, move(threeNodes));
        assertServes(threeNodes);
    }

    @ParameterizedTest
    @ValueSource(longs = {99, Long.MAX_VALUE})
    void routerWithANewerVersionFailsTheMove(long version) throws IOException {
        try (TestClient foreign = connectWithName(0, "foreign/0123abcd,version:" + version)) {
            assertThat(move(threeNodes).problem()).contains("follows another document");
            foreign.call("CLIENT SETNAME gone");
        }
        assertServes(twoNodes);
    }

    @Test
    void theCopyIsSavedBeforeTheHold() throws IOException {
        useSnapshots();
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertEndsWith(Status.MOVED, move(threeNodes));
    }

    @Test
    void aBigKeyThatWasCopiedInTheHoldIsSavedBeforeItsOriginalGoes() throws IOException {
        useSnapshots();
        String big = unusedKey(a, c);
        call(a, "EVAL for\ti=1,2100\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        faults.put(Step.SEAL, mover -> call(a, "HSET " + big + " late 1"));
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertEndsWith(Status.MOVED, move(threeNodes));
    }

    @Test
    void theNextMoverSavesBeforeItDeletesOriginals() throws IOException {
        crashMoveAt(Step.REMOVE, threeNodes);
        useSnapshots();
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertEndsWith(Status.CANCELLED, run(source, Mover::cancel));
    }

    private void useSnapshots() throws IOException {
        for (TestClient client : clients.values()) {
            client.send("CONFIG", "SET", "save", "3600 1");
            client.read();
        }
    }

    /** Asserts that the node has at most one unsaved change, which allows for the fence. */
    private void assertSaved(Node node) {
        assertThat(call(node, "INFO persistence")).containsPattern("since_last_save:[01]\r");
    }

    /**
     * Runs {@code work} while repeating increment commands through a router, and asserts that none is lost or
     * duplicated.
     */
    private void underWrites(List<String> commands, Runnable work) {
        try (Router router = Router.connect(source, FleetOptions.of(withLongTimeouts(NodeOptions.of("test"))))) {
            AtomicLong rounds = new AtomicLong();
            Runnable round = () -> {
                List<CompletableFuture<Value>> replies = commands.stream()
                        .map(line -> router.send(TestClient.splitArguments(line)))
                        .toList();
                assertThat(replies)
                        .map(CompletableFuture::join)
                        .containsOnly(new Value.Number(rounds.incrementAndGet()));
            };
            round.run();
            CompletableFuture<Void> done = CompletableFuture.runAsync(work, task -> new Thread(task).start());
            try {
                while (!done.isDone()) {
                    round.run();
                }
            } finally {
                done.join();
            }
            round.run();
        }
    }

    private static NodeOptions withLongTimeouts(NodeOptions options) {
        return options.withConnectTimeout(LONG_TIMEOUT).withReplyTimeout(LONG_TIMEOUT);
    }

    private void openStore(String name) {
        source.close();
        try (Store store = Stores.open(name)) {
            StoreSource.create(store, Revision.of(twoNodes), "test", false);
        }
        source = TopologySource.open(name);
    }

    private void publish(Topology topology, String command) {
        Revision now = source.current();
        source.propose(now.version(), now.then(topology), command)
                .toCompletableFuture()
                .join();
    }

    private void crashMoveAt(Step step, Topology target) {
        faults.put(step, mover -> {
            throw new Killed();
        });
        assertThatThrownBy(() -> move(target)).isInstanceOf(Killed.class);
    }

    private MoveOutcome move(Topology target) {
        return run(source, mover -> mover.move(source.current().topology(), target));
    }

    private MoveOutcome run(TopologySource topologySource, Function<Mover, MoveOutcome> work) {
        AtomicReference<Mover> running = new AtomicReference<>();
        MoveListener faultInjector = new MoveListener() {
            @Override
            public void onStep(Step step) {
                Optional.ofNullable(faults.remove(step)).ifPresent(fault -> fault.accept(running.get()));
            }

            @Override
            public void onBigKey(BigKey key) {
                bigKeys.add(key.name());
            }
        };
        try (Mover mover = Mover.open(
                topologySource,
                MoveOptions.of("move")
                        .withListener(faultInjector)
                        .withRouterTimeout(routerTimeout)
                        .withForce(forced)
                        .withMaxPause(maxPause)
                        .withNodeOptions(MoverTest::withLongTimeouts))) {
            running.set(mover);
            return work.apply(mover);
        }
    }

    private static MoveOutcome assertEndsWith(Status expectedStatus, MoveOutcome outcome) {
        assertThat(outcome.problem()).as("%s", outcome.notes()).isNull();
        assertThat(outcome.status()).isEqualTo(expectedStatus);
        return outcome;
    }

    /**
     * Asserts that the topology is published with no move in progress, and that each server has exactly its own keys.
     */
    private void assertServes(Topology topology) {
        assertThat(LeftoverRemover.isStableAt(source.current(), topology)).isTrue();
        for (Node server : threeNodes.nodes()) {
            assertThat(call(server, "KEYS *")
                            .lines()
                            .filter(line -> !line.matches("[*$].*") && !ReservedKeys.ALL.contains(line))
                            .sorted()
                            .toList())
                    .as(server.id())
                    .isEqualTo(keysOf(topology, server));
        }
    }

    private static List<String> keysOf(Topology topology, Node server) {
        Placement placement = Placement.of(topology);
        return KEYS.stream()
                .filter(key -> Objects.equals(placement.owner(key).address(), server.address()))
                .sorted()
                .toList();
    }

    private String unusedKey(Node from, Node to) {
        MovingKeys moving = MovingKeys.of(twoNodes, threeNodes);
        return KEYS.stream()
                .map(key -> "x" + key)
                .filter(key -> moving.before().owner(key).equals(from)
                        && moving.after().owner(key).equals(to))
                .findFirst()
                .orElseThrow();
    }

    private TestClient connectWithName(int server, String name) throws IOException {
        TestClient client = servers.get(server).connect();
        client.call("CLIENT SETNAME " + name);
        return client;
    }

    private String call(Node node, String line) {
        try {
            return Objects.requireNonNull(clients.get(NodeClientFactory.hostAndPort(node)))
                    .call(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
