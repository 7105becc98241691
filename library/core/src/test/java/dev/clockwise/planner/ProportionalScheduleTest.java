package dev.clockwise.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProportionalScheduleTest {

    private static int[] randomCounts(SplittableRandom random) {
        int[] counts = new int[1 + random.nextInt(random.nextBoolean() ? 4 : 40)];
        int countBound = random.nextBoolean() ? 3 : 60;
        return IntStream.of(counts).map(ignored -> random.nextInt(countBound)).toArray();
    }

    @Test
    void everyTargetStaysWithinOneTurnOfItsShare() {
        Property.check("turns are spread evenly", 400, random -> {
            int[] counts = randomCounts(random);
            long total = IntStream.of(counts).sum();
            int[] turnsTaken = new int[counts.length];
            ProportionalSchedule turns = new ProportionalSchedule(counts);
            for (long turn = 1; turn <= total; turn++) {
                turnsTaken[turns.next()]++;
                for (int target = 0; target < counts.length; target++) {
                    long scaledError = turnsTaken[target] * total - turn * counts[target];
                    if (Math.abs(scaledError) >= total) {
                        throw new AssertionError(target + " had " + turnsTaken[target] + " of " + turn + " turns");
                    }
                }
            }
            assertThat(turnsTaken).isEqualTo(counts);
        });
    }

    @Test
    void tiesGoToLowestIndex() {
        ProportionalSchedule turns = new ProportionalSchedule(new int[] {2, 0, 2, 4});
        assertThat(IntStream.generate(turns::next).limit(8)).containsExactly(3, 0, 2, 3, 3, 0, 2, 3);
    }
}
