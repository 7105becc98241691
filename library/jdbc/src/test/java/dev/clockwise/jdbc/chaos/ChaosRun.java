package dev.clockwise.jdbc.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.jdbc.ShardStatus;
import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.SqlServer;
import dev.clockwise.testkit.TemporaryFolder;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import org.awaitility.core.ConditionTimeoutException;
import org.opentest4j.TestAbortedException;

/** One run: rounds of faults, a last resharding, and the final checks. Progress, not time, drives it. */
final class ChaosRun {
    private static final int TRANSACTIONS_BETWEEN_FAULTS = 20;
    private static final int HANDOVERS_BETWEEN_FAULTS = 2;

    /** The commits of the copy, of the source, and of the activation. The last two leave a copy to settle. */
    private static final List<Integer> BREAKPOINTS = List.of(1, 1, 2, 2, 2, 3, 3);

    /** What happened in a run that has passed. */
    record Summary(
            Map<Fault.Kind, Integer> faults,
            long handovers,
            long handoversWithRows,
            long goals,
            long cancellations,
            long acknowledged,
            long failed,
            long unknown,
            long reads,
            long queriesOnEveryShard) {}

    private final Testbed testbed;
    private final History history;
    private final Random random;
    private final Map<Fault.Kind, Integer> faultCounts = new EnumMap<>(Fault.Kind.class);

    private ChaosRun(Testbed testbed, History history, Random random) {
        this.testbed = testbed;
        this.history = history;
        this.random = random;
    }

    /**
     * Injects each kind of fault once in each round.
     *
     * @throws AssertionError if a check fails; the logs then remain under {@code target/chaos}
     */
    static Summary run(SqlServer.Kind kind, List<Isolation> levels, int rounds, long seed) throws IOException {
        Path parent = Files.createDirectories(Path.of("target", "chaos").toAbsolutePath());
        Path directory = Files.createTempDirectory(parent, kind + "-");
        History history = new History();
        Random random = new Random(seed);
        Summary summary;
        try (Testbed testbed = new Testbed(directory)) {
            testbed.startDatabases(kind);
            testbed.startChildren(levels, history, random.nextLong());
            summary = new ChaosRun(testbed, history, random).execute(rounds);
        } catch (TestAbortedException missingPeer) {
            throw missingPeer;
        } catch (AssertionError | IOException | SQLException | RuntimeException e) {
            throw new AssertionError(
                    kind + " at " + levels + " failed with -Dseed=" + seed + ": " + e + "\nLogs: " + directory
                            + "\nTimeline:\n" + history.timeline(),
                    e);
        }
        new TemporaryFolder(directory).close();
        return summary;
    }

    private Summary execute(int rounds) throws IOException, SQLException {
        awaitProgress();
        for (int round = 0; round < rounds; round++) {
            for (List<Fault> faults : Fault.randomRound(random)) {
                injectAndHeal(faults);
                awaitProgress();
            }
        }
        history.note("kill both movers");
        testbed.movers().forEach(Child::kill);
        reshardAndCheckRows();
        return new Summary(
                faultCounts,
                history.count(Event.Type.HANDED_OVER),
                history.handoversWithRows(),
                history.count(Event.Type.SET_GOAL),
                history.count(Event.Type.CANCELED),
                history.count(Event.Type.ACKNOWLEDGED),
                history.count(Event.Type.FAILED),
                history.ledger().unknownOutcomes(),
                history.count(Event.Type.READ),
                history.count(Event.Type.QUERIED_EVERY_SHARD));
    }

