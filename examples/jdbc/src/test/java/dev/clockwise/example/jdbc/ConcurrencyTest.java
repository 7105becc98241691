package dev.clockwise.example.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.example.jdbc.Databases.Change;
import dev.clockwise.example.jdbc.Databases.Interceptor;
import dev.clockwise.example.jdbc.Databases.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConcurrencyTest {

    private static final int IDS = 24;

    @AutoClose
    private final Databases databases = Databases.inMemory();

    @ParameterizedTest
    @EnumSource
    void writesDuringAnyStatementOfTheMigrationAreKept(Change change) throws Exception {
        interleaveAtEachStatement(
                change,
                (process, model, interleaving) -> interleaving.run(
                        () -> Databases.migrate(process, change.after),
                        () -> model.writeAll(process.table(), new Random(1))));
    }

    /** The start of the copy must wait for a write that does not know of the migration. */
    @Test
    void writeInFlightAtTheStartIsCopied() throws Exception {
        interleaveAtEachStatement(
                Change.GROW,
                (process, model, interleaving) -> interleaving.run(
                        () -> model.writeAll(process.table(), new Random(1)),
                        () -> Databases.migrate(process, Databases.FOUR)));
    }

    /** The cleanup must not delete a row from under an operation that was routed to the source. */
    @Test
    @Tag("long")
    void cutoverWaitsForOperationsInFlight() throws Exception {
        interleaveAtEachStatement(Change.GROW, (process, model, interleaving) -> {
            process.start(Databases.FOUR);
            interleaving.run(
                    () -> {
                        model.checkScan(process.table());
                        model.writeAll(process.table(), new Random(1));
                    },
                    () -> Databases.finish(process));
        });
    }

    @Test
    void seededTrafficOnFourThreadsSeesItsOwnWritesAcrossMigrations() throws Exception {
        databases.reset(Databases.THREE);
        Resharder process = databases.startProcess(Interceptor.NONE);
        Model model = new Model(process.table(), 400);
        AtomicInteger writes = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<Future<?>> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int client = i;
            clients.add(threads.submit((Callable<Boolean>) () -> {
                Random random = new Random(client);
                while (!threads.isShutdown()) {
                    model.write(process.table(), random.nextInt(100) * 4L + client, random.nextBoolean());
                    writes.incrementAndGet();
                }
                return true;
            }));
        }
        try {
            do {
                Databases.migrate(process, Databases.FOUR);
                Databases.migrate(process, Change.SHRINK.after);
            } while (writes.get() < 3_000 && clients.stream().noneMatch(Future::isDone));
        } finally {
            threads.shutdown();
        }
        for (Future<?> client : clients) {
            client.get();
        }
        model.checkStored(databases, Change.SHRINK.after);
    }

    private interface Scenario {
        void run(Resharder process, Model model, Interleaving interleaving) throws Exception;
    }

    private void interleaveAtEachStatement(Change change, Scenario scenario) throws Exception {
        int statement = 0;
        Interleaving interleaving;
        do {
            interleaving = new Interleaving(++statement);
            databases.reset(change.before);
            Resharder process = databases.startProcess(interleaving);
            Model model = new Model(process.table(), IDS);
            try {
                scenario.run(process, model, interleaving);
                model.checkStored(databases, change.after);
            } catch (AssertionError e) {
                throw new AssertionError("at statement " + statement + ": " + e.getMessage(), e);
            }
        } while (interleaving.remainingStatements <= 0);
        assertThat(statement).isGreaterThan(10);
    }

    /** Suspends one action before its Nth statement, until a second action has finished or waits for a lock. */
    private static final class Interleaving implements Interceptor {

        private final Thread testThread = Thread.currentThread();
        private Runnable startSecond = () -> {};
        private boolean isRunning;
        int remainingStatements;

        Interleaving(int statement) {
            remainingStatements = statement;
        }

        void run(Sql.Action first, Sql.Action second) throws Exception {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                second.run();
                return true;
            });
            startSecond = () -> {
                Thread thread = new Thread(task);
                thread.start();
                while (thread.getState() == Thread.State.RUNNABLE) {
                    LockSupport.parkNanos(100_000);
                }
            };
            isRunning = true;
            first.run();
            isRunning = false;
            if (remainingStatements > 0) {
                task.run();
            }
            task.get();
        }

        @Override
        public void reach(String database, Point point) throws SQLException {
            if (Thread.currentThread().equals(testThread)
                    && isRunning
                    && point == Point.BEFORE_STATEMENT
                    && --remainingStatements == 0) {
                startSecond.run();
            }
        }
    }
}
