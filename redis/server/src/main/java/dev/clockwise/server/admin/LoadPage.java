package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.router.fleet.RoutingTable;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Each node's share, and how many commands it got. It only reads counters, so it takes no time from an event loop. */
final class LoadPage implements Page {

    private final Served served;

    /** The epoch of each cluster when counting began. */
    private final Map<String, Long> firstEpochs = new HashMap<>();

    LoadPage(Served served) {
        this.served = served;
        served.clusters()
                .forEach(each -> firstEpochs.put(
                        each.name(), each.fleet().table().topology().epoch()));
    }

    @Override
    public Answer answer(Query query) {
        query.allow("cluster");
        ServedCluster cluster = served.askedOrAll(query).get(0);
        RoutingTable table = cluster.fleet().table();
        Balance balance = cluster.shares(table);
        Map<String, Long> commands = new HashMap<>();
        NodeCounts.of(cluster.fleet()).forEach(each -> commands.put(each.node(), each.callsWithKeys()));
        Map<String, String> states = new HashMap<>();
        cluster.fleet()
                .statuses()
                .forEach(
                        each -> states.put(each.node().id(), each.state().name().toLowerCase(Locale.ROOT)));
        return Answer.json(
                200,
                json -> json.text("cluster", cluster.name())
                        .array("clusters", served.clusters(), each -> json.text(each.name()))
                        .number("port", cluster.listener().address().getPort())
                        .number("epoch", table.topology().epoch())
                        .count("firstEpoch", firstEpochs.get(cluster.name()))
                        .text("method", balance.method().toString())
                        .objects(
                                "nodes",
                                balance.nodes(),
                                each -> json.text("id", each.node().id())
                                        .text(
                                                "state",
                                                states.getOrDefault(each.node().id(), "connecting"))
                                        .number("share", each.share().toDouble())
                                        .count(
                                                "commands",
                                                commands.getOrDefault(
                                                        each.node().id(), 0L))));
    }
}
