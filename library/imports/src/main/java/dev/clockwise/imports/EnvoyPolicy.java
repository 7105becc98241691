package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster of Envoy balances, as far as its endpoints must know.
 *
 * @param useHostname whether points are made from host names
 * @param weighsLocalities whether localities weigh, and their endpoints among them
 */
record EnvoyPolicy(boolean useHostname, boolean weighsLocalities) {

    private static final Set<String> RING = Set.of(
            "@type",
            "minimumRingSize",
            "maximumRingSize",
            "hashFunction",
            "useHostnameForHashing",
            "hashBalanceFactor",
            "consistentHashingLbConfig",
            "localityWeightedLbConfig");

    private static final Set<String> TABLE =
            Set.of("@type", "tableSize", "consistentHashingLbConfig", "localityWeightedLbConfig");

    private static final Set<String> HASHING = Set.of("useHostnameForHashing", "hashBalanceFactor");

    private static final Set<String> COMMON = Set.of("consistentHashingLbConfig", "localityWeightedLbConfig");

    /** By number; 4 is reserved. */
    private static final List<String> POLICIES =
            List.of("ROUND_ROBIN", "LEAST_REQUEST", "RING_HASH", "RANDOM", "4", "MAGLEV");

    /** By number. The typed policy begins with the first, the field of a cluster with the second. */
    private static final List<String> POINT_HASHES = List.of("DEFAULT_HASH", "XX_HASH", "MURMUR_HASH_2");

    /**
     * Says in the pool how keys are placed; null, and the reason in the pool, where they are not.
     *
     * @param redis whether the cluster is behind the Redis filter
     */
    static @Nullable EnvoyPolicy of(Pool pool, Mapping cluster, boolean redis) {
        Mapping policies = Fields.mapping(cluster, "load_balancing_policy");
        Mapping common = Fields.mapping(cluster, "common_lb_config");
        if (policies != null) {
            return typed(pool, policies, common, redis);
        }
        Word policy = Fields.choice(cluster, "lb_policy", POLICIES);
        if (policy == null) {
            pool.refuse(cluster.place(), "without lb_policy, Envoy goes round the endpoints, so no key has one");
            return null;
        }
        return switch (policy.text()) {
            case "RING_HASH" -> {
                placeOnRing(pool, Fields.mapping(cluster, "ring_hash_lb_config"), POINT_HASHES.subList(1, 3), redis);
                yield policy(pool, policy.place(), common, null);
            }
            case "MAGLEV" -> {
                placeInTable(pool, Fields.mapping(cluster, "maglev_lb_config"), redis);
                yield policy(pool, policy.place(), common, null);
            }
            default -> {
                pool.refuse(
                        policy.place(), "lb_policy " + Wording.brief(policy.text()) + " does not place keys by a hash");
                yield null;
            }
        };
    }

    /** The first policy that Envoy knows decides; others stand there for older versions. */
    private static @Nullable EnvoyPolicy typed(Pool pool, Mapping policies, @Nullable Mapping common, boolean redis) {
        for (Value each : Fields.items(policies, "policies")) {
            Mapping extension = Fields.mapping(each.mapping("a policy"), "typed_extension_config");
            Mapping config = Fields.mapping(extension, "typed_config");
            Word type = Fields.word(config, "@type");
            String name = type == null ? "" : type.text();
            if (name.endsWith("ring_hash.v3.RingHash")) {
                placeOnRing(pool, config, POINT_HASHES, redis);
                return policy(pool, each.place(), common, config);
            }
            if (name.endsWith("maglev.v3.Maglev")) {
                placeInTable(pool, config, redis);
                return policy(pool, each.place(), common, config);
            }
            pool.refuse(
                    type == null ? each.place() : type.place(),
                    "its first policy is " + Wording.quoted(name)
                            + ", which does not place keys by a hash as RingHash and Maglev do");
            return null;
        }
        pool.refuse(policies.place(), "its load_balancing_policy has no policies");
        return null;
    }

    private static void placeOnRing(Pool pool, @Nullable Mapping config, List<String> hashes, boolean redis) {
        pool.dialect(redis ? "envoy-redis-ring-hash" : "envoy-ring-hash");
        EnvoyImporter.leaveOut(pool, config, RING);
        readSize(pool, config, "minimum_ring_size", 1, 8_388_608);
        readSize(pool, config, "maximum_ring_size", 1, 8_388_608);
        Word hash = Fields.choice(config, "hash_function", hashes);
        if (hash != null) {
            String function = hash.oneOf("hash_function", List.of("XX_HASH", "MURMUR_HASH_2", "DEFAULT_HASH"));
            pool.parameter("hashFunction", hash.place(), function.equals("DEFAULT_HASH") ? "XX_HASH" : function);
        }
    }

    private static void placeInTable(Pool pool, @Nullable Mapping config, boolean redis) {
        pool.dialect(redis ? "envoy-redis-maglev" : "envoy-maglev");
        EnvoyImporter.leaveOut(pool, config, TABLE);
        readSize(pool, config, "table_size", 2, 5_000_011);
    }

    private static void readSize(Pool pool, @Nullable Mapping config, String field, long least, long most) {
        Word size = Fields.word(config, field);
        if (size != null) {
            pool.parameter(Fields.camel(field), size.place(), Long.toString(size.integer(field, least, most)));
        }
    }

    private static EnvoyPolicy policy(Pool pool, Place place, @Nullable Mapping common, @Nullable Mapping config) {
        if (pool.hasDialect("envoy-ring-hash") || pool.hasDialect("envoy-maglev")) {
            pool.note(place, "a key here is what the hash policy of the route makes, such as the value of a header");
        }
        Mapping ofCommon = Fields.mapping(common, "consistent_hashing_lb_config");
        Mapping ofConfig = Fields.mapping(config, "consistent_hashing_lb_config");
        EnvoyImporter.leaveOut(pool, common, COMMON);
        EnvoyImporter.leaveOut(pool, ofCommon, HASHING);
        EnvoyImporter.leaveOut(pool, ofConfig, HASHING);
        for (Mapping each : new Mapping[] {ofCommon, ofConfig, config}) {
            Word factor = Fields.word(each, "hash_balance_factor");
            if (factor != null && !factor.is("0")) {
                pool.warn(
                        factor.place(),
                        factor.text()
                                + " as hash_balance_factor was left out: a request for an endpoint that is full goes to"
                                + " another");
            }
        }
        boolean hostname = Fields.isTrue(ofCommon, "use_hostname_for_hashing")
                || Fields.isTrue(ofConfig, "use_hostname_for_hashing")
                || Fields.isTrue(config, "use_hostname_for_hashing");
        boolean locality = Fields.mapping(common, "locality_weighted_lb_config") != null
                || Fields.mapping(config, "locality_weighted_lb_config") != null;
        return new EnvoyPolicy(hostname, locality);
    }
}
