package dev.clockwise.server.admin.status;

import dev.clockwise.hash.HashTag;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.rehearsal.RehearsalRecorder;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Turns the measurements of a {@link FleetSnapshot} into a {@link FleetStatus}, and derives its advice. */
public final class FleetStatusBuilder {

    private static final int MAX_LISTED = 256;
    private static final int MAX_NODES_WITH_RATE_HISTORY = 48;
    private static final int MAX_RECENT_REJECTIONS = 20;
    private static final int MAX_REJECTIONS = 200;
    private static final int MAX_HOT_KEYS = 20;
    private static final int MAX_ROUTER_NAME_LENGTH = 200;

    private final FleetSnapshot fleet;
    private final ServedCluster cluster;
    private final RoutingTable table;
    private final long shardedCommands;

    /** The complete status without its advice, which is derived from it. */
    private final FleetStatus facts;

    public FleetStatusBuilder(FleetSnapshot fleet) {
        this.fleet = fleet;
        cluster = fleet.cluster();
        table = fleet.table();
        shardedCommands = fleet.shardedCommands();
        List<NodeReport> nodes = fleet.rows().stream()
                .map(row -> NodeReport.of(fleet, row, shardedCommands, false))
                .toList();
        facts = assemble(nodes, Integer.MAX_VALUE, List.of(), "", null);
    }

    FleetStatus facts() {
        return facts;
    }

    /** Returns the complete status. */
    public FleetStatus build() {
        return withAdvice(facts.nodes(), Integer.MAX_VALUE);
    }

    /**
     * Returns a status of bounded size, with the worst nodes first and their recent command rates. The advice still
     * covers all nodes.
     */
    public FleetStatus buildForPage() {
        List<FleetSnapshot.NodeRow> worst = fleet.rows().stream()
                .sorted(Comparator.comparingInt(row -> -FleetSnapshot.severity(row, shardedCommands)))
                .limit(MAX_LISTED)
                .toList();
        List<NodeReport> nodes = IntStream.range(0, worst.size())
                .mapToObj(i -> NodeReport.of(fleet, worst.get(i), shardedCommands, i < MAX_NODES_WITH_RATE_HISTORY))
                .toList();
        return withAdvice(nodes, MAX_LISTED);
    }

    private FleetStatus withAdvice(List<NodeReport> nodes, int maxListed) {
        SuggestedCommands commands = new SuggestedCommands(facts);
        return assemble(
                nodes,
                maxListed,
                Headlines.of(fleet, facts),
                commands.unshard(facts.prefixesToUnshard()),
                RehearsalRecorder.isRehearsing(table) ? RehearsalReport.of(fleet, commands) : null);
    }

    private FleetStatus assemble(
            List<NodeReport> nodes,
            int maxListed,
            List<Headline> headlines,
            String unshardCommand,
            @Nullable RehearsalReport rehearsal) {
        RefusedEditException edit = cluster.fleet().refusedEdit();
        HashTag tag = table.placement().advanced().keyHash().tag();
        List<RejectionReport> rejections = describe(cluster.rejectionHistory());
        MoveStatus move = MoveStatus.of(fleet, MAX_LISTED);
        List<BusyKey> hotKeys = fleet.hotKeys();
        return new FleetStatus(
                cluster.name(),
                FleetKind.configuredIn(table).backendName(table),
                cluster.listener().address().getPort(),
                table.version(),
                cluster.target().topology(),
                cluster.target().nodeOptions(),
                cluster.fleet().storeAway(),
                cluster.isClusterAway(),
                cluster.fleet().isStoreBehind(),
                edit != null,
                edit == null ? null : edit.rollbackVersion(),
                table.isCluster()
                        ? "Redis Cluster slots"
                        : table.topology().rule().type(),
                table.topology().placementFingerprint().toString(),
                tag == null ? null : "" + tag.open() + tag.close(),
                table.topology().databases(),
                ShardingJson.of(table.topology()),
                cluster.shares(table).method().toString(),
                cluster.router().replicationMeter().problem(),
                HealthReport.of(fleet.health()).limit(maxListed),
                headlines,
                Math.round(fleet.commandsPerSecond()),
                nodes,
                fleet.routers().stream().limit(maxListed).map(this::describe).toList(),
                rejections.stream()
                        .filter(RejectionReport::recent)
                        .limit(MAX_RECENT_REJECTIONS)
                        .toList(),
                rejections,
                describe(cluster.scriptNotices()),
                unshardCommand,
                rehearsal,
                move,
                move == null ? VersionReport.lastMoveIn(fleet.history()) : null,
                fleet.rows().stream()
                        .filter(FleetSnapshot.NodeRow::isResyncing)
                        .limit(maxListed)
                        .map(this::describeResync)
                        .toList(),
                new FleetStatus.HotKeys(
                        cluster.listener().hotKeyOptions().detect(),
                        hotKeys.size(),
                        hotKeys.stream().limit(MAX_HOT_KEYS).toList()),
                fleet.history());
    }

    private List<RejectionReport> describe(List<RejectionMeter.HistoryEntry> history) {
        return history.stream()
                .limit(MAX_REJECTIONS)
                .map(entry -> RejectionReport.of(cluster, entry))
                .toList();
    }

    private FleetStatus.Router describe(ConnectedRouters.RouterEntry router) {
        boolean versionsComparable = !(cluster.source() instanceof ClusterSource);
        boolean own = router.name().equals(cluster.fleet().options().nodes().name());
        return new FleetStatus.Router(
                Formatting.abbreviateMessage(router.name(), MAX_ROUTER_NAME_LENGTH),
                router.host(),
                own,
                versionsComparable ? router.version() : null,
                versionsComparable && !own ? router.state().name().toLowerCase(Locale.ROOT) : null);
    }

    private FleetStatus.Resync describeResync(FleetSnapshot.NodeRow row) {
        return new FleetStatus.Resync(
                row.node().id(),
                Objects.requireNonNull(row.snapshot().replica()).resyncedKeys(),
                fleet.estimateResyncKeys(row));
    }
}
