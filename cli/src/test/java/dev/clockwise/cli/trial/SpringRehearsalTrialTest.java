package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/guides/shard-an-existing-redis.md with Java applications whose rare operations {@code assess} does not
 * see. Each command is one that an earlier command has printed.
 */
@Tag("long")
@Tag("exhaustive")
class SpringRehearsalTrialTest {
    @Test
    void rareOperationsWorkOnThreeNodesAfterARehearsal() throws Exception {
        try (Deployment deployment = new Deployment()) {
            List<Integer> ports = deployment.startServers(3, RedisServer.version());
            String assessment;
            try (SpringApplications direct = new SpringApplications(ports.get(0))) {
                direct.fill();
                Path out = deployment.file("fleet");
                String[] assess = {"assess", "redis://127.0.0.1:" + ports.get(0), "--seconds=10", "--out=" + out};
                assessment =
                        Assessments.reportOf(out, () -> runUnderTraffic(deployment.startClockwise(assess), direct));
            }

            ChildProcess router = deployment.startClockwise(printedCommand(assessment, "up"));
            int port = portIn(router.awaitLine("serving"));
            String admin = "--admin=http://127.0.0.1:" + portIn(router.awaitLine(".*http://"));
            try (SpringApplications routed = new SpringApplications(port)) {
                routed.runRareOperations();
                assertThat(deployment.startClockwise("status", admin).awaitSuccess())
                        .contains("HEALTHY", "RENAME", "shop:sessions:…");

                String growth = assessment
                        .replace("HOST2:6379", "127.0.0.1:" + ports.get(1))
                        .replace("HOST3:6379", "127.0.0.1:" + ports.get(2) + " --yes --patience=10");
                String refusal = runUnderTraffic(deployment.startClockwise(printedCommand(growth, "move")), routed)
                        .awaitExit(1);
                assertThat(refusal).contains("risk (rehearsal)", "not moved");
                assertThat(runUnderTraffic(deployment.startClockwise(printedCommand(refusal, "move")), routed)
                                .awaitSuccess())
                        .containsPattern("Moved [1-9]");

                routed.runRareOperations();
                routed.verify();
            }

            for (RedisServer server : deployment.servers) {
                try (TestClient client = server.connect()) {
                    for (String group : List.of("pages::", "price:", "cart:", "redisson__timeout__set:{cart:")) {
                        assertThat(client.call("KEYS *" + group + "*")).contains(group);
                    }
                }
            }
            assertThat(router.output()).noneMatch(line -> line.contains("rejected"));
        }
    }

    /** Runs the frequent operations until a command has ended, and returns the command. */
    private static ChildProcess runUnderTraffic(ChildProcess command, SpringApplications applications)
            throws InterruptedException {
        while (command.isAlive()) {
            applications.verify();
            Thread.sleep(200);
        }
        return command;
    }

    private static String[] printedCommand(String output, String verb) {
        assertThat(output).containsOnlyOnce("  clockwise " + verb + " ");
        String start = output.substring(output.indexOf("  clockwise " + verb + " ") + "  clockwise ".length());
        return start.lines().findFirst().orElseThrow().split(" ", -1);
    }

    private static int portIn(String line) {
        return Integer.parseInt(line.replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
    }
}
