package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs release 1.3.0, which has neither {@code followTags} nor binary prefixes, against a fleet that uses them. */
@Tag("long")
@Tag("exhaustive")
class OlderReleaseShardingTrialTest {
    private static final int KEYS = 100;

    private final List<Integer> ports = FreePorts.take(2);

    @ParameterizedTest
    @CsvSource({"--follow-tags, lock:{cart:%d}", "--shard-hex=7f, \u007fkey%d", "--shard-hex=6120623a, a b:%d"})
    void itBlocksTheChangeAndCannotDamageTheFleetAfterward(String option, String key) throws Exception {
        List<String> older = BaselineRelease.command();
        try (Deployment deployment = new Deployment()) {
            List<Integer> servers = deployment.startServers(2, RedisServer.version());
            Path store = deployment.file("topology.yaml");
            String document =
                    "clockwise: 1\nplacement: { type: slots, tag: '{}', shardPrefixes: ['cart:'], unshardedNode: a }\n"
                            + "nodes: [{ id: a, address: '127.0.0.1:" + servers.get(0) + "' }]\n";
            Files.writeString(store, document);
            String growth = "move --yes --patience 10 --add b --address b=127.0.0.1:" + servers.get(1) + " -t " + store;
            ChildProcess oldRouter = deployment
                    .startRouter(older, "older", ports.get(0), store.toString(), "")
                    .process();
            deployment
                    .startRouter("newer", ports.get(1), store.toString(), "")
                    .process()
                    .awaitLine("serving");
            oldRouter.awaitLine("serving");
            callForAllKeys("+OK\r\n", "SET", key, "v");
            RedisServer first = deployment.servers.get(0);
            ChildProcess.waitUntil(
                    "the rehearsal and the older router",
                    () -> first.call("EXISTS clockwise:rehearsal").startsWith(":1")
                            && first.call("CLIENT LIST").matches("(?s).*/f3/\\w+,serves:.*"));

            run(deployment, Deployment.clockwiseCommand(), growth.replace(" --yes", ""))
                    .awaitLine(".*older releases record nothing");
            run(deployment, Deployment.clockwiseCommand(), growth + " " + option)
                    .awaitLine(".*runs an older release");
            run(deployment, older, growth).awaitSuccess(); // treats the records as an unsharded key
            Path oldFile = Files.copy(store, deployment.file("old.yaml"));
            oldRouter.kill();
            run(deployment, Deployment.clockwiseCommand(), "move --yes --patience 10 " + option + " -t " + store)
                    .awaitSuccess();
            assertThat(deployment.keyCount(1)).isGreaterThan(KEYS / 4);

            for (String command : List.of("move --yes --force --remove b", "audit --remove --yes")) {
                run(deployment, older, command + " -t " + store).awaitLine(".*(\"followTags\"|shard prefix)");
            }
            run(deployment, older, "audit --remove --yes --trust-file -t " + oldFile)
                    .awaitLine(".*have seen a newer topology");
            run(deployment, older, "move --yes --force --remove b -t " + oldFile)
                    .awaitLine(".*nothing was changed");
            deployment
                    .startRouter(older, "stale", ports.get(0), oldFile.toString(), "")
                    .process()
                    .awaitLine("serving");
            try (TestClient client = new TestClient(ports.get(0))) {
                assertThat(client.call("FLUSHALL")).startsWith("-");
                assertThat(client.ask("SET", key.formatted(1), "stale")).startsWith("-");
            }
            callForAllKeys(TestClient.bulk("v"), "GET", key);
        }
    }

    /** Sends a command for each key. Its second word is the format of the keys. */
    private void callForAllKeys(String reply, String... command) throws Exception {
        try (TestClient client = new TestClient(ports.get(1))) {
            for (int i = 0; i < KEYS; i++) {
                String[] words = command.clone();
                words[1] = command[1].formatted(i);
                assertThat(client.ask(words)).isEqualTo(reply);
            }
        }
    }

    private static ChildProcess run(Deployment deployment, List<String> release, String line) throws Exception {
        String[] arguments = line.split(" ", -1);
        return deployment.startProcess(arguments[0], ChildProcess.withArguments(release, arguments));
    }
}
