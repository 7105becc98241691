package dev.clockwise.cli.terminal;

/**
 * A part of a line that stands out on a screen. {@link Terminal#line} prints it.
 *
 * @param code the ANSI sequence that starts the style
 */
public record Styled(String code, String text) {

    /** What matters most. */
    public static Styled bold(String text) {
        return new Styled("\u001b[1m", text);
    }

    /** What matters least, such as a heading. */
    public static Styled dim(String text) {
        return new Styled("\u001b[2m", text);
    }

    /** What needs attention. */
    public static Styled warning(String text) {
        return new Styled("\u001b[33m", text);
    }

    /** A heading that needs attention. */
    public static Styled boldWarning(String text) {
        return new Styled("\u001b[1m\u001b[33m", text);
    }

    /** A bar made by {@link Bars}. */
    public static Styled bar(String text) {
        return new Styled("\u001b[36m", text);
    }

    @Override
    public String toString() {
        return text;
    }
}
