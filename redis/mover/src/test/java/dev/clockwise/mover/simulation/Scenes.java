package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.Step;
import dev.clockwise.mover.simulation.Cast.RunningRouter;
import dev.clockwise.mover.simulation.Outages.Disk;
import dev.clockwise.topology.document.Member.State;
import java.util.List;
import java.util.function.Consumer;

/**
 * What goes wrong in one round of a replicated fleet. Each scene is sequential code, and its faults end with the round. It does
 * not know whether a rule is switched off.
 */
final class Scenes {
    private static final long LONGEST_WAIT = 40 * World.SECONDS;

    private final Cast cast;
    private final World world;
    private final Cues cues;
    private final Traffic traffic;
    private final Copies copies;
    private final Operator operator;
    private final Outages outages;
    private final Disturbances disturb;

    /** Most scenes are about this key, its primary and two routers. */
    private final String key;

    private final Node primary;
    private final RunningRouter slow;
    private final RunningRouter other;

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

    void storm() {
        outages.storm(12, false);
        keepBusy(25, 1200);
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

    /** Connections break behind a write, a take or a put. */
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
        }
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

    private void awaitMove(Topology target) {
        operator.move(target);
        world.until(cast.movers::isEmpty, LONGEST_WAIT);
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

    private void takeAway(Node node, Gate back) {
        if (world.chance(70)) {
            outages.refuseAll(cast.server(node), back);
        } else {
            outages.crash(cast.server(node), outages.anyDisk(), back);
        }
        await(node, State.OUT_OF_SYNC);
        pass(20);
    }

    /** Only the slow router still reaches the node. */
    private void cutOffFromOthers(Node node, Gate back) {
        cast.routers.stream().skip(1).forEach(router -> outages.refuse(router.program(), cast.server(node), back));
        await(node, State.OUT_OF_SYNC);
        pass(20);
    }

    private void changeSomeKeys() {
        pass(20);
        for (String each : traffic.keys) {
            world.<Consumer<RunningRouter>>oneOf(List.of(
                            router -> traffic.write(router, each), router -> traffic.delete(router, each), none -> {}))
                    .accept(world.oneOf(cast.routers));
        }
        pass(30);
    }

    private void awaitReturn(Node node) {
        await(node, State.JOINING);
        keepBusy(world.below(8), 40);
        await(node, State.IN_SYNC);
        traffic.burst();
    }

    /** Ends at the moment of the publish, or when it has waited in vain. */
    private void await(Node node, State state) {
        if (!Copies.is(cast.store.newest(), node, state)) {
            Gate reached = new Gate();
            cues.published(revision -> Copies.is(revision, node, state), reached::open);
            reached.await(world, LONGEST_WAIT);
        }
    }

    private void keepBusy(int bursts, int longestMillis) {
        for (int i = 0; i < bursts; i++) {
            traffic.burst();
            pass(world.between(Math.max(1, longestMillis / 100), longestMillis));
        }
    }

    private void pass(long millis) {
        world.sleep(millis * World.MILLIS);
        copies.look();
    }
}
