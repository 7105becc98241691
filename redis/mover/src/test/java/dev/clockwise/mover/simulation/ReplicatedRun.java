package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.simulation.Run.Harm;
import dev.clockwise.mover.simulation.Run.Violation;
import dev.clockwise.mover.simulation.Traffic.Promise;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.fleet.ReplicationOptions.Reads;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One seed of a replicated fleet: replication begins, two rounds of trouble follow, and then a move in peace. */
final class ReplicatedRun {
    private static final int ROUNDS = 2;
    private static final long PATIENCE = 120 * World.SECONDS;

    /** By then the timeouts of the last fault have struck. */
    private static final long AFTERMATH = 6 * World.SECONDS;

    private final World world;
    private final ReplicationPlot plot;
    private final Cast cast;
    private final Traffic traffic;
    private final Copies copies;
    private final Operator operator;
    private final Outages outages;
    private final List<Violation> violations = new ArrayList<>();

    private ReplicatedRun(World world, ReplicationPlot plot, boolean replicaReads, @Nullable ReplicationRule without) {
        this.world = world;
        this.plot = plot;
        boolean quorum = world.chance(65)
                && !replicaReads
                && plot != ReplicationPlot.ISOLATED_ROUTER
                && plot != ReplicationPlot.STORE_OUTAGE;
        this.cast = new Cast(
                world,
                Cast.HOSTS.size(),
                plot == ReplicationPlot.LOST_ZONE || (plot.compareTo(ReplicationPlot.LOST_ZONE) > 0 && world.chance(30))
                        ? Operator.inZones()
                        : Operator.first(3 + world.below(3)),
                quorum ? Promise.QUORUM_READS : Promise.PRIMARY_READS,
                all -> new ReplicationSabotage(all, without));
        cast.replicaReads = replicaReads;
        this.traffic = cast.traffic;
        this.copies = new Copies(cast);
        this.operator = new Operator(cast);
        this.outages = new Outages(cast);
        traffic.readsAfterWrites = replicaReads;
        traffic.unreliable = copies::hasFlushedHolder;
        cast.replication = new ReplicationOptions(
                ReplicationOptions.Acknowledge.ALL,
                world.below(2),
                quorum && without != ReplicationRule.WRITE_BACK ? Reads.QUORUM : Reads.PRIMARY,
                ReplicationOptions.DEFAULT.largestKey(),
                plot == ReplicationPlot.ALL_HOLDERS_OF_A_CACHE_DOWN ? LostKeys.MISS : LostKeys.FAIL);
        world.report("#", cast.replication);
    }

