package dev.clockwise.jdbc.chaos;

import dev.clockwise.jdbc.Resharding;
import dev.clockwise.jdbc.Shards;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * A child that keeps resharding until its input ends. If it finds an unfinished resharding, which may be the other
 * mover's, it resumes, replaces or cancels that. Its input has the commands of a {@link Breakpoint}.
 */
final class MoverProcess {
    private final Shards shards;
    private final Journal journal;
    private final Random random;

    private MoverProcess(Shards shards, Journal journal, Random random) {
        this.shards = shards;
        this.journal = journal;
        this.random = random;
    }

    public static void main(String[] arguments) throws IOException {
        ChildContext context = ChildContext.parse(arguments);
        Breakpoint breakpoint = new Breakpoint(context.journal());
        Map<String, DataSource> databases = new TreeMap<>();
        context.pools().byShard().forEach((id, pool) -> databases.put(id, breakpoint.wrap(id, pool)));
        ChildContext.startDaemon(() -> {
            MoverProcess mover =
                    new MoverProcess(context.open(databases), context.journal(), new Random(context.seed()));
            while (true) {
                mover.takeAction();
            }
        });
        ChildContext.readCommands(breakpoint::execute);
    }

    /** Returns weights from 1 to 3 for one to four of the shards. */
    static Map<String, Integer> randomWeights(Random random) {
        List<String> ids = new ArrayList<>(Pools.SHARD_IDS);
        Collections.shuffle(ids, random);
        Map<String, Integer> weights = new TreeMap<>();
        for (String id : ids.subList(0, 1 + random.nextInt(ids.size()))) {
            weights.put(id, 1 + random.nextInt(3));
        }
        return weights;
    }

    private void takeAction() {
        try {
            Optional<Resharding> unfinished = shards.unfinishedResharding();
            int percentile = random.nextInt(100);
            if (unfinished.isPresent() && percentile < 55) {
                journal.write(Event.Type.RESUMED, "");
                run(unfinished.get());
            } else if (unfinished.isPresent() && percentile < 70) {
                shards.cancelResharding();
                journal.write(Event.Type.CANCELED, "");
            } else {
                Map<String, Integer> weights = randomWeights(random);
                journal.write(Event.Type.SET_GOAL, weights);
                run(shards.reshard(weights));
            }
        } catch (SQLException e) {
            if (Failures.isGoalChange(e)) {
                journal.write(Event.Type.ERROR, e);
            } else {
                journal.writeFailure(e);
            }
        }
        // Without a delay, both movers would act between two reshardings, and never during the other's.
        ChildContext.sleep(random.nextInt(300));
    }

    private void run(Resharding resharding) throws SQLException {
        Resharding.Progress result =
                resharding.withProgress(new HandoverReporter()).run();
        if (result.remainingSlots() != 0) {
            throw new AssertionError("run() returned before it had finished: " + result);
        }
        journal.write(Event.Type.FINISHED, result);
    }

    private final class HandoverReporter implements Consumer<Resharding.Progress> {
        private int movedSlots;
        private long movedRows;

        @Override
        public void accept(Resharding.Progress progress) {
            if (progress.movedSlots() > movedSlots) {
                journal.write(
                        Event.Type.HANDED_OVER,
                        (progress.movedSlots() - movedSlots) + " slots, " + (progress.movedRows() - movedRows)
                                + " rows");
                movedSlots = progress.movedSlots();
                movedRows = progress.movedRows();
            }
        }
    }
}
