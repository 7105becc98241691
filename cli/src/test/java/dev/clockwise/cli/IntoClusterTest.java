package dev.clockwise.cli;

import static dev.clockwise.mover.cluster.ClusterNodes.PASSWORD;
import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static dev.clockwise.mover.cluster.ClusterNodes.server;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.cluster.ClusterNodes;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The checks before and during a move into a Redis Cluster, and the commands after it. The cluster has a password. The
 * source fleet has 100 keys, so a count of 101 is a complete copy plus the mover's claim key. The tag <code>{b}</code>
 * is in slot 3300, on the first primary.
 */
@ExtendWith(StateFolder.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class IntoClusterTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private LocalCluster cluster;
    private String uri;
    private Path file;
    private RedisServer source;
    private RedisServer secondSource;
    private RedisListener router;
    private TestClient client;
    private int routerCount;

    @BeforeAll
    void startCluster() throws Exception {
        cluster = fleet.startCluster(2, 1, "--requirepass", PASSWORD, "--masterauth", PASSWORD);
        uri = cluster.name().replace("//", "//:" + PASSWORD + "@");
    }

    @BeforeEach
    void startFleet() throws Exception {
        source = fleet.startServer();
        secondSource = fleet.startServer();
        file = Files.writeString(
                fleet.folder().resolve("t.yaml"),
                "clockwise: 1\nplacement: { type: slots, tag: '{}' }\nnodes: [{ id: a, zone: x, address: '127.0.0.1:"
                        + source.port() + "' }, { id: b, zone: z, address: '127.0.0.1:"
                        + secondSource.port() + "' }]\n");
        router = startRouter(file);
        client = connect(router);
        for (int i = 0; i < 100; i++) {
            client.call("SET k" + i + " v");
        }
        TestClient directClient = fleet.add(source.connect());
        // Wait until the router announces in its client name that it supports a move into a cluster.
        await().until(() -> directClient.call("CLIENT LIST").contains("can:cluster"));
    }

    @AfterEach
    void emptyCluster() {
        cluster.primaries().forEach(primary -> ask(primary, "FLUSHALL"));
    }

    private RedisListener startRouter(Object topology) throws IOException {
        return ServedRouter.startDocument(
                        fleet,
                        "clockwise: 1\nadmin: off\nthreads: 2\nclusters: [{ name: r" + ++routerCount
                                + ", listen: '127.0.0.1:0', topology: '" + topology + "' }]\n")
                .listener();
    }

    private TestClient connect(RedisListener listener) throws IOException {
        return fleet.add(new TestClient(listener.address().getPort()));
    }

    private static String run(int code, String line) {
        CommandRun run = CommandRun.expecting(code, line);
        String output = (run.text() + run.err()).replaceAll("\\s+", " ");
        assertThat(output).doesNotContain(PASSWORD);
        return output;
    }

    private String move(int code, String options) {
        return run(code, "move " + file + " " + uri + " --patience 10" + options);
    }

    private long clusterKeyCount() {
        return cluster.primaries().stream()
                .mapToLong(primary -> Long.parseLong(ask(primary, "DBSIZE")))
                .sum();
    }

    /** Runs the mover without the preflight, with an action before each step. */
    private MoveOutcome moveWith(ThrowingConsumer<Step> beforeStep) {
        MoveListener listener = new MoveListener() {
            @Override
            public void onStep(Step step) {
                beforeStep.accept(step);
            }
        };
        try (TopologySource store = TopologySource.open(file);
                Mover mover = Mover.open(
                        store,
                        MoveOptions.of("test").withRouterTimeout(Waits.TIMEOUT).withListener(listener))) {
            return mover.move(store.current().topology(), ClusterReference.topology(uri));
        }
    }

    private MoveOutcome moveWithOnce(Step triggerStep, ThrowingConsumer<Step> action) {
        AtomicBoolean done = new AtomicBoolean();
        return moveWith(step -> {
            if (step == triggerStep && !done.getAndSet(true)) {
                action.accept(step);
            }
        });
    }

    @Test
    @Tag("long")
    void otherDatabasesAreDroppedOnlyIfTheyAreEmpty() throws Exception {
        run(0, "move -t " + file + " --databases 2 --yes");
        await().until(() -> client.call("MOVE k0 1").equals(":1\r\n"));
        assertThat(move(2, " --yes --force")).contains("db1 (1 key)");
        client.call("SELECT 1");
        client.call("MOVE k0 0");
        assertThat(move(0, " --yes --force")).contains("now has 1 database");
        assertThat(clusterKeyCount()).isEqualTo(100);
        assertThat(client.call("SET k0 other")).startsWith("-ERR DB index");
    }

    @Test
    @Tag("long")
    void badTargetsAreRefusedAndNothingChanges() throws Exception {
        String document = Files.readString(file);
        LocalRedis firstPrimary = cluster.primaries().get(0);
        String forcedMove = "move --yes --force " + file + " ";
        assertThat(run(2, forcedMove + "cluster://127.0.0.1:" + source.port())).contains("is a standalone server");
        assertThat(run(2, forcedMove + "cluster://127.0.0.1:" + FreePorts.take()))
                .contains("cannot be read");
        assertThat(run(2, forcedMove + cluster.name())).contains("requires a password");
        assertThat(run(2, forcedMove + uri + " --replicas 2")).contains("--replicas 1 first");
        ask(
                firstPrimary,
                "CLUSTER SETSLOT 3300 MIGRATING "
                        + ClusterNodes.id(cluster.primaries().get(1)));
        assertThat(run(2, forcedMove + uri)).contains("is migrating slots");
        ask(firstPrimary, "CLUSTER SETSLOT 3300 STABLE");
        ask(firstPrimary, "SET {b} theirs");
        assertThat(run(2, forcedMove + uri)).contains("must be empty, but has 1 key");
        assertThat(file).hasContent(document);

        assertThat(moveWith(step -> {}).problem()).contains("must be empty");
        assertThat(ask(firstPrimary, "GET {b}")).isEqualTo("theirs");
        assertThat(clusterKeyCount()).isOne();
    }

    @Test
    @Tag("long")
    void outdatedFunctionLibraryInTheClusterIsARisk() throws IOException {
        Assumptions.assumeTrue(RedisServer.version().isAtLeast(7, 0), "it needs functions");
        String library = "#!lua name=l\nredis.register_function('f', function() return 1 end)";
        client.send("FUNCTION", "LOAD", library);
        client.read();
        abandonCopy();
        await().until(() -> ask(cluster.primaries().get(0), "FUNCTION LIST").contains("library_name"));
        run(0, "move --cancel -t " + file);
        await().until(() -> !router.fleet().table().isMoving());
        assertThat(move(1, "")).doesNotContain("risk (functions)");
        client.send("FUNCTION", "LOAD", "REPLACE", library.replace('1', '2'));
        client.read();
        assertThat(move(1, " --yes")).contains("risk (functions)");
        cluster.primaries().forEach(primary -> ask(primary, "FUNCTION FLUSH"));
    }

    @Test
    @Tag("long")
    void routerThatCannotReachItsClusterAtStartupSaysSo() throws IOException {
        Path unreachableClusterFile = Files.writeString(
                file.resolveSibling("down.yaml"),
                "clockwise: 1\nnodes: [{ id: c, address: 'cluster://127.0.0.1:" + FreePorts.take() + "' }]\n");
        RedisListener listener = startRouter(unreachableClusterFile);
        TestClient client = connect(listener);
        client.send("GET", "k");
        assertThat(client.isClosed()).isTrue();
        AdminServer admin = fleet.add(
                AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "test"), false));
        assertThat(get(admin, "/status"))
                .contains("The cluster topology cannot be read")
                .doesNotContain("FAILOVER FORCE", "store is unreachable");
    }

    @Test
    @Tag("long")
    void clusterWithoutTheSourcesNotificationsIsOneRisk() throws IOException {
        fleet.add(source.connect()).call("CONFIG SET notify-keyspace-events Egx");
        assertThat(move(1, " --yes")).containsOnlyOnce("risk (notifications)");
    }

    @Test
    @Tag("long")
    void planSaysThatThereIsNoWayBack() {
        assertThat(move(1, "")).contains("There is no way back", "To copy: 100 keys");
        assertThat(clusterKeyCount()).isZero();
    }

    @Test
    @Tag("long")
    void preflightNamesOtherTagsAndTagPrefixes() throws IOException {
        Path taggedFile = Files.writeString(
                file.resolveSibling("tagged.yaml"),
                "cache: true\n" + Files.readString(file).replace("tag: '{}'", "tag: '[]', tagPrefixes: ['bull:']"));
        assertThat(run(1, "move --yes " + taggedFile + " " + uri))
                .contains("keys that start with bull:", "the tag \"[]\"");
    }

    @Test
    @Tag("long")
    void crossSlotCommandsStopTheCutoverAndTheNextPreflight() throws IOException {
        List<String> keys = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(key ->
                        router.fleet().table().placement().owner(key).id().equals("a"))
                .toList();
        TestClient directClient = fleet.add(source.connect());
        MoveOutcome outcome = moveWithOnce(Step.COMPARE, step -> {
            for (String command : List.of("MULTI", "GET " + keys.get(0), "GET " + keys.get(1), "EXEC")) {
                client.call(command);
            }
            await().until(() -> directClient.call("CLIENT LIST").contains("cross-slot:exec"));
        });
        assertThat(outcome.problem()).contains("clients sent EXEC with keys in several slots");
        assertThat(clusterKeyCount()).isZero();
        assertThat(move(1, " --yes")).contains("risk (cross-slot)");
        assertThat(move(0, " --yes --force")).contains("Moved 100 keys");
    }

    @Test
    void connectionStateSurvivesTheCutover() throws IOException {
        String sha = client.call("SCRIPT LOAD return(7)").lines().toList().get(1);
        TestClient watchingClient = connect(router);
        TestClient queuingClient = connect(router);
        watchingClient.call("WATCH k1");
        for (TestClient each : List.of(watchingClient, queuingClient)) {
            each.call("MULTI");
            each.call("APPEND k1 x");
        }
        move(0, " --yes");
        assertThat(watchingClient.call("EXEC")).isEqualTo("*-1\r\n");
        assertThat(queuingClient.call("EXEC")).isEqualTo("*1\r\n:2\r\n");
        assertThat(client.call("EVALSHA " + sha + " 1 k2")).isEqualTo(":7\r\n");
        assertThat(client.call("DBSIZE")).isEqualTo(":100\r\n");
    }

    @Test
    @Tag("long")
    void cutoverWaitsForTheReplicas() {
        LocalRedis replica = cluster.replicas().get(0);
        AtomicInteger holds = new AtomicInteger();
        MoveOutcome outcome = moveWith(step -> {
            if (step == Step.HOLD) {
                // Suspend the replica during the first hold, so that it misses a write, and resume it at the next.
                String signal = holds.getAndIncrement() == 0 ? "STOP" : "CONT";
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "kill -" + signal + " " + replica.process().pid())
                        .start()
                        .waitFor();
                client.call("INCR {b}");
            }
        });
        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
        assertThat(outcome.notes()).anyMatch(note -> note.contains("a replica in the cluster lacks the last changes"));
    }

    @Test
    @Tag("long")
    void failoverAndFailbackRestartTheCopy() {
        MoveOutcome outcome = moveWithOnce(Step.HOLD, step -> {
            promote(cluster.replicas().get(0), cluster.primaries().get(0));
            promote(cluster.primaries().get(0), cluster.replicas().get(0));
        });
        assertThat(outcome.status()).as("%s", outcome).isEqualTo(MoveOutcome.Status.MOVED);
        assertThat(outcome.attempts()).isGreaterThan(1);
        assertThat(clusterKeyCount()).isEqualTo(100);
    }

    private static void promote(LocalRedis replica, LocalRedis primary) {
        ask(replica, "CLUSTER FAILOVER TAKEOVER");
        await().until(() -> ask(primary, "INFO replication").contains("master_link_status:up"));
    }

    @Test
    @Tag("long")
    void outdatedCopyOfTheTopologyCannotEmptyALiveCluster() throws IOException {
        Path outdatedFile = file.resolveSibling("outdated.yaml");
        List<String> claims = new ArrayList<>();
        moveWithOnce(Step.SWITCH, step -> {
            Files.copy(file, outdatedFile);
            assertThat(new ProcessBuilder("cp", "-r", ".t.yaml.history", ".outdated.yaml.history")
                            .directory(file.resolveSibling(".").toFile())
                            .start()
                            .waitFor())
                    .isZero();
            cluster.primaries().forEach(primary -> claims.add(ask(primary, "GET clockwise:fence")));
        });
        // Restore the claim, as if the mover had died right after the cutover.
        for (LocalRedis primary : cluster.primaries()) {
            try (TestClient directClient = new TestClient(primary.port())) {
                directClient.call("AUTH " + PASSWORD);
                directClient.send("SET", "clockwise:fence", claims.remove(0));
                directClient.read();
                await().until(() -> directClient.call("CLIENT LIST").contains(",serves:"));
            }
        }
        // While the router is connected to a source, an earlier check refuses the outdated file.
        for (RedisServer server : List.of(source, secondSource)) {
            TestClient directClient = fleet.add(server.connect());
            await().until(() ->
                    directClient.call("CLIENT LIST").lines().noneMatch(line -> line.matches(".* name=\\S.*")));
        }
        assertThat(run(0, "move --cancel -t " + outdatedFile)).contains("under another topology document");
        assertThat(clusterKeyCount()).isEqualTo(101);
        move(0, " --yes");
        assertThat(clusterKeyCount()).isEqualTo(100);
    }

    /** Leaves a complete copy and its claim in the cluster, as if the mover had died. */
    private void abandonCopy() {
        assertThatThrownBy(() -> moveWithOnce(Step.HOLD, step -> {
                    throw new AssertionError("killed");
                }))
                .hasMessage("killed");
        assertThat(clusterKeyCount()).isEqualTo(101);
    }

    @Test
    @Tag("long")
    void copiesOfAnEndedMoveAreDeletedOnlyByForce() {
        abandonCopy();
        TopologySource store = fleet.add(TopologySource.open(file));
        Revision copyingRevision = store.current();
        store.propose(copyingRevision.version(), copyingRevision.then(copyingRevision.topology()), "test")
                .toCompletableFuture()
                .join();
        assertThat(run(0, "move --yes --force --patience 10 --weight a=1 -t " + file))
                .contains("may have another use now");
        assertThat(run(0, "move --cancel -t " + file)).contains("--cancel --force");
        assertThat(clusterKeyCount()).isEqualTo(101);
        run(0, "move --cancel --force -t " + file);
        assertThat(clusterKeyCount()).isZero();
    }

    @Test
    @Tag("long")
    void cancelKeepsTheWritesOfARouterThatWasStartedOnTheCluster() throws IOException {
        abandonCopy();
        assertThat(connect(startRouter(uri)).call("SET theirs v")).isEqualTo("+OK\r\n");
        assertThat(run(0, "move --cancel -t " + file)).contains("under another topology document");
        // The 100 copies, the claim and "theirs".
        assertThat(clusterKeyCount()).isEqualTo(102);
    }

    /** Makes the primaries evict every key, including the claim, and then writes one key. */
    private void evictAllAndWriteOneKey() {
        for (LocalRedis primary : cluster.primaries()) {
            ask(primary, "CONFIG SET maxmemory-policy allkeys-lru");
            ask(primary, "CONFIG SET maxmemory 1");
            await().until(() -> ask(primary, "DBSIZE").equals("0"));
            ask(primary, "CONFIG SET maxmemory 1gb");
        }
        ask(cluster.primaries().get(0), "SET {b} v");
    }

    @Test
    @Tag("long")
    void evictedClaimAllowsARerun() {
        abandonCopy();
        evictAllAndWriteOneKey();
        assertThat(move(0, " --yes")).contains("unfinished copy of this fleet");
        assertThat(clusterKeyCount()).isEqualTo(100);
    }

    @Test
    @Tag("long")
    void evictedClaimAllowsOnlyOneCancel() {
        abandonCopy();
        evictAllAndWriteOneKey();
        run(0, "move --cancel -t " + file);
        assertThat(clusterKeyCount()).isZero();
        assertLaterKeyIsKept();
    }

    @Test
    @Tag("long")
    void evictedClaimEndsWithAFlush() {
        abandonCopy();
        cluster.primaries().forEach(primary -> ask(primary, "FLUSHALL"));
        assertLaterKeyIsKept();
    }

    private void assertLaterKeyIsKept() {
        evictAllAndWriteOneKey();
        assertThat(move(2, " --yes --force")).contains("must be empty");
        assertThat(run(0, "move --cancel --force -t " + file)).contains("FLUSHALL");
        assertThat(clusterKeyCount()).isOne();
    }

    @Test
    @Tag("long")
    void claimKeyAloneAllowsACancel() {
        abandonCopy();
        cluster.primaries().forEach(primary -> ask(primary, "SCRIPT FLUSH"));
        run(0, "move --cancel -t " + file);
        assertThat(clusterKeyCount()).isZero();
    }

    @Test
    @Tag("long")
    void cancelReportsCopiesWhoseClaimWasDeleted() {
        cluster.primaries().forEach(primary -> ask(primary, "CONFIG RESETSTAT"));
        abandonCopy();
        cluster.primaries().forEach(primary -> ask(primary, "DEL clockwise:fence"));
        assertThat(run(0, "move --cancel -t " + file)).contains("100 keys", "FLUSHALL");
    }

    @Test
    @Tag("long")
    void uriCanBeEditedButNotReplacedWithAnotherCluster() throws IOException {
        move(0, " --yes");
        Path draft = file.resolveSibling("draft.yaml");
        String document = Files.readString(file);
        String apply = "topology apply " + draft + " -t " + file + " --over "
                + fleet.add(TopologySource.open(file)).current().version();
        Files.writeString(draft, document.replace(uri, "cluster://127.0.0.1:" + FreePorts.take()));
        assertThat(run(2, apply)).contains("no seed in common");
        Files.writeString(draft, document.replace(uri, uri + "?wait=soon"));
        assertThat(run(2, apply)).contains("must be a duration");
        Files.writeString(draft, document.replace(uri, uri + "?wait=5s"));
        run(0, apply);
        await().until(() -> ClusterReference.uriOf(
                        router.fleet().table().document().topology())
                .equals(Optional.of(uri + "?wait=5s")));
        assertThat(client.call("DBSIZE")).isEqualTo(":100\r\n");
    }

    @Test
    @Tag("long")
    void unreachableClusterBlocksNeitherStartupNorCancellation() throws IOException {
        TopologySource store = fleet.add(TopologySource.open(file));
        Revision copyingRevision =
                store.current().thenCopying(ClusterReference.topology("cluster://127.0.0.1:" + FreePorts.take()));
        store.propose(copyingRevision.version() - 1, copyingRevision, "test")
                .toCompletableFuture()
                .join();
        await().until(() -> router.fleet().table().isMoving());
        assertThat(router.fleet().storeAway()).contains("cannot be read");
        assertThat(connect(startRouter(file)).call("GET k1")).isEqualTo("$1\r\nv\r\n");
        assertThat(run(0, "move --cancel -t " + file)).contains("The move was cancelled");
        await().until(() -> !router.fleet().table().isMoving() && router.fleet().storeAway() == null);
    }

    @Test
    @Tag("long")
    void commandsAndMetricsWorkOnTheSameTopologyAfterwards() throws Exception {
        long versionBefore = router.fleet().table().version();
        move(0, " --yes");
        String topology = " -t " + file;
        String primary = server(cluster.primaries().get(0));
        assertThat(connect(startRouter(file)).call("GET k1")).isEqualTo("$1\r\nv\r\n");
        assertThat(run(0, "owner {b}" + topology)).contains(primary);
        assertThat(run(1, "check" + topology)).contains("cluster-require-full-coverage");
        assertThat(run(0, "plan --weight " + primary + "=2" + topology)).contains("slots move");
        await().untilAsserted(() -> run(0, "topology routers" + topology));
        assertThat(run(2, "move --reverse" + topology)).contains("cannot be reversed");
        assertThat(run(2, "topology rollback " + versionBefore + " --yes" + topology))
                .contains("would leave their Redis Cluster");

        AdminServer admin =
                fleet.add(AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(router), "test"), false));
        assertThat(run(0, "status --admin " + admin.url())).contains(primary);
        assertThat(get(admin, "/topology")).contains(cluster.name()).doesNotContain(PASSWORD);
        for (int i = 0; i < 2000; i++) {
            client.call("SET more" + i + " v");
        }
        CompletableFuture<String> slotMove = CompletableFuture.supplyAsync(
                () -> run(0, "move --yes --throttle 10keys/s --weight " + primary + "=1.1" + topology));
        // The primary grows from 8,192 slots to 16,384 * 1.1 / 2.1 = 8,582, so 390 slots move.
        await().untilAsserted(() -> assertThat(get(admin, "/metrics"))
                .containsPattern("clockwise_move_slots_migrated\\S+ [1-9]")
                .containsPattern("clockwise_move_slots_planned\\S+ 390")
                .containsPattern("clockwise_move_running\\S+ 1"));
        assertThat(get(admin, "/page/fleet")).contains("of keys are moving");
        assertThat(run(0, "status --json --admin " + admin.url()))
                .contains("\"move\":{\"state\":\"running\"", "\"total\":390");
        assertThat(slotMove.join()).contains("To undo: clockwise move" + topology);
        await().until(() -> router.fleet()
                        .table()
                        .topology()
                        .node(primary)
                        .orElseThrow()
                        .points()
                        .size()
                == 8192 + 390);
        run(0, "move --yes --reverse" + topology);
        assertThat(client.call("DBSIZE")).isEqualTo(":2100\r\n");
    }

    private static String get(AdminServer admin, String path) throws IOException {
        try (InputStream body = URI.create(admin.url() + path).toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }
}
