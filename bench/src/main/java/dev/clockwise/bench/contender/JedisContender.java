package dev.clockwise.bench.contender;

import java.util.List;
import redis.clients.jedis.util.Hashing;
import redis.clients.jedis.util.ShardInfo;
import redis.clients.jedis.util.Sharded;

/** The sharding logic of {@code ShardedJedis} in Jedis 3, with shards that open no connections. */
@SuppressWarnings("deprecation") // Jedis has deprecated its sharding API
final class JedisContender extends ListContender<JedisContender.Shard> {

    private final Sharded<String, Shard> sharded;

    /** A shard that uses its id in place of a connection. */
    static final class Shard extends ShardInfo<String> {
        private final String id;

        private Shard(String id) {
            super(1);
            this.id = id;
        }

        @Override
        protected String createResource() {
            return id;
        }

        @Override
        public String getName() {
            return id;
        }
    }

    JedisContender(int nodes) {
        this(Members.of(nodes, i -> new Shard(Ids.id(i))));
    }

    private JedisContender(Members<Shard> members) {
        this(members, members.nodes());
    }

    private JedisContender(Members<Shard> members, List<Shard> shards) {
        super(members);
        this.sharded = new Sharded<>(shards, Hashing.MURMUR_HASH);
    }

    @Override
    public Object owner(String key) {
        return sharded.getShard(key);
    }

    @Override
    public Object owner(byte[] key) {
        return sharded.getShard(key);
    }

    @Override
    Contender update(List<Shard> nodes) {
        return new JedisContender(members, nodes);
    }

    @Override
    public Contender rebuild() {
        return new JedisContender(members);
    }

    @Override
    public Object structure() {
        return sharded;
    }
}
