package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@link KeyspaceModel} agrees with a real Redis server, and that it detects each kind of corruption. */
@Tag("long")
class KeyspaceModelTest {

    private final KeyspaceModel model = new KeyspaceModel(200);
    private RedisServer server;

    @BeforeEach
    void setUp() throws Exception {
        server = RedisServer.start();
        model.addBigKeys(200, name -> true);
        model.populate(server, name -> true);
    }

    @AfterEach
    void tearDown() {
        server.close();
    }

    @Test
    void singleRedisServerSatisfiesTheModel() throws IOException {
        ModelWorkload workload = new ModelWorkload(model, server.port(), 100_000);
        try (workload) {
            ModelWorkload.awaitProgress(List.of(workload));
            ChildProcess.waitUntil(
                    "enough commands",
                    () -> workload.commandCount() > 5000
                            || !workload.violations().isEmpty());
        }
        assertThat(workload.violations()).isEmpty();
        assertThat(workload.errors()).isEmpty();
        assertThat(model.differences(server, name -> true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INCR COUNTER:0", "SET TEXT:1 100000002", "PERSIST EXPIRING:2", "EXPIRE LIST:3 86400",
                        "RPOPLPUSH LIST:11 LIST:11",
                "HSET HASH:4 100000008 1", "SPOP SET:big:0", "ZINCRBY SORTED:6 1 100000013", "DEL STREAM:7",
                        "SET stray 1"
            })
    void finalCheckDetectsCorruptedKey(String corruptingCommand) throws IOException {
        send(corruptingCommand);
        assertThat(model.differences(server, name -> true))
                .singleElement()
                .asString()
                .contains(corruptingCommand.split(" ", -1)[1]);
    }

    @Test
    void finalCheckDetectsKeyLeftOnPreviousOwner() throws IOException {
        assertThat(model.differences(server, name -> !name.equals("SET:5")))
                .singleElement()
                .asString()
                .startsWith("SET:5 does not belong");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCR COUNTER:0", "SET TEXT:1 100000002", "DEL HASH:4"})
    void clientsDetectDuplicateStaleAndLostWrites(String corruptingCommand) throws IOException {
        send(corruptingCommand);
        try (ModelWorkload workload = new ModelWorkload(model, server.port(), 100_000)) {
            ChildProcess.waitUntil(
                    "the corruption is detected", () -> !workload.violations().isEmpty());
            assertThat(workload.violations().get(0)).contains(corruptingCommand.split(" ", -1)[1]);
        }
    }

    @Test
    void unknownWriteMayApplyOnceAndRejectedWriteMustNotApply() {
        assertThat(IntStream.rangeClosed(0, 3).filter(value -> acceptsCounterValue(ModelKey.OUTCOME_UNKNOWN, value)))
                .containsExactly(1, 2);
        assertThat(IntStream.rangeClosed(0, 3).filter(value -> acceptsCounterValue("-NODEDOWN a", value)))
                .containsExactly(1);
    }

    /** Returns whether a counter that was 1 may have the given value after an INCR with the given reply. */
    private static boolean acceptsCounterValue(String replyToIncr, int value) {
        ModelKey key = new ModelKey("k", KeyType.COUNTER, List.of("1"));
        assertThat(key.checkReply(KeyType.COUNTER.add("k", "2"), replyToIncr)).isEmpty();
        return key.checkReply(KeyType.COUNTER.read("k"), "$1\r\n" + value + "\r\n")
                .isEmpty();
    }

    private void send(String command) throws IOException {
        try (TestClient client = server.connect()) {
            assertThat(client.call(command)).doesNotStartWith("-");
        }
    }
}