    /**
     * Stops a mover at a breakpoint, so that the faults meet its open transactions. Unless it is killed, it goes on at a
     * random point among the remedies, or with outdated knowledge after all other processes have made progress.
     */
    private void injectAndHeal(List<Fault> faults) throws IOException {
        int index = faults.stream()
                .filter(Fault::affectsMover)
                .mapToInt(Fault::index)
                .findFirst()
                .orElse(random.nextInt(testbed.movers().size()));
        Child mover = testbed.movers().get(index);
        stopAtBreakpoint(mover);
        List<Remedy> remedies = new ArrayList<>();
        for (Fault fault : faults) {
            history.note(fault.toString());
            remedies.add(new Remedy("heal " + fault, fault.inject(testbed)));
            faultCounts.merge(fault.kind(), 1, Integer::sum);
            ChildContext.sleep(fault.millis());
        }
        Remedy release = new Remedy("release " + mover.name(), () -> mover.send(Breakpoint.RELEASE));
        if (faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.KILL_MOVER && fault.index() == index)) {
            applyInRandomOrder(remedies);
        } else if (random.nextInt(4) == 0) {
            applyInRandomOrder(remedies);
            awaitProgress();
            applyInRandomOrder(List.of(release));
        } else {
            remedies.add(release);
            applyInRandomOrder(remedies);
        }
    }

    private record Remedy(String description, Fault.Healer healer) {}

    private void applyInRandomOrder(List<Remedy> remedies) throws IOException {
        List<Remedy> shuffled = new ArrayList<>(remedies);
        Collections.shuffle(shuffled, random);
        for (Remedy remedy : shuffled) {
            history.note(remedy.description());
            remedy.healer().heal();
            ChildContext.sleep(random.nextInt(400));
        }
    }

    private void stopAtBreakpoint(Child mover) throws IOException {
        history.update();
        Target stopped = target(mover, Event.Type.REACHED_BREAKPOINT, 1);
        int commit = BREAKPOINTS.get(random.nextInt(BREAKPOINTS.size()));
        history.note("stop " + mover.name() + " before commit " + commit + " after a copy");
        mover.send(String.valueOf(commit));
        await(stopped);
    }

    /** Waits until each application has done more of each kind of work, and more rows have moved. */
    private void awaitProgress() {
        history.update();
        List<Target> targets = new ArrayList<>();
        for (Child application : testbed.applications()) {
            targets.add(target(application, Event.Type.ACKNOWLEDGED, TRANSACTIONS_BETWEEN_FAULTS));
            targets.add(target(application, Event.Type.READ, 1));
            targets.add(target(application, Event.Type.QUERIED_EVERY_SHARD, 1));
        }
        targets.add(new Target(
                "handovers with rows",
                history::handoversWithRows,
                history.handoversWithRows() + HANDOVERS_BETWEEN_FAULTS));
        targets.forEach(this::await);
    }

    /** A count that must reach a minimum. */
    private record Target(String name, LongSupplier count, long minimum) {}

    private Target target(Child child, Event.Type type, int increase) {
        LongSupplier count = () -> history.count(child.name(), type);
        return new Target(type + " of " + child.name(), count, count.getAsLong() + increase);
    }

    /** Fails only if the count stops growing. */
    private void await(Target target) {
        while (target.count().getAsLong() < target.minimum()) {
            long before = target.count().getAsLong();
            try {
                Waits.until(() -> {
                    history.update();
                    testbed.children().forEach(Child::assertNotCrashed);
                    return target.count().getAsLong() > before;
                });
            } catch (ConditionTimeoutException e) {
                throw new AssertionError("no progress: " + target.name() + " stays at " + before, e);
            }
        }
    }

    /** Reshards under traffic, stops the applications, and compares the databases with what they have reported. */
    private void reshardAndCheckRows() throws IOException, SQLException {
        try (Pools pools = testbed.openPools()) {
            Shards shards = Shards.open(pools.byShard()).withTimeout(Waits.TIMEOUT);
            Map<String, Integer> weights = MoverProcess.randomWeights(random);
            history.note("reshard to " + weights);
            assertThat(shards.reshard(weights).run().remainingSlots()).isZero();

            ShardStatus status = shards.status();
            assertThat(status.handovers()).as("the handovers of%n%s", status).isEmpty();
            assertThat(status.slotsToMove())
                    .as("the slots to move of%n%s", status)
                    .isZero();
            assertThat(status.shards().stream().filter(shard -> shard.slots() > 0))
                    .extracting(ShardStatus.Shard::id)
                    .containsExactlyInAnyOrderElementsOf(weights.keySet());
            assertThat(shards.unfinishedResharding()).isEmpty();

            history.note("stop the applications");
            for (Child application : testbed.applications()) {
                application.stop();
            }
            history.update();
            StoredRows stored = StoredRows.read(pools.byShard());
            assertThat(history.ledger().differencesFrom(stored))
                    .as("wrong rows")
                    .isEmpty();
            assertThat(stored.shardsWithRows()).isSubsetOf(weights.keySet());
            for (long userId : Tables.USER_IDS) {
                assertThat(shards.inTransaction(userId, Tables::selectUserIds)).contains(userId);
            }
        }
    }
}