    /** Runs a seed. With a negative seed, the routers read from replicas. */
    static List<Violation> of(long seed, @Nullable ReplicationRule without, @Nullable StringBuilder trace) {
        try (World world = new World(seed, trace)) {
            world.report("# seed", seed, ReplicationPlot.of(seed));
            return new ReplicatedRun(world, ReplicationPlot.of(seed), seed < 0, without).play();
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "the run crashed: replay it with -Dseed=" + seed + (without == null ? "" : " -Dwithout=" + without),
                    e);
        }
    }

    private List<Violation> play() {
        cast.store.observers.add(entry -> copies.look());
        if (cast.replicaReads) {
            // Shortly after a publication, a joining node is reachable but still lacks keys.
            cast.store.observers.add(entry -> world.after(world.below(8000) * World.MICROS, traffic::readAll));
        }
        IntStream.range(0, 2 + world.below(2)).forEach(each -> cast.startRouter(cast.store.newest()));
        writeAll();
        if (plot != ReplicationPlot.MOVE_IN_A_STORM || world.chance(70)) {
            moveInPeace(operator.present().withReplicas(plot == ReplicationPlot.TWO_OUTAGES ? 3 : 2 + world.below(2)));
        }
        for (int round = 0; round < ROUNDS && violations.isEmpty(); round++) {
            if (round > 0 && operator.present().replicas() == 1) {
                moveInPeace();
            }
            outages.saveAll();
            writeAll();
            plot.round.accept(this);
            endFaults();
            check();
        }
        if (violations.isEmpty()) {
            moveInPeace();
            check();
        }
        if (violations.isEmpty() && cast.store.newest().storedReplicas() > 1) {
            changeHoldersWithoutMove();
        }
        if (cast.replicaReads && plot == ReplicationPlot.CRASH) {
            require(
                    cast.readMeters.stream()
                            .flatMap(meter -> meter.byZone().values().stream())
                            .anyMatch(counts -> counts.replica().sum() > 0),
                    "no read went to a replica");
        }
        return violations;
    }

    <S> S scenes(BiFunction<Cast, Outages, S> kind) {
        return kind.apply(cast, outages);
    }

    void moveInPeace() {
        moveInPeace(operator.anyTarget());
    }

    void moveWithoutDeadNode() {
        Topology target = scenes(MoveScenes::new).deadNode();
        awaitClients();
        moveInPeace(target);
    }

    void loseZone() {
        List<String> errors = scenes(AvailabilityScenes::new).lostZone();
        require(errors.isEmpty(), "errors after the failover of a zone: " + errors);
    }

    void partition(Function<PartitionScenes, List<String>> scenario) {
        scenario.apply(scenes(PartitionScenes::new)).forEach(problem -> fail(Harm.BAD_SERVICE, problem));
    }

    /** It must succeed, whatever the faults have left behind. No client may notice it. */
    private void moveInPeace(Topology target) {
        world.report("# a move in peace");
        traffic.errors.clear();
        cast.outcomes.clear();
        operator.move(target);
        for (int i = 0; i < 6; i++) {
            world.sleep(world.below(40) * World.MILLIS);
            traffic.burst();
        }
        awaitMovers();
        awaitClients();
        Revision last = cast.store.newest();
        require(
                last.state() == Revision.State.PLAIN
                        && last.topology().nodes().equals(target.nodes())
                        && last.storedReplicas() == target.replicas(),
                "a move in peace did not switch");
        requireMoved();
        require(traffic.errors.isEmpty(), "errors in a move in peace: " + traffic.errors);
    }

    /** An operator only cancels the move of a dead mover, and recovers keys whose last in-sync copies have lost their incarnations. */
    private void endFaults() {
        world.report("# the faults end");
        cast.cues.clear();
        awaitMovers();
        world.sleep(AFTERMATH);
        if (!world.until(() -> cast.store.newest().deadline().isEmpty(), PATIENCE)) {
            fail(Harm.ENDLESS_HOLD, "nobody ends the hold");
        }
        if (cast.store.newest().next().isPresent()) {
            cast.cancel();
            awaitMovers();
        }
        world.until(() -> copies.isSettled() || copies.needOperator(), PATIENCE);
        if (copies.needOperator()) {
            cast.outcomes.clear();
            operator.recover();
            awaitMovers();
            requireMoved();
        }
        await(() -> copies.isSettled() && areRoutersCalm(), "the fleet does not come back into sync");
        awaitClients();
    }

    private boolean areRoutersCalm() {
        return cast.areNodesUp()
                && cast.routers.stream().map(router -> router.fleet().table()).allMatch(table -> {
                    Membership membership = table.membership();
                    return table.version() == cast.store.newest().version()
                            && (membership == null || membership.isHealthy());
                });
    }

    /** Looks at each copy, and then reads each key through each router. A quorum read would repair a wrong copy. */
    private void check() {
        copies.look();
        traffic.errors.clear();
        traffic.readAll();
        awaitClients();
        if (traffic.isIdle()) {
            traffic.violation().ifPresent(text -> fail(Harm.WRONG_VALUE, text));
        }
        traffic.keys.stream().filter(key -> traffic.history(key).isCut()).forEach(traffic::beginAnew);
        awaitClients();
        cast.servers.forEach(server -> server.lostData = false);
        require(traffic.errors.isEmpty(), "routers do not serve: " + traffic.errors);
        world.sleep(Traffic.LONGEST_LIFE);
        if (!world.until(() -> copies.unexpired().isEmpty(), PATIENCE)) {
            fail(Harm.WRONG_VALUE, "these keys do not expire: " + copies.unexpired());
        }
        if (plot == ReplicationPlot.CALM) {
            require(copies.misplaced().isEmpty(), "these keys differ or are left over: " + copies.misplaced());
        }
    }

    /** K15. The store gets a document that lacks a node, has other replicas, or lacks the section. */
    private void changeHoldersWithoutMove() {
        Revision good = cast.store.newest();
        Topology topology = good.topology();
        Node node = world.oneOf(topology.nodes());
        cast.store.observers.clear();
        cast.store.overwrite(world.oneOf(List.of(
                good.then(topology.minus(node.id())),
                good.then(topology.withReplicas(topology.replicas() + 1)),
                good.withReplication(Optional.empty()))));
        world.sleep(50 * World.MILLIS);
        writeAll();
        for (Cast.RunningRouter router : cast.routers) {
            require(
                    router.fleet().refusal() != null && router.fleet().table().version() == good.version(),
                    router.program() + " follows a change of holders without a move");
        }
        cast.store.overwrite(good);
        await(this::areRoutersCalm, "routers do not follow the corrected document");
        check();
    }

    private void writeAll() {
        traffic.errors.clear();
        traffic.writeAll();
        awaitClients();
        require(traffic.errors.isEmpty(), "routers do not write: " + traffic.errors);
    }

    private void requireMoved() {
        for (MoveOutcome outcome : cast.outcomes) {
            require(
                    outcome.status() == MoveOutcome.Status.MOVED && outcome.problem() == null,
                    outcome.status() + ": " + outcome.problem());
        }
    }

    private void awaitMovers() {
        await(cast.movers::isEmpty, "a mover does not end");
    }

    private void awaitClients() {
        world.sleep(10 * World.MILLIS); // the last burst has begun by then
        await(traffic::isIdle, "a client gets no reply");
    }

    private void await(BooleanSupplier condition, String otherwise) {
        require(world.until(condition, PATIENCE), otherwise);
    }

    private void require(boolean good, String otherwise) {
        if (!good) {
            fail(Harm.BAD_SERVICE, otherwise);
        }
    }

    private void fail(Harm harm, String text) {
        world.report("#", harm, text);
        violations.add(new Violation(harm, text));
    }
}
