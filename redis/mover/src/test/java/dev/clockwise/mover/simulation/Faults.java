package dev.clockwise.mover.simulation;

import dev.clockwise.Topology;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.fleet.MovingKeys;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What goes wrong in one move. It does not know whether a rule is switched off. */
final class Faults {
    private static final List<Step> STEPS = List.of(Step.values());

    private final Cast cast;
    private final World world;
    private final Cues cues;
    private final Traffic traffic;
    private final Disturbances disturb;
    private final Topology before;
    private final Topology target;

    Faults(Cast cast, Topology target) {
        this.cast = cast;
        this.world = cast.world;
        this.cues = cast.cues;
        this.traffic = cast.traffic;
        this.disturb = new Disturbances(cast);
        this.before = cast.store.newest().topology();
        this.target = target;
    }

    /** Many faults of a few kinds. */
    void storm() {
        List<Consumer<Program>> kinds = Stream.generate(this::anyFault).limit(5).toList();
        IntStream.range(0, 14).forEach(each -> atAnyMoment(world.oneOf(kinds)));
    }

    void surprise() {
        atAnyMoment(anyFault());
    }

    private void atAnyMoment(Consumer<Program> fault) {
        cues.at(world.oneOf(STEPS), mover -> {
            switch (world.below(4)) {
                case 0 -> atAnyMoment(fault); // a later step, or a later attempt
                case 1 ->
                    cues.before(
                            (wire, command) -> wire.program == mover && command.is(Command.RAISE_FENCE),
                            wire -> soon(fault, mover));
                default -> soon(fault, mover);
            }
        });
    }

    private void soon(Consumer<Program> fault, Program mover) {
        world.after(world.between(10 * World.MICROS, 10 * World.MILLIS), () -> {
            fault.accept(mover);
            traffic.burst();
        });
    }

    private Consumer<Program> anyFault() {
        return world.oneOf(List.<Consumer<Program>>of(
                mover -> disturb.anyProgram(mover).stallUntil(disturb.aWhile()),
                mover -> disturb.deafen(disturb.anyProgram(mover), disturb.aWhile()),
                mover -> disturb.cutFromStore(disturb.anyProgram(mover), disturb.aWhile()),
                mover -> disturb.someWires(mover).forEach(Wire::cut),
                mover -> disturb.someWires(mover).forEach(wire -> disturb.delayRequests(wire, disturb.aWhile())),
                mover -> disturb.someWires(mover).forEach(wire -> disturb.delayReplies(wire, disturb.aWhile())),
                mover -> disturb.acceptLate(disturb.anyProgram(mover), disturb.aWhile()),
                mover -> disturb.restartRouter(),
                mover -> world.oneOf(cast.servers).restart(),
                mover -> world.oneOf(cast.servers).loseFence(),
                mover -> disturb.stall(world.oneOf(cast.servers), disturb.aWhile()),
                mover -> traffic.flush(),
                mover -> cast.move(world.oneOf(List.of(before, target, Run.anyTopology(world)))),
                mover -> cast.cancel(),
                mover -> disturb.pressControlC(),
                disturb::loseNextConfirmation,
                Program::kill));
    }

    /** A router misses the hold and the switch, and goes on serving. */
    void deafRouter() {
        cues.at(
                oneOf(Step.BEGIN, Step.HOLD, Step.HOLD),
                mover -> disturb.deafen(disturb.anyRouter(), cues.untilTheEnd()));
    }

    /** A router sleeps through the switch. When it wakes, the fences are gone or old. */
    void forgottenFence() {
        cues.at(Step.HOLD, mover -> {
            Program router = disturb.anyRouter();
            Gate wake = cues.untilTheEnd();
            disturb.deafen(router, cues.untilTheEnd());
            router.stallUntil(wake);
            mover.end.then(() -> {
                cast.servers.forEach(world.chance(65) ? ModelServer::restart : ModelServer::loseFence);
                wake.open();
            });
        });
    }

    /** A router that has missed the hold connects anew, just when the fence rises. */
    void greetingInTheSeal() {
        cues.at(Step.HOLD, mover -> {
            Program router = disturb.anyRouter();
            disturb.deafen(router, cues.untilTheEnd());
            cues.before((wire, command) -> wire.program == mover && command.is(Command.RAISE_FENCE), first -> {
                Gate late = cues.millis(2, 15);
                mover.wires.forEach(wire -> wire.up.holdUntil(late));
                router.wires.forEach(Wire::cut);
            });
        });
    }

