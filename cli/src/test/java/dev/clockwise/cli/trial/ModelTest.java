package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The judge of the trials agrees with a real server, and it finds each kind of damage. */
class ModelTest {

    private final Model model = new Model(200);
    private RedisServer server;

    @BeforeEach
    void fill() throws Exception {
        server = RedisServer.start();
        model.addBigKeys(200, name -> true);
        model.fill(server, name -> true);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void singleRedisServerSatisfiesTheModel() throws IOException {
        Traffic traffic = new Traffic(model, server.port(), 100_000);
        try (traffic) {
            Traffic.awaitService(List.of(traffic));
            Program.until(
                    "enough commands",
                    () -> traffic.commands() > 5000 || !traffic.wrongs().isEmpty());
        }
        assertThat(traffic.wrongs()).isEmpty();
        assertThat(traffic.errors()).isEmpty();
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
    void theLastCheckFindsDamage(String damage) throws IOException {
        send(damage);
        assertThat(model.differences(server, name -> true))
                .singleElement()
                .asString()
                .contains(damage.split(" ", -1)[1]);
    }

    @Test
    void theLastCheckFindsAKeyThatStayedAtItsOldOwner() throws IOException {
        assertThat(model.differences(server, name -> !name.equals("SET:5")))
                .singleElement()
                .asString()
                .startsWith("SET:5 does not belong");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCR COUNTER:0", "SET TEXT:1 100000002", "DEL HASH:4"})
    void clientsDetectDuplicateStaleAndLostWrites(String damage) throws IOException {
        send(damage);
        try (Traffic traffic = new Traffic(model, server.port(), 100_000)) {
            Program.until("the damage is found", () -> !traffic.wrongs().isEmpty());
            assertThat(traffic.wrongs().get(0)).contains(damage.split(" ", -1)[1]);
        }
    }

    @Test
    void anUnknownOutcomeMayCountOnceAndARefusalNever() {
        assertThat(IntStream.rangeClosed(0, 3).filter(count -> accepts(Key.UNKNOWN, count)))
                .containsExactly(1, 2);
        assertThat(IntStream.rangeClosed(0, 3).filter(count -> accepts("-NODEDOWN a", count)))
                .containsExactly(1);
    }

    private static boolean accepts(String replyToIncr, int count) {
        Key key = new Key("k", Kind.COUNTER, List.of("1"));
        assertThat(key.judge(Kind.COUNTER.add("k", "2"), replyToIncr)).isEmpty();
        return key.judge(Kind.COUNTER.read("k"), "$1\r\n" + count + "\r\n").isEmpty();
    }

    private void send(String line) throws IOException {
        try (TestClient talk = server.connect()) {
            assertThat(talk.call(line)).doesNotStartWith("-");
        }
    }
}
