package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.hash.HashTag;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.FleetKind;
import dev.clockwise.server.admin.status.FleetProbe;
import dev.clockwise.server.admin.status.FleetSnapshot;
import dev.clockwise.server.admin.status.FleetSnapshot.NodeRow;
import dev.clockwise.server.admin.status.Headline;
import dev.clockwise.server.admin.status.KeyFlows;
import dev.clockwise.server.admin.status.NodeHistory;
import dev.clockwise.server.admin.status.ReplicaSnapshot;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.json.Json;
import dev.clockwise.topology.internal.json.RedactedAddress;
import dev.clockwise.topology.internal.text.Formatting;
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

/**
 * The {@code /page/fleet} endpoint, which provides the data for the web UI's fleet view. The response size is bounded,
 * and no event loop is queried.
 */
final class FleetEndpoint implements AdminEndpoint {

    private static final int MAX_NODES = 256;
    private static final int MAX_NODES_WITH_HISTORY = 48;
    private static final int MAX_ROUTERS = 50;
    private static final int MAX_RESYNCS = 5;

    private static final int MAX_TEXT_LENGTH = 200;

    private final AdminContext context;
    private final Map<String, FleetCollector> collectors;

    FleetEndpoint(AdminContext context, Map<String, FleetCollector> collectors) {
        this.context = context;
        this.collectors = collectors;
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster");
        ServedCluster cluster = context.selectOrAll(query).get(0);
        FleetCollector collector = Objects.requireNonNull(collectors.get(cluster.name()));
        CompletableFuture<?> unused = collector.refresh();
        FleetSnapshot fleet = collector.snapshot();
        RoutingTable table = fleet.table();
        Balance balance = cluster.shares(table);
        String backend = FleetKind.of(table).backendName(table);
        return AdminResponse.json(200, json -> {
            json.text("cluster", cluster.name())
                    .objects(
                            "clusters",
                            context.clusters(),
                            item -> json.text("name", item.name()).number("down", countDownNodes(item)))
                    .text("engine", backend.equals("standalone") ? "plain" : backend)
                    .number("port", cluster.listener().address().getPort())
                    .number("version", table.version())
                    .text("method", balance.method().toString())
                    .number("commandsPerSecond", Math.round(fleet.commandsPerSecond()))
                    .objects("headlines", Headline.of(fleet), item -> writeHeadline(json, item));
            writePlacement(json, table);
            writeNodes(json, fleet);
            writeMoveAndResyncs(json, fleet);
            writeHotKeys(json, fleet);
            RejectionJson.write(json, cluster);
            RejectionJson.writeUnshardCommand(json, fleet);
            RehearsalJson.write(json, fleet);
            writeRouters(json, fleet);
            writeHistory(json, collector.history());
        });
    }

    static void writePlacement(Json json, RoutingTable table) {
        HashTag tag = table.placement().advanced().keyHash().tag();
        json.text(
                        "placement",
                        table.isCluster()
                                ? "Redis Cluster slots"
                                : table.topology().rule().type())
                .text("hashTag", tag == null ? null : "" + tag.open() + tag.close())
                .number("databases", table.topology().databases())
                .sharding(table.topology());
    }

