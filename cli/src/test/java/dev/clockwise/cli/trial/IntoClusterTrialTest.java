package dev.clockwise.cli.trial;

import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.move.Step;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static final String ROUTER_SETTINGS = ", timeouts: { connect: 60s, reply: 60s }";

    private final KeyspaceModel model = new KeyspaceModel(4000);
    private final List<Deployment.Router> routers = new ArrayList<>();
    private final List<ModelWorkload> workloads = new ArrayList<>();
    private Deployment deployment;
    private LocalCluster cluster;
    private String topologyUri;

    private void start(RedisBinary target, int primaries, int nodeTimeoutMillis) throws Exception {
        deployment = new Deployment();
        topologyUri = deployment.file("topology.yaml").toString();
        deployment.publishInitialTopology(
                topologyUri, deployment.startServers(4, RedisServer.version(), "--notify-keyspace-events", "K$"));
        for (int port : FreePorts.take(2)) {
            routers.add(deployment.startRouter("router-" + port, port, topologyUri, ROUTER_SETTINGS));
        }
        cluster = deployment.register(LocalCluster.start(
                target,
                primaries,
                1,
                "--notify-keyspace-events",
                "K$",
                "--cluster-node-timeout",
                "" + nodeTimeoutMillis));
        model.addBigKeys(4000, name -> true);
        for (int server = 0; server < 4; server++) {
            model.populate(deployment.servers.get(server), deployment.keysOwnedBy(server, 4));
        }
        for (Deployment.Router router : routers) {
            router.process().awaitLine("serving");
            workloads.add(new ModelWorkload(model, router.port(), 300));
        }
        ModelWorkload.awaitProgress(workloads);
    }

    @AfterEach
    void stop() {
        if (deployment != null) {
            deployment.close();
        }
        workloads.forEach(ModelWorkload::close);
    }

    @Test
    void clientsOfRedis7SeeNoErrorAndLoseNothing() throws Exception {
        clientsSeeNoErrorAndLoseNothing("Redis 7.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Redis 8", "Valkey 9"})
    @SuppressWarnings("try") // the subscribers run while open
    @Tag("exhaustive")
    void clientsSeeNoErrorAndLoseNothing(String server) throws Exception {
        start(binary(server), 2, 60_000);
        try (PubSubWorkload subscribers =
                new PubSubWorkload(routers.stream().map(Deployment.Router::port).toList(), model::allowExtraKey)) {
            runMoveCommand();
            ModelWorkload.awaitProgress(workloads);
        }
        verifyRepliesAndData();
        assertThat(workloads).flatMap(ModelWorkload::errors).isEmpty();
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
            ChildProcess mover = startMover();
            runUntil(mover, "step " + step);
            if (step == Step.COPY) {
                awaitFirstCopies(mover);
            }
            mover.kill();
        }
        ModelWorkload.awaitProgress(workloads); // a router releases the hold that the last mover left
        deployment.startMove(topologyUri, "--cancel", "--force").awaitSuccess();
        assertThat(cluster.primaries())
                .allSatisfy(primary -> assertThat(ask(primary, "DBSIZE")).isEqualTo("0"));

        ChildProcess mover = startMover();
        runUntil(mover, "step SWITCH");
        mover.writeLine("go");
        ChildProcess.waitUntil(
                "the cutover", () -> !Files.readString(Path.of(topologyUri)).contains("holding"));
        mover.kill();
        runMoveCommand();
        verifyRepliesAndData();
    }

    private void failOverAndPauseRouter(RedisBinary binary) throws Exception {
        start(binary, 3, 3000);
        ChildProcess mover = startMover();
        runUntil(mover, "step COPY");
        awaitFirstCopies(mover);
        cluster.primaries().get(0).process().destroyForcibly();
        runUntil(mover, "step HOLD");
        routers.get(0).process().signal("STOP");
        mover.writeLine("go");
        assertThat(runUntil(mover, "done")).doesNotEndWith("attempts: 1");
        ModelWorkload.awaitProgress(workloads.subList(1, 2));
        routers.get(0).process().signal("CONT");
        verifyRepliesAndData();
    }

    private void runMoveCommand() throws Exception {
        deployment
                .startClockwise("move", topologyUri, cluster.name(), "--yes", "--patience", "10")
                .awaitSuccess();
    }

    private ChildProcess startMover() throws IOException {
        ChildProcess mover = deployment.startProcess(
                "mover",
                ChildProcess.withArguments(
                        ChildProcess.javaCommand(SteppedMover.class), "mover", topologyUri, cluster.name()));
        // Start the move. SteppedMover reads a node count and a router timeout.
        mover.writeLine("5 PT1S");
        return mover;
    }

    private void awaitFirstCopies(ChildProcess mover) throws IOException {
        mover.writeLine("go");
        ChildProcess.waitUntil(
                "the first copies", () -> Long.parseLong(ask(cluster.primaries().get(0), "DBSIZE")) > 10);
    }

    /** Lets the mover run until it prints a line with the given prefix, and returns that line. */
    private String runUntil(ChildProcess mover, String prefix) throws Exception {
        while (true) {
            String line = mover.awaitLine("(step|done|undone) ");
            if (line.startsWith(prefix)) {
                return line;
            }
            assertThat(line).as("%s", deployment).startsWith("step");
            mover.writeLine("go");
        }
    }

    /** Checks all replies and all keys. The old servers are stopped first, so the keys must come from the cluster. */
    private void verifyRepliesAndData() throws IOException {
        ModelWorkload.awaitProgress(workloads);
        deployment.servers.forEach(RedisServer::close);
        ModelWorkload.awaitProgress(workloads);
        workloads.forEach(ModelWorkload::close);
        assertThat(workloads).flatMap(ModelWorkload::violations).isEmpty();
        for (Deployment.Router router : routers) {
            assertThat(model.differences(router.port(), name -> true)).isEmpty();
        }
        assertThat(cluster.primaries())
                .filteredOn(primary -> primary.process().isAlive())
                .noneMatch(primary -> ask(primary, "KEYS clockwise:*").contains("clockwise"));
    }
}
