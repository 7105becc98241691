package dev.clockwise.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.LocalRouter;
import dev.clockwise.testkit.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPool;
import redis.clients.jedis.JedisShardInfo;
import redis.clients.jedis.ShardedJedis;

/** Tests the migration from ShardedJedis, using the topology in docs/guides/library.md and local servers. */
@Tag("long")
class LeavingShardedJedisTest {

    @Test
    @SuppressWarnings("deprecation") // ShardedJedis is deprecated
    void noKeyMoves(@TempDir Path folder) throws Exception {
        String manual = Files.readString(Path.of("../../docs/guides/library.md"));
        try (RedisServer firstServer = RedisServer.start();
                RedisServer secondServer = RedisServer.start()) {
            Path topology = Files.writeString(
                    folder.resolve("topology.yaml"),
                    manual.replaceFirst("(?s).*```yaml\n(.*?)```.*", "$1")
                            .replace("10.0.0.1:6379", "127.0.0.1:" + firstServer.port())
                            .replace("10.0.0.2:6379", "127.0.0.1:" + secondServer.port()));
            assertThat(Files.readString(topology).lines().filter(line -> line.contains("address")))
                    .hasSize(2)
                    .allMatch(line -> line.contains("//127.0.0.1:"));
            try (ShardedJedis shardedJedis = new ShardedJedis(List.of(
                            new JedisShardInfo("127.0.0.1", firstServer.port()),
                            new JedisShardInfo("127.0.0.1", secondServer.port())));
                    LocalRouter router = LocalRouter.start(topology.toString());
                    JedisPool pool = new JedisPool(router.uri());
                    Jedis jedis = pool.getResource()) {
                for (int i = 0; i < 200; i++) {
                    shardedJedis.set("user:" + i, "v" + i);
                    assertThat(jedis.get("user:" + i)).isEqualTo("v" + i);
                }
            }
        }
    }
}