    private static long countDownNodes(ServedCluster cluster) {
        return cluster.fleet().statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN)
                .count();
    }

    static void writeHeadline(Json json, Headline headline) {
        json.text("level", lowerCaseName(headline.level()))
                .text("kind", headline.kind())
                .text("title", headline.title())
                .text("text", headline.text())
                .text(
                        "since",
                        headline.since() == null ? null : headline.since().toString())
                .text("command", headline.command());
    }

    private static String lowerCaseName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static void writeNodes(Json json, FleetSnapshot fleet) {
        long shardedCommands = fleet.shardedCommands();
        List<NodeRow> listed = fleet.rows().stream()
                .sorted(Comparator.comparingInt(row -> -FleetSnapshot.severity(row, shardedCommands)))
                .limit(MAX_NODES)
                .toList();
        int[] index = {0};
        json.number("nodeCount", fleet.rows().size()).objects("nodes", listed, row -> {
            NodeHistory.TrafficStats traffic = row.traffic();
            ReplicaSnapshot replica = row.snapshot().replica();
            FleetProbe.NodeUsage usage = row.usage();
            json.text("id", row.node().id())
                    .text("address", RedactedAddress.of(row.node()))
                    .text("primary", fleet.cluster().monitor().primaryOf(row.node()))
                    .weight("weight", row.node().weight())
                    .text("state", fleet.stateOf(row))
                    .text(
                            "sync",
                            replica == null ? null : replica.member().state().word())
                    .text(
                            "cause",
                            Formatting.truncate(
                                    fleet.faultOf(row)
                                            .map(HealthProblem::detail)
                                            .orElse(row.snapshot().cause()),
                                    MAX_TEXT_LENGTH))
                    .number("trouble", FleetSnapshot.severity(row, shardedCommands))
                    .number("share", row.share())
                    .numberOrNull("storedShare", row.storedShare())
                    .number("commandsPerSecond", Math.round(traffic.rate()))
                    .number("errorsPerSecond", Math.ceil(10 * traffic.errorRate()) / 10)
                    .text("countedUnder", fleet.countedUnder(row))
                    .numberOrNull("keys", usage == null ? null : usage.keys())
                    .numberOrNull("bytes", usage == null ? null : usage.bytes())
                    .numberOrNull("limit", usage == null || usage.maxBytes() == 0 ? null : usage.maxBytes())
                    .array(
                            "history",
                            index[0]++ < MAX_NODES_WITH_HISTORY ? traffic.history() : List.<Long>of(),
                            json::number);
            writeNullable(json, "times", FleetSnapshot.loadRatio(row, shardedCommands));
            writeNullable(json, "p99Millis", traffic.p99Millis());
        });
    }

    private static void writeNullable(Json json, String name, @Nullable Double number) {
        if (number == null) {
            json.nullField(name);
        } else {
            json.number(name, Math.rint(1000 * number) / 1000);
        }
    }

    /** Writes the move and the resyncs in progress. */
    static void writeMoveAndResyncs(Json json, FleetSnapshot fleet) {
        if (fleet.isMoving()) {
            MoveReport report = fleet.moveReport()
                    .orElse(new MoveReport(fleet.table().isSwitching() ? "hold" : "copy", 0, 0, List.of()));
            KeyFlows flows = fleet.flows();
            json.object("move", () -> {
                json.text("step", report.step()).number("done", report.done()).number("total", report.total());
                // Not under "nodes", because they serve no keys yet.
                json.objects(
                        "joining",
                        fleet.table().joining().stream().limit(MAX_NODES).toList(),
                        node -> json.text("id", node.id())
                                .text("address", RedactedAddress.of(node))
                                .text("zone", node.zone()));
                if (flows != null) {
                    flows.write(json);
                }
            });
        } else {
            json.nullField("move");
        }
        json.objects(
                "refills",
                fleet.rows().stream()
                        .filter(NodeRow::isResyncing)
                        .limit(MAX_RESYNCS)
                        .toList(),
                row -> json.text("node", row.node().id())
                        .number(
                                "done",
                                Objects.requireNonNull(row.snapshot().replica()).resyncedKeys())
                        .number("total", fleet.estimateResyncKeys(row)));
    }

    private static void writeHotKeys(Json json, FleetSnapshot fleet) {
        HotKeyOptions options = fleet.cluster().listener().hotKeyOptions();
        Instant now = Instant.now();
        json.bool("detect", options.detect())
                .objects(
                        "keys",
                        fleet.busiestKeys().stream()
                                .filter(key -> key.load().hotDuration() != null)
                                .toList(),
                        key -> HotKeysEndpoint.writeKey(json, key, options.names() == HotKeyOptions.Names.SHOWN, now));
    }

    /**
     * Writes the connected routers. Versions are omitted for Redis Cluster, where each router numbers them
     * independently.
     */
    static void writeRouters(Json json, FleetSnapshot fleet) {
        boolean versionsComparable = !(fleet.cluster().source() instanceof ClusterSource);
        String ownName = fleet.cluster().fleet().options().nodes().name();
        json.objects(
                "routers",
                fleet.peers().routers().stream().limit(MAX_ROUTERS).toList(),
                router -> json.text("name", Formatting.truncate(router.name(), MAX_TEXT_LENGTH))
                        .text("host", router.host())
                        .bool("own", router.name().equals(ownName))
                        .numberOrNull("version", versionsComparable ? router.version() : null)
                        .text(
                                "state",
                                versionsComparable && !router.name().equals(ownName)
                                        ? lowerCaseName(router.state())
                                        : null));
    }

    private static void writeHistory(Json json, List<HistoryEntry> entries) {
        List<HistoryEntry> newestFirst = new ArrayList<>(entries);
        Collections.reverse(newestFirst);
        json.objects(
                "history",
                newestFirst,
                entry -> json.number("version", entry.version())
                        .text("when", entry.when().map(Instant::toString).orElse(null))
                        .text("who", Formatting.truncate(Formatting.escape(entry.who()), MAX_TEXT_LENGTH))
                        .text("command", Formatting.truncate(Formatting.escape(entry.command()), MAX_TEXT_LENGTH))
                        .text("state", entry.revision().state().word())
                        .number("nodes", entry.revision().topology().nodes().size()));
    }
}
