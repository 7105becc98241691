package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchSizerTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @CsvSource({"5, 5, 50", "200, 2, 400"})
    void pauseSettlesAtTheUsualLengthOrTwiceTheOverhead(long overheadMillis, long millisPerSlot, long expectedMillis)
            throws Exception {
        databases.startHashed(Product.H2, 2, 1);
        MovePlan plan = MovePlan.of(new Fleet(databases.sources()), Map.of("b", 1), Duration.ofSeconds(2));
        BatchSizer sizer = new BatchSizer(plan, Long.MAX_VALUE);
        List<Integer> slots = new ArrayList<>(plan.state().slotsToMove(plan.goal()));
        List<Long> pauses = new ArrayList<>();

        while (!slots.isEmpty()) {
            List<Integer> batch = sizer.next(slots);
            pauses.add(overheadMillis + millisPerSlot * batch.size());
            sizer.onSuccess(batch, Duration.ofMillis(pauses.get(pauses.size() - 1)));
            batch.clear();
        }

        assertThat(pauses).hasSizeLessThan(600);
        assertThat(pauses.subList(10, pauses.size())).allMatch(pause -> pause <= expectedMillis * 1.2);
    }

    @Test
    void rateLimitSpreadsTheRowsOverBatchesOfAtMostOneSecond() throws Exception {
        databases.startHashed(Product.H2, 2, 1000);
        MovePlan plan = MovePlan.of(new Fleet(databases.sources()), Map.of("b", 1), Duration.ofSeconds(2));
        BatchSizer sizer = new BatchSizer(plan, 10);
        List<Integer> slots = new ArrayList<>(plan.state().slotsToMove(plan.goal()));
        List<Duration> durations = new ArrayList<>();

        while (!slots.isEmpty()) {
            List<Integer> batch = sizer.next(slots);
            durations.add(sizer.minDuration(
                    batch.stream().mapToLong(plan.sizes()::rows).sum()));
            batch.clear();
        }

        assertThat(Collections.max(durations)).isEqualTo(Duration.ofSeconds(1));
        assertThat(durations.stream().reduce(Duration.ZERO, Duration::plus)).isEqualTo(Duration.ofSeconds(2000 / 10));
    }
}
