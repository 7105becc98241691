package dev.clockwise.example.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.MovedRange;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses chosen positions, because no known id hashes to the end of a range. */
class MovingRangeTest {

    @AutoClose
    private final Databases databases = Databases.inMemory();

    private final Shard source = databases.shard("a");
    private final Shard target = databases.shard("d");

    @BeforeEach
    void createTables() throws SQLException {
        databases.reset(Databases.THREE);
    }

    @Test
    void copyIncludesBothBoundsAndLeavesTheNeighbors() throws SQLException {
        for (long position = -2; position <= 2; position++) {
            source.insert(new Row(position, position, "source"));
            target.insert(new Row(position + 10, position, "target"));
        }
        new MovingRange(new MovedRange<>(-1, 1, source, target)).sync();
        assertThat(databases.storedRows("d")).extracting(Row::id).containsExactlyInAnyOrder(8L, -1L, 0L, 1L, 12L);
    }

    /** With one full batch, the batch ends at Long.MAX_VALUE. With more, rows of equal position straddle its end. */
    @ParameterizedTest
    @ValueSource(ints = {Shard.BATCH_ROWS, 2 * Shard.BATCH_ROWS + 100})
    void batchesAreBoundedAndCoverTheWholeSpaceOnce(int count) throws SQLException {
        List<Row> rows = new ArrayList<>(List.of(new Row(0, Long.MIN_VALUE, "min"), new Row(1, Long.MAX_VALUE, "max")));
        for (long id = 2; id < count; id++) {
            rows.add(new Row(id, id / 7, "seven in each position"));
        }
        source.replaceRange(Long.MIN_VALUE, Long.MAX_VALUE, rows);
        List<Row> visited = new ArrayList<>();
        source.forEachBatch(Long.MIN_VALUE, Long.MAX_VALUE, (from, to) -> {
            List<Row> batch = source.selectRange(from, to);
            visited.addAll(batch);
            assertThat(batch).hasSizeLessThan(Shard.BATCH_ROWS + 7);
            assertThat(visited).hasSizeLessThanOrEqualTo(count);
        });
        assertThat(visited).containsExactlyInAnyOrderElementsOf(rows);

        new MovingRange(new MovedRange<>(Long.MIN_VALUE, Long.MAX_VALUE, source, target)).sync();
        assertThat(databases.storedRows("d")).containsExactlyInAnyOrderElementsOf(rows);
    }

    @Test
    void writesToACopiedRangeReachTheTargetAtOnce() throws SQLException {
        MovingRange range = new MovingRange(new MovedRange<>(0, 9, source, target));
        range.sync();
        range.write(0, shard -> shard.insert(new Row(1, 0, "first")));
        range.write(9, shard -> shard.insert(new Row(2, 9, "second")));
        range.write(9, shard -> shard.update(2, "updated"));
        range.write(0, shard -> shard.delete(1));
        assertThat(databases.storedRows("d")).containsExactly(new Row(2, 9, "updated"));
    }
}
