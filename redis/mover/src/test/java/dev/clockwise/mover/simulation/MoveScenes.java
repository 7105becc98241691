package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.simulation.Outages.Disk;
import dev.clockwise.topology.document.Member.State;
import java.util.List;

/** Trouble in the moves of a replicated fleet. */
final class MoveScenes extends Scenes {

    MoveScenes(Cast cast, Outages outages) {
        super(cast, outages);
    }

    void moveInAStorm() {
        outages.storm(2 + world.below(12), true);
        operator.move(operator.anyTarget());
        keepBusy(15, 800);
    }

    /** A move begins while a node is away or on its way back. */
    void moveInAnOutage() {
        Gate back = cues.millis(500, 5000);
        takeAway(primary, back);
        changeSomeKeys();
        outages.storm(world.below(4), true);
        if (world.chance(50)) {
            await(primary, State.JOINING);
        }
        operator.move(operator.anyTarget());
        keepBusy(15, 800);
    }

    /** A server stays dead. Returns the topology without it. */
    Topology deadNode() {
        outages.crash(cast.server(primary), outages.anyDisk(), cues.gate());
        await(primary, State.OUT_OF_SYNC);
        changeSomeKeys();
        Topology present = operator.present();
        Topology replaced = operator.replaced(present, primary);
        boolean removes = replaced.equals(present) || (present.nodes().size() > 3 && world.chance(50));
        return removes ? present.minus(primary.id()) : replaced;
    }

    /** A mover dies just before it ends replication, and a failover takes the version of its switch. */
    void failoverInTheLastHold() {
        Gate back = cues.gate();
        cues.at(Step.SWITCH, mover -> {
            mover.kill();
            outages.refuseAll(cast.server(primary), back);
        });
        operator.move(operator.present().withReplicas(1));
        await(primary, State.OUT_OF_SYNC);
        changeSomeKeys();
        back.open();
        awaitReturn(primary);
    }

    /** A router misses a move. When it hears of the new server, that has restarted from a snapshot. */
    void unknownServer() {
        Topology before = operator.present();
        Topology target = operator.replaced(before, primary);
        if (target.equals(before)) {
            operator.move(before.minus(primary.id()));
            return;
        }
        Gate news = cues.gate();
        disturb.cutFromStore(slow.program(), news);
        awaitMove(target);
        outages.saveAll();
        traffic.keys.forEach(each -> traffic.write(other, each));
        pass(50);
        cast.routers.forEach(router -> router.program().source.proposals = cues.millis(500, 1500));
        outages.crash(cast.server(copies.holders(key).get(0)), Disk.OLD, cues.millis(1, 5));
        pass(20);
        news.open();
        pass(50);
        traffic.keys.forEach(each -> traffic.write(slow, each));
        pass(100);
    }

    /** A removal of leftovers hangs. It arrives when a move has given these keys back to a node that was out of sync then. */
    void lateRemoval() {
        Topology three = operator.present().withReplicas(3);
        awaitMove(three);
        Gate late = cues.gate();
        Gate back = cues.gate();
        Node node = copies.holders(key).get(2);
        ModelServer server = cast.server(node);
        cues.before(
                (wire, command) -> wire.server == server && command.is("UNLINK") && wire.program.isMover(), wire -> {
                    disturb.delayRequests(wire, late);
                    world.after(0, wire.program::kill);
                });
        awaitMove(three.withReplicas(2));
        outages.refuseAll(server, back);
        await(node, State.OUT_OF_SYNC);
        awaitMove(three);
        back.open();
        awaitReturn(node);
        late.open();
        pass(20);
    }

    /** A router or a mover stops at some command, and sleeps through several moves and outages. */
    void longSleep() {
        Gate wake = cues.gate();
        boolean mover = world.chance(60);
        stopAtCommand(mover, world.below(mover ? 40 : 20), wake);
        if (mover) {
            operator.move(operator.anyTarget());
        }
        keepBusy(4, 150);
        for (int episodes = 1 + world.below(3); episodes > 0; episodes--) {
            if (episodes == 1 && world.chance(60)) {
                outages.atPublish(world.below(4), () -> cues.millis(1, 60).then(wake::open));
            }
            episode();
        }
        wake.open();
        keepBusy(5, 300);
    }

    /** Only commands that change a server count. */
    private void stopAtCommand(boolean mover, int skipped, Gate wake) {
        cues.before(
                (wire, command) -> wire.program.isMover() == mover
                        && (command.isWrite() || command.is(Command.NODE_SCRIPT) || command.is(Command.RAISE_FENCE)),
                wire -> {
                    if (skipped > 0) {
                        stopAtCommand(mover, skipped - 1, wake);
                        return;
                    }
                    Program program = wire.program;
                    program.wires.stream()
                            .filter(each -> each == wire || world.chance(30))
                            .forEach(each -> disturb.delayRequests(each, wake));
                    disturb.deafen(program, world.chance(50) ? wake : cues.gate());
                    program.stallUntil(wake);
                });
    }

    private void episode() {
        if (world.chance(50) || !copies.tolerateAnother()) {
            awaitMove(operator.anyTarget());
            changeSomeKeys();
            return;
        }
        Node node = world.oneOf(copies.nodes());
        Gate back = cues.gate();
        takeAway(node, back);
        changeSomeKeys();
        if (world.chance(30)) {
            awaitMove(operator.anyTarget());
        }
        back.open();
        if (copies.nodes().contains(node)) {
            awaitReturn(node);
        }
    }

    /** Another mover may sleep meanwhile. */
    private void awaitMove(Topology target) {
        List<Cast.RunningMover> sleeping = List.copyOf(cast.movers);
        operator.move(target);
        world.until(() -> sleeping.containsAll(cast.movers), LONGEST_WAIT);
    }
}
