package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.mover.move.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The single faults of a replicated fleet, and a storm of them. */
final class Outages {
    private static final List<String> SCRIPT_STEPS = List.of("enter", "take", "take", "put", "put", "report", "claim");

    /** What a server has after its restart. */
    enum Disk {
        WHOLE,
        OLD,
        EMPTY
    }

    private final Cast cast;
    private final World world;
    private final Cues cues;
    private final Copies copies;
    private final Operator operator;
    private final Disturbances disturb;
    private final Map<ModelServer, Map<String, Keyspace.Stored>> snapshots = new HashMap<>();

    Outages(Cast cast) {
        this.cast = cast;
        this.world = cast.world;
        this.cues = cast.cues;
        this.copies = new Copies(cast);
        this.operator = new Operator(cast);
        this.disturb = new Disturbances(cast);
    }

    void saveAll() {
        cast.servers.forEach(server -> snapshots.put(server, server.keys.snapshot()));
    }

    Disk anyDisk() {
        return world.oneOf(List.of(Disk.values()));
    }

    void crash(ModelServer server, Disk disk, Gate restart) {
        if (server.isRunning()) {
            server.kill();
            restart.then(() -> {
                server.start(
                        switch (disk) {
                            case WHOLE -> null;
                            case OLD -> snapshots.getOrDefault(server, Map.of());
                            case EMPTY -> Map.of();
                        });
                copies.look();
            });
        }
    }

    void flush(ModelServer server) {
        server.flush();
        copies.look();
    }

    void pause(ModelServer server, Gate end) {
        world.report("!", server, "is paused");
        server.awake = end;
        server.sessions.forEach(session -> session.wire.up.holdUntil(end));
    }

    /** The connections are reset, and new ones are refused. */
    void refuse(Program program, ModelServer server, Gate end) {
        world.report("!", program, "cannot connect to", server);
        program.refused.put(server, end);
        wires(program, server).forEach(Wire::cut);
    }

    void refuseAll(ModelServer server, Gate end) {
        cast.routers.forEach(router -> refuse(router.program(), server, end));
    }

    /** All bytes arrive after the end. */
    void silence(Program program, ModelServer server, Gate end) {
        world.report("!", program, "is not heard by", server);
        program.unheard.put(server, end);
        wires(program, server).forEach(wire -> wire.up.holdUntil(end));
    }

    private static Stream<Wire> wires(Program program, ModelServer server) {
        return program.wires.stream().filter(wire -> wire.server == server);
    }

    void loseHints() {
        ModelServer server = anyServer();
        world.report("!", server, "loses its hints");
        server.keys.remove(ModelScript.HINTS);
    }

    void dropGuards() {
        world.report("!", "all servers drop their guards");
        cast.servers.forEach(server -> server.script.dropGuards());
    }

    /** So many faults of a few kinds, at times, publishes, and steps of the script or of a mover. */
    void storm(int faults, boolean moving) {
        List<Runnable> kinds = Stream.generate(() -> anyFault(moving)).limit(5).toList();
        for (int i = 0; i < faults; i++) {
            Runnable kind = world.oneOf(kinds);
            Runnable fault = () -> {
                cast.traffic.burst();
                cues.millis(1, 8).then(kind);
            };
            switch (world.below(moving ? 8 : 3)) {
                case 0 -> world.after(world.below(4000) * World.MILLIS, whileTroubled(fault));
                case 1 -> atPublish(world.below(6), fault);
                case 2 -> atScriptStep(world.oneOf(SCRIPT_STEPS), world.below(40), kind);
                default -> cues.at(world.oneOf(List.of(Step.values())), mover -> fault.run());
            }
        }
    }

    private Runnable whileTroubled(Runnable fault) {
        Gate end = cues.gate();
        return () -> {
            if (!end.isOpen()) {
                fault.run();
            }
        };
    }

    void atPublish(int skipped, Runnable fault) {
        cues.published(any -> true, skipped == 0 ? fault : () -> atPublish(skipped - 1, fault));
    }

    /** The step itself is late, in half of the cases. */
    private void atScriptStep(String step, int skipped, Runnable fault) {
        cues.before((wire, command) -> command.isStep(step), wire -> {
            if (skipped > 0) {
                atScriptStep(step, skipped - 1, fault);
                return;
            }
            if (world.chance(50)) {
                disturb.delayRequests(wire, aWhile());
            }
            world.after(0, whileTroubled(fault));
        });
    }

    private Runnable anyFault(boolean moving) {
        List<Runnable> all = new ArrayList<>(List.of(
                () -> mostlyIfTolerated(() -> crash(anyServer(), anyDisk(), aWhile())),
                () -> mostlyIfTolerated(() -> crash(anyServer(), anyDisk(), cues.millis(1, 100))),
                () -> mostlyIfTolerated(() -> flush(anyServer())),
                () -> pause(anyServer(), cues.millis(100, 15_000)),
                () -> refuseAll(anyServer(), cues.millis(300, 3000)),
                () -> refuse(anyProgram(), anyServer(), aWhile()),
                () -> silence(anyProgram(), anyServer(), cues.millis(100, 15_000)),
                () -> anyProgram().stallUntil(aWhile()),
                () -> disturb.deafen(anyProgram(), aWhile()),
                () -> disturb.cutFromStore(anyProgram(), aWhile()),
                () -> storeAway(aWhile()),
                () -> disturb.loseNextConfirmation(anyProgram()),
                () -> disturb.someWires(anyProgram()).forEach(Wire::cut),
                () -> disturb.someWires(anyProgram()).forEach(wire -> disturb.delayRequests(wire, aWhile())),
                () -> disturb.someWires(anyProgram()).forEach(wire -> disturb.delayReplies(wire, aWhile())),
                () -> disturb.acceptLate(anyProgram(), aWhile()),
                () -> anyServer().hasScript = false,
                disturb::restartRouter,
                cast.traffic::flush,
                this::saveAll,
                this::loseHints,
                this::dropGuards));
        if (moving) {
            all.addAll(List.of(
                    this::killMover,
                    this::killMover,
                    disturb::pressControlC,
                    cast::cancel,
                    () -> cast.store.newest().next().ifPresent(operator::move),
                    () -> operator.move(operator.anyTarget())));
        }
        return world.oneOf(all);
    }

    private void mostlyIfTolerated(Runnable loss) {
        if (copies.tolerateAnother() || world.chance(10)) {
            loss.run();
        }
    }

    private void storeAway(Gate end) {
        programs().forEach(program -> disturb.cutFromStore(program, end));
    }

    void killMover() {
        cast.movers.stream().findFirst().ifPresent(running -> running.program().kill());
    }

    private Gate aWhile() {
        Gate end = cues.millis(world.chance(50) ? 1 : 400, 7000);
        end.then(cast.traffic::burst);
        return end;
    }

    private ModelServer anyServer() {
        List<Node> nodes = cast.store.newest().next().orElse(operator.present()).nodes();
        return cast.server(world.oneOf(world.chance(50) ? nodes : copies.nodes()));
    }

    private Program anyProgram() {
        return world.oneOf(programs());
    }

    private List<Program> programs() {
        return Stream.concat(
                        cast.routers.stream().map(Cast.RunningRouter::program),
                        cast.movers.stream().map(Cast.RunningMover::program))
                .toList();
    }
}
