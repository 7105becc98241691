package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The filters {@code redis_proxy} of a configuration of Envoy. They decide how the keys of a cluster are hashed. */
final class EnvoyRedis {

    private static final String FILTER = "envoy.filters.network.redis_proxy";

    /**
     * A route, or a mirror of one, that sends commands to a cluster.
     *
     * @param others whether the filter sends keys with other prefixes to other clusters
     */
    private record Use(Place place, Mapping filter, Mapping route, boolean others) {}

    private final Map<String, List<Use>> uses = new HashMap<>();

    /** Where other filters name clusters. */
    private final Map<String, Place> otherUses = new HashMap<>();

    private final boolean managedListeners;

    EnvoyRedis(Value root) {
        visit(root);
        managedListeners = root instanceof Mapping top
                && Fields.mapping(Fields.mapping(top, "dynamic_resources"), "lds_config") != null;
    }

    private void visit(Value value) {
        if (value instanceof Sequence list) {
            list.items().forEach(this::visit);
        } else if (value instanceof Mapping mapping) {
            if (isFilter(mapping)) {
                addFilter(mapping);
                return;
            }
            if (mapping.find("cluster") instanceof Scalar name && mapping.find("id") == null) { // node has an id
                otherUses.putIfAbsent(name.text(), name.place());
            }
            mapping.fields().values().forEach(field -> visit(field.value()));
        }
    }

    /** Every version of the filter has one of these fields, under whatever name or type it is listed. */
    private static boolean isFilter(Mapping mapping) {
        return Fields.find(mapping, "prefix_routes") != null
                || (mapping.find("settings") instanceof Mapping settings
                        && Fields.find(settings, "op_timeout") != null);
    }

    private void addFilter(Mapping filter) {
        Mapping prefixes = Fields.mapping(filter, "prefix_routes");
        List<Mapping> routes = new ArrayList<>();
        Fields.items(prefixes, "routes").forEach(route -> routes.add(route.mapping("a route")));
        Stream.of(Fields.mapping(prefixes, "catch_all_route"), prefixes, filter)
                .filter(route -> cluster(route) != null)
                .forEach(routes::add);
        boolean others = routes.stream()
                        .map(EnvoyRedis::cluster)
                        .filter(Objects::nonNull)
                        .map(Word::text)
                        .distinct()
                        .count()
                > 1;
        for (Mapping route : routes) {
            List<Mapping> targets = new ArrayList<>(List.of(route));
            Fields.items(route, "request_mirror_policy").forEach(mirror -> targets.add(mirror.mapping("a mirror")));
            Optional.ofNullable(Fields.mapping(route, "read_command_policy")).ifPresent(targets::add);
            for (Mapping target : targets) {
                Word cluster = cluster(target);
                if (cluster != null) {
                    uses.computeIfAbsent(cluster.text(), unused -> new ArrayList<>())
                            .add(new Use(cluster.place(), filter, route, others));
                }
            }
        }
    }

    private static @Nullable Word cluster(@Nullable Mapping route) {
        Word cluster = Fields.word(route, "cluster");
        return cluster == null ? Fields.word(route, "catch_all_cluster") : cluster;
    }

    /** Whether the cluster is behind a Redis filter. Gives the pool the settings of that filter, and its warnings. */
    boolean serves(Pool pool, Mapping cluster) {
        List<Use> found = uses.getOrDefault(pool.name(), List.of());
        Place other = otherUses.get(pool.name());
        if (found.isEmpty() && (other != null || !seemsRedis(cluster))) {
            if (other == null && managedListeners) {
                pool.warn(
                        pool.place(),
                        "the listeners come from a management server, so keys are taken to be hashed as for"
                                + " HTTP; redis_proxy hashes them in another way: import /config_dump of Envoy's admin");
            }
            return false;
        }
        if (found.isEmpty()) {
            pool.warn(
                    pool.place(),
                    "the cluster seems to be Redis, but no listener here uses it: keys are taken to be hashed"
                            + " by redis_proxy without enable_hashtagging; import it together with its listener");
        } else if (other != null) {
            pool.warn(
                    other,
                    "another filter uses the cluster here and hashes in another way: owners are those of redis_proxy");
        }
        found.forEach(use -> report(pool, use, found.get(0)));
        readConnection(pool, cluster);
        return true;
    }

    private static boolean seemsRedis(Mapping cluster) {
        return options(cluster) != null
                || mentions(Fields.find(cluster, "name"), name -> name.matches("(?is).*(redis|valkey).*"))
                || mentions(Fields.find(cluster, "health_checks"), text -> text.contains("health_checkers.redis"))
                || mentions(Fields.find(cluster, "load_assignment"), port -> port.matches("6379|6380"));
    }

    private static @Nullable Mapping options(Mapping cluster) {
        return Fields.mapping(Fields.mapping(cluster, "typed_extension_protocol_options"), FILTER);
    }

    private static boolean mentions(@Nullable Value value, Predicate<String> wanted) {
        if (value instanceof Mapping mapping) {
            return mapping.fields().values().stream().anyMatch(field -> mentions(field.value(), wanted));
        }
        if (value instanceof Sequence list) {
            return list.items().stream().anyMatch(item -> mentions(item, wanted));
        }
        return value instanceof Scalar scalar && wanted.test(scalar.text());
    }

    private static boolean hasTags(Use use) {
        return Fields.isTrue(Fields.mapping(use.filter, "settings"), "enable_hashtagging");
    }

    private static void report(Pool pool, Use use, Use first) {
        if (hasTags(use) != hasTags(first)) {
            pool.warn(
                    use.place,
                    "enable_hashtagging of this filter was left out: owners are those of the filter in line "
                            + first.filter.place().line());
        } else if (hasTags(use)) {
            pool.parameter("hashTagging", use.place, "yes");
        }
        if (use.others) {
            pool.warn(use.place, "prefix_routes were left out: they send some keys to other clusters");
        }
        Word prefix = Fields.word(use.route, "prefix");
        if (prefix != null && Fields.isTrue(use.route, "remove_prefix")) {
            pool.warn(
                    prefix.place(),
                    "remove_prefix was left out: Envoy hashes a key without " + Wording.quoted(prefix.text()));
        }
        warnOf(pool, use.route, "key_formatter", "Envoy hashes the key that it makes");
        warnOf(pool, use.route, "read_command_policy", "reads and writes go to different clusters");
        if (Fields.isTrue(Fields.mapping(use.filter, "settings"), "enable_redirection")) {
            warnOf(
                    pool,
                    Fields.mapping(use.filter, "settings"),
                    "enable_redirection",
                    "if the servers are a Redis Cluster, its slots decide");
        }
    }

    private static void warnOf(Pool pool, @Nullable Mapping mapping, String field, String effect) {
        Value value = mapping == null ? null : Fields.find(mapping, field);
        if (value != null) {
            pool.warn(value.place(), field + " was left out: " + effect);
        }
    }

    private static void readConnection(Pool pool, Mapping cluster) {
        if (mentions(
                Fields.find(cluster, "transport_socket"),
                text -> text.endsWith("tls") || text.endsWith("TlsContext"))) {
            pool.spellAddresses(server -> "rediss://" + server);
        }
        warnOf(
                pool,
                options(cluster),
                "auth_password",
                "it is secret; for clockwise up, put it into the address of each node");
    }
}
