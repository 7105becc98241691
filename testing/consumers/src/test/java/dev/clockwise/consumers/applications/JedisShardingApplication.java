package dev.clockwise.consumers.applications;

import dev.clockwise.router.LocalRouter;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPooled;

/**
 * Writes keys with {@code JedisSharding}, and reads them through the router. The arguments are the topology and the
 * address of each shard.
 */
public final class JedisShardingApplication {

    private JedisShardingApplication() {}

    @SuppressWarnings("deprecation") // the class that applications migrate from
    public static void main(String[] args) {
        List<HostAndPort> shards = Stream.of(args)
                .skip(1)
                .map(URI::create)
                .map(address -> new HostAndPort(address.getHost(), address.getPort()))
                .toList();
        try (var sharding = new redis.clients.jedis.JedisSharding(shards);
                LocalRouter router = LocalRouter.start(args[0]);
                JedisPooled jedis = new JedisPooled(router.uri())) {
            int correct = 0;
            for (int i = 0; i < 100; i++) {
                sharding.set("key:" + i, "value " + i);
                correct += ("value " + i).equals(jedis.get("key:" + i)) ? 1 : 0;
            }
            System.out.println("read " + correct + " keys");
        }
    }
}
