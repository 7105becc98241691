package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.server.admin.FleetFacts.Row;
import dev.clockwise.server.health.Problem;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** All that the fleet view shows of one cluster. The answer is bounded, and takes no time from an event loop. */
final class FleetPage implements Page {

    private static final int MAX_NODES = 256;
    private static final int MAX_HISTORIES = 48;
    private static final int MAX_ROUTERS = 50;
    private static final int MAX_REFILLS = 5;
    private static final int LONGEST_TEXT = 200;

    private final Served served;
    private final Map<String, FleetWatch> watches;

    FleetPage(Served served, Map<String, FleetWatch> watches) {
        this.served = served;
        this.watches = watches;
    }

    @Override
    public Answer answer(Query query) {
        query.allow("cluster");
        ServedCluster cluster = served.askedOrAll(query).get(0);
        FleetWatch watch = Objects.requireNonNull(watches.get(cluster.name()));
        CompletableFuture<?> unused = watch.refresh();
        FleetFacts fleet = watch.facts();
        RoutingTable table = fleet.table();
        Balance balance = cluster.shares(table);
        return Answer.json(200, json -> {
            json.text("cluster", cluster.name())
                    .objects(
                            "clusters",
                            served.clusters(),
                            each -> json.text("name", each.name()).number("down", down(each)))
                    .text(
                            "engine",
                            table.isCluster()
                                    ? "cluster"
                                    : table.revision().storedReplicas() > 1 ? "replicated" : "plain")
                    .number("port", cluster.listener().address().getPort())
                    .number("version", table.version())
                    .text("method", balance.method().toString())
                    .number("commandsPerSecond", Math.round(fleet.rate()))
                    .objects("headlines", Headline.of(fleet), each -> write(json, each));
            nodes(json, fleet);
            work(json, fleet);
            hotKeys(json, fleet);
            routers(json, fleet);
            history(json, watch.history());
        });
    }

    private static long down(ServedCluster cluster) {
        return cluster.fleet().statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN)
                .count();
    }

    static void write(Json json, Headline headline) {
        json.text("level", word(headline.level()))
                .text("kind", headline.kind())
                .text("title", headline.title())
                .text("text", headline.text())
                .text(
                        "since",
                        headline.since() == null ? null : headline.since().toString())
                .text("command", headline.command());
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static void nodes(Json json, FleetFacts fleet) {
        long all = fleet.commands();
        List<Row> listed = fleet.rows().stream()
                .sorted(Comparator.comparingInt(row -> -FleetFacts.trouble(row, all)))
                .limit(MAX_NODES)
                .toList();
        int[] place = {0};
        json.number("nodeCount", fleet.rows().size()).objects("nodes", listed, row -> {
            NodeHistory.Figures figures = row.figures();
            ReplicaFacts replica = row.facts().replica();
            FleetProbe.Size size = row.size();
            json.text("id", row.node().id())
                    .weight("weight", row.node().weight())
                    .text("state", fleet.stateOf(row))
                    .text(
                            "sync",
                            replica == null ? null : replica.member().state().word())
                    .text(
                            "cause",
                            Wording.cut(
                                    fleet.faultOf(row)
                                            .map(Problem::detail)
                                            .orElse(row.facts().cause()),
                                    LONGEST_TEXT))
                    .number("trouble", FleetFacts.trouble(row, all))
                    .number("share", row.share())
                    .number("commandsPerSecond", Math.round(figures.rate()))
                    .number("errorsPerSecond", Math.ceil(10 * figures.errorRate()) / 10)
                    .count("keys", size == null ? null : size.keys())
                    .count("bytes", size == null ? null : size.bytes())
                    .count("limit", size == null || size.limit() == 0 ? null : size.limit())
                    .array("history", place[0]++ < MAX_HISTORIES ? figures.history() : List.<Long>of(), json::number);
            maybe(json, "times", FleetFacts.times(row, all));
            maybe(json, "p99Millis", figures.p99Millis());
        });
    }

    private static void maybe(Json json, String name, @Nullable Double number) {
        if (number == null) {
            json.nothing(name);
        } else {
            json.number(name, Math.rint(1000 * number) / 1000);
        }
    }

    /** The move and the refills that are under way. */
    static void work(Json json, FleetFacts fleet) {
        if (fleet.isMoving()) {
            MoveReport report = fleet.report()
                    .orElse(new MoveReport(fleet.table().isSwitching() ? "hold" : "copy", 0, 0, List.of()));
            Flows flows = fleet.flows();
            json.object("move", () -> {
                json.text("step", report.step()).number("done", report.done()).number("total", report.total());
                if (flows != null) {
                    flows.write(json);
                }
            });
        } else {
            json.nothing("move");
        }
        json.objects(
                "refills",
                fleet.rows().stream().filter(Row::isRefilled).limit(MAX_REFILLS).toList(),
                row -> json.text("node", row.node().id())
                        .number(
                                "done",
                                Objects.requireNonNull(row.facts().replica()).refilled())
                        .number("total", fleet.expectedKeys(row)));
    }

    private static void hotKeys(Json json, FleetFacts fleet) {
        HotKeyOptions options = fleet.cluster().listener().hotKeyOptions();
        Instant now = Instant.now();
        json.flag("detect", options.detect())
                .objects(
                        "keys",
                        fleet.keys().stream()
                                .filter(key -> key.load().hotFor() != null)
                                .toList(),
                        key -> HotPage.write(json, key, options.names() == HotKeyOptions.Names.SHOWN, now));
    }

    /** Each router of a Redis Cluster counts versions by itself, so they cannot be compared. */
    static void routers(Json json, FleetFacts fleet) {
        boolean compared = !fleet.table().isCluster();
        String own = fleet.cluster().fleet().options().nodes().name();
        json.objects(
                "routers",
                fleet.seen().routers().stream().limit(MAX_ROUTERS).toList(),
                router -> json.text("name", Wording.cut(router.name(), LONGEST_TEXT))
                        .text("host", router.host())
                        .flag("own", router.name().equals(own))
                        .count("version", compared ? router.version() : null)
                        .text("state", compared && !router.name().equals(own) ? word(router.state()) : null));
    }

    private static void history(Json json, List<HistoryEntry> entries) {
        List<HistoryEntry> newestFirst = new ArrayList<>(entries);
        Collections.reverse(newestFirst);
        json.objects(
                "history",
                newestFirst,
                entry -> json.number("version", entry.version())
                        .text("when", entry.when().map(Instant::toString).orElse(null))
                        .text("who", Wording.cut(Wording.plain(entry.who()), LONGEST_TEXT))
                        .text("command", Wording.cut(Wording.plain(entry.command()), LONGEST_TEXT))
                        .text("state", entry.revision().state().word())
                        .number("nodes", entry.revision().topology().nodes().size()));
    }
}
