package dev.clockwise.cli.trial;

import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.move.Step;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves four standalone servers into a Redis Cluster, while the clients of two routers check every reply. All are real processes. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init")
class IntoClusterTrialTest {
    private static final String SETTINGS = ", timeouts: { connect: 60s, reply: 60s }";

    private final Model model = new Model(4000);
    private final List<Site.Router> routers = new ArrayList<>();
    private final List<Traffic> traffic = new ArrayList<>();
    private Site site;
    private LocalCluster cluster;
    private String store;

    private void start(RedisBinary target, int primaries, int nodeTimeoutMillis) throws Exception {
        site = new Site();
        store = site.file("topology.yaml").toString();
        site.publish(store, site.startServers(4, RedisServer.version(), "--notify-keyspace-events", "K$"));
        for (int port : FreePorts.take(2)) {
            routers.add(site.startRouter("router-" + port, port, store, SETTINGS));
        }
        cluster = site.own(LocalCluster.start(
                target,
                primaries,
                1,
                "--notify-keyspace-events",
                "K$",
                "--cluster-node-timeout",
                "" + nodeTimeoutMillis));
        model.addBigKeys(4000, name -> true);
        for (int server = 0; server < 4; server++) {
            model.fill(site.servers.get(server), site.keysOf(server, 4));
        }
        for (Site.Router router : routers) {
            router.program().awaitLine("serving");
            traffic.add(new Traffic(model, router.port(), 1000));
        }
        Traffic.awaitService(traffic);
    }

    @AfterEach
    void stop() {
        if (site != null) {
            site.close();
        }
        traffic.forEach(Traffic::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Redis 7.0", "Redis 8", "Valkey 9"})
    @SuppressWarnings("try") // the subscribers run while open
    void clientsSeeNoErrorAndLoseNothing(String server) throws Exception {
        start(binary(server), 2, 60_000);
        try (PubSubTraffic subscribers =
                new PubSubTraffic(routers.stream().map(Site.Router::port).toList(), model::mayRemain)) {
            move();
            Traffic.awaitService(traffic);
        }
        verify();
        assertThat(traffic).flatMap(Traffic::errors).isEmpty();
    }

    private static RedisBinary binary(String server) throws Exception {
        return switch (server) {
            case "Redis 8" -> OtherServers.redis8();
            case "Valkey 9" -> OtherServers.valkey();
            default -> RedisServer.version();
        };
    }

    @Test
    void moverIsKilledInEachPhase() throws Exception {
        killMoverInEachPhase(RedisServer.version());
    }

    @Test
    void primaryFailsOverAndRouterIsPausedAcrossTheCutover() throws Exception {
        failOverAndPauseRouter(RedisServer.version());
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"Redis 8", "Valkey 9"})
    void moverIsKilledOnOtherServers(String server) throws Exception {
        killMoverInEachPhase(binary(server));
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"Redis 8", "Valkey 9"})
    void primaryFailsOverOnOtherServers(String server) throws Exception {
        failOverAndPauseRouter(binary(server));
    }

    private void killMoverInEachPhase(RedisBinary binary) throws Exception {
        start(binary, 2, 60_000);
        for (Step step :
                List.of(Step.CLEAN, Step.COPY, Step.COMPARE, Step.HOLD, Step.SEAL, Step.LAST_COPY, Step.SWITCH)) {
            Program mover = startMover();
            runUntil(mover, "step " + step);
            if (step == Step.COPY) {
                awaitFirstCopies(mover);
            }
            mover.kill();
        }
        Traffic.awaitService(traffic); // a router ends the last hold
        site.startMove(store, "--cancel", "--force").awaitSuccess();
        assertThat(cluster.primaries())
                .allSatisfy(primary -> assertThat(ask(primary, "DBSIZE")).isEqualTo("0"));

        Program mover = startMover();
        runUntil(mover, "step SWITCH");
        mover.report("go");
        Program.until("the cutover", () -> !Files.readString(Path.of(store)).contains("holding"));
        mover.kill();
        move();
        verify();
    }

    private void failOverAndPauseRouter(RedisBinary binary) throws Exception {
        start(binary, 3, 3000);
        Program mover = startMover();
        runUntil(mover, "step COPY");
        awaitFirstCopies(mover);
        cluster.primaries().get(0).process().destroyForcibly();
        runUntil(mover, "step HOLD");
        routers.get(0).program().signal("STOP");
        mover.report("go");
        assertThat(runUntil(mover, "done")).doesNotEndWith("attempts: 1");
        Traffic.awaitService(traffic.subList(1, 2));
        routers.get(0).program().signal("CONT");
        verify();
    }

    @Test
    @Tag("exhaustive")
    void oldReleaseIsRefusedAndCannotWriteAfterAForcedCutover() throws Exception {
        List<String> baseline = BaselineRelease.commandOfFirstRelease();
        start(RedisServer.version(), 1, 60_000);
        Site.Router old = site.startRouter(baseline, "old", FreePorts.take(), store, "");
        old.program().awaitLine("serving");
        TestClient client = site.own(new TestClient(old.port()));
        model.mayRemain("k");
        assertThat(client.call("SET k before")).isEqualTo("+OK\r\n");
        assertThat(site.startClockwise("move", store, cluster.name(), "--yes").awaitLine("refused"))
                .contains("clockwise-old-");

        runUntil(startMover(), "done"); // skips the preflight, as if the router had started after it
        assertThat(client.call("SET k after")).startsWith("-");
        for (RedisServer source : site.servers) {
            try (TestClient direct = source.connect()) {
                direct.call("DEL clockwise:fence");
            }
        }
        Awaitility.await()
                .during(Duration.ofSeconds(3))
                .until(() -> client.call("SET k after").startsWith("-"));
        for (RedisServer source : site.servers) {
            try (TestClient direct = source.connect()) {
                assertThat(direct.call("GET k")).doesNotContain("after");
            }
        }
        assertThat(ask(cluster.primaries().get(0), "GET k")).isEqualTo("before");
        verify();
    }

    private void move() throws Exception {
        site.startClockwise("move", store, cluster.name(), "--yes", "--patience", "10")
                .awaitSuccess();
    }

    private Program startMover() throws IOException {
        Program mover =
                site.start("mover", Program.with(Program.java(SteppedMover.class), "mover", store, cluster.name()));
        mover.report("5 PT1S");
        return mover;
    }

    private void awaitFirstCopies(Program mover) throws IOException {
        mover.report("go");
        Program.until(
                "the first copies", () -> Long.parseLong(ask(cluster.primaries().get(0), "DBSIZE")) > 10);
    }

    /** Lets the mover run until it prints a line with the given prefix, and returns that line. */
    private String runUntil(Program mover, String prefix) throws Exception {
        while (true) {
            String line = mover.awaitLine("(step|done|undone) ");
            if (line.startsWith(prefix)) {
                return line;
            }
            assertThat(line).as("%s", site).startsWith("step");
            mover.report("go");
        }
    }

    /** Checks all replies and all keys. The old servers are stopped first, so the keys must come from the cluster. */
    private void verify() throws IOException {
        Traffic.awaitService(traffic);
        site.servers.forEach(RedisServer::close);
        Traffic.awaitService(traffic);
        traffic.forEach(Traffic::close);
        assertThat(traffic).flatMap(Traffic::wrongs).isEmpty();
        for (Site.Router router : routers) {
            assertThat(model.differences(router.port(), name -> true)).isEmpty();
        }
        assertThat(cluster.primaries())
                .filteredOn(primary -> primary.process().isAlive())
                .noneMatch(primary -> ask(primary, "KEYS clockwise:*").contains("clockwise"));
    }
}
