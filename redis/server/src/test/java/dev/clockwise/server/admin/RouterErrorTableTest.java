package dev.clockwise.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Sharding;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pins the texts, prefixes and metric labels in {@code router-errors.tsv}, on real servers. */
class RouterErrorTableTest {
    private static final Pattern SAMPLE =
            Pattern.compile("commands_rejected_total\\{.*command=\"(.*)\",reason=\"(.*)\"} (\\d+)");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Keys with different owners, which replace $A and $B in the table. */
    private List<String> keys = List.of("", "");

    @Test
    void standaloneErrorsMatchTheTable() throws Exception {
        assertRows("standalone", start(", deny: [KEYS]"));
    }

    @Test
    @Tag("long")
    void loginErrorsMatchTheTable() throws Exception {
        String users = ", users: [{ name: app, password: '" + ServedRouter.PASSWORD_HASH + "' }]";
        assertRows("users", ServedRouter.startOnNewNodes(fleet, users));
    }

    @Test
    @Tag("long")
    void shardPrefixAndDatabaseErrorsMatchTheTable() throws Exception {
        ServedRouter router = start("");
        router.serve(router.revision()
                .then(router.topology()
                        .withSharding(Sharding.of(List.of("s:", "t:"), "a"))
                        .withDatabases(2)));
        assertRows("sharded", router);
    }

    @Test
    @Tag("long")
    void outageErrorsMatchTheTable() throws Exception {
        assertRows("down", startWithDeadNode(""));
    }

    @Test
    @Tag("long")
    void rerouteErrorsMatchTheTable() throws Exception {
        assertRows("rerouted", startWithDeadNode(", policy: reroute"));
    }

    @Test
    @Tag("long")
    void replicationErrorsMatchTheTable() throws Exception {
        ServedRouter router = start(", replication: { largestKey: 1KB }");
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(2))));
        TestClient client = router.openClient();
        await().until(() -> client.call("SET k v").equals("+OK\r\n"));
        assertRows("replicated", router);
    }

    @Test
    @Tag("long")
    void clusterErrorsMatchTheTable() throws Exception {
        assertRows(
                "cluster",
                ServedRouter.start(
                        fleet.newClusterRouter(fleet.startCluster(1, 0).name())));
    }

    private ServedRouter start(String settings) throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, settings);
        keys = router.keysWithDifferentOwners();
        return router;
    }

    private ServedRouter startWithDeadNode(String settings) throws Exception {
        ServedRouter router = start(settings);
        String owner = router.owner(keys.get(0));
        fleet.kill(owner);
        router.await(owner, NodeState.DOWN);
        return router;
    }

    private void assertRows(String scenario, ServedRouter router) throws Exception {
        List<String> expected;
        try (InputStream table = requireNonNull(getClass().getResourceAsStream("router-errors.tsv"))) {
            expected = new String(table.readAllBytes(), UTF_8)
                    .lines()
                    .filter(row -> row.startsWith(scenario + "\t"))
                    .toList();
        }
        List<String> actual = new ArrayList<>();
        for (String row : expected) {
            String commands = row.split("\t", -1)[1];
            actual.add(scenario + "\t" + commands + "\t" + labelsAndError(router, commands));
        }
        assertThat(actual).isNotEmpty().containsExactlyElementsOf(expected);
    }

    private static String replyTo(TestClient client, String command) throws IOException {
        try {
            return client.call(command);
        } catch (EOFException closed) {
            return "(closed)";
        }
    }

    private String labelsAndError(ServedRouter router, String commands) throws Exception {
        TestClient client = router.openClient();
        String before = "";
        String reply = "";
        for (String command : commands.split(", ", -1)) {
            before = router.get("/metrics").body();
            reply = replyTo(
                    client,
                    command.replace("$A", keys.get(0))
                            .replace("$B", keys.get(1))
                            .replace("$FENCE", Fence.KEY)
                            .replace("$STATE", ReservedKeys.REPLICATION)
                            .replace("$LARGE", "v".repeat(2000)));
        }
        List<String> unchanged =
                SAMPLE.matcher(before).results().map(sample -> sample.group()).toList();
        String labels = SAMPLE.matcher(router.get("/metrics").body())
                .results()
                .filter(sample -> !unchanged.contains(sample.group()))
                .map(sample -> sample.group(1) + " " + sample.group(2))
                .collect(Collectors.joining(", "));
        // The cause depends on whether an event loop has tried to reconnect yet.
        return labels + "\t" + reply.strip().replaceAll("at \\S+ is down \\(.*\\):", "at ADDRESS is down (CAUSE):");
    }
}
