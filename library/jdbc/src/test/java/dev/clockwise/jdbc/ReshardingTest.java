package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.testkit.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReshardingTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @EnumSource
    void growsReweightsAndShrinksWithAllRows(Product product) throws Exception {
        Shards shards = databases.startHashed(product, 3, 600);
        List<String> orders = databases.queryAll("SELECT id, user_id, item FROM orders");

        Resharding growth = shards.reshard(TestDatabases.evenly("a", "b"));
        Resharding.Preview preview = growth.preview();
        assertThat(databases.count("b", "clockwise_shard")).isZero();
        List<Resharding.Progress> reports = new ArrayList<>();
        Resharding.Progress done = growth.withProgress(reports::add).run();

        assertThat(preview.tables()).map(name -> name.toLowerCase(Locale.ROOT)).containsExactly("users", "orders");
        assertThat(done.movedSlots()).isEqualTo(preview.slots()).isEqualTo(2048);
        assertThat(done.movedRows()).isEqualTo(preview.rows()).isEqualTo(2 * databases.count("b", "users"));
        assertThat(reports)
                .hasSizeGreaterThan(1)
                .allMatch(report -> report.movedSlots() + report.remainingSlots() == 2048);
        assertThat(growth.run().movedSlots()).isZero();

        assertThat(shards.reshard(Map.of("b", 3, "c", 1)).run().movedSlots()).isEqualTo(2048);

        assertThat(shards.status().shards()).map(ShardStatus.Shard::slots).containsExactly(0, 3072, 1024);
        assertThat(databases.count("a", "users")).isZero();
        assertThat(databases.queryAll("SELECT id, user_id, item FROM orders")).isEqualTo(orders);
        Shards restarted = Shards.open(databases.sources("b", "c"));
        for (long user = 1; user <= 600; user += 7) {
            assertThat(TestDatabases.visit(restarted, user)).isOne();
            assertThat(TestDatabases.visit(shards, user)).isOne();
        }
        assertThat(TestDatabases.countOnEveryShard(shards, "orders")).isEqualTo(600);
        assertThat(restarted.unfinishedResharding()).isEmpty();
    }

    @OnServers
    @Tag("long")
    void twoMoversAndThreeWritersLoseNothingWhileQueriesSeeEachRowOnce(Product product) throws Exception {
        Shards shards = databases.startHashed(product, 3, 300);
        AtomicBoolean isRunning = new AtomicBoolean(true);
        List<Future<Long>> writers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Shards writer = Shards.open(databases.sources());
            writers.add(databases.inBackground(() -> {
                long visits = 0;
                for (; isRunning.get(); visits++) {
                    assertThat(TestDatabases.visit(writer, visits % 300 + 1)).isOne();
                    Thread.sleep(2);
                }
                return visits;
            }));
        }
        Callable<Resharding.Progress> mover = () ->
                Shards.open(databases.sources()).reshard(Map.of("b", 2, "c", 1)).run();
        List<Future<Resharding.Progress>> movers =
                List.of(databases.inBackground(mover), databases.inBackground(mover));

        do {
            assertThat(TestDatabases.countOnEveryShard(shards, "orders")).isEqualTo(300);
            Thread.sleep(20);
        } while (!movers.stream().allMatch(Future::isDone));
        isRunning.set(false);

        assertThat(movers.get(0).get().movedSlots() + movers.get(1).get().movedSlots())
                .isBetween(4000, 4200);
        long acknowledged = 0;
        for (Future<Long> writer : writers) {
            acknowledged += writer.get();
        }
        assertThat(databases.queryAll("SELECT visits FROM users").stream()
                        .mapToLong(Long::parseLong)
                        .sum())
                .isEqualTo(acknowledged);
        assertThat(shards.status().shards()).map(ShardStatus.Shard::slots).containsExactly(0, 2731, 1365);
    }

    @Test
    void cancellationFromAnotherProcessStopsTheMoverAndKeepsWhatHasMoved() throws Exception {
        Shards shards = databases.startHashed(Product.H2, 2, 300);
        CountDownLatch started = new CountDownLatch(1);
        Resharding slow =
                shards.reshard(Map.of("b", 1)).withMaxRowsPerSecond(10).withProgress(progress -> started.countDown());
        Future<?> mover = databases.inBackground(slow::run);
        started.await();

        Shards.open(databases.sources()).cancelResharding();

        ShardStatus status = shards.status();
        assertThatThrownBy(mover::get)
                .cause()
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("canceled this resharding");
        assertThat(shards.status()).isEqualTo(status);
        assertThat(status.shards()).allMatch(shard -> shard.slots() > 0);
        assertThat(status.slotsToMove()).isZero();
        assertThat(TestDatabases.countOnEveryShard(shards, "users")).isEqualTo(300);
    }

    @Test
    void cancellationDuringTheChecksStopsTheMoverWhicheverGenerationIsHigher() throws Exception {
        Shards shards = databases.start(Product.H2, 2, 1);
        Interceptor mover = new Interceptor().on("a", "SELECT clockwise_slot, COUNT(*)", () -> {
            shards.cancelResharding();
            databases.execute("a", "UPDATE clockwise_shard SET generation = " + (1L << 32)); // the lowest random bits
        });

        assertThatThrownBy(mover.open(databases.sources()).reshard(Map.of("a", 63, "b", 1))::run)
                .hasMessageContaining("canceled this resharding after 0 slots");

        assertThat(shards.unfinishedResharding()).isEmpty();
    }

    @Test
    void progressReachesZeroIfAnotherProcessMovesTheLastSlots() throws Exception {
        Shards shards = databases.startHashed(Product.H2, 2, 1);
        Resharding resharding = shards.reshard(Map.of("a", 15, "b", 1));
        Interceptor mover = new Interceptor()
                .after("b", "UPDATE clockwise_slot SET state = 'OWNED'")
                .on("b", Interceptor.COMMITTED, resharding::run);
        List<Resharding.Progress> reports = new ArrayList<>();

        Resharding.Progress done = mover.open(databases.sources())
                .reshard(Map.of("a", 15, "b", 1))
                .withProgress(reports::add)
                .run();

        assertThat(done.movedSlots()).isLessThan(256);
        assertThat(reports).last().isEqualTo(done);
    }

    @Test
    void rateLimitBoundsABatchAndAnInterruptLeavesTheGoalToResume() throws Exception {
        Shards shards = databases.startHashed(Product.H2, 2, 4000);
        List<Long> movedRows = new ArrayList<>();
        Resharding slow = shards.reshard(Map.of("b", 1))
                .withMaxRowsPerSecond(20)
                .withProgress(progress -> {
                    movedRows.add(progress.movedRows());
                    Thread.currentThread().interrupt();
                });

        assertThatThrownBy(slow::run).hasMessage("the thread was interrupted");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(movedRows).singleElement().matches(rows -> rows <= 20);
        assertThat(shards.unfinishedResharding().orElseThrow().preview().rows()).isEqualTo(8000 - movedRows.get(0));
    }

    @Test
    void fewRowsTakeFewTransactions() throws Exception {
        databases.startHashed(Product.H2, 2, 1000);
        Interceptor mover = new Interceptor();

        mover.open(databases.sources()).reshard(Map.of("a", 3, "b", 1)).run();

        // A handover has four commits, so one per slot would make 4,096.
        assertThat(mover.count(Interceptor.COMMITTED)).isLessThan(1024);
    }

    @OnServers
    @Tag("long")
    void largeTenantIsCopiedOnceAlthoughItIsUpdatedMeanwhile(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 1);
        addOrders(product, 20_000, "'book'");
        List<Future<Integer>> update = new ArrayList<>();
        Interceptor mover = new Interceptor()
                .on(
                        "b",
                        "INSERT INTO orders",
                        () -> update.add(databases.inBackground(() -> TestDatabases.visit(shards, 1))));

        mover.open(databases.sources())
                .reshard(Map.of("b", 1))
                .withMaxPause(Duration.ofMinutes(1))
                .run();

        assertThat(update.get(0).get()).isOne();
        assertThat(mover.count("INSERT INTO users")).isOne();
        assertThat(databases.query("b", "SELECT visits FROM users")).containsExactly("1");
        assertThat(databases.count("b", "orders")).isEqualTo(20_001);
    }

    @Test
    @Tag("long")
    void rowsThatPostgresReadsGrowLinearlyAfterUpdates() throws Exception {
        Shards shards = databases.startHashed(Product.POSTGRESQL, 2, 20_000);
        databases.execute("a", "UPDATE orders SET item = 'updated' WHERE id % 3 = 0");
        DataSource source = databases.pool(databases.get("a").getJdbcUrl(), pool -> pool.setMaximumPoolSize(1));
        String tuplesRead = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'orders'";

        Shards.open(Map.of("a", source, "b", databases.get("b")))
                .reshard(TestDatabases.evenly("a", "b"))
                .run();
        assertThat(TestDatabases.countOnEveryShard(shards, "orders")).isEqualTo(20_000);

        source.unwrap(HikariDataSource.class).close(); // a session reports its statistics when it ends
        Waits.until(
                () -> databases.count("a", "pg_stat_user_tables WHERE relname = 'orders' AND n_tup_del > 9000") == 1);
        assertThat(Long.parseLong(databases.query("a", tuplesRead).get(0))).isLessThan(15 * 20_000);
    }

    @OnServers
    @Tag("long")
    void slotThatIsLargerThanTheHeapMoves(Product product, @TempDir Path folder) throws Exception {
        databases.start(product, 2, 1);
        for (String id : List.of("a", "b")) {
            databases.execute(
                    id,
                    product.choose(
                            "ALTER TABLE orders ALTER item TYPE TEXT", "ALTER TABLE orders MODIFY item LONGTEXT"));
        }
        addOrders(product, 300, "REPEAT('x', 200000)");
        Path log = folder.resolve("log");

        List<String> command = ChildJvm.command(LargeSlotMover.class, "-Xmx32m");
        command.addAll(
                List.of(databases.get("a").getJdbcUrl(), databases.get("b").getJdbcUrl()));
        Process mover = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();

        assertThat(mover.waitFor()).as(Files.readString(log)).isZero();
        assertThat(databases.count("b", "orders WHERE LENGTH(item) = 200000")).isEqualTo(300);
    }

    private void addOrders(Product product, int count, String item) throws SQLException {
        databases.execute(
                "a",
                "INSERT INTO orders (id, user_id, item) SELECT seq + 1, 1, " + item + " FROM "
                        + product.choose("generate_series(1, " + count + ") seq", "seq_1_to_" + count));
    }
}
