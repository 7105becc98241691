package dev.clockwise;

import static dev.clockwise.TestWorkers.ids;
import static dev.clockwise.TestWorkers.maxKept;
import static dev.clockwise.TestWorkers.randomWeights;
import static dev.clockwise.TestWorkers.totalWeight;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.testkit.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AssignmentTest {

    @Test
    void smallTopicsAreSpreadOverAllWorkers() {
        List<String> items = IntStream.range(0, 36 * 3)
                .mapToObj(i -> "topic-" + i / 3 + "-" + i % 3)
                .toList();
        Assignment previous = Assignment.assign(items, ids(12));
        assertThat(ids(12)).allSatisfy(id -> assertThat(previous.ownedBy(id)).hasSize(9));

        // Items move only if one worker had several partitions of the dropped topic.
        Assignment next = previous.rebalance(items.subList(3, items.size()), ids(12));
        assertThat(ids(12)).flatMap(id -> next.gainedBy(id, previous)).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void everyWorkerGetsItsRoundedShare() {
        Property.check("every worker gets its rounded share of items", 200, random -> {
            List<String> items = randomItems(random);
            Map<String, Integer> weights = randomWeights(random, 30);
            assertEven(Assignment.assign(items, weights), items, weights);
        });
    }

    @Test
    void inputOrderDoesNotMatter() {
        Property.check("the order of items and workers does not matter", 100, random -> {
            List<String> items = randomItems(random);
            List<String> ids = Ids.distinct(random, 1 + random.nextInt(20));
            Assignment previous = Assignment.assign(randomItems(random), ids);
            assertThat(Assignment.assign(shuffled(items, random), shuffled(ids, random))
                            .owners())
                    .containsExactlyEntriesOf(Assignment.assign(items, ids).owners());
            assertThat(previous.rebalance(shuffled(items, random), shuffled(ids, random)))
                    .isEqualTo(previous.rebalance(items, ids));
        });
    }

    @Test
    void rebalanceMovesTheMinimumWhenItemsAndWorkersChange() {
        Property.check("rebalance moves the fewest items", 300, random -> {
            Assignment previous = Assignment.assign(randomItems(random), randomWeights(random, 10));
            List<String> items = randomItems(random);
            Map<String, Integer> weights = randomWeights(random, 10);
            Assignment next = previous.rebalance(items, weights);
            List<String> remaining =
                    items.stream().filter(previous.owners()::containsKey).toList();

            assertEven(next, items, weights);
            assertThat(remaining.stream()
                            .filter(item -> previous.owner(item).equals(next.owner(item)))
                            .count())
                    .isEqualTo(maxKept(remaining.stream().map(previous::owner).toList(), items.size(), weights));
            assertThat(next.rebalance(items, weights)).isEqualTo(next);
        });
    }

    @Test
    void gainedAndLostCoverNewAndRemovedItemsInCodePointOrder() {
        Assignment previous = Assignment.restore(Map.of("kept", "a", "moved", "a", "removed", "a"));
        Assignment next = Assignment.restore(Map.of("kept", "a", "moved", "b", "😀", "a", "～", "a"));
        assertThat(next.gainedBy("a", previous)).containsExactly("～", "😀");
        assertThat(next.lostBy("a", previous)).containsExactly("moved", "removed");
        assertThat(next).hasToString("{kept=a, moved=b, ～=a, 😀=a}").isNotEqualTo(previous);
    }

    @Test
    void lastItemAndWorkerMayLeave() {
        Assignment previous = Assignment.assign(List.of("tenant"), ids(1));
        Assignment empty = previous.rebalance(List.of(), List.of());
        assertThat(empty).isEqualTo(Assignment.restore(Map.of()));
        assertThat(empty.lostBy("w0", previous)).containsExactly("tenant");
        assertThat(empty.rebalance(List.of("tenant"), ids(1))).isEqualTo(previous);
    }

    @Test
    void restoredAssignmentIsAnImmutableCopy() {
        Assignment original = Assignment.assign(List.of("a", "b", "c", "d"), ids(2));
        Map<String, String> saved = new HashMap<>(original.owners());
        Assignment restored = Assignment.restore(saved);
        saved.clear();
        assertThat(restored).isEqualTo(original).hasSameHashCodeAs(original);
        assertThat(restored.rebalance(original.owners().keySet(), ids(4))
                        .owners()
                        .values())
                .containsExactlyInAnyOrderElementsOf(ids(4));
        assertThat(restored.owners()).isUnmodifiable();
        assertThat(restored.ownedBy("w0")).isUnmodifiable();
    }

    @Test
    void invalidItemsAreRejected() {
        assertRejected(List.of("a", "b", "a"), "item \"a\" was given twice");
        assertRejected(Collections.nCopies(2, "\n" + "x".repeat(99)), "item \"\\u000a" + "x".repeat(59) + "…\" was");
        assertRejected(Arrays.asList("a", null), "an item must not be null");
        assertRejected(List.of(""), "an item must not be empty");
        assertRejected(List.of("x".repeat(4097)), "an item must be at most 4096 bytes");
        assertRejected(List.of("a?", "a\ud800"), "an item must be well-formed Unicode");
        assertRejected(
                Collections.nCopies(Integer.MAX_VALUE, "a"), "the item count must be at most 1048576 (was 2147483647)");
    }

    @Test
    void missingWorkersAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Assignment.assign(List.of("a"), List.of()))
                .withMessage("cannot assign items without workers: pass at least one worker id");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Assignment.restore(Map.of("a", "")))
                .withMessageStartingWith("item \"a\" has no worker id");
    }

    @Test
    void unknownItemIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Assignment.assign(List.of("a"), ids(1)).owner("b"))
                .withMessageStartingWith("unknown item \"b\"");
    }

    private static void assertRejected(List<String> items, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Assignment.assign(items, ids(2)))
                .withMessageStartingWith(message);
    }

    private static void assertEven(Assignment assignment, List<String> items, Map<String, Integer> weights) {
        long total = totalWeight(weights);
        assertThat(assignment.count()).isEqualTo(items.size());
        assertThat(weights.keySet()).flatMap(assignment::ownedBy).containsExactlyInAnyOrderElementsOf(items);
        weights.forEach((id, weight) -> {
            long scaledShare = (long) items.size() * weight;
            assertThat((long) assignment.ownedBy(id).size())
                    .isBetween(scaledShare / total, (scaledShare + total - 1) / total);
        });
    }

    private static List<String> randomItems(SplittableRandom random) {
        int bound = random.nextBoolean() ? 15 : 150;
        return random.ints(random.nextInt(2 * bound), 0, bound)
                .distinct()
                .mapToObj(i -> "item-" + i)
                .toList();
    }

    private static List<String> shuffled(List<String> values, SplittableRandom random) {
        List<String> copy = new ArrayList<>(values);
        Collections.shuffle(copy, new Random(random.nextLong()));
        return copy;
    }
}
