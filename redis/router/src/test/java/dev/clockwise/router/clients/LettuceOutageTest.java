package dev.clockwise.router.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Sharding;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lettuce shares one connection between all threads, and resends the unanswered commands after a reconnect. */
@Tag("long")
class LettuceOutageTest {
    private static final int ROUNDS = 2000;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageOfTheUnshardedNodeNeitherDelaysNorRepeatsOtherCommands(boolean connectsDuringOutage) throws Exception {
        TestRouter router = fleet.newRouter(
                        TestFleet.ring(fleet.startNodes(2)).withSharding(Sharding.of(List.of("c:"), "a")))
                .start();
        String counter = IntStream.range(0, 100)
                .mapToObj(i -> "c:" + i)
                .filter(key -> router.owner(key).equals("b"))
                .findFirst()
                .orElseThrow();
        if (connectsDuringOutage) {
            fleet.kill("a");
            router.await("a", NodeState.DOWN);
        }
        RedisClient client = RedisClient.create(RedisURI.create("127.0.0.1", router.port()));
        fleet.add(() -> client.shutdown(Duration.ZERO, Duration.ofSeconds(2)));
        RedisAsyncCommands<String, String> redis = client.connect().async();
        long connectionId = redis.clientId().get();

        List<RedisFuture<Long>> counts = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            RedisFuture<Long> unused = redis.lpush("queue", "job");
            counts.add(redis.incr(counter));
            if (i == ROUNDS / 2) {
                counts.get(0).get();
                fleet.kill("a");
            }
        }

        for (int i = 0; i < ROUNDS; i++) {
            assertThat(counts.get(i).get()).isEqualTo(i + 1);
        }
        router.await("a", NodeState.DOWN);
        assertThatThrownBy(redis.lpush("queue", "job")::get).hasMessageContaining("NODEDOWN");
        // A wait for the node would have ended in a reconnect. OutageTest checks on a virtual clock that there is none.
        assertThat(redis.clientId().get()).isEqualTo(connectionId);
        assertThat(router.redisRouter().clients().meter().rejections().all())
                .noneMatch(series -> series.reason() == Reason.DISCONNECTED);
    }
}
