package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.util.ClearSystemProperty;
import org.junit.jupiter.api.util.SetSystemProperty;
import org.opentest4j.TestAbortedException;

/** Tests the seeding, replay and shrinking of property checks. */
@ClearSystemProperty(key = Property.SEED_PROPERTY)
@ClearSystemProperty(key = Property.CASES_PROPERTY)
class PropertyTest {
    @Test
    void eachCaseGetsDifferentRandomValues() {
        assertThat(generatedValues("a", 1000)).hasSize(1000).doesNotHaveDuplicates();
    }

    @Test
    void runsAreReproducible() {
        assertThat(generatedValues("a", 100))
                .isEqualTo(generatedValues("a", 100))
                .isNotEqualTo(generatedValues("b", 100));
    }

    @Test
    @SetSystemProperty(key = Property.CASES_PROPERTY, value = "20")
    void casesAreMultiplied() {
        assertThat(generatedValues("a", 7)).hasSize(140);
    }

    @Test
    void stopsAtFirstFailure() {
        List<Integer> executedCases = new ArrayList<>();
        AssertionError failure = catchFailure(() -> Property.check("five at most", 100, random -> {
            executedCases.add(executedCases.size());
            assertThat(executedCases).hasSizeLessThan(6);
        }));
        assertThat(executedCases).hasSize(6);
        assertThat(failure)
                .hasMessageStartingWith("five at most: case 6 of 100 failed, replay it with -Dclockwise.seed=");
        assertThat(failure).cause().isInstanceOf(AssertionError.class);
    }

    @Test
    void anyThrowableIsAFailure() {
        IllegalStateException thrown = new IllegalStateException("out of luck");
        assertThat(catchFailure(() -> Property.check("luck", 1, random -> {
                    throw thrown;
                })))
                .hasCause(thrown)
                .hasMessageContaining("out of luck");
    }

    @Test
    @SetSystemProperty(key = Property.SEED_PROPERTY, value = "0")
    void reportedSeedReplaysFailingCase() {
        List<Integer> failingInputs = new ArrayList<>();
        Consumer<SplittableRandom> mostlyHolds = random -> {
            int number = random.nextInt(1000);
            if (number < 10) {
                failingInputs.add(number);
                throw new AssertionError(number);
            }
        };
        String firstMessage = failureMessage(() -> Property.check("mostly holds", 10_000, mostlyHolds));
        System.setProperty(Property.SEED_PROPERTY, parseSeed(firstMessage));
        String replayMessage = failureMessage(() -> Property.check("mostly holds", 10_000, mostlyHolds));

        assertThat(firstMessage).doesNotContain("case 1 of");
        assertThat(replayMessage).contains("case 1 of").contains("-Dclockwise.seed=" + parseSeed(firstMessage));
        assertThat(failingInputs).hasSize(2).containsOnly(failingInputs.get(0));
    }

    @Test
    void abortedCaseAbortsCheck() {
        assertThatThrownBy(() -> Property.check("peer", 3, random -> Assumptions.abort("no peer")))
                .isInstanceOf(TestAbortedException.class);
        assertThatThrownBy(() -> Property.checkSequence(
                        "peer", 3, random -> List.of(1, 2), list -> Assumptions.abort("no peer")))
                .isInstanceOf(TestAbortedException.class);
    }

    @Test
    void caseCountMustBePositive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Property.check("none", 0, random -> {}))
                .withMessage("cases must be from 1 to 2^31 - 1 (was 0)");
    }

    @Test
    @SetSystemProperty(key = Property.SEED_PROPERTY, value = "0x12")
    void seedMustBeDecimalLong() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Property.check("any", 1, random -> {}))
                .withMessage("clockwise.seed must be a decimal long (was \"0x12\")");
    }

    @Test
    void shrinksFailingList() {
        AssertionError failure = catchFailure(() -> Property.checkSequence(
                "no 7 before a 3",
                200,
                PropertyTest::randomDigits,
                digits -> assertThat(sevenBeforeThree(digits)).isFalse()));
        assertThat(failure.getMessage())
                .startsWith("no 7 before a 3: case ")
                .containsPattern("smallest failing list \\(2 of \\d+ elements\\):\\R  \\[0] 7\\R  \\[1] 3$");
    }

    @Test
    @SetSystemProperty(key = Property.SEED_PROPERTY, value = "0")
    void reportedSeedReplaysFailingList() {
        List<List<Integer>> failingInputs = new ArrayList<>();
        Runnable check = () -> Property.checkSequence("no 7 before a 3", 200, PropertyTest::randomDigits, digits -> {
            if (sevenBeforeThree(digits)) {
                failingInputs.add(digits);
                throw new AssertionError(digits);
            }
        });
        String firstMessage = failureMessage(check);
        List<List<Integer>> firstRunInputs = List.copyOf(failingInputs);
        failingInputs.clear();
        System.setProperty(Property.SEED_PROPERTY, parseSeed(firstMessage));

        assertThat(catchFailure(check)).hasMessageContaining("case 1 of 200");
        assertThat(failingInputs).isEqualTo(firstRunInputs);
    }

    @Test
    void shrinkingPreservesExceptionType() {
        AssertionError failure = catchFailure(() ->
                Property.checkSequence("numbers, then a sum", 1, random -> List.of(1, 2, 3, 4), list -> {
                    if (list.isEmpty()) {
                        throw new IllegalStateException("another failure");
                    }
                    assertThat(list).doesNotContain(3);
                }));
        assertThat(failure).hasMessageEndingWith("[0] 3").hasRootCauseInstanceOf(AssertionError.class);
    }

    @Test
    void generatorFailureReportsSeed() {
        assertThat(catchFailure(() -> Property.checkSequence(
                        "made",
                        1,
                        random -> {
                            throw new IllegalStateException("not made");
                        },
                        list -> {})))
                .hasMessageContaining("-Dclockwise.seed=")
                .hasMessageContaining("not made");
    }

    private static List<Long> generatedValues(String name, int cases) {
        List<Long> values = new ArrayList<>();
        Property.check(name, cases, random -> values.add(random.nextLong()));
        return values;
    }

    private static List<Integer> randomDigits(SplittableRandom random) {
        return random.ints(random.nextInt(50), 0, 10).boxed().toList();
    }

    private static boolean sevenBeforeThree(List<Integer> digits) {
        int seven = digits.indexOf(7);
        return seven >= 0 && digits.lastIndexOf(3) > seven;
    }

    private static String parseSeed(String message) {
        Matcher seed = Pattern.compile("-Dclockwise\\.seed=(-?\\d+)").matcher(message);
        assertThat(seed.find()).isTrue();
        return seed.group(1);
    }

    private static String failureMessage(Runnable check) {
        return String.valueOf(catchFailure(check).getMessage());
    }

    private static AssertionError catchFailure(Runnable check) {
        return assertThrows(AssertionError.class, check::run);
    }
}
