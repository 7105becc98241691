package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.server.hot.KeyLoad;
import dev.clockwise.topology.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The busiest keys, and the load of each node. The name of a key leaves the router here or nowhere. */
final class HotPage implements Page {

    private static final int KEYS = 20;
    private static final int MOST_KEYS = 100;

    private final Served served;

    HotPage(Served served) {
        this.served = served;
    }

    @Override
    public Answer answer(Query query) {
        query.allow("cluster", "limit");
        ServedCluster cluster = served.asked(query);
        HotKeyOptions options = cluster.listener().hotKeyOptions();
        boolean shown = options.names() == HotKeyOptions.Names.SHOWN;
        List<KeyFacts> keys = KeyFacts.of(cluster, query.whole("limit", KEYS, MOST_KEYS));
        List<Node> nodes = cluster.fleet().table().topology().nodes();
        Map<String, Double> rates = cluster.listener().hotKeys().nodeRates();
        Map<String, Long> sent = new HashMap<>();
        NodeCounts.of(cluster.fleet()).forEach(each -> sent.put(each.node(), each.callsWithKeys()));
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        return Answer.json(
                200,
                json -> json.text("cluster", cluster.name())
                        .text("time", now.toString())
                        .flag("detect", options.detect())
                        .text("names", shown ? "shown" : "hidden")
                        .flag("nearCache", options.nearCache() != null)
                        .objects(
                                "nodes",
                                nodes,
                                node -> json.text("id", node.id())
                                        .number("commandsPerSecond", tenths(rates.getOrDefault(node.id(), 0.0)))
                                        .count("sent", sent.getOrDefault(node.id(), 0L)))
                        .objects("keys", keys, key -> write(json, key, shown, now)));
    }

    static void write(Json json, KeyFacts key, boolean shown, Instant now) {
        KeyLoad load = key.load();
        if (shown) {
            byte[] start = load.key().start();
            json.key(start, 0, start.length).number("keyLength", load.key().length());
        }
        Duration hotFor = load.hotFor();
        json.text("digest", key.digest())
                .text("node", load.node())
                .number("commandsPerSecond", tenths(load.commands()))
                .number("readsPerSecond", tenths(load.reads()))
                .number("writesPerSecond", tenths(load.writes()))
                .number("partOfNode", load.partOfNode())
                .text(
                        "hotSince",
                        hotFor == null
                                ? null
                                : now.minus(hotFor)
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString())
                .text("remedy", key.remedy())
                .flag("cached", key.cached());
    }

    private static double tenths(double rate) {
        return Math.rint(10 * rate) / 10;
    }
}
