package dev.clockwise.cli.terminal;

/**
 * Text with an ANSI style, for printing with {@link Terminal#println}.
 *
 * @param code the escape sequence that starts the style
 */
public record Styled(String code, String text) {

    public static Styled bold(String text) {
        return new Styled("\u001b[1m", text);
    }

    /** Returns dimmed text, for labels and table headings. */
    public static Styled dim(String text) {
        return new Styled("\u001b[2m", text);
    }

    /** Returns yellow text. */
    public static Styled warning(String text) {
        return new Styled("\u001b[33m", text);
    }

    /** Returns bold yellow text. */
    public static Styled boldWarning(String text) {
        return new Styled("\u001b[1m\u001b[33m", text);
    }

    /** Returns cyan text, for a bar drawn by {@link Bars}. */
    public static Styled bar(String text) {
        return new Styled("\u001b[36m", text);
    }

    @Override
    public String toString() {
        return text;
    }
}
