package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One seed: two moves under faults, and then one in peace. All that happens follows from the seed. */
final class Run {
    private static final int TROUBLED_MOVES = 2;
    private static final int SERVERS = 3;
    private static final int ALL_NODES = 0b111;
    private static final RingRule RING = RingRule.ofPoints(8);
    private static final long PATIENCE = 120 * World.SECONDS;

    enum Harm {
        /** A value is lost, doubled, old or back from the dead. */
        WRONG_VALUE,
        /** Commands are held for ever. */
        ENDLESS_HOLD,
        /** Something fails or hangs, though no fault is at work. */
        BAD_SERVICE
    }

    record Violation(Harm harm, String text) {}

    private final World world;
    private final Plot plot;
    private final Cast cast;
    private final Traffic traffic;
    private final List<Violation> violations = new ArrayList<>();
    private Topology former;

    private Run(World world, Plot plot, @Nullable Rule without) {
        this.world = world;
        this.plot = plot;
        this.former = plot == Plot.HALF_A_FLUSH ? topology(RING, ALL_NODES, 0) : anyTopology(world);
        this.cast = new Cast(world, SERVERS, former, Traffic.Promise.ONE_COPY, all -> new Sabotage(all, without));
        this.traffic = cast.traffic;
    }

    static List<Violation> of(long seed, @Nullable Rule without, @Nullable StringBuilder trace) {
        try (World world = new World(seed, trace)) {
            world.report("# seed", seed, Plot.of(seed));
            return new Run(world, Plot.of(seed), without).play();
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "the run crashed: replay it with -Dseed=" + seed + (without == null ? "" : " -Dwithout=" + without),
                    e);
        }
    }

    private List<Violation> play() {
        IntStream.range(0, 2 + world.below(2)).forEach(each -> cast.startRouter(cast.store.newest()));
        for (int moves = 0; moves <= TROUBLED_MOVES && violations.isEmpty(); moves++) {
            traffic.writeAll();
            awaitClients();
            if (plot == Plot.CALM || moves == TROUBLED_MOVES) {
                moveInPeace(nextTarget());
            } else {
                moveInTrouble(nextTarget());
            }
            checkValues();
        }
        return violations;
    }

    private void moveInTrouble(Topology target) {
        Faults faults = new Faults(cast, target);
        plot.script.accept(faults);
        while (world.chance(30)) {
            faults.surprise();
        }
        cast.move(target);
        awaitMovers();
        world.sleep(20 * World.MILLIS);
        traffic.writeAll();
        world.sleep(20 * World.MILLIS);

        world.report("# the faults end");
        cast.cues.clear();
        awaitMovers();
        world.sleep(20 * World.MILLIS);
        require(
                world.until(() -> cast.store.newest().deadline().isEmpty(), PATIENCE),
                Harm.ENDLESS_HOLD,
                "nobody ends the hold");
        awaitClients();
        require(world.until(cast::areNodesUp, PATIENCE), Harm.BAD_SERVICE, "a router takes a node for down");
    }

    /** It must succeed, whatever the faults have left behind. No client may notice it. */
    private void moveInPeace(Topology target) {
        traffic.errors.clear();
        cast.outcomes.clear();
        cast.move(target);
        awaitMovers();
        awaitClients();
        Revision last = cast.store.newest();
        require(
                last.state() == Revision.State.PLAIN && last.topology().nodes().equals(target.nodes()),
                Harm.BAD_SERVICE,
                "a move in peace did not switch");
        for (MoveOutcome outcome : cast.outcomes) {
            require(
                    outcome.status() == MoveOutcome.Status.MOVED && outcome.problem() == null,
                    Harm.BAD_SERVICE,
                    outcome.status() + ": " + outcome.problem());
        }
        require(traffic.errors.isEmpty(), Harm.BAD_SERVICE, "errors in a move in peace: " + traffic.errors);
        if (plot == Plot.CALM) {
            for (String key : traffic.keys) {
                require(
                        cast.servers.stream().allMatch(server -> server == cast.owner(key) || !server.keys.has(key)),
                        Harm.BAD_SERVICE,
                        key + " is left over");
            }
        }
    }

    /** Reads each key through each router, and at its owner. */
    private void checkValues() {
        world.sleep(Traffic.LONGEST_LIFE);
        traffic.errors.clear();
        traffic.readAll();
        awaitClients();
        traffic.keys.forEach(key -> traffic.found(key, cast.owner(key).keys.valueOf(key)));
        if (traffic.isIdle()) {
            traffic.violation().ifPresent(text -> violations.add(new Violation(Harm.WRONG_VALUE, text)));
        }
        require(traffic.errors.isEmpty(), Harm.BAD_SERVICE, "routers do not serve: " + traffic.errors);
    }

    private void awaitMovers() {
        require(world.until(cast.movers::isEmpty, PATIENCE), Harm.BAD_SERVICE, "a mover does not end");
    }

    private void awaitClients() {
        require(world.until(traffic::isIdle, PATIENCE), Harm.BAD_SERVICE, "a client gets no reply");
    }

    private void require(boolean good, Harm harm, String text) {
        if (!good) {
            world.report("#", harm, text);
            violations.add(new Violation(harm, text));
        }
    }

    /** The way back, or any topology by which some keys move. */
    private Topology nextTarget() {
        Topology present = cast.store.newest().topology();
        Topology target = world.chance(40) ? former : anyTopology(world);
        if (plot == Plot.HALF_A_FLUSH && present.nodes().size() > 1) {
            target = present.minus(
                    world.oneOf(present.nodes()).id()); // FLUSHALL reaches only targets that serve already
        }
        while (!movesKeys(MovingKeys.of(present, target))) {
            target = anyTopology(world);
        }
        former = present;
        return target;
    }

    private boolean movesKeys(MovingKeys moving) {
        return traffic.keys.stream().anyMatch(key -> moving.moves(key.getBytes(ISO_8859_1)));
    }

    /** Between two of these, nodes join and leave, machines are exchanged, and the rule changes. */
    static Topology anyTopology(World world) {
        return topology(
                world.chance(15) ? ModuloRule.NATIVE : RING, 1 + world.below(ALL_NODES), world.chance(15) ? 1 : 0);
    }

    /** {@code members} has one bit for each node. {@code shift} gives each node another server. */
    private static Topology topology(PlacementRule rule, int members, int shift) {
        List<Node> nodes = IntStream.range(0, 3)
                .filter(i -> ((members >> i) & 1) == 1)
                .mapToObj(i -> Node.of("n" + i).withAddress(Cast.HOSTS.get((i + shift) % 3) + ":1"))
                .toList();
        return Topology.of(rule, nodes);
    }
}
