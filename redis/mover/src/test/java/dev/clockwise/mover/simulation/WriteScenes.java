package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.simulation.Cast.RunningRouter;
import dev.clockwise.topology.document.Member.State;
import java.util.List;

/** Trouble between a write and its copies. */
final class WriteScenes extends Scenes {

    WriteScenes(Cast cast, Outages outages) {
        super(cast, outages);
    }

    void storm() {
        outages.storm(12, false);
        keepBusy(25, 1200);
    }

    /** The copy of one router arrives behind the later one of another. */
    void overtakenPut() {
        Gate late = writeUntil("put");
        traffic.write(other, key);
        pass(20);
        if (world.chance(50)) {
            outages.dropGuards();
        }
        late.open();
        pass(20);
    }

    /** A delete has not reached the replicas when another router looks at the key, or flushes. */
    void unconfirmedDelete() {
        holdBack("put");
        traffic.delete(slow, key);
        pass(20);
        if (key.startsWith("list")) {
            traffic.pop(other, key);
        } else {
            traffic.flush(other);
        }
        pass(400);
    }

    /** A router starts with a document from before replication. Commands wait for its first connections. */
    void oldRouter() {
        other.program().kill();
        cast.startRouter(world.chance(70) ? cast.store.first() : cast.store.anyRevision());
        RunningRouter started = cast.routers.get(cast.routers.size() - 1);
        traffic.keys.forEach(each -> traffic.write(started, each));
        pass(50);
        keepBusy(3, 100);
    }

    /** A router misses a failover. Its copy arrives in the middle of a write at the new primary, or after it. */
    void deposedPrimary() {
        Gate late = writeUntil("put");
        disturb.cutFromStore(slow.program(), cues.gate());
        cutOffFromOthers(primary, cues.gate());
        if (world.chance(60)) {
            cues.before((wire, command) -> wire.program == other.program() && command.isStep("take"), wire -> {
                cues.millis(5, 6).then(late::open);
                disturb.delayRequests(wire, cues.millis(15, 16));
            });
        }
        traffic.write(other, key);
        pass(30);
        late.open();
        traffic.read(slow, key);
        keepBusy(4, 500);
    }

    /** A router misses the return of a node, and writes without it. */
    void missedReturn() {
        Gate back = cues.gate();
        takeAway(primary, back);
        if (world.chance(40)) {
            changeSomeKeys();
        }
        disturb.cutFromStore(slow.program(), cues.gate());
        back.open();
        await(primary, world.oneOf(List.of(State.JOINING, State.PROMOTING, State.PROMOTING, State.IN_SYNC)));
        traffic.keys.forEach(each -> traffic.write(slow, each));
        await(primary, State.IN_SYNC);
        pass(200);
    }

    /** A router sleeps between a write and its take. Meanwhile the primary goes, is overwritten, and returns. */
    void sleepingRouter() {
        Gate late = writeUntil("take");
        Gate back = cues.gate();
        slow.program().stallUntil(late);
        cutOffFromOthers(primary, back);
        traffic.write(other, key);
        pass(20);
        back.open();
        await(primary, State.IN_SYNC);
        late.open();
        pass(200);
    }

    /** The copy of a dead router reaches a replica after its full refill. The key was deleted meanwhile. */
    void latePut() {
        traffic.deleteAll();
        pass(50);
        Gate late = writeUntil("put");
        Gate back = cues.gate();
        slow.program().kill();
        cast.startRouter(cast.store.newest());
        Node replica = copies.holders(key).get(1);
        outages.refuseAll(cast.server(replica), back);
        await(replica, State.OUT_OF_SYNC);
        traffic.write(other, key);
        pass(50);
        traffic.delete(other, key);
        pass(50);
        cast.server(primary).keys.remove(ModelScript.HINTS);
        back.open();
        await(replica, State.PROMOTING);
        late.open();
        await(replica, State.IN_SYNC);
    }

    /** Connections break behind a write, a take or a put, and within a transaction. */
    void lostReply() {
        for (String step : List.of("", "take", "put", "")) {
            cues.before((wire, command) -> step.isEmpty() ? command.isWrite() : command.isStep(step), wire -> {
                if (world.chance(40)) {
                    disturb.delayRequests(wire, cues.millis(1, 300));
                }
                wire.cut();
            });
            traffic.writeAll();
            keepBusy(2, 100);
            disturb.breakTransaction();
            pass(100);
        }
    }

    /** The slow router writes the key. That step of its copy arrives when the result is opened. */
    private Gate writeUntil(String step) {
        Gate late = holdBack(step);
        traffic.write(slow, key);
        pass(20);
        return late;
    }

    private Gate holdBack(String step) {
        Gate late = cues.gate();
        cues.before(
                (wire, command) -> wire.program == slow.program() && command.isStep(step),
                wire -> disturb.delayRequests(wire, late));
        return late;
    }

    /** Only the slow router still reaches the node. */
    private void cutOffFromOthers(Node node, Gate back) {
        cast.routers.stream().skip(1).forEach(router -> outages.refuse(router.program(), cast.server(node), back));
        await(node, State.OUT_OF_SYNC);
        pass(20);
    }
}
