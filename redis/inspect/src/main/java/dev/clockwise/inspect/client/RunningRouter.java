package dev.clockwise.inspect.client;

import dev.clockwise.Placement;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.topology.document.Revision;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** A router in this process: what it serves, and its nodes. Thread-safe. */
public final class RunningRouter {
    private final Fleet fleet;
    private final FleetLoop loop;
    private final Nodes nodes;

    /** The router that has this fleet. */
    public RunningRouter(Fleet fleet) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.nodes = new Nodes(
                loop.loop(), (node, spoken) -> loop.exclusive(node, spoken).onlooker(), () -> {});
    }

    /** Its nodes. Connections to them have the router's name. They pass every fence, so they must not write. */
    public Nodes nodes() {
        return nodes;
    }

    /** What this router's connections are called at the nodes. */
    public String name() {
        return fleet.options().nodes().name();
    }

    /** What the router serves now. */
    public Placement placement() {
        return fleet.table().placement();
    }

    /** The same with its version. */
    public Revision revision() {
        return fleet.table().revision();
    }

    /** Whether the router may publish a topology. It fails if that is unknown. */
    public CompletionStage<Boolean> mayPublish() {
        return fleet.mayPublish();
    }

    /** Whether stand-ins serve for nodes that are down. */
    public boolean reroutes() {
        return fleet.options().policy() == FailurePolicy.REROUTE;
    }

    /** The ids of the nodes that do not serve now. */
    public Set<String> down() {
        return fleet.statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN || status.state() == NodeState.RETURNING)
                .map(status -> status.node().id())
                .collect(Collectors.toSet());
    }

    /** The event loop in which watchers are called. */
    public ScheduledExecutorService loop() {
        return loop.loop();
    }

    /** Calls {@code coming} before the router serves a placement, and {@code changed} after it has begun to. */
    public void watch(BiFunction<Revision, Placement, CompletableFuture<?>> coming, Runnable changed) {
        loop.watch(new TableWatcher() {
            @Override
            public CompletableFuture<Void> prepare(RoutingTable next) {
                return coming.apply(next.revision(), next.placement())
                        .exceptionally(problem -> null)
                        .thenRunAsync(() -> {}, loop());
            }

            @Override
            public void changed(RoutingTable now) {
                changed.run();
            }
        });
    }
}
