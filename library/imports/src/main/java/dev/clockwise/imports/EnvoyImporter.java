package dev.clockwise.imports;

import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The clusters of Envoy, in its configuration, in its dump, in a list of resources, or alone; in YAML or JSON. */
final class EnvoyImporter {

    private static final Pattern TYPICAL = Pattern.compile(
            "\\b(lb_policy|lbPolicy|load_assignment|loadAssignment|load_balancing_policy"
                    + "|static_resources|lb_endpoints|staticResources|lbEndpoints|loadBalancingPolicy|cds_config)\"?\\s*:");

    private static final List<String> TYPES = List.of("STATIC", "STRICT_DNS", "LOGICAL_DNS", "EDS", "ORIGINAL_DST");

    /** Settings of a cluster that are read. */
    private static final Set<String> READ = Set.of(
            "@type",
            "name",
            "type",
            "lbPolicy",
            "loadBalancingPolicy",
            "ringHashLbConfig",
            "maglevLbConfig",
            "commonLbConfig",
            "loadAssignment");

    /** The settings that move keys and that a topology cannot express, each with its effect. */
    private static final Map<String, String> MOVES_KEYS = Map.of(
            "lbSubsetConfig", "requests with metadata go to a part of the endpoints",
            "outlierDetection", "while an endpoint is ejected, Envoy places its keys over the others",
            "clusterType", "an extension decides which endpoints there are",
            "namedEndpoints", "it may name more endpoints",
            "loadBalancerEndpoints", "it may name more endpoints",
            "ledsClusterLocalityConfig", "it may name more endpoints");

    private EnvoyImporter() {}

    static boolean recognizes(Source source) {
        return TYPICAL.matcher(source.text()).find();
    }

    static List<Pool> read(Source source) {
        Value root = source.isJson() ? source.json() : source.yaml();
        EnvoyRedis redis = new EnvoyRedis(root);
        List<Pool> pools = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Value cluster : clusters(root)) {
            Pool pool = pool(cluster.mapping("a cluster"), redis);
            if (!names.add(pool.name())) {
                throw cluster.place().error("cluster " + Wording.quoted(pool.name()) + " was given twice");
            }
            pools.add(pool);
        }
        Mapping managed = root instanceof Mapping top
                ? Fields.mapping(Fields.mapping(top, "dynamic_resources"), "cds_config")
                : null;
        if (managed != null && pools.stream().allMatch(Pool::isRefused)) {
            throw managed.place()
                    .error("the clusters come from cds_config, and none in this file gives a topology:"
                            + " import the file that it names, or /config_dump of Envoy's admin");
        }
        return pools;
    }

    private static List<Value> clusters(Value root) {
        if (root instanceof Sequence list) {
            return list.items();
        }
        Mapping top = root.mapping("a configuration");
        Mapping statics = Fields.mapping(top, "static_resources");
        if (statics != null || top.find("clusters") != null) {
            return Fields.items(statics == null ? top : statics, "clusters");
        }
        if (top.find("configs") != null) {
            return dumped(top);
        }
        if (top.find("resources") != null) {
            return Fields.items(top, "resources").stream()
                    .filter(each -> !isListener(each))
                    .toList();
        }
        return Fields.find(top, "load_assignment") == null && top.find("endpoints") == null ? List.of() : List.of(top);
    }

    /** The clusters in use, from {@code /config_dump}. */
    private static List<Value> dumped(Mapping dump) {
        return Fields.items(dump, "configs").stream()
                .map(part -> part.mapping("a part of configs"))
                .flatMap(part -> Stream.of("static_clusters", "dynamic_active_clusters")
                        .flatMap(name -> Fields.items(part, name).stream()))
                .map(entry -> entry.mapping("an entry of clusters").require("an entry of clusters", "cluster"))
                .toList();
    }

    private static boolean isListener(Value resource) {
        Word type = Fields.word(resource.mapping("a resource"), "@type");
        return type != null && type.text().endsWith(".Listener");
    }

    private static Pool pool(Mapping cluster, EnvoyRedis redis) {
        Word name = Fields.word(cluster, "name");
        if (name == null) {
            throw cluster.place()
                    .error(
                            cluster.find("endpoints") == null
                                    ? "a cluster must have a name (had none)"
                                    : "these are endpoints for EDS, without a policy: put them into their cluster as load_assignment");
        }
        Pool pool = new Pool(name.text(), cluster.place());
        leaveOut(pool, cluster, READ);
        Word extension = Fields.word(Fields.mapping(cluster, "cluster_type"), "name");
        if (extension != null && extension.is("envoy.clusters.redis")) {
            pool.refuse(
                    extension.place(),
                    "it is a Redis Cluster, which needs no import: use -t cluster://HOST:PORT with one of its endpoints");
            return pool;
        }
        EnvoyPolicy policy = EnvoyPolicy.of(pool, cluster, redis.serves(pool, cluster));
        if (policy != null) {
            Word type = Fields.choice(cluster, "type", TYPES);
            new EnvoyEndpoints(pool, policy, type == null ? "STATIC" : type.text()).addAll(cluster);
        }
        return pool;
    }

    /** Reports the fields that are not read: a warning for each that moves keys, one note for the rest. */
    static void leaveOut(Pool pool, @Nullable Mapping mapping, Set<String> read) {
        for (Word name : Fields.unread(mapping, read)) {
            String effect = MOVES_KEYS.get(Fields.camel(name.text()));
            if (effect == null) {
                pool.ignore(name);
            } else {
                pool.warn(name.place(), name.text() + " was left out: " + effect);
            }
        }
    }
}
