package dev.clockwise.cli.terminal;

/**
 * A part of a line that stands out on a screen. {@link Terminal#line} prints it.
 *
 * @param code the ANSI code of the style
 */
public record Styled(String code, String text) {

    /** What matters most. */
    public static Styled bold(String text) {
        return new Styled("1", text);
    }

    /** What matters least, such as a heading. */
    public static Styled dim(String text) {
        return new Styled("2", text);
    }

    /** What needs attention. */
    public static Styled warning(String text) {
        return new Styled("33", text);
    }

    /** A bar made by {@link Bars}. */
    public static Styled bar(String text) {
        return new Styled("36", text);
    }

    @Override
    public String toString() {
        return text;
    }
}
