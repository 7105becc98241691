package dev.clockwise.mover.preflight;

/**
 * A problem found before a move.
 *
 * @param level the severity
 * @param name a stable identifier for scripts, listed in docs/reference/findings.md
 * @param text one line with the problem and its remedy
 */
public record PreflightFinding(Level level, String name, String text) {

    /** The severity of a finding, from highest to lowest. */
    public enum Level {
        /** The move cannot work. */
        REFUSED,
        /** The move may fail or lose data. The operator can override this with {@code --force}. */
        RISK,
        /** The move can proceed. */
        WARNING
    }
}
