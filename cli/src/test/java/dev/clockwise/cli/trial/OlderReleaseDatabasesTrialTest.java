package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs release 1.2.0, which has no {@code databases} field, against a fleet that uses it. */
@Tag("long")
@Tag("exhaustive")
class OlderReleaseDatabasesTrialTest {
    private static final int KEYS = 100;

    private final List<Integer> ports = FreePorts.take(2);

    @Test
    void itBlocksTheChangeAndCannotDamageTheFleetAfterward() throws Exception {
        List<String> older = BaselineRelease.commandOfRelease12();
        try (Deployment deployment = new Deployment()) {
            String store = new ReplicatedServers(deployment, RedisServer.version()).topologyUri;
            Path oldFile = deployment.file("old.yaml");
            Path rewritten = deployment.file("rewritten.yaml");
            run(deployment, older, "topology show -t " + store + " --save " + oldFile)
                    .awaitSuccess();
            run(deployment, Deployment.clockwiseCommand(), "topology show -t " + store + " --save " + rewritten)
                    .awaitSuccess();
            assertThat(rewritten).hasSameBinaryContentAs(oldFile);

            ChildProcess oldRouter = deployment
                    .startRouter(older, "older", ports.get(0), store, "")
                    .process();
            oldRouter.awaitLine("serving");
            ChildProcess.waitUntil(
                    "the router's presence",
                    () -> deployment.servers.get(0).call("CLIENT LIST").contains("serves:"));
            String raise = "plan --databases 2 --apply -t " + store;
            run(deployment, Deployment.clockwiseCommand(), raise).awaitLine(".*runs an older release");
            deployment.startMove(store, "--databases", "2").awaitLine(".*runs an older release");
            oldRouter.kill();
            run(deployment, Deployment.clockwiseCommand(), raise).awaitSuccess();

            ChildProcess newRouter =
                    deployment.startRouter("newer", ports.get(1), store, "").process();
            newRouter.awaitLine("serving");
            callForAllKeys("SET k%d v", "+OK\r\n");
            run(deployment, older, "move --yes --force --remove n1 -t " + store).awaitLine(".*\"databases\"");
            run(deployment, older, "audit --remove --yes -t " + store).awaitLine(".*\"databases\"");
            run(deployment, older, "move --yes --force --remove n1 -t " + oldFile)
                    .awaitLine(".*only db0 can move");

            deployment.startMove(store, "--remove", "n1", "--patience", "10").awaitSuccess();
            run(deployment, older, "audit --remove --yes --trust-file -t " + oldFile)
                    .awaitLine(".*fenced");
            oldRouter.restart();
            oldRouter.awaitLine("serving");
            try (TestClient client = new TestClient(ports.get(0))) {
                assertThat(client.call("FLUSHALL")).startsWith("-");
                assertThat(client.call("DEL k1")).startsWith("-");
            }
            callForAllKeys("GET k%d", TestClient.bulk("v"));

            // Lowering the count allows a downgrade, although the history still has the field.
            oldRouter.kill();
            try (TestClient client = new TestClient(ports.get(1))) {
                assertThat(client.call("SELECT 1") + client.call("FLUSHDB")).isEqualTo("+OK\r\n+OK\r\n");
            }
            // The router remembers for two minutes that a client has used the database.
            newRouter.kill();
            newRouter.restart();
            newRouter.awaitLine("serving");
            deployment.startMove(store, "--databases", "1", "--patience", "10").awaitSuccess();
            oldRouter.restart();
            oldRouter.awaitLine("serving");
            run(deployment, older, "move --yes --patience 10 --remove n2 -t " + store)
                    .awaitSuccess();
            run(deployment, older, "audit --remove --yes -t " + store).awaitSuccess();
            try (TestClient client = new TestClient(ports.get(0))) {
                assertThat(client.call("KEYS k*")).startsWith("*" + KEYS + "\r\n");
            }
        }
    }

    private void callForAllKeys(String command, String reply) throws Exception {
        try (TestClient client = new TestClient(ports.get(1))) {
            for (int database = 0; database < 2; database++) {
                assertThat(client.call("SELECT " + database)).startsWith("+OK");
                for (int i = 0; i < KEYS; i++) {
                    assertThat(client.call(command.formatted(i))).isEqualTo(reply);
                }
            }
        }
    }

    private static ChildProcess run(Deployment deployment, List<String> release, String line) throws Exception {
        String[] arguments = line.split(" ", -1);
        return deployment.startProcess(arguments[0], ChildProcess.withArguments(release, arguments));
    }
}
