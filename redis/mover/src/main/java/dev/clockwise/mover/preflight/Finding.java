package dev.clockwise.mover.preflight;

/**
 * Something that the operator should know before a move.
 *
 * @param level how much it weighs
 * @param name its kind, for scripts and for the table in docs/moving.md
 * @param text what was found and what to do, in one line
 */
public record Finding(Level level, String name, String text) {

    /** How much a finding weighs, the heaviest first. */
    public enum Level {
        /** The move cannot work. */
        REFUSED,
        /** The move may fail or cost data. The operator may know better. */
        RISK,
        /** The move works. */
        WARNING
    }
}
