package dev.clockwise.mover.change;

import dev.clockwise.mover.preflight.PreflightFinding;
import java.util.List;
import java.util.function.Supplier;

/**
 * What an operator is shown before a change, and the operator's decision.
 *
 * @param show shows the change, and returns its findings
 * @param confirm asks for confirmation; called only if no finding stops the change
 * @param repeat returns the findings again after a prompt, without showing them
 */
public record Review(
        Supplier<List<PreflightFinding>> show, Supplier<Consent> confirm, Supplier<List<PreflightFinding>> repeat) {
    /** The review of a change that needs no confirmation. */
    public static final Review NONE = of(List::of, () -> Consent.GIVEN_IN_ADVANCE);

    /** The operator's answer. */
    public enum Consent {
        GIVEN_IN_ADVANCE,
        /** The servers may have changed while the prompt was open. */
        GIVEN_AT_PROMPT,
        WITHHELD
    }

    /** The result of a review. */
    public enum Verdict {
        APPROVED,
        /** A finding has the level {@code REFUSED}. */
        REFUSED,
        /** A finding has the level {@code RISK}, and the operator has not passed {@code --force}. */
        NEEDS_FORCE,
        /** The operator has not confirmed the change. */
        DECLINED
    }

    /** Returns a review whose findings cannot change during a prompt. */
    public static Review of(Supplier<List<PreflightFinding>> show, Supplier<Consent> confirm) {
        return new Review(show, confirm, List::of);
    }
}
