package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import java.util.stream.Stream;

/** The single faults of programs, wires and the store. Most last until a gate opens. */
final class Disturbances {
    private final Cast cast;
    private final World world;
    private final Cues cues;
    private final Traffic traffic;

    Disturbances(Cast cast) {
        this.cast = cast;
        this.world = cast.world;
        this.cues = cast.cues;
        this.traffic = cast.traffic;
    }

    /** The store gets the publish at once, or when the mover has given up. */
    void loseNextConfirmation(Program mover) {
        world.report("!", mover, "will not know what became of its publish");
        if (world.chance(60)) {
            mover.source.confirmations = cues.millis(2001, 2200);
        } else {
            mover.source.proposals = cues.millis(1995, 2015);
        }
        cues.millis(20, 1000).then(traffic::writeAll);
    }

    void deafen(Program program, Gate end) {
        world.report("!", program, "gets no news from the store");
        program.source.news = end;
    }

    void cutFromStore(Program program, Gate end) {
        world.report("!", program, "is cut off from the store");
        program.source.news = end;
        program.source.reads = end;
        program.source.proposals = end;
    }

    void delayRequests(Wire wire, Gate end) {
        world.report("!", wire, "carries requests late");
        wire.up.holdUntil(end);
    }

    void delayReplies(Wire wire, Gate end) {
        world.report("!", wire, "carries replies late");
        wire.down.holdUntil(end);
    }

    /** Breaks a connection just before or just after the EXEC of a pipelined transaction. */
    void breakTransaction() {
        cues.before(
                (wire, command) -> !wire.program.isMover() && command.isWrite(),
                writing -> cues.before(
                        (wire, command) -> wire == writing && command.is("EXEC"),
                        world.chance(50) ? Wire::truncate : Wire::cut));
        traffic.pipelineTransactions();
    }

    void acceptLate(Program program, Gate end) {
        world.report("!", program, "has its connections accepted late");
        program.accepting = end;
        program.wires.forEach(Wire::cut);
    }

    void stall(ModelServer server, Gate end) {
        server.sessions.forEach(session -> delayRequests(session.wire, end));
    }

    void restartRouter() {
        anyRouter().kill();
        cast.startRouter(cast.store.anyRevision());
        if (world.chance(50)) {
            deafen(cast.routers.get(cast.routers.size() - 1).program(), aWhile());
        }
    }

    void pressControlC() {
        world.report("!", "Ctrl-C");
        cast.movers.forEach(running -> running.mover().stop());
    }

    Gate aWhile() {
        Gate end = world.chance(50) ? cues.millis(1, 7000) : cues.until(Step.values());
        end.then(traffic::burst);
        return end;
    }

    Program anyRouter() {
        return world.oneOf(cast.routers).program();
    }

    Program anyProgram(Program mover) {
        return world.chance(30) ? mover : anyRouter();
    }

    Stream<Wire> someWires(Program mover) {
        return anyProgram(mover).wires.stream().filter(wire -> world.chance(50));
    }
}
