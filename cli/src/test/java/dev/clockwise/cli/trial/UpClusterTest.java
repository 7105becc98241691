package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts the cluster demos of docs/guides/choosing-a-backend.md, and runs the commands that they suggest. */
@Tag("long")
@Tag("exhaustive")
class UpClusterTest {

    @Test
    void demoSurvivesNodeAdditionAndPrimaryCrash() throws Exception {
        try (Deployment deployment = new Deployment()) {
            ChildProcess demo =
                    deployment.startClockwise("up", "--cluster", "--traffic", "--port=0", "--admin-port=off");
            int port = Integer.parseInt(demo.awaitLine("serving").replaceFirst(".*\\.1:(\\d+):.*", "$1"));
            String addNodeCommand = demo.awaitLine("  clockwise move").replace("  clockwise ", "");
            long primaryPid = Long.parseLong(demo.awaitLine("  kill -9").replace("  kill -9 ", ""));

            deployment
                    .startClockwise((addNodeCommand + " --yes").split(" ", -1))
                    .awaitSuccess();
            assertThat(demo.awaitLine(".*traffic on 4 nodes")).contains(" 0 misses, 0 stale values, 0 errors");

            try (TestClient client = new TestClient(port)) {
                String sizeBefore = client.call("DBSIZE");
                assertThat(sizeBefore).matches(":[1-9]\\d{2,}\r\n");
                ProcessHandle primary = ProcessHandle.of(primaryPid).orElseThrow();
                primary.destroyForcibly();
                primary.onExit().join();
                ChildProcess.waitUntil(
                        "the replica serves all keys",
                        () -> client.call("DBSIZE").equals(sizeBefore));
            }
        }
    }

    @Test
    void demoMovesIntoEmptyClusterUnderTraffic() throws Exception {
        try (Deployment deployment = new Deployment()) {
            ChildProcess demo =
                    deployment.startClockwise("up", "--empty-cluster", "--traffic", "--port=0", "--admin-port=off");
            String moveCommand = demo.awaitLine("  clockwise move .*cluster://").replace("  clockwise ", "");
            demo.awaitLine(".*traffic on 4 nodes");
            deployment.startClockwise((moveCommand + " --yes").split(" ", -1)).awaitSuccess();
            assertThat(demo.awaitLine(".*traffic on 3 nodes")).contains(" 0 misses, 0 stale values, 0 errors");
        }
    }
}
