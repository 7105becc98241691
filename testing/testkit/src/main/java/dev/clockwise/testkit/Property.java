package dev.clockwise.testkit;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Property-based testing with seeded random inputs, which are identical in every run.
 *
 * <p>Set the system property {@code clockwise.seed} (a decimal long) to start every check with that seed and replay a
 * failure. Set {@code clockwise.cases} (1 or more) to multiply the number of cases.
 *
 * <p>Cases run sequentially on the calling thread. Thread-safe.
 */
public final class Property {
    static final String SEED_PROPERTY = "clockwise.seed";
    static final String CASES_PROPERTY = "clockwise.cases";

    private Property() {}

    /**
     * Checks a property on random inputs that the test generates itself. If a case is aborted, the whole check is
     * aborted.
     *
     * @param name describes the property in the failure message
     * @param cases the number of inputs to try, at least 1
     * @param test throws if the property is violated; its argument must be its only source of randomness
     * @throws AssertionError if a case fails, with the seed needed to replay it and the test's exception as the cause
     * @throws IllegalArgumentException if {@code cases} or a system property is out of range
     */
    public static void check(String name, int cases, Consumer<SplittableRandom> test) {
        long count = requirePositive("cases", cases) * requirePositive(CASES_PROPERTY, longProperty(CASES_PROPERTY, 1));
        long seed = longProperty(SEED_PROPERTY, name.hashCode());
        SplittableRandom seeds = new SplittableRandom(seed).split();
        for (long caseNumber = 1; caseNumber <= count; caseNumber++, seed = seeds.nextLong()) {
            Throwable failure = runCatching(test, new SplittableRandom(seed));
            if (failure != null) {
                throw new AssertionError(
                        name + ": case " + caseNumber + " of " + count + " failed, replay it with -D" + SEED_PROPERTY
                                + "=" + seed + System.lineSeparator() + failure,
                        failure);
            }
        }
    }

    /**
     * Checks a property on random lists, such as operation sequences, and shrinks a failing list.
     *
     * <p>The shrunk list is a subsequence that fails with the same exception class. Removing any further element stops
     * that failure, unless shrinking reached its limit of {@value ListShrinker#MAX_ATTEMPTS} attempts.
     *
     * @param <T> the element type, whose {@code toString} should show how to reproduce the element in a test
     * @param name describes the property in the failure message
     * @param cases the number of lists to try, at least 1
     * @param generator creates a list without nulls; its argument must be its only source of randomness
     * @param test throws if the property is violated; must depend only on the list and accept any subsequence
     * @throws AssertionError if a case fails, as in {@link #check}, including the shrunk list
     * @throws IllegalArgumentException as in {@link #check}
     */
    public static <T> void checkSequence(
            String name, int cases, Function<SplittableRandom, List<T>> generator, Consumer<List<T>> test) {
        check(name, cases, random -> {
            List<T> list = List.copyOf(generator.apply(random));
            Throwable failure = runCatching(test, list);
            if (failure != null) {
                Predicate<List<T>> fails = sublist -> {
                    Throwable other = runCatching(test, sublist);
                    return other != null && other.getClass() == failure.getClass();
                };
                List<T> smallest = ListShrinker.shrink(list, fails);
                throw new AssertionError(
                        "smallest failing list (" + smallest.size() + " of " + list.size() + " elements):"
                                + formatElements(smallest),
                        runCatching(test, smallest));
            }
        });
    }

    private static <T> @Nullable Throwable runCatching(Consumer<T> test, T input) {
        try {
            test.accept(input);
            return null;
        } catch (TestAbortedException aborted) {
            throw aborted;
        } catch (Throwable failure) {
            return failure;
        }
    }

    private static String formatElements(List<?> elements) {
        return IntStream.range(0, elements.size())
                .mapToObj(index -> System.lineSeparator() + "  [" + index + "] " + elements.get(index))
                .collect(Collectors.joining());
    }

    private static long longProperty(String property, long defaultValue) {
        String text = System.getProperty(property);
        try {
            return text == null ? defaultValue : Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(property + " must be a decimal long (was \"" + text + "\")", notANumber);
        }
    }

    private static long requirePositive(String name, long value) {
        if (value < 1 || value > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " must be from 1 to 2^31 - 1 (was " + value + ")");
        }
        return value;
    }
}
