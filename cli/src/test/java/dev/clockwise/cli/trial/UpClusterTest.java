package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The demo of docs/guides/choosing-a-backend.md, by the two commands that it prints. */
@Tag("long")
@Tag("exhaustive")
class UpClusterTest {

    @Test
    void aNodeJoinsAndAPrimaryDiesUnderTraffic() throws Exception {
        try (Site site = new Site()) {
            Program up = site.startClockwise("up", "--cluster", "--traffic", "--port=0", "--admin-port=off");
            int port = Integer.parseInt(up.awaitLine("serving").replaceFirst(".*\\.1:(\\d+):.*", "$1"));
            String join = up.awaitLine("  clockwise move").replace("  clockwise ", "");
            long primary = Long.parseLong(up.awaitLine("  kill -9").replace("  kill -9 ", ""));

            site.startClockwise((join + " --yes").split(" ", -1)).awaitSuccess();
            assertThat(up.awaitLine(".*traffic on 4 nodes")).contains(" 0 misses, 0 stale values, 0 errors");

            try (TestClient client = new TestClient(port)) {
                String before = client.call("DBSIZE");
                assertThat(before).matches(":[1-9]\\d{2,}\r\n");
                ProcessHandle dead = ProcessHandle.of(primary).orElseThrow();
                dead.destroyForcibly();
                dead.onExit().join();
                Program.until(
                        "the replica serves all keys",
                        () -> client.call("DBSIZE").equals(before));
            }
        }
    }

    @Test
    void theDemoMovesIntoItsEmptyClusterUnderTraffic() throws Exception {
        try (Site site = new Site()) {
            Program up = site.startClockwise("up", "--empty-cluster", "--traffic", "--port=0", "--admin-port=off");
            String move = up.awaitLine("  clockwise move .*cluster://").replace("  clockwise ", "");
            up.awaitLine(".*traffic on 4 nodes");
            site.startClockwise((move + " --yes").split(" ", -1)).awaitSuccess();
            assertThat(up.awaitLine(".*traffic on 3 nodes")).contains(" 0 misses, 0 stale values, 0 errors");
        }
    }
}
