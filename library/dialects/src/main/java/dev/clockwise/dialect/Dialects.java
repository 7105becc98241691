package dev.clockwise.dialect;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The registry of supported dialects (reproductions of other systems' key placement) and of known unsupported rules.
 * See the {@linkplain dev.clockwise.dialect package documentation} for how to add a dialect.
 */
public final class Dialects {

    /**
     * Another system's rule that Clockwise does not support.
     *
     * @param system the system and rule
     * @param reason why it is not supported
     */
    public record Refused(String system, String reason) {}

    private static final List<Dialect> ALL = collect();

    private Dialects() {}

    private static List<Dialect> collect() {
        List<Dialect> all = new ArrayList<>();
        all.addAll(Libmemcached.all());
        all.addAll(Twemproxy.all());
        all.addAll(Nginx.all());
        all.addAll(Haproxy.all());
        all.addAll(Envoy.all());
        all.addAll(GrpcDialects.all());
        all.addAll(Varnish.all());
        all.addAll(Mcrouter.all());
        all.addAll(Dubbo.all());
        all.addAll(SpymemcachedDialects.all());
        all.addAll(XmemcachedDialects.all());
        all.addAll(JedisDialects.all());
        all.addAll(FolsomDialects.all());
        all.addAll(Npm.all());
        all.addAll(Ruby.all());
        all.addAll(Python.all());
        all.addAll(Php.all());
        all.addAll(Perl.all());
        all.addAll(RedisCluster.all());
        all.addAll(Cassandra.all());
        all.addAll(Kafka.all());
        all.addAll(Hazelcast.all());
        all.addAll(Ignite.all());
        all.addAll(Infinispan.all());
        all.addAll(Guava.all());
        all.addAll(Pekko.all());
        return List.copyOf(all);
    }

    /** Returns all dialects, grouped by system. */
    public static List<Dialect> all() {
        return ALL;
    }

    /** Returns the dialect with the given name, if any. */
    public static Optional<Dialect> named(String name) {
        return ALL.stream().filter(dialect -> dialect.name().equals(name)).findFirst();
    }

    /** Returns the known rules that are unsupported because they are nondeterministic, broken or unverified. */
    public static List<Refused> refused() {
        List<Refused> refused = new ArrayList<>();
        refused.add(new Refused(
                "twemproxy, distribution: random", "it picks a server at random, so there is no fixed mapping"));
        refused.add(new Refused(
                "xmemcached, RoundRobinMemcachedSessionLocator", "it uses round robin, so there is no fixed mapping"));
        refused.add(new Refused(
                "EVCache, EVCacheKetamaNodeLocatorConfiguration",
                "not verified; its source matches spymemcached-ketama with labels made of host name, IP"
                        + " address and a fixed port 11211"));
        refused.add(new Refused(
                "redis-rb, Redis::Distributed with keys that begin with {",
                "not verified; its source hashes only the part in braces, whereas the redis-rb dialects"
                        + " hash the whole key"));
        refused.add(new Refused(
                "npm consistent-hash",
                "it places its control points with Math.random(); distribution: \"uniform\" is not verified"));
        refused.add(
                new Refused("npm hash-ring 1.0", "broken: it compares the key itself, not its hash, with the points"));
        refused.add(new Refused(
                "Pulsar, sticky keys with consistent hashing",
                "not verified, and the owner of a shared point depends on the order in which consumers joined"));
        refused.add(new Refused(
                "hash4j: jumpHash, ConsistentWeightedSampling",
                "they depend on a caller-chosen 64-bit hash and random generator, and were not"
                        + " reimplemented independently, so a change in a newer version would go unnoticed"));
        refused.addAll(Nginx.unsupported());
        refused.addAll(Haproxy.unsupported());
        refused.addAll(Envoy.unsupported());
        refused.addAll(Mcrouter.unsupported());
        return List.copyOf(refused);
    }
}
