package dev.clockwise.bench.contender;

import java.util.List;
import redis.clients.jedis.util.Hashing;
import redis.clients.jedis.util.ShardInfo;
import redis.clients.jedis.util.Sharded;

/** What places keys in ShardedJedis of Jedis 3, with shards that open no connections. */
@SuppressWarnings("deprecation") // as all of it is since Jedis 4
final class Jedis extends ListContender<Jedis.Shard> {

    private final Sharded<String, Shard> sharded;

    /** A shard whose connection is a text. */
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

    Jedis(int nodes) {
        this(Members.of(nodes, i -> new Shard(Ids.id(i))));
    }

    private Jedis(Members<Shard> members) {
        this(members, members.nodes());
    }

    private Jedis(Members<Shard> members, List<Shard> shards) {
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
        return new Jedis(members, nodes);
    }

    @Override
    public Contender built() {
        return new Jedis(members);
    }

    @Override
    public Object structure() {
        return sharded;
    }
}
