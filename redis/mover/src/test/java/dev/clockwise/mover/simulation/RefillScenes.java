package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.simulation.Cast.RunningRouter;
import dev.clockwise.mover.simulation.Outages.Disk;
import dev.clockwise.topology.document.Member.State;
import java.util.List;

/** Nodes fail, and must come back into sync. */
final class RefillScenes extends Scenes {

    RefillScenes(Cast cast, Outages outages) {
        super(cast, outages);
    }

    /** A server restarts at once, or after its failover. */
    void crash() {
        Gate restart = world.chance(30) ? cues.millis(1, 200) : cues.gate();
        traffic.burst();
        pass(3);
        outages.crash(cast.server(primary), outages.anyDisk(), restart);
        keepBusy(3, 100);
        await(primary, State.OUT_OF_SYNC);
        changeSomeKeys();
        restart.open();
        awaitReturn(primary);
    }

    /** A server keeps its data, but is paused or unreachable. Hints may be lost meanwhile. */
    void absence() {
        Gate back = cues.gate();
        if (world.chance(50)) {
            outages.pause(cast.server(primary), back);
        } else {
            outages.refuseAll(cast.server(primary), back);
        }
        traffic.burst();
        await(primary, State.OUT_OF_SYNC);
        changeSomeKeys();
        if (world.chance(25)) {
            outages.loseHints();
        } else if (world.chance(25)) {
            cues.before((wire, command) -> command.is("SSCAN"), wire -> outages.loseHints());
        }
        back.open();
        awaitReturn(primary);
    }

    /** The server with the hints dies too. */
    void twoOutages() {
        Gate back = cues.gate();
        Node second = copies.holders(key).get(1);
        outages.refuseAll(cast.server(primary), back);
        await(primary, State.OUT_OF_SYNC);
        changeSomeKeys();
        outages.crash(cast.server(second), outages.anyDisk(), world.chance(70) ? cues.gate() : back);
        await(second, State.OUT_OF_SYNC);
        changeSomeKeys();
        back.open();
        awaitReturn(primary);
    }

    /** A node fails again while the proposal that ends its refill is on its way. */
    void relapse() {
        Gate back = cues.gate();
        Gate late = cues.gate();
        takeAway(primary, back);
        back.open();
        await(primary, world.chance(75) ? State.JOINING : State.PROMOTING);
        List<RunningRouter> others = cast.routers.stream()
                .filter(router -> !router.program().toString().equals(cast.store.lastPublisher()))
                .toList();
        for (RunningRouter router : cast.routers) {
            if (others.contains(router)) {
                outages.refuse(router.program(), cast.server(primary), late);
            } else {
                router.program().source.proposals = late;
            }
        }
        await(primary, State.OUT_OF_SYNC);
        pass(20);
        traffic.keys.forEach(each -> traffic.write(others.get(0), each));
        pass(50);
        late.open();
        pass(1500);
    }

    /** The router that refills a node dies, so another must take over. */
    void deadRefiller() {
        Gate back = cues.gate();
        takeAway(primary, back);
        changeSomeKeys();
        back.open();
        await(primary, world.chance(60) ? State.JOINING : State.PROMOTING);
        String refiller = cast.store.lastPublisher();
        keepBusy(2, 10);
        List.copyOf(cast.routers).stream()
                .map(RunningRouter::program)
                .filter(router -> router.toString().equals(refiller))
                .forEach(Program::kill);
        cast.startRouter(cast.store.anyRevision());
        keepBusy(10, 2000);
    }

    /** The source of a refill dies. The router that has begun the refill takes part in the recovery. */
    void lostSource() {
        Gate back = cues.gate();
        takeAway(primary, back);
        changeSomeKeys();
        back.open();
        await(primary, State.JOINING);
        Gate restart = cues.millis(10, 500);
        copies.holders(key).stream()
                .skip(1)
                .forEach(node -> outages.crash(cast.server(node), outages.anyDisk(), restart));
        keepBusy(4, 500);
    }

    /** More servers restart than there are replicas. Several nodes then join at once, and their recovery may die. */
    void disaster() {
        Gate restart = cues.millis(10, 3000);
        boolean whole = world.chance(40);
        if (world.chance(40)) {
            outages.refuseAll(cast.server(world.oneOf(copies.nodes())), restart);
            pass(1000);
            changeSomeKeys();
        }
        traffic.burst();
        pass(3);
        for (Node node : copies.nodes()) {
            if (copies.holders(key).contains(node) || world.chance(30)) {
                outages.crash(cast.server(node), whole ? Disk.WHOLE : outages.anyDisk(), restart);
            }
        }
        restart.await(world, LONGEST_WAIT);
        keepBusy(3, 1000);
        if (world.chance(50)) {
            cues.at(world.oneOf(List.of(Step.COPY, Step.SWITCH)), Program::kill);
        }
        outages.storm(world.below(3), true);
        operator.recover();
        keepBusy(12, 1000);
    }
}
