package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.simulation.Cast.RunningRouter;
import dev.clockwise.topology.document.Member.State;
import java.util.List;

/** Network partitions between routers, servers and the store. Each scenario returns the problems that it has found. */
final class PartitionScenes extends Scenes {
    /** Longer than a router needs to detect a silent node and publish its failover. */
    private static final long DETECTION_MILLIS = 15_000;

    PartitionScenes(Cast cast, Outages outages) {
        super(cast, outages);
    }

    /**
     * One router and a key's primary are cut off from everything else, and the other routers overwrite the key.
     * {@link Traffic} checks the age of the values that the isolated router returns.
     */
    List<String> isolatedRouter() {
        Gate healed = cues.gate();
        disturb.cutFromStore(slow.program(), healed);
        for (Node node : copies.nodes()) {
            for (RunningRouter router : cast.routers) {
                if (router.equals(slow) != node.equals(primary)) {
                    cutLink(router, node, healed);
                }
            }
        }
        // A suspended router serves its waiting clients before any of its timers fires.
        Gate resumed = world.chance(50) ? cues.gate() : Gate.opened();
        slow.program().stallUntil(resumed);
        await(primary, State.OUT_OF_SYNC);
        pass(50);
        traffic.write(other, key);
        pass(Traffic.MAX_STALENESS / World.MILLIS + 100);
        traffic.read(slow, key);
        pass(10);
        resumed.open();
        pass(3000);
        traffic.read(slow, key);
        pass(3000);
        return List.of();
    }

    /** The store and a minority of the nodes are down, which must not stop any read. */
    List<String> storeOutage() {
        Gate healed = cues.gate();
        for (RunningRouter router : cast.routers) {
            disturb.cutFromStore(router.program(), healed);
        }
        if (world.chance(70)) {
            cast.routers.forEach(router -> cutLink(router, primary, healed));
        }
        traffic.errors.clear();
        for (int i = 0; i < 10; i++) {
            traffic.readAll();
            pass(DETECTION_MILLIS / 10);
        }
        return List.copyOf(traffic.errors);
    }

    /** Two routers each lose a different node. Every node is still reachable from some router, so no outage may start. */
    List<String> twoCutLinks() {
        Gate healed = cues.gate();
        cutLink(slow, copies.nodes().get(0), healed);
        await(copies.nodes().get(0), State.OUT_OF_SYNC);
        cutLink(other, copies.nodes().get(1), healed);
        pass(DETECTION_MILLIS);
        return cast.store.newest().replication().orElseThrow().outages().stream()
                .map(outage -> "one router has started an outage alone: " + outage)
                .toList();
    }

    /** A router loses the store and some nodes, and regains them together. It must not act on its old observations. */
    List<String> healedPartition() {
        long version = cast.store.newest().version();
        Gate healed = cues.gate();
        disturb.cutFromStore(slow.program(), healed);
        copies.nodes().stream()
                .filter(node -> node.equals(primary) || world.chance(30))
                .forEach(node -> cutLink(slow, node, healed));
        pass(DETECTION_MILLIS + world.below(3000));
        healed.open();
        pass(DETECTION_MILLIS);
        return requireVersion(version, "a node was failed over after the partition had healed");
    }

    /** Most nodes go silent together. The routers notice one of them early, because its connections were reset. */
    List<String> majorityGoesSilent() {
        long version = cast.store.newest().version();
        Gate healed = cues.gate();
        List<Node> majority = copies.nodes().subList(0, copies.nodes().size() / 2 + 1);
        cast.routers.forEach(router -> majority.forEach(node -> cutLink(router, node, healed)));
        List.copyOf(cast.server(majority.get(0)).sessions).forEach(session -> session.wire.cut());
        pass(DETECTION_MILLIS);
        return requireVersion(version, "a router that reaches only a minority has started a failover");
    }

    private void cutLink(RunningRouter router, Node node, Gate healed) {
        outages.silence(router.program(), cast.server(node), healed);
    }

    private List<String> requireVersion(long version, String problem) {
        return cast.store.newest().version() == version ? List.of() : List.of(problem);
    }
}
