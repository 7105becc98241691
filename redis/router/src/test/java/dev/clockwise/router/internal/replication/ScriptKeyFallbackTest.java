package dev.clockwise.router.internal.replication;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.script.ScriptReport;
import dev.clockwise.router.internal.script.ScriptWrapper;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.internal.document.Member;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a wrapped script reports the keys that it writes when {@code COMMAND GETKEYS} is unavailable. */
@Tag("every-redis")
class ScriptKeyFallbackTest {
    private static final String[] WITHOUT_COMMAND = {"--rename-command", "COMMAND", ""};

    @RegisterExtension
    private static final TestFleet fleet = new TestFleet();

    private static RedisServer serverWithoutCommand;
    private static RedisServer serverDenyingCommand;

    @BeforeAll
    static void start() throws Exception {
        serverWithoutCommand = fleet.add(RedisServer.start(WITHOUT_COMMAND));
        serverDenyingCommand = fleet.startServer();
        try (TestClient client = serverDenyingCommand.connect()) {
            assertThat(client.call("ACL SETUSER default -command")).isEqualTo("+OK\r\n");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RPOPLPUSH list out                                  | list out
            lmove list out LEFT RIGHT                           | list out
            RENAME list out                                     | list out
            COPY list out                                       | list out
            SMOVE set out 1                                     | set out
            SUNIONSTORE out set                                 | out set
            ZUNIONSTORE out 1 zset                              | out zset
            BITFIELD out SET u8 0 1                             | out
            BITOP NOT out text                                  | out text
            SORT list LIMIT 0 1 store out                       | out
            SORT list GET store STORE out                       | out
            SORT list                                           | ''
            GEORADIUS geo 1 1 5 km STORE out                    | out
            GEORADIUSBYMEMBER geo store 5 km STOREDIST out      | out
            LMPOP 3 none1 none2 list LEFT                       | none1 none2 list
            ZMPOP 2 none zset MIN COUNT 1                       | none zset
            BLMPOP 0 2 none list LEFT                           | none list
            XGROUP CREATE stream other 0                        | stream
            XREADGROUP GROUP streams streams STREAMS stream >   | stream
            XCLAIM stream streams consumer 0 1-1                | stream
            PING hello                                          | ''
            SELECT 0                                            | ''
            INFO server                                         | ''
            OBJECT ENCODING list                                | ''
            ZUNION 1 zset                                       | ''
            """)
    void wrapperReportsTheWrittenKeysAndNoOtherArguments(String command, String expectedKeys) throws IOException {
        assumeTrue(!command.contains("MPOP") || RedisServer.version().isAtLeast(7, 0), "the command needs Redis 7.0");
        assertReportsKeys(command, expectedKeys, serverWithoutCommand, serverDenyingCommand);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BLMOVE list out LEFT RIGHT 0                        | list out
            BLPOP none1 none2 list 0                            | none1 none2 list
            BZPOPMIN none zset 0                                | none zset
            MSETEX 2 one v two v EX 100                         | one two
            """)
    @Tag("long")
    void wrapperReportsTheKeysOfCommandsThatOnlyNewerServersRunInScripts(String command, String expectedKeys)
            throws Exception {
        RedisServer without = fleet.add(RedisServer.start(OtherServers.redis8(), WITHOUT_COMMAND));
        RedisServer denying = fleet.add(RedisServer.start(OtherServers.redis8()));
        assertThat(denying.call("ACL SETUSER default -command")).isEqualTo("+OK\r\n");
        assertReportsKeys(command, expectedKeys, without, denying);
    }

    private static void assertReportsKeys(String command, String expectedKeys, RedisServer... servers)
            throws IOException {
        for (RedisServer server : servers) {
            try (TestClient client = server.connect()) {
                for (String line : List.of(
                        "FLUSHALL",
                        "RPUSH list 1 2",
                        "SADD set 1",
                        "ZADD zset 1 a",
                        "SET text v",
                        "GEOADD geo 1 1 store",
                        "XADD stream 1-1 f v",
                        "XGROUP CREATE stream streams 0")) {
                    assertThat(client.call(line)).doesNotStartWith("-");
                }
                String script = "redis.call('" + command.replace(" ", "', '") + "')";
                Script wrapped = new Script(script.getBytes(UTF_8));
                byte[] argument = ScriptWrapper.argument(ScriptWrapper.Replication.ON, GuardMode.OFF, new byte[0]);

                String reply = client.ask(
                        "EVAL", new String(wrapped.wrapper().text(), UTF_8), "0", new String(argument, UTF_8));

                assertThat(reply).doesNotStartWith("-");
                List<byte[]> writtenKeys = ScriptReport.parse(Unpooled.copiedBuffer(reply, UTF_8), wrapped.sha())
                        .writtenKeys();
                assertThat(String.join(
                                " ",
                                writtenKeys.stream()
                                        .map(key -> new String(key, UTF_8))
                                        .toList()))
                        .isEqualTo(expectedKeys);
            }
        }
    }

    @Test
    void jobsMovedToAnUndeclaredListSurviveTheLossOfThePrimary() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(3, 1);
        TestClient client = router.openClient();
        String primary = router.holders("{q}").get(0);
        fleet.kill(primary);
        fleet.restart(primary, WITHOUT_COMMAND);
        until(() -> client.call("EXISTS {q}").equals(":0\r\n"));
        router.startReplication(topology -> topology.withReplicas(2));
        router.awaitAllInSync();
        for (int job = 0; job < 20; job++) {
            client.call("LPUSH {q}waiting " + job);
            assertThat(client.ask("EVAL", "return redis.call('RPOPLPUSH', KEYS[1], '{q}active')", "1", "{q}waiting"))
                    .isEqualTo(bulk(Integer.toString(job)));
        }

        fleet.kill(primary);
        until(() -> router.member(primary).state() != Member.State.IN_SYNC);

        assertThat(client.call("LLEN {q}active")).isEqualTo(":20\r\n");
    }
}
