package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that failing lists shrink to a minimal list in a bounded number of attempts. */
class ListShrinkerTest {
    private static final List<Integer> NUMBERS = IntStream.range(0, 300).boxed().toList();

    @Test
    void shrinksToEmptyListIfThatFails() {
        assertThat(ListShrinker.shrink(NUMBERS, list -> true)).isEmpty();
        assertThat(ListShrinker.shrink(List.of(), list -> true)).isEmpty();
    }

    @Test
    void keepsListIfEveryElementIsNeeded() {
        List<Integer> original = NUMBERS.subList(0, 100);
        assertThat(ListShrinker.shrink(original, original::equals)).isEqualTo(original);
    }

    @Test
    void keepsElementsThatOnlyFailTogether() {
        Property.check("the culprits are all that is left", 50, random -> {
            Set<Integer> requiredElements = new HashSet<>(
                    random.ints(1 + random.nextInt(5), 0, 300).boxed().toList());
            assertThat(ListShrinker.shrink(NUMBERS, list -> new HashSet<>(list).containsAll(requiredElements)))
                    .containsExactlyElementsOf(
                            requiredElements.stream().sorted().toList());
        });
    }

    @Test
    void resultIsMinimal() {
        Property.check("minimal by one", 50, random -> {
            List<Integer> numbers = random.ints(60, 0, 100).boxed().toList();
            List<Integer> shrunkList = ListShrinker.shrink(numbers, ListShrinkerTest::sumIsAtLeast300);
            for (int index = 0; index < shrunkList.size(); index++) {
                List<Integer> listWithoutElement = new ArrayList<>(shrunkList);
                listWithoutElement.remove(index);
                assertThat(sumIsAtLeast300(listWithoutElement)).isFalse();
            }
        });
    }

    @Test
    void attemptsAreBounded() {
        List<Integer> attemptedSizes = new ArrayList<>();
        List<Integer> largeList = IntStream.range(0, 10_000).boxed().toList();
        ListShrinker.shrink(largeList, list -> {
            attemptedSizes.add(list.size());
            return false;
        });
        assertThat(attemptedSizes).hasSize(ListShrinker.MAX_ATTEMPTS);
    }

    private static boolean sumIsAtLeast300(List<Integer> numbers) {
        return numbers.stream().mapToInt(Integer::intValue).sum() >= 300;
    }
}
