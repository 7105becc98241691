package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a confirmation covers only the risks that were shown before the prompt. */
@Tag("long")
@ExtendWith(StateFolder.class)
class MovePromptTest {
    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Runs a command, and makes a change while it waits for its confirmation. */
    private static CommandRun confirmAfter(Runnable change, String command) {
        InputStream answer = new ByteArrayInputStream("yes\n".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                change.run();
                return super.read(buffer, offset, length);
            }

            @Override
            public synchronized int read() {
                change.run();
                return super.read();
            }
        };
        return CommandRun.typing(answer, command.split(" ", -1));
    }

    private void fill(String id) {
        fleet.callNode(
                id,
                FleetOperator.keys().map(key -> " foreign" + key + " x").collect(Collectors.joining("", "MSET", "")));
    }

    @Test
    void forceDoesNotCoverASecondTargetThatFills() throws Exception {
        new FleetOperator(fleet).startNodes(2, 1);
        String move = "move --force -t " + fleet.topologyFile() + " --replace a="
                + fleet.startNode("first").address() + " --replace b="
                + fleet.startNode("second").address();
        fill("first");

        CommandRun run = confirmAfter(() -> fill("second"), move);

        assertThat(run.err()).contains("changed during the prompt", "node \"b\"");
        assertThat(fleet.callNode("second", "KEYS foreign*")).startsWith("*" + FleetOperator.KEYS);
        assertThat(confirmAfter(() -> {}, move).code()).isZero();
    }

    @Test
    void slotMoveChecksTheServersAgain() throws Exception {
        LocalCluster cluster = fleet.startCluster(2, 0);
        int port = cluster.primaries().get(1).port();
        TestClient source = fleet.add(new TestClient(cluster.primaries().get(0).port()));

        CommandRun run = confirmAfter(
                () -> assertThatCode(() -> source.call("CONFIG SET notify-keyspace-events Egx"))
                        .doesNotThrowAnyException(),
                "move -t " + cluster.name() + " --weight 127.0.0.1:" + port + "=2");

        assertThat(run.err()).contains("changed during the prompt", "nothing was changed");
    }
}
