package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReshardingTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @EnumSource
    void growsReweightsAndShrinksWithAllRows(Product product) throws Exception {
        Shards shards = databases.start(product, 3, 600);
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
}
