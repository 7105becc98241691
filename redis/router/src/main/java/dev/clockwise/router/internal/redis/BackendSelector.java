package dev.clockwise.router.internal.redis;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.backend.ScriptServices;
import dev.clockwise.router.internal.catalog.ScriptPolicy;
import dev.clockwise.router.internal.catalog.ScriptRegistry;
import dev.clockwise.router.internal.cluster.routing.ClusterBackend;
import dev.clockwise.router.internal.cluster.routing.ClusterPlanner;
import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.hot.NearCache;
import dev.clockwise.router.internal.hot.NearCacheReader;
import dev.clockwise.router.internal.identity.IdentityGuard;
import dev.clockwise.router.internal.rehearsal.RehearsalRecorder;
import dev.clockwise.router.internal.replication.Replicator;
import dev.clockwise.router.internal.replication.routing.ReplicaPlanner;
import dev.clockwise.router.internal.replication.routing.ReplicatedBackend;
import dev.clockwise.router.internal.replication.routing.ReplicatedScripts;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.router.internal.standalone.RehearsingPlanner;
import dev.clockwise.router.internal.standalone.StandaloneBackend;
import dev.clockwise.router.internal.standalone.StandalonePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects the backend implementation for each routing table. Thread-safe. */
final class BackendSelector {
    private final KeyPolicy policy;
    private final IdentityGuard identities;
    private final RouterScripts knownScripts;
    private final ScriptRegistry registry;
    private final RehearsalRecorder recorder;

    BackendSelector(Fleet fleet, KeyPolicy policy, RehearsalRecorder recorder) {
        this.recorder = recorder;
        this.policy = policy;
        this.identities = fleet.identities();
        FleetLoop control = fleet.controlLoop();
        this.knownScripts = RouterScripts.of(control);
        this.registry = new ScriptRegistry(control, fleet.table(), knownScripts.cache(), BackendSelector::scriptPolicy);
        control.watch(registry);
        control.watch(knownScripts.store());
        control.eventLoop().execute(registry::start);
        knownScripts.store().onTableChanged(fleet.table());
    }

    RouterScripts scripts() {
        return knownScripts;
    }

    private enum Mode {
        STANDALONE,
        REPLICATED,
        CLUSTER;

        static Mode of(RoutingTable table) {
            if (table.isCluster()) {
                return CLUSTER;
            }
            return table.membership() == null ? STANDALONE : REPLICATED;
        }
    }

    private static ScriptPolicy scriptPolicy(RoutingTable table) {
        return switch (Mode.of(table)) {
            case STANDALONE -> ScriptPolicy.DEFAULT;
            case REPLICATED -> ReplicatedScripts.POLICY;
            case CLUSTER -> ClusterBackend.SCRIPT_POLICY;
        };
    }

    /**
     * Returns a function that maps a routing table to its backend in the given event loop. The function must be called
     * in that loop.
     */
    Function<RoutingTable, Backend> forLoop(
            FleetLoop loop,
            Compatibility compatibility,
            Replicator replicator,
            ReplicaReader replicaReader,
            @Nullable NearCache cache) {
        MultiKeyRule rule = compatibility.multiKeyRule();
        ScriptServices scripts = new ScriptServices(knownScripts, registry, compatibility.effectiveScriptGuard());
        Function<RoutingTable, Backend> factory = table -> switch (Mode.of(table)) {
            case STANDALONE ->
                new StandaloneBackend(
                        loop,
                        RehearsalRecorder.isRehearsing(table)
                                ? new RehearsingPlanner(loop, table, policy, rule, recorder)
                                : new StandalonePlanner(loop, table, policy, rule),
                        scripts,
                        replicaReader,
                        identities::isUnverified);
            case REPLICATED ->
                new ReplicatedBackend(
                        loop, new ReplicaPlanner(loop, table, policy, rule), scripts, replicaReader, replicator);
            case CLUSTER ->
                new ClusterBackend(loop, new ClusterPlanner(loop, table, policy, rule), scripts, replicaReader);
        };
        return new LatestBackend(cache == null ? factory : factory.andThen(new NearCacheReader(loop, cache)::wrap));
    }

    /** Reuses a backend until the table changes. */
    private static final class LatestBackend implements Function<RoutingTable, Backend> {
        private final Function<RoutingTable, Backend> factory;
        private @Nullable RoutingTable table;
        private @Nullable Backend backend;

        LatestBackend(Function<RoutingTable, Backend> factory) {
            this.factory = factory;
        }

        @Override
        public Backend apply(RoutingTable requestedTable) {
            if (backend == null || requestedTable != table) {
                backend = factory.apply(requestedTable);
                table = requestedTable;
            }
            return backend;
        }
    }
}
