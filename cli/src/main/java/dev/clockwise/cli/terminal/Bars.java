package dev.clockwise.cli.terminal;

/** Draws horizontal bars with Unicode block characters, at a resolution of one eighth of a character. */
public final class Bars {

    private static final String EIGHTHS = " ▏▎▍▌▋▊▉";

    private Bars() {}

    /** Returns a bar that fills the given fraction of {@code width} characters. Any positive fraction is visible. */
    public static String of(double fraction, int width) {
        int eighths = (int) Math.round(Math.max(0, Math.min(1, fraction)) * width * 8);
        if (fraction > 0 && eighths == 0) {
            eighths = 1;
        }
        String partialBlock = eighths % 8 == 0 ? "" : String.valueOf(EIGHTHS.charAt(eighths % 8));
        return "█".repeat(eighths / 8) + partialBlock;
    }
}
