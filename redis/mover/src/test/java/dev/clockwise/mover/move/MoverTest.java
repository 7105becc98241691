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

/** Moves on real servers. Servers a and b begin with 300 keys, and c is empty. Faults strike just before a step. */
@Tag("every-redis")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class MoverTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "k" + i).toList();

    private final List<RedisServer> servers = new ArrayList<>();
    private final Map<String, TestClient> talks = new LinkedHashMap<>();
    private final Node a = start("a");
    private final Node b = start("b");
    private final Node c = start("c");
    private final Topology two = Topology.of(a, b);
    private final Topology three = two.plus(c);
    private final Map<Step, Consumer<Mover>> faults = new LinkedHashMap<>();
    private final List<String> bigKeys = new ArrayList<>();
    private TopologySource source = new FixedTopologySource(two);
    private Duration patience = LONG;
    private boolean forced;
    private Optional<Duration> maxPause = Optional.empty();

    /** The death of a mover. It publishes nothing more. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    MoverTest() throws Exception {}

    private Node start(String id) throws Exception {
        RedisServer server = RedisServer.start();
        Node node = Node.of(id).withAddress("127.0.0.1:" + server.port());
        servers.add(server);
        talks.put(NodeClientFactory.hostAndPort(node), server.connect());
        return node;
    }

    @BeforeEach
    void fill(@TempDir Path folder) throws IOException {
        faults.clear();
        bigKeys.clear();
        patience = LONG;
        forced = false;
        maxPause = Optional.empty();
        for (TestClient talk : talks.values()) {
            talk.call("ACL SETUSER default +@all");
            talk.send("CONFIG", "SET", "save", "");
            talk.read();
            talk.call("CONFIG SET maxmemory 0");
            talk.call("FLUSHALL");
            talk.call("SCRIPT FLUSH");
            talk.call("CONFIG RESETSTAT");
        }
        for (Node node : two.nodes()) {
            ask(node, "MSET " + String.join(" value ", keysOf(two, node)) + " value");
        }
        follow(folder.resolve("topology.yaml").toString());
    }

    @AfterEach
    void close() {
        source.close();
        assertThat(faults).as("faults that never struck").isEmpty();
    }

    @AfterAll
    void stop() throws IOException {
        for (TestClient talk : talks.values()) {
            talk.close();
        }
        servers.forEach(RedisServer::close);
    }

    @Test
    void aNodeJoinsAndLeavesUnderWrites() {
        List<String> counters = KEYS.stream().limit(40).map(key -> "n" + key).toList();
        underWrites(counters.stream().map(key -> "INCR " + key).toList(), () -> {
            MoveOutcome joined = assertEnds(Status.MOVED, move(three));
            assertThat(joined.removed()).isEqualTo(joined.keys()).isPositive();
            assertThat(joined.hold()).isPositive();
            assertEnds(Status.MOVED, move(LastMove.find(source).orElseThrow().before()));
        });
        two.nodes().forEach(node -> ask(node, "DEL " + String.join(" ", counters)));
        assertServes(two);
    }

    /** With this many servers, the mover polls only one of them before it raises the fences. */
    @Test
    void tenNodesJoinAndLeaveUnderWrites() throws Exception {
        List<Node> all = new ArrayList<>(two.nodes());
        while (all.size() < 12) {
            RedisServer server = RedisServer.start();
            servers.add(server);
            all.add(Node.of("n" + all.size()).withAddress("127.0.0.1:" + server.port()));
        }
        underWrites(KEYS.stream().limit(40).map(key -> "INCR n" + key).toList(), () -> {
            assertThat(assertEnds(Status.MOVED, move(Topology.of(two.rule(), all)))
                            .attempts())
                    .isOne();
            assertThat(assertEnds(Status.MOVED, move(two)).attempts()).isOne();
        });
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"zk", "etcd"})
    void nodeJoinsAndLeavesUnderWritesWithARemoteStore(String scheme) throws Exception {
        try (Ensemble ensemble = Ensemble.start(scheme, 1)) {
            follow(ensemble.storeUri("/site"));
            aNodeJoinsAndLeavesUnderWrites();
            source.close();
        }
    }

    @Test
    void aBigKeyThatChangesAtTheLastMomentIsPausedAndTheCopyIsKept() {
        ask(a, "ACL SETUSER default -monitor");
        ask(c, "ACL SETUSER default -monitor");
        String big = unusedKey(a, c);
        ask(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> ask(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, mover -> assertThat(bigKeys).containsExactly(big));
        MoveOutcome outcome = assertEnds(Status.MOVED, move(three));
        assertThat(outcome.notes()).anyMatch(note -> note.contains("a hold was released"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(big) && note.contains("will wait"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(big + " must be copied in full: MONITOR failed"));
        assertThat(outcome.attempts()).isOne();
        assertThat(ask(c, "HLEN " + big)).isEqualTo(":50001\r\n");

        underWrites(List.of("HINCRBY " + big + " count 1"), () -> assertEnds(Status.MOVED, move(two)));
    }

    /** The target stalls until the release is published. The limit is the default one, or 1 s. */
    @ParameterizedTest
    @CsvSource({"PAUSE,1000", "LAST_COPY,1000", "PAUSE,"})
    void stalledPauseIsReleasedAtTheLimit(Step stalled, @Nullable Long limitMillis) {
        maxPause = Optional.ofNullable(limitMillis).map(Duration::ofMillis);
        patience = limitMillis == null ? Duration.ofSeconds(1) : LONG;
        String big = unusedKey(a, c);
        ask(a, "EVAL for\ti=1,10000\tdo\tredis.call('RPUSH',KEYS[1],i)end 1 " + big);
        Consumer<Mover> stall = mover -> {
            ask(
                    a,
                    "SET "
                            + keysOf(three, c).stream()
                                    .filter(keysOf(two, a)::contains)
                                    .findFirst()
                                    .orElseThrow() + " new");
            ask(c, "CLIENT PAUSE 30000 WRITE");
        };
        Consumer<Mover> change = mover -> ask(a, "RPUSH " + big + " late");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, stalled == Step.PAUSE ? stall : mover -> faults.put(stalled, stall));
        faults.put(Step.CANCEL, mover -> {
            ask(c, "CLIENT UNPAUSE");
            assertThat(source.current().deadline()).isEmpty();
        });

        MoveOutcome outcome = move(three);

        assertThat(outcome.problem()).contains("the big key " + big, "released at the limit", "raise --max-pause");
        assertThat(outcome.attempts()).isOne();
        assertThat(ask(a, "DEL " + big)).isEqualTo(":1\r\n");
        assertServes(two);
    }

    /** The copy takes 6 s, whereas the estimate would allow less than 4 s. */
    @Test
    void defaultPauseLimitGrowsWhileASlowCopyProgresses() throws IOException {
        patience = Duration.ofSeconds(1);
        String big = unusedKey(a, c);
        ask(a, "SETRANGE " + big + " 6000000 x");
        try (FaultProxy link = FaultProxy.start(servers.get(2).port())) {
            Consumer<Mover> change = mover -> ask(a, "APPEND " + big + " x");
            faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
            faults.put(
                    Step.PAUSE,
                    mover -> assertThatCode(() -> link.setFault(NetworkFault.slow(Duration.ZERO, 1_000_000)))
                            .doesNotThrowAnyException());
            MoveOutcome outcome = assertEnds(Status.MOVED, move(two.plus(c.withAddress("127.0.0.1:" + link.port()))));
            assertThat(outcome.notes()).anyMatch(note -> note.contains("slower than estimated"));
        }
    }

    @Test
    void claimOfACompletedMoveProvesNothing() {
        assertEnds(Status.MOVED, move(three));
        assertEnds(Status.MOVED, move(two));
        die(Step.CLEAN, three);
        evictAllKeysOfTheTarget();
        ask(c, "SET " + unusedKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    private void evictAllKeysOfTheTarget() {
        ask(c, "CONFIG SET maxmemory-policy allkeys-lru");
        ask(c, "CONFIG SET maxmemory 1");
        await().until(() -> ask(c, "DBSIZE").equals(":0\r\n"));
        ask(c, "CONFIG SET maxmemory 0");
        ask(c, "CONFIG SET maxmemory-policy noeviction");
    }

    @Test
    void claimReplacesAnEvictedFenceUntilTheCleanup() {
        die(Step.COMPARE, three);
        evictAllKeysOfTheTarget();
        ask(c, "SET " + unusedKey(a, c) + " copy");
        assertThat(new MovePlan(source, source.current(), three, false)
                        .preflight(MoveOptions.of("move"), false)
                        .findings())
                .filteredOn(finding -> finding.name().equals("not-empty"))
                .extracting(PreflightFinding::level)
                .containsExactly(PreflightFinding.Level.WARNING);
        assertThat(run(source, Mover::cancel).removed()).isOne();

        evictAllKeysOfTheTarget();
        ask(c, "SET " + unusedKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancelByForce).removed()).isZero();
    }

    @Test
    void cancelKeepsAndReportsCopiesWithoutAFenceOrAClaim() {
        die(Step.COMPARE, three);
        evictAllKeysOfTheTarget();
        ask(c, "SCRIPT FLUSH");
        ask(c, "SET " + unusedKey(a, c) + " unproven");
        MoveOutcome outcome = run(source, Mover::cancel);
        assertThat(outcome.notes()).anyMatch(note -> note.contains("evicted its fence") && note.contains("FLUSHALL"));
        assertThat(ask(c, "GET " + unusedKey(a, c))).contains("unproven");
    }

    @Test
    void maxPauseCapsTheDeadlineThatADeadMoverLeaves() {
        maxPause = Optional.of(Duration.ofSeconds(5));
        die(Step.SEAL, three);
        assertThat(source.current().deadline().orElseThrow())
                .isBeforeOrEqualTo(Instant.now().plusSeconds(6));
    }

    @Test
    void maxPauseLimitsTheHoldOfAReplicatedMove() {
        maxPause = Optional.of(Duration.ofMillis(1));
        assertThat(new MovePlan(source, source.current(), two.withReplicas(2), true)
                        .preflight(MoveOptions.of("move").withMaxPause(maxPause), false)
                        .findings())
                .anyMatch(finding ->
                        finding.name().equals("max-pause") && finding.level() == PreflightFinding.Level.REFUSED);
        assertThat(run(source, mover -> mover.replicate(two, two.withReplicas(2)))
                        .problem())
                .contains("the moving keys were released at the limit of 1 ms");
        assertServes(two);
    }

    /** MONITOR starts only after the first hold has raised the fence. */
    @Test
    void aBigHashThatKeepsChangingIsNotPaused() {
        String big = unusedKey(a, c);
        ask(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> ask(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        assertThat(assertEnds(Status.MOVED, move(three)).notes()).noneMatch(note -> note.contains("will wait"));
        assertThat(ask(c, "HGET " + big + " late")).isEqualTo("$1\r\n2\r\n");

        underWrites(
                List.of("HINCRBY " + big + " count 1"),
                () -> assertThat(assertEnds(Status.MOVED, move(two)).notes())
                        .noneMatch(note -> note.contains("will wait")));
    }

    @Test
    void changingThePlacementOrAnAddressMovesKeys() {
        Topology slots = two.withRule(SlotsRule.NATIVE);
        Topology swapped = slots.with(a.withAddress(b.address())).with(b.withAddress(a.address()));
        for (Topology next : List.of(
                two.withRule(ModuloRule.NATIVE),
                slots,
                swapped,
                swapped.with(b.withAddress(c.address())),
                three.withRule(RendezvousRule.NATIVE))) {
            assertEnds(Status.MOVED, move(next));
            assertServes(next);
        }
    }

    @Test
    void strayKeysAreNeitherCopiedNorServed() {
        String stray = unusedKey(a, c);
        ask(b, "SET " + stray + " old");
        ask(c, "SET " + stray + " old");
        assertEnds(Status.MOVED, move(three));
        assertThat(ask(b, "DEL " + stray)).as("it may be an only copy").isEqualTo(":1\r\n");
        assertServes(three);
    }

    @Test
    void oneServerUnderTwoNamesLosesNothing() throws IOException {
        try (FaultProxy alias = FaultProxy.start(servers.get(0).port())) {
            assertThat(move(two.with(a.withAddress("127.0.0.1:" + alias.port())))
                            .problem())
                    .contains("are the same server");
        }
        assertServes(two);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEGIN", "CLEAN", "COMPARE", "SEAL", "SWITCH"})
    void stoppedMoveLeavesTheFleetUnchanged(Step step) {
        faults.put(step, Mover::stop);
        assertEnds(Status.CANCELLED, move(three));
        assertServes(two);
        assertThat(LastMove.find(source)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARE", "SWITCH", "REMOVE"})
    void theNextMoverEndsTheWorkOfADeadOne(Step step) {
        Topology replaced = two.with(b.withAddress(c.address()));
        die(step, replaced);
        assertEnds(Status.MOVED, run(source, mover -> mover.move(two, replaced)));
        assertServes(replaced);

        ask(b, "SET " + keysOf(two, b).get(0) + " other");
        assertThat(run(source, Mover::cancel).removed())
                .as("b has another use now")
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aServerThatHasJoinedAnotherFleetIsLeftAlone(int versionsBehind) throws IOException {
        assertEnds(Status.MOVED, move(two.minus("b")));
        String runId = ask(b, "INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
        String fence = Fence.encode(source.current().version() - versionsBehind, runId);
        String key = keysOf(two, b).get(0);
        try (TestClient other = servers.get(1).connect()) {
            other.send("MSET", Fence.KEY, fence, key, "other");
            other.read();
        }
        assertThat(run(source, Mover::cancel).removed()).isZero();
        assertEnds(Status.MOVED, move(three.minus("b")));
        assertThat(ask(b, "GET " + key)).contains("other");
    }

    @Test
    void aServerOutsideTheFleetIsCleanedOnlyByForce() {
        die(Step.REMOVE, two.minus("b"));
        assertThat(run(source, Mover::cancel).problem()).contains(NodeClientFactory.hostAndPort(b), "--force");
        assertEnds(Status.CANCELLED, run(source, Mover::cancelByForce));
        assertServes(two.minus("b"));
    }

    @Test
    void dataLossOnTheNewOwnerIsReportedBeforeForceIsSuggested() {
        die(Step.REMOVE, two.minus("b"));
        ask(a, "FLUSHALL");
        assertThat(run(source, Mover::cancel).problem()).contains("only copies");
    }

    @Test
    void canceledMoveDoesNotHideDataLossFromAReverseMove() {
        die(Step.REMOVE, three);
        ask(c, "FLUSHALL");
        die(Step.CLEAN, three.minus("b"));
        publish(three, "cancel");
        assertThat(findingsOfMoveTo(two)).contains("only copies");
    }

    @Test
    void copiesOfAKilledReverseMoveAreNotReportedAsARisk() {
        assertEnds(Status.MOVED, move(three));
        die(Step.HOLD, two);
        assertThat(findingsOfMoveTo(two)).contains("not-empty").doesNotContain("only copies");
    }

    @Test
    void copiesOfAMoveAbortedByARouterAreNotReportedAsARisk() {
        assertEnds(Status.MOVED, move(three));
        die(Step.SWITCH, two);
        publish(source.current().topology(), "router: the hold is past its deadline");
        assertThat(findingsOfMoveTo(two)).contains("not-empty").doesNotContain("only copies");
    }

    @Test
    void cancelAfterTheCutoverReportsThatItIsTooLate() {
        List<Mover> cancelling = new ArrayList<>();
        faults.put(Step.SWITCH, mover -> cancelling.add(Mover.open(source, MoveOptions.of("cancel"))));
        assertEnds(Status.MOVED, move(three));
        try (Mover late = cancelling.get(0)) {
            MoveOutcome outcome = late.cancel();
            assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
            assertThat(outcome.problem()).contains("nothing was cancelled", "--reverse");
        }
        assertServes(three);
    }

    private String findingsOfMoveTo(Topology after) {
        return Preflight.of(source, source.current(), after, false, MoverTest::patient)
                .findings()
                .toString();
    }

    @Test
    void aCancelDeletesTheCopiesWhileASourceIsDead() throws IOException {
        try (FaultProxy mortal = FaultProxy.start(servers.get(1).port())) {
            Topology before = two.with(b.withAddress("127.0.0.1:" + mortal.port()));
            publish(before, "apply");
            die(Step.HOLD, before.plus(c));
        }
        assertEnds(Status.CANCELLED, run(source, Mover::cancel));
        assertThat(ask(c, "KEYS k*")).startsWith("*0");
    }

    @Test
    void cleanupKeepsKeysIfTheTargetMayBeAnAliasOfAnUnreachableSource() {
        publish(two.with(b.withAddress("127.0.0.1:1")), "apply");
        Revision now = source.current();
        source.propose(now.version(), now.thenCopying(two), "a mover that died at once")
                .toCompletableFuture()
                .join();
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCH", "REMOVE"})
    @SuppressWarnings("try") // the server is to end early
    void theOriginalsStayAfterATargetHasRestarted(Step step) throws Exception {
        try (RedisServer first = RedisServer.start();
                FaultProxy address = FaultProxy.start(first.port())) {
            faults.put(step, mover -> {
                address.setTarget(servers.get(2).port());
                first.close();
            });
            MoveOutcome outcome = move(two.plus(c.withAddress("127.0.0.1:" + address.port())));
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

            MoveOutcome outcome = move(two.plus(c.withAddress("127.0.0.1:" + address.port())));

            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(direct.call("MGET " + String.join(" ", KEYS)).lines().filter("foreign"::equals))
                    .hasSameSizeAs(KEYS);
        }
    }

    @Test
    void theDeathOfATargetEndsTheRemoval() throws Exception {
        RedisServer target = RedisServer.start();
        MoveListener killing = new MoveListener() {
            @Override
            public void onRemoved(long keys) {
                target.close();
            }
        };
        Topology after = two.plus(c.withAddress("127.0.0.1:" + target.port()));
        MoveOptions slow = MoveOptions.of("move")
                .withThrottle(new Throttle(Throttle.DEFAULT.delay(), 2, 0))
                .withListener(killing)
                .withNodeOptions(MoverTest::patient);
        try (target;
                Mover mover = Mover.open(source, slow)) {
            die(Step.REMOVE, after);
            MoveOutcome outcome = mover.cancel();
            assertThat(outcome.problem()).contains("node \"c\"");
            assertThat(outcome.removed()).isLessThan(keysOf(three, c).size());
        }
    }

    @Test
    void aMoveShutsOutAnAuditThatIsAboutToDelete() {
        ask(a, "SET " + keysOf(two, b).get(0) + " stray");
        Revision plain = source.current();
        AtomicLong checks = new AtomicLong();
        BooleanSupplier lateCheck = () -> {
            if (checks.incrementAndGet() == 3) { // the last check before the first batch
                assertEnds(Status.MOVED, move(two.minus("b")));
            }
            return true;
        };
        try (Audit audit = Audit.run(plain, List::of, Placement.of(two), 1000, MoverTest::patient)) {
            assertThat(audit.prepareRemoval(lateCheck, true).run(() -> true).stopReason())
                    .contains("MULTI failed");
        }
        try (Audit late = Audit.run(plain, List::of, Placement.of(two), 1000, MoverTest::patient)) {
            assertThat(late.serverResults().get(0).problem()).contains("fenced");
            assertThat(late.prepareRemoval(() -> true, true).run(() -> true).removed())
                    .isZero();
        }
        assertServes(two.minus("b"));
    }

    @Test
    void copiesForAnotherTargetAreRemoved() {
        die(Step.SWITCH, three);
        assertEnds(Status.MOVED, move(two.minus("b")));
        assertServes(two.minus("b"));
    }

    @Test
    void theOriginalsStayIfTheTargetIsAppliedWithoutAMove() {
        faults.put(Step.COPY, mover -> publish(three, "apply"));
        assertThat(move(three).status()).isEqualTo(Status.OVERTAKEN);
        assertThat(move(three).removed()).isZero();
    }

    @Test
    void aRollbackEndsTheRemoval() {
        faults.put(Step.REMOVE, mover -> publish(two, "rollback"));
        MoveOutcome outcome = move(three);
        assertThat(outcome.problem()).contains("rollback");
        assertThat(outcome.removed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLEAN", "SWITCH"})
    void supersededMoverStops(Step step) {
        faults.put(step, mover -> assertEnds(Status.MOVED, move(three)));
        assertThat(move(three).status()).isEqualTo(Status.OVERTAKEN);
        assertServes(three);
    }

    @ParameterizedTest
    @CsvSource({"router: the hold is past its deadline, MOVED", "clockwise move --cancel, CANCELLED"})
    void moveRestartsAfterAHoldDeadlineButNotAfterACancel(String command, Status end) {
        faults.put(Step.SWITCH, mover -> publish(two, command));
        assertEnds(end, move(three));
        assertServes(end == Status.MOVED ? three : two);
    }

    @Test
    void aCancelMayRaceWithTheDeadline() {
        die(Step.SWITCH, three);
        faults.put(Step.CANCEL, mover -> publish(two, "router: the hold is past its deadline"));
        assertEnds(Status.CANCELLED, run(source, Mover::cancel));
        assertServes(two);
    }

    @Test
    void moveRestartsAfterAFlush() {
        faults.put(Step.LAST_COPY, mover -> ask(c, "FLUSHALL"));
        assertThat(assertEnds(Status.MOVED, move(three)).attempts()).isEqualTo(2);
        assertServes(three);
    }

    @Test
    void moveFailsAfterTooManyRestarts() {
        MoveOutcome outcome = move(two.plus(c.withAddress("127.0.0.1:1")));
        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(outcome.attempts()).isEqualTo(5);
        assertServes(two);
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
        MoveOutcome outcome = run(new UnclearSource(source, state, arrival), mover -> mover.move(two, three));
        assertThat(assertEnds(Status.MOVED, outcome).attempts()).isEqualTo(attempts);
        assertServes(three);
    }

    @Test
    void lateRoutersAndMoversAreKilledAndOthersStay() throws IOException {
        forced = true;
        patience = Duration.ofMillis(10);
        try (TestClient stopped = named(0, "stopped/0123abcd,version:0");
                TestClient slow =
                        named(2, "slow/0123abcd,version:" + (source.current().version() + 1));
                TestClient earlier = named(2, ClientName.MOVER_PREFIX + "7/0123abcd,version:0");
                TestClient plate = named(0, "stopped/0123abcd,serves:x,version:0,stand-in:0,at:0");
                TestClient subscriber = named(0, "stopped/0123abcd")) {
            assertThat(assertEnds(Status.MOVED, move(three)).notes())
                    .anyMatch(note -> note.contains("stopped/0123abcd has not reached"));
            assertThat(stopped.isClosed()).isTrue();
            assertThat(slow.isClosed()).isTrue();
            assertThat(earlier.isClosed()).isTrue();
            assertThat(plate.call("PING") + subscriber.call("PING")).isEqualTo("+PONG\r\n+PONG\r\n");
        }
    }

    /** The router hears nothing from the store from this step on. */
    @ParameterizedTest
    @EnumSource(names = {"BEGIN", "HOLD"})
    void aRouterThatIsCutOffFromTheStoreStopsTheMoveAndServesOn(Step step) throws IOException {
        patience = Duration.ofMillis(300);
        long heard = source.current().version() + (step == Step.BEGIN ? 0 : 1);
        try (Router healthy = Router.connect(source, FleetOptions.of(patient(NodeOptions.of("test"))));
                TestClient atSource = named(0, "cut/0123abcd,version:" + heard);
                TestClient atTarget = named(2, "cut/0123abcd,version:" + heard)) {
            healthy.send(TestClient.splitArguments("GET k1")).join();
            MoveOutcome outcome = move(three);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.problem()).contains("cut/0123abcd", "--force");
            rename(atSource, "gone");
            rename(atTarget, "gone");
        }
        assertServes(two);
    }

    @Test
    void supersededMoverReportsItsLeftoverCopies() {
        faults.put(Step.HOLD, mover -> {
            Revision now = source.current();
            source.propose(now.version(), now.thenCopying(two.minus("b")), "another mover")
                    .toCompletableFuture()
                    .join();
        });
        MoveOutcome outcome = move(three);
        assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
        assertThat(ask(c, "KEYS k*")).doesNotStartWith("*0");
        assertThat(outcome.problem()).contains("copies", NodeClientFactory.hostAndPort(c));
    }

    /** The other source stalls the mover's reads of small keys, and serves again only when the pause is over. */
    @Test
    void aBigKeyIsNotPausedForTheCatchUpOfOtherKeys() {
        ask(a, "ACL SETUSER default -monitor");
        String big = unusedKey(a, c);
        String small = unusedKey(b, c);
        ask(a, "EVAL for\ti=1,50000\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        Consumer<Mover> change = mover -> ask(a, "HINCRBY " + big + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        AtomicReference<Revision> afterPause = new AtomicReference<>();
        faults.put(Step.PAUSE, mover -> {
            ask(b, "RPUSH " + small + " changed"); // a list is read by the script, which the pause stalls
            ask(b, "CLIENT PAUSE 20000 WRITE");
            long pause = source.current().version() + 1;
            TopologySource watched = source;
            new Thread(() -> {
                        try {
                            await().atMost(Duration.ofSeconds(15))
                                    .until(() -> watched.current().version() > pause
                                            && watched.current().held().isEmpty());
                            afterPause.set(watched.current());
                        } finally {
                            ask(b, "CLIENT UNPAUSE");
                        }
                    })
                    .start();
        });
        assertEnds(Status.MOVED, move(three));
        assertThat(afterPause.get()).extracting(Revision::state).isEqualTo(Revision.State.COPYING);
        assertThat(ask(c, "LINDEX " + small + " 0")).contains("changed");
    }

    @Test
    void serversThatHideTheirSettingsSaveTheCopy() throws IOException {
        useSnapshots();
        three.nodes().forEach(node -> ask(node, "ACL SETUSER default -config"));
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertEnds(Status.MOVED, move(three));
    }

    @Test
    void aTargetThatMayNotSaveNeedsForce() throws IOException {
        useSnapshots();
        ask(c, "ACL SETUSER default -config -bgsave");
        assertThat(move(three).problem()).contains("node \"c\"", "+bgsave");
        assertServes(two);
        forced = true;
        assertThat(assertEnds(Status.MOVED, move(three)).notes()).anyMatch(note -> note.contains("BGSAVE"));
    }

    /** As if BEFORE and AFTER were swapped: the routers serve two nodes, and this document has three. */
    @Test
    void noServerIsTouchedIfNoRouterFollows() throws IOException {
        patience = Duration.ofMillis(10);
        publish(three, "a draft");
        try (TestClient router = named(0, "elsewhere/0123abcd,version:0")) {
            MoveOutcome outcome = move(two);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.problem()).contains("no router follows", "elsewhere/0123abcd");
            assertThat(router.call("CLIENT SETNAME gone")).isEqualTo("+OK\r\n");
        }
        assertThat(ask(a, "EXISTS " + Fence.KEY)).isEqualTo(":0\r\n");
        publish(two, "what the routers serve");
        assertServes(two);
    }

    /** The same slip, but the mover was killed while it waited for the routers. */
    @Test
    void aMoveThatTouchedNoServerHasLeftNoCopies() {
        publish(three, "a draft");
        die(Step.CLEAN, two);
        assertThat(run(source, Mover::cancel).removed()).isZero();
        publish(two, "what the routers serve");
        assertServes(two);
    }

    @Test
    void moveThatModifiedNoServerDoesNotExcuseConflictingKeys(@TempDir Path folder) throws IOException {
        source.close();
        source = TopologySource.open(
                Files.writeString(folder.resolve("draft.yaml"), TopologyDocument.write(three, DocumentFormat.YAML)));
        faults.put(Step.CLEAN, Mover::stop);
        assertEnds(Status.CANCELLED, move(two));
        assertThat(findingsOfMoveTo(two)).contains("only copies");
    }

    @Test
    void routerThatStartsDuringTheCopyMustReachTheTargets() throws IOException {
        patience = Duration.ofMillis(10);
        try (TestClient router = named(0, "not-yet")) {
            faults.put(
                    Step.COMPARE,
                    mover -> rename(
                            router,
                            "walled/0123abcd,version:" + source.current().version()));
            MoveOutcome outcome = move(three);
            assertThat(outcome.notes())
                    .anyMatch(note -> note.contains("no connection to " + NodeClientFactory.hostAndPort(c)));
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            rename(router, "gone");
        }
        assertServes(two);
    }

    @Test
    void anOldServerThatIsLostInTheSwitchIsNoReasonToKeepOriginals() {
        String big = unusedKey(a, c);
        ask(a, "EVAL for\ti=1,2100\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        faults.put(Step.SWITCH, mover -> ask(a, "CLIENT KILL TYPE normal"));
        MoveOutcome outcome = move(three);
        assertThat(outcome.status()).isEqualTo(Status.MOVED);
        assertThat(outcome.problem()).contains("node \"a\"");
        assertThat(outcome.originalsKept()).isFalse();
    }

    @Test
    void aRouterMustReachTheNewOwners() throws IOException {
        patience = Duration.ofMillis(10);
        try (TestClient router =
                named(0, "walled/0123abcd,version:" + (source.current().version() + 1))) {
            MoveOutcome outcome = move(three);
            assertThat(outcome.status()).isEqualTo(Status.FAILED);
            assertThat(outcome.notes())
                    .anyMatch(note ->
                            note.contains("walled/0123abcd has no connection to " + NodeClientFactory.hostAndPort(c)));
            assertThat(ask(c, "EXISTS " + Fence.KEY)).as("c is untouched").isEqualTo(":0\r\n");
            rename(router, "gone");
        }
        assertServes(two);
    }

    private static void rename(TestClient talk, String name) {
        try {
            talk.call("CLIENT SETNAME " + name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void keysCanMoveOffAFullServer() {
        ask(a, "CONFIG SET maxmemory 1");
        assertThat(ask(a, "SET k v")).startsWith("-OOM");
        assertEnds(Status.MOVED, move(three));
        assertServes(three);
    }

    @ParameterizedTest
    @ValueSource(longs = {99, Long.MAX_VALUE})
    void aRouterThatIsAheadConfirmsNothing(long version) throws IOException {
        try (TestClient foreign = named(0, "foreign/0123abcd,version:" + version)) {
            assertThat(move(three).problem()).contains("follows another document");
            foreign.call("CLIENT SETNAME gone");
        }
        assertServes(two);
    }

    @Test
    void theCopyIsSavedBeforeTheHold() throws IOException {
        useSnapshots();
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertEnds(Status.MOVED, move(three));
    }

    @Test
    void aBigKeyThatWasCopiedInTheHoldIsSavedBeforeItsOriginalGoes() throws IOException {
        useSnapshots();
        String big = unusedKey(a, c);
        ask(a, "EVAL for\ti=1,2100\tdo\tredis.call('HSET',KEYS[1],i,i)end 1 " + big);
        faults.put(Step.SEAL, mover -> ask(a, "HSET " + big + " late 1"));
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertEnds(Status.MOVED, move(three));
    }

    @Test
    void theNextMoverSavesBeforeItDeletesOriginals() throws IOException {
        die(Step.REMOVE, three);
        useSnapshots();
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertEnds(Status.CANCELLED, run(source, Mover::cancel));
    }

    private void useSnapshots() throws IOException {
        for (TestClient talk : talks.values()) {
            talk.send("CONFIG", "SET", "save", "3600 1");
            talk.read();
        }
    }

    /** Only the fence may have changed since. */
    private void assertSaved(Node node) {
        assertThat(ask(node, "INFO persistence")).containsPattern("since_last_save:[01]\r");
    }

    /** Repeats commands that count through a router. Each reply must be the next number. */
    private void underWrites(List<String> commands, Runnable work) {
        try (Router router = Router.connect(source, FleetOptions.of(patient(NodeOptions.of("test"))))) {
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

    private static NodeOptions patient(NodeOptions options) {
        return options.withConnectTimeout(LONG).withReplyTimeout(LONG);
    }

    private void follow(String name) {
        source.close();
        try (Store store = Stores.open(name)) {
            StoreSource.create(store, Revision.of(two), "test", false);
        }
        source = TopologySource.open(name);
    }

    private void publish(Topology topology, String command) {
        Revision now = source.current();
        source.propose(now.version(), now.then(topology), command)
                .toCompletableFuture()
                .join();
    }

    private void die(Step step, Topology target) {
        faults.put(step, mover -> {
            throw new Killed();
        });
        assertThatThrownBy(() -> move(target)).isInstanceOf(Killed.class);
    }

    private MoveOutcome move(Topology target) {
        return run(source, mover -> mover.move(source.current().topology(), target));
    }

    private MoveOutcome run(TopologySource through, Function<Mover, MoveOutcome> work) {
        AtomicReference<Mover> running = new AtomicReference<>();
        MoveListener striking = new MoveListener() {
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
                through,
                MoveOptions.of("move")
                        .withListener(striking)
                        .withRouterTimeout(patience)
                        .withForce(forced)
                        .withMaxPause(maxPause)
                        .withNodeOptions(MoverTest::patient))) {
            running.set(mover);
            return work.apply(mover);
        }
    }

    private static MoveOutcome assertEnds(Status end, MoveOutcome outcome) {
        assertThat(outcome.problem()).as("%s", outcome.notes()).isNull();
        assertThat(outcome.status()).isEqualTo(end);
        return outcome;
    }

    /** The document is plain, and each server has exactly its own keys. */
    private void assertServes(Topology topology) {
        assertThat(LeftoverRemover.isStableAt(source.current(), topology)).isTrue();
        for (Node server : three.nodes()) {
            assertThat(ask(server, "KEYS *")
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
        MovingKeys moving = MovingKeys.of(two, three);
        return KEYS.stream()
                .map(key -> "x" + key)
                .filter(key -> moving.before().owner(key).equals(from)
                        && moving.after().owner(key).equals(to))
                .findFirst()
                .orElseThrow();
    }

    private TestClient named(int server, String name) throws IOException {
        TestClient talk = servers.get(server).connect();
        talk.call("CLIENT SETNAME " + name);
        return talk;
    }

    private String ask(Node node, String line) {
        try {
            return Objects.requireNonNull(talks.get(NodeClientFactory.hostAndPort(node)))
                    .call(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
