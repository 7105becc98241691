package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.change.Review;

/**
 * Obtains the operator's consent to a change, from {@code --yes} or at a prompt.
 *
 * @param json whether the command prints JSON, in which case it has shown no plan and must not prompt
 */
public record Confirmation(Terminal terminal, boolean yes, boolean json) {
    /** Returns whether the operator can be prompted. */
    public boolean isInteractive() {
        return terminal.stdinIsTty() && !json;
    }

    public Review.Consent ask(String question) {
        if (yes) {
            return Review.Consent.GIVEN_IN_ADVANCE;
        }
        return isInteractive() && terminal.confirm(question) ? Review.Consent.GIVEN_AT_PROMPT : Review.Consent.WITHHELD;
    }
}
