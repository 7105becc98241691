package dev.clockwise.mover.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves the slot of the tag <code>{b}</code> between two real servers. The mover's delays run five times faster. */
final class SlotMoveFixture implements ClusterMover.Listener, MoverClock {
    static final int SLOT = 3300;

    final LocalRedis source;
    final LocalRedis target;
    final List<String> notes = new ArrayList<>();
    Runnable onProgress = () -> {};

    private long skippedNanos;

    SlotMoveFixture(List<LocalRedis> servers) {
        source = servers.get(0);
        target = servers.get(1);
    }

    static String address(LocalRedis server) {
        return LocalRedis.HOST + ":" + server.port();
    }

    /** Runs the commands on one connection, requires each to succeed, and returns the last reply. */
    static String run(LocalRedis server, String... commands) {
        try (TestClient client = new TestClient(server.port())) {
            String reply = "";
            for (String command : commands) {
                reply = client.call(command).strip();
                assertThat(reply).as(command).doesNotStartWith("-");
            }
            return reply.replaceFirst("^\\$\\d+\r\n", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number that follows the first match of a pattern in {@code INFO}, or 0. */
    static long statistic(LocalRedis server, String prefix) {
        Matcher value = Pattern.compile(prefix + "(\\d+)").matcher(run(server, "INFO all"));
        return value.find() ? Long.parseLong(value.group(1)) : 0;
    }

    void fill(int database, int keys, int bytesEach) {
        run(
                source,
                Stream.concat(
                                Stream.of("SELECT " + database),
                                IntStream.range(0, keys).mapToObj(i -> "SET {b}" + i + " " + "v".repeat(bytesEach)))
                        .toArray(String[]::new));
    }

    /** Appends 2 MB of incompressible elements to a list at the source. */
    void growList(String key) {
        Random random = new Random(1);
        byte[] element = new byte[100_000];
        try (TestClient client = new TestClient(source.port())) {
            for (int i = 0; i < 20; i++) {
                random.nextBytes(element);
                assertThat(client.call("RPUSH".getBytes(UTF_8), key.getBytes(UTF_8), element))
                        .startsWith(':');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Simulates a killed mover: opens the slot and migrates only the key <code>{b}0</code> of the given database. */
    void openSlot(int database) {
        run(target, "CLUSTER SETSLOT " + SLOT + " IMPORTING " + run(source, "CLUSTER MYID"));
        run(
                source,
                "CLUSTER SETSLOT " + SLOT + " MIGRATING " + run(target, "CLUSTER MYID"),
                "SELECT " + database,
                "MIGRATE " + LocalRedis.HOST + " " + target.port() + " {b}0 " + database + " 60000");
    }

    /** Asserts that the slot is closed, and that one server has and serves all keys of a database. */
    void assertAllAt(LocalRedis owner, int database, int keys) {
        for (LocalRedis server : List.of(source, target)) {
            assertThat(run(server, "CLUSTER NODES")).doesNotContain("[");
        }
        assertThat(run(owner, "SELECT " + database, "GET {b}0", "DBSIZE")).isEqualTo(":" + keys);
    }

    SlotPreflight preflight() {
        return withClient(cluster -> SlotPreflight.of(cluster, snapshot(cluster), goal(cluster), false));
    }

    List<String> findings() {
        return preflight().findings().stream()
                .map(finding -> finding.level() + " " + finding.name() + ": " + finding.text())
                .toList();
    }

    /** Runs the mover without preflight checks, to simulate a problem that they missed. */
    ClusterMover.Result move() {
        return withClient(cluster -> ClusterMover.forGoal(goal(cluster), cluster, Throttle.DEFAULT, 0, this)
                .run());
    }

    ClusterMover.Result cancel() {
        return withClient(cluster -> ClusterMover.forCancel(null, cluster, this).run());
    }

    private <T> T withClient(Function<ClusterClient, T> work) {
        return ClusterClient.withCluster("cluster://" + address(source), UnaryOperator.identity(), this, work);
    }

    private ClusterSnapshot snapshot(ClusterClient cluster) {
        return cluster.settledSnapshot(List.of(address(target)));
    }

    private SlotGoal goal(ClusterClient cluster) {
        List<String> before = SlotTransfer.ownersBySlot(snapshot(cluster).topology());
        List<String> wanted = new ArrayList<>(before);
        wanted.set(SLOT, address(target));
        Map<String, List<String>> replicas = Map.of(address(source), List.of(), address(target), List.of());
        return new SlotGoal(null, before, wanted, replicas, List.of(address(target)), List.of());
    }

    @Override
    public long nanoTime() {
        return SYSTEM.nanoTime() + skippedNanos;
    }

    @Override
    public void sleep(Duration duration) {
        skippedNanos += duration.toNanos() * 4 / 5;
        SYSTEM.sleep(duration.dividedBy(5));
    }

    @Override
    public void onProgress(int slots, long keys) {
        onProgress.run();
    }

    @Override
    public void onNotice(String line) {
        notes.add(line);
    }
}
