package dev.clockwise.inspect.client;

import dev.clockwise.Placement;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** A read-only view of a router in this process: its current topology and its nodes. Thread-safe. */
public final class RouterInspector {
    private final Fleet fleet;
    private final FleetLoop loop;
    private final NodeClientFactory clientFactory;

    public RouterInspector(Fleet fleet) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.clientFactory = new NodeClientFactory(
                loop.eventLoop(),
                (node, protocol) ->
                        loop.connections().openExclusive(node, protocol).asObserver(),
                () -> {});
    }

    /**
     * Returns a factory for connections that use the router's name. These connections skip the check that locks out
     * routers with an outdated topology, so they must not write.
     */
    public NodeClientFactory clientFactory() {
        return clientFactory;
    }

    /** Returns the client name that the router uses on the nodes. */
    public String name() {
        return fleet.options().nodes().name();
    }

    /** Returns the current placement. */
    public Placement placement() {
        return fleet.table().placement();
    }

    /** Returns the current topology revision. */
    public Revision revision() {
        return fleet.table().revision();
    }

    /**
     * Checks whether the router has write access to the topology store. The stage fails if this cannot be determined.
     */
    public CompletionStage<Boolean> mayPublish() {
        return fleet.mayPublish();
    }

    /** Returns whether the keys of a down node are rerouted to other nodes. */
    public boolean reroutes() {
        return fleet.options().policy() == FailurePolicy.REROUTE;
    }

    /** Returns the ids of the nodes that are currently not serving. */
    public Set<String> downNodeIds() {
        return fleet.statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN || status.state() == NodeState.RETURNING)
                .map(status -> status.node().id())
                .collect(Collectors.toSet());
    }

    /** Returns the event loop on which the callbacks of {@link #watch} run. */
    public ScheduledExecutorService loop() {
        return loop.eventLoop();
    }

    /** Registers callbacks that run before and after the router adopts a new topology. */
    public void watch(BiFunction<Revision, Placement, CompletableFuture<?>> beforeChange, Runnable afterChange) {
        loop.watch(new TableWatcher() {
            @Override
            public CompletableFuture<Void> prepare(RoutingTable next) {
                return beforeChange
                        .apply(next.revision(), next.placement())
                        .exceptionally(problem -> null)
                        .thenRunAsync(() -> {}, loop());
            }

            @Override
            public void onTableChanged(RoutingTable table) {
                afterChange.run();
            }
        });
    }

    /** Returns the revision as it is stored, with any reference to a Redis Cluster unresolved. */
    public Revision document() {
        return fleet.table().document();
    }

    /** Returns the highest database that a client of the router has selected. */
    public int highestSelectedDatabase() {
        return loop.selectedDatabases().highest();
    }

    /** Returns the commands that have recently combined keys of different hash slots. */
    public List<String> crossSlotCommands() {
        return loop.crossSlotCommands().recent(loop.nanoTime());
    }
}
