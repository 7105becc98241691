package dev.clockwise.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Shrinks a failing list to a minimal one, in a bounded number of attempts. */
final class ListShrinker {
    static final int MAX_ATTEMPTS = 5_000;

    private ListShrinker() {}

    /**
     * Returns a subsequence that still fails. Unless the attempt limit was reached, it passes if any one element is
     * removed.
     *
     * <p>Removes chunks of decreasing size, from half the list down to single elements, and repeats the single-element
     * pass until it removes nothing. Takes about n log n attempts if little can be removed.
     */
    static <T> List<T> shrink(List<T> failing, Predicate<List<T>> fails) {
        List<T> smallest = failing;
        int attempts = 0;
        for (int chunkSize = Math.max(1, failing.size() / 2); chunkSize > 0; ) {
            int previousSize = smallest.size();
            for (int from = 0; from < smallest.size() && attempts < MAX_ATTEMPTS; attempts++) {
                List<T> candidate = without(smallest, from, Math.min(from + chunkSize, smallest.size()));
                if (fails.test(candidate)) {
                    smallest = candidate;
                } else {
                    from += chunkSize;
                }
            }
            boolean repeatPass = chunkSize == 1 && smallest.size() < previousSize && attempts < MAX_ATTEMPTS;
            chunkSize = repeatPass ? 1 : chunkSize / 2;
        }
        return smallest;
    }

    private static <T> List<T> without(List<T> list, int from, int to) {
        List<T> rest = new ArrayList<>(list.subList(0, from));
        rest.addAll(list.subList(to, list.size()));
        return List.copyOf(rest);
    }
}
