package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.simulation.Cast.RunningRouter;
import dev.clockwise.topology.document.Member.State;
import java.util.List;
import java.util.function.Consumer;

/**
 * What goes wrong in one round of a replicated fleet. Each scene is sequential code, and its faults end with the round. It does
 * not know whether a rule is switched off.
 */
abstract class Scenes {
    static final long LONGEST_WAIT = 20 * World.SECONDS;

    final Cast cast;
    final World world;
    final Cues cues;
    final Traffic traffic;
    final Copies copies;
    final Operator operator;
    final Outages outages;
    final Disturbances disturb;

    /** Most scenes are about this key, its primary and two routers. */
    final String key;

    final Node primary;
    final RunningRouter slow;
    final RunningRouter other;

    Scenes(Cast cast, Outages outages) {
        this.cast = cast;
        this.world = cast.world;
        this.cues = cast.cues;
        this.traffic = cast.traffic;
        this.copies = new Copies(cast);
        this.operator = new Operator(cast);
        this.outages = outages;
        this.disturb = new Disturbances(cast);
        this.key = world.oneOf(traffic.keys);
        this.primary = copies.holders(key).get(0);
        this.slow = cast.routers.get(0);
        this.other = cast.routers.get(1);
    }

    final void takeAway(Node node, Gate back) {
        if (world.chance(70)) {
            outages.refuseAll(cast.server(node), back);
        } else {
            outages.crash(cast.server(node), outages.anyDisk(), back);
        }
        await(node, State.OUT_OF_SYNC);
        pass(20);
    }

    final void changeSomeKeys() {
        pass(20);
        for (String each : traffic.keys) {
            world.<Consumer<RunningRouter>>oneOf(List.of(
                            router -> traffic.write(router, each), router -> traffic.delete(router, each), none -> {}))
                    .accept(world.oneOf(cast.routers));
        }
        pass(30);
    }

    final void awaitReturn(Node node) {
        await(node, State.JOINING);
        keepBusy(world.below(8), 40);
        await(node, State.IN_SYNC);
        traffic.burst();
    }

    /** Ends at the moment of the publish, or when it has waited in vain. */
    final void await(Node node, State state) {
        if (!Copies.is(cast.store.newest(), node, state)) {
            Gate reached = new Gate();
            cues.published(revision -> Copies.is(revision, node, state), reached::open);
            reached.await(world, LONGEST_WAIT);
        }
    }

    final void keepBusy(int bursts, int longestMillis) {
        for (int i = 0; i < bursts; i++) {
            traffic.burst();
            pass(world.between(Math.max(1, longestMillis / 100), longestMillis));
        }
    }

    final void pass(long millis) {
        world.sleep(millis * World.MILLIS);
        copies.look();
    }
}
