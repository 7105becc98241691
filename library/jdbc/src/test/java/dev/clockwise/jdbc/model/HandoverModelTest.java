package dev.clockwise.jdbc.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A model check of the handover protocol, for one slot, three shards, two movers and a settler: any process that
 * settles an incoming slot. Processes die or stay suspended at any step, a mover can lose its source connection, and a
 * source can crash and lose a commit that was already visible. Change a protocol rule in {@link Protocol} first.
 *
 * <p>The model assumes that each generation has only one goal, and that step 4 is the only commit that is visible before
 * it is durable. It does not model batches of slots, deadlocks or timeouts. It allows more orders of steps than the
 * implementation, which takes the target's locks before step 2.
 *
 * <p>Three precautions are not {@linkplain Rule rules}, because removing one violates no invariant within these bounds:
 * step 2 rechecks the epoch, step 3 requires a lower epoch, and a settler that has waited for the slot's row lock also
 * raises the epoch. The first two would be necessary if step 3 could replace an earlier copy.
 */
@Tag("cpu-bound")
class HandoverModelTest {

    @ParameterizedTest
    @EnumSource
    void invariantsHoldWithAllRules(Scenario scenario) {
        assertInvariantsHold(scenario, scenario.maxHandovers);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    void invariantsHoldWithOneMoreHandover(Scenario scenario) {
        assertInvariantsHold(scenario, scenario.maxHandovers + 1);
    }

    @ParameterizedTest
    @EnumSource
    void anInvariantFailsWithoutTheRule(Rule rule) {
        Set<Rule> otherRules = EnumSet.complementOf(EnumSet.of(rule));

        ModelChecker.Result result = ModelChecker.check(rule.scenario, otherRules, rule.scenario.maxHandovers);

        assertThat(result.counterexample())
                .as("a counterexample without %s", rule)
                .isPresent();
    }

    private static void assertInvariantsHold(Scenario scenario, int maxHandovers) {
        ModelChecker.Result result = ModelChecker.check(scenario, EnumSet.allOf(Rule.class), maxHandovers);

        assertThat(result.counterexample()).isEmpty();
        assertThat(result.reachedEnd()).as("the last resharding can finish").isTrue();
    }
}
