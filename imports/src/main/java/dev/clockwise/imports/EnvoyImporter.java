package dev.clockwise.imports;

import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The clusters of Envoy, in its configuration, in a list of resources, or alone; in YAML or JSON. */
final class EnvoyImporter {

    private static final Pattern TYPICAL =
            Pattern.compile("\\b(lb_policy|lbPolicy|load_assignment|loadAssignment|load_balancing_policy"
                    + "|static_resources|lb_endpoints)\"?\\s*:");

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
        boolean json = source.text().stripLeading().startsWith("{")
                || source.text().stripLeading().startsWith("[");
        Value root = json ? source.json() : source.yaml();
        List<Pool> pools = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Value cluster : clusters(root)) {
            Pool pool = pool(cluster.mapping("a cluster"));
            if (!names.add(pool.name())) {
                throw cluster.place().error("cluster " + Wording.quoted(pool.name()) + " was given twice");
            }
            pools.add(pool);
        }
        return pools;
    }

    private static List<Value> clusters(Value root) {
        if (root instanceof Sequence list) {
            return list.items();
        }
        Mapping top = root.mapping("a configuration");
        Value statics = Fields.find(top, "static_resources");
        Value clusters = statics == null
                ? top.find(top.find("clusters") == null ? "resources" : "clusters")
                : Fields.find(statics.mapping("static_resources"), "clusters");
        if (clusters != null) {
            return clusters.sequence("clusters").items();
        }
        return Fields.find(top, "load_assignment") == null ? List.of() : List.of(top);
    }

    private static Pool pool(Mapping cluster) {
        Value name = Fields.find(cluster, "name");
        if (name == null) {
            throw cluster.place().error("a cluster must have a name (had none)");
        }
        Pool pool = new Pool(Word.of(name, "name").text(), cluster.place());
        leaveOut(pool, cluster, READ);
        EnvoyPolicy policy = EnvoyPolicy.of(pool, cluster);
        if (policy != null) {
            new EnvoyEndpoints(pool, policy, type(cluster)).addAll(cluster);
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

    private static String type(Mapping cluster) {
        @Nullable Value type = Fields.find(cluster, "type");
        return type == null ? "STATIC" : Word.of(type, "type").text().toUpperCase(Locale.ROOT);
    }
}
