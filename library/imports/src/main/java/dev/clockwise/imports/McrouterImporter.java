package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.imports.McrouterRoutes.Use;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The JSON of mcrouter: its pools, with the hashes that routes give them. */
final class McrouterImporter {

    private static final Pattern TYPICAL = Pattern.compile("\"(pools|routes?)\"[ \\t]*:");

    /** The dialects, by the hash functions that they are. */
    private static final Map<String, String> DIALECTS = Map.of(
            "Ch3", "mcrouter-ch3",
            "Crc32", "mcrouter-crc32",
            "WeightedCh3", "mcrouter-weighted-ch3",
            "Rendezvous", "mcrouter-rendezvous",
            "WeightedRendezvous", "mcrouter-weighted-rendezvous");

    private static final Set<String> WEIGHTED = Set.of("WeightedCh3", "WeightedRendezvous");
    private static final Set<String> TAGGED = Set.of("Rendezvous", "WeightedRendezvous");
    private static final Set<String> READ = Set.of("servers", "weights", "tags", "name");

    /** Settings of a pool that place no key. */
    private static final Set<String> HARMLESS = Set.of(
            "protocol",
            "serverTimeout",
            "connectTimeout",
            "keepRoutingPrefix",
            "qos",
            "useSsl",
            "useTypedProtocol",
            "securityMech",
            "securityMechIntraDc",
            "securityMechCrossDc",
            "compressionCodecs",
            "enableCompression",
            "jemallocNodumpBuffers",
            "priority");

    private McrouterImporter() {}

    static boolean recognizes(Source source) {
        String start = source.text().stripLeading();
        return (start.startsWith("{") || start.startsWith("/"))
                && TYPICAL.matcher(source.text()).find();
    }

    static List<Pool> read(Source source) {
        Mapping root = source.json().mapping("a configuration");
        if (root.find("macros") != null || root.find("consts") != null || isMacro(root.find("pools"))) {
            throw root.place().error("macros are not expanded here: import what mcrouter makes of them");
        }
        McrouterRoutes routes = new McrouterRoutes();
        routes.read(root);
        Value pools = root.find("pools");
        List<Pool> read = new ArrayList<>();
        if (pools != null) {
            pools.mapping("pools").fields().forEach((name, field) -> {
                Mapping settings = field.value().mapping("pool " + Wording.quoted(name));
                read.add(pool(new Word(name, field.name()), settings, routes));
            });
        }
        routes.inline().forEach((name, mapping) -> read.add(pool(name, mapping, routes)));
        return read;
    }

    private static boolean isMacro(@Nullable Value value) {
        return value instanceof Scalar call && call.text().startsWith("@");
    }

    private static Pool pool(Word name, Mapping described, McrouterRoutes routes) {
        Pool pool = new Pool(name.text(), name.place());
        McrouterRoutes.leaveOut(pool, described, READ, HARMLESS);
        Use use = routes.use(pool, name);
        if (use != null) {
            chooseRule(pool, described, use);
        }
        return pool;
    }

    private static void chooseRule(Pool pool, Mapping described, Use use) {
        Value weights = use.weights() == null ? described.find("weights") : use.weights();
        String function = use.function() != null ? use.function().text() : weights == null ? "Ch3" : "WeightedCh3";
        Place place = use.function() == null ? use.place() : use.function().place();
        String dialect = DIALECTS.get(function);
        if (dialect == null) {
            pool.refuse(
                    place,
                    "hash_func " + Wording.brief(function) + " is none of "
                            + String.join(
                                    ", ", DIALECTS.keySet().stream().sorted().toList()));
            return;
        }
        pool.dialect(dialect);
        pool.markAsMemcached();
        Word salt = use.salt();
        if (salt != null && !salt.text().isEmpty()) {
            pool.warn(
                    salt.place(),
                    "salt " + Wording.quoted(salt.text())
                            + " was left out: put it behind the keys that you ask for, as mcrouter does"
                            + " before it hashes");
        }
        Value tags = use.tags() == null ? described.find("tags") : use.tags();
        if (tags == null && TAGGED.contains(function)) {
            pool.refuse(place, "hash_func " + function + " hashes the tags of servers, and there are none");
        }
        addServers(
                pool, described, WEIGHTED.contains(function) ? weights : null, TAGGED.contains(function) ? tags : null);
        if (weights != null && !WEIGHTED.contains(function)) {
            pool.note(weights.place(), "weights decide nothing under the hash function " + function);
        }
    }

    private static void addServers(Pool pool, Mapping described, @Nullable Value weights, @Nullable Value tags) {
        Value servers = described.find("servers");
        if (isMacro(servers)) {
            pool.refuse(
                    pool.place(), "its servers come from a macro, which is not expanded here: write them as a list");
        }
        if (!(servers instanceof Sequence list) || list.items().isEmpty()) {
            pool.refuse(pool.place(), "it has no list of servers");
            return;
        }
        List<Value> values = weights == null ? List.of() : sized("weights", weights, list);
        List<Value> names = tags == null ? List.of() : sized("tags", tags, list);
        for (int i = 0; i < list.items().size() && !pool.isRefused(); i++) {
            Word server = Word.of(list.items().get(i), "a server");
            Word weight = values.isEmpty() ? null : Word.of(values.get(i), "a weight");
            Word tag = names.isEmpty() ? null : Word.of(names.get(i), "a tag");
            pool.node(server.place(), server.place().check(() -> {
                Node node = Node.of(server.text());
                node = weight == null ? node : node.withWeight(weight.text());
                return tag == null ? node : node.withAttribute("server", tag.text());
            }));
        }
    }

    private static List<Value> sized(String what, Value tree, Sequence servers) {
        List<Value> items = tree.sequence(what).items();
        if (items.size() != servers.items().size()) {
            throw tree.place()
                    .error(what + " must be as many as servers, "
                            + servers.items().size() + " (was " + items.size() + ")");
        }
        return items;
    }
}