    /** Connections of routers break behind a write, and within a transaction. */
    void lostReply() {
        for (int i = 0; i < 3; i++) {
            cues.at(
                    world.oneOf(STEPS),
                    mover -> cues.before((wire, command) -> !wire.program.isMover() && command.isWrite(), wire -> {
                        if (world.chance(40)) {
                            disturb.delayRequests(wire, disturb.aWhile());
                        }
                        wire.cut();
                    }));
            cues.at(world.oneOf(STEPS), mover -> disturb.breakTransaction());
        }
    }

    /** FLUSHALL reaches the sources before the copy, and a target after it. */
    void halfAFlush() {
        List<ModelServer> targets = Participants.of(MovingKeys.of(before, target)).targets().stream()
                .map(cast::server)
                .toList();
        cues.at(Step.CLEAN, mover -> {
            mover.stallUntil(cues.millis(30, 40));
            cues.before(
                    (wire, command) -> command.is("FLUSHALL") && targets.contains(wire.server),
                    wire -> disturb.delayRequests(wire, cues.until(world.chance(60) ? Step.HOLD : Step.SWITCH)));
            traffic.flush();
            cues.millis(10, 20).then(traffic::writeAll);
        });
    }

    /** Keys change while they are read, or just before the hold. The mover hears of that late. */
    void lateNames() {
        if (world.chance(50)) {
            cues.before((wire, command) -> command.is(Command.READ_KEYS), wire -> {
                disturb.delayReplies(wire, cues.millis(15, 30));
                cues.millis(6, 10).then(traffic::writeAll);
            });
        } else {
            cues.at(Step.HOLD, mover -> {
                trackingWires(mover).forEach(wire -> disturb.delayReplies(wire, cues.millis(20, 600)));
                traffic.writeAll();
            });
        }
    }

    void lostTracking() {
        cues.at(oneOf(Step.COMPARE, Step.HOLD), mover -> {
            trackingWires(mover).forEach(Wire::cut);
            traffic.writeAll();
        });
    }

    /** Ctrl-Z: the mover reads nothing while clients write. Then it resumes. */
    void suspendedMover() {
        cues.at(oneOf(Step.COMPARE, Step.HOLD, Step.LAST_COPY, Step.SWITCH), mover -> {
            mover.stallUntil(cues.millis(500, 4000));
            IntStream.range(0, 12).forEach(each -> cues.millis(1, 600).then(traffic::writeAll));
        });
    }

    /** A write of a mover hangs until the next attempt is nearly over. That attempt is its own, or another mover's. */
    void lateCopy() {
        cues.before((wire, command) -> wire.program.isMover() && command.isWrite(), wire -> {
            disturb.delayRequests(wire, cues.until(Step.SWITCH, Step.REMOVE));
            traffic.writeAll();
            if (world.chance(50)) {
                cast.move(target);
            } else if (world.chance(80)) {
                wire.cut();
            }
        });
    }

    /** A mover sleeps while another takes over. Then it goes on as if it were alone. */
    void overtakenMover() {
        cues.at(oneOf(Step.CLEAN, Step.COPY, Step.COPY), old -> {
            disturb.deafen(old, cues.untilTheEnd());
            old.stallUntil(cues.until(Step.COMPARE));
            cast.move(target);
            cues.at(Step.COMPARE, successor -> successor.stallUntil(cues.millis(20, 50)));
            cues.before((wire, command) -> wire.program == old && command.isWrite(), wire -> {
                disturb.delayRequests(wire, cues.until(Step.SWITCH, Step.REMOVE));
                traffic.writeAll();
            });
        });
    }

    /** A mover dies in the hold. Or it dies before, and clients delete what it has copied. */
    void deadMover() {
        if (world.chance(50)) {
            cues.at(oneOf(Step.SEAL, Step.LAST_COPY, Step.SWITCH), Program::kill);
        } else {
            cues.at(Step.COMPARE, mover -> {
                mover.kill();
                traffic.deleteAll();
                cast.move(target);
            });
        }
    }

    /** An operator cancels the move and removes the copies, while the mover sleeps in the hold. */
    void cancel() {
        cues.at(oneOf(Step.SEAL, Step.SWITCH), mover -> {
            disturb.deafen(mover, cues.untilTheEnd());
            mover.stallUntil(cues.millis(10, 150));
            cast.cancel();
        });
    }

    void unclearPublish() {
        cues.at(oneOf(Step.BEGIN, Step.HOLD, Step.SWITCH, Step.SWITCH, Step.SWITCH), disturb::loseNextConfirmation);
    }

    private Step oneOf(Step... steps) {
        return world.oneOf(List.of(steps));
    }

    private static Stream<Wire> trackingWires(Program mover) {
        return mover.wires.stream().filter(wire -> wire.session.tracking == Session.Tracking.BCAST);
    }
}
