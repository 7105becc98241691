package dev.clockwise.example.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.RingChange;
import dev.clockwise.example.jdbc.Databases.Change;
import dev.clockwise.example.jdbc.Databases.Interceptor;
import dev.clockwise.example.jdbc.Databases.Point;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fails a small migration, with writes between its steps, at each JDBC call in turn. */
class CrashTest {

    private static final int IDS = 24;
    private static final Set<Point> COMMITS = EnumSet.of(Point.BEFORE_COMMIT, Point.AFTER_COMMIT);

    private enum Failure {
        /** Every later call fails too, and a new process takes over. */
        CRASH,
        /** One call fails, and the same process continues. */
        ERROR,
        /** One call fails, and the same process serves writes until a new one takes over. */
        ERROR_THEN_RESTART
    }

    @AutoClose
    private final Databases databases = Databases.inMemory();

    @ParameterizedTest
    @EnumSource
    void crashBeforeOrAfterAnyCommitLosesNoRow(Change change) throws SQLException {
        failEachCall(change, Failure.CRASH, COMMITS, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void errorBeforeOrAfterAnyCommitLosesNoRow(Change change) throws SQLException {
        failEachCall(change, Failure.ERROR, COMMITS, 1);
    }

    @ParameterizedTest
    @EnumSource(names = "GROW")
    @Tag("long")
    void writesBetweenACommitOfUnknownOutcomeAndARestartAreKept(Change change) throws SQLException {
        failEachCall(change, Failure.ERROR_THEN_RESTART, EnumSet.of(Point.AFTER_COMMIT), 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    void anyFailureAtAnyStatementLosesNoRow(Change change) throws SQLException {
        for (Failure failure : Failure.values()) {
            failEachCall(change, failure, EnumSet.allOf(Point.class), 2);
        }
    }

    private void failEachCall(Change change, Failure failure, Set<Point> points, long seed) throws SQLException {
        long[] movingIds = movingIds(change);
        assertThat(movingIds).hasSizeGreaterThan(2);
        int call = 0;
        Fault fault;
        do {
            fault = new Fault(++call, points, failure == Failure.CRASH);
            try {
                run(change, failure, fault, movingIds, new Random(seed));
            } catch (AssertionError | SQLException e) {
                throw new AssertionError(failure + " at call " + call + " of " + points + ": " + e.getMessage(), e);
            }
        } while (fault.hasFired());
        assertThat(call).as("calls of a migration without a fault").isGreaterThan(40);
    }

    private void run(Change change, Failure failure, Fault fault, long[] movingIds, Random random) throws SQLException {
        databases.reset(change.before);
        Model model = new Model(databases.startProcess(Interceptor.NONE).table(), IDS);
        Resharder process = databases.startProcess(fault);
        fault.isArmed = true;
        try {
            process.start(change.after);
            while (!fault.hasFired() && process.step()) {
                writeSome(model, process, movingIds, 2, random);
            }
        } catch (SQLException e) {
            assertThat(e.getMessage()).isEqualTo(Fault.MESSAGE);
        }
        fault.isArmed = failure == Failure.CRASH;

        if (failure != Failure.CRASH) {
            try {
                model.checkScan(process.table());
                writeSome(model, process, movingIds, 2, random);
            } catch (SQLException e) {
                assertThat(e.getMessage()).startsWith("the outcome of the cutover is unknown");
                assertThat(fault.database).isEqualTo("catalog");
            }
        }
        if (failure != Failure.ERROR) {
            process = databases.startProcess(Interceptor.NONE);
            model.checkScan(process.table());
            writeSome(model, process, movingIds, 3, random); // restarted, but not yet resumed
        }
        Databases.migrate(process, change.after);
        model.checkStored(databases, change.after);
        model.checkScan(process.table());
    }

    private static void writeSome(Model model, Resharder process, long[] ids, int count, Random random)
            throws SQLException {
        for (int i = 0; i < count; i++) {
            model.write(process.table(), ids[random.nextInt(ids.length)], random.nextBoolean());
        }
    }

    private long[] movingIds(Change change) {
        RingChange<Shard> preview =
                databases.ring(databases.shards(change.before)).previewReplaceAll(databases.shards(change.after));
        return LongStream.range(0, IDS).filter(preview::moves).toArray();
    }

    private static final class Fault implements Interceptor {

        static final String MESSAGE = "injected failure";

        private final Set<Point> points;
        private final boolean isPermanent;
        private int remainingCalls;
        boolean isArmed;
        String database = "";

        Fault(int call, Set<Point> points, boolean isPermanent) {
            this.remainingCalls = call;
            this.points = points;
            this.isPermanent = isPermanent;
        }

        boolean hasFired() {
            return remainingCalls == 0;
        }

        @Override
        public void reach(String database, Point point) throws SQLException {
            if (isArmed && (hasFired() ? isPermanent : points.contains(point) && --remainingCalls == 0)) {
                this.database = database;
                throw new SQLException(MESSAGE);
            }
        }
    }
}
