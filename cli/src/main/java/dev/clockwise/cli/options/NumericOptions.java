package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.CliException;
import java.math.BigDecimal;

/** Parses numeric option values. Error messages state the allowed range and give an example. */
public final class NumericOptions {

    private static final int MAX_DECIMALS = 9;

    private NumericOptions() {}

    /** Parses an integer between {@code min} and {@code max}, inclusive. */
    public static int parseInt(String option, String text, int min, int max, String example) {
        if (text.matches("[+-]?[0-9]{1,18}")) {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return (int) value;
            }
        }
        throw invalidValue(option, "a whole number from " + min + " to " + max, text, example);
    }

    /** Parses a positive number between {@code min} and {@code max}, inclusive, with at most 9 decimal places. */
    public static BigDecimal parseDecimal(String option, String text, int min, int max, String example) {
        String range = (min == 0 ? "above 0 and at most " : "from " + min + " to ") + max;
        String requirement = "a number " + range + ", with at most " + MAX_DECIMALS + " decimals";
        BigDecimal value;
        try {
            value = new BigDecimal(text);
        } catch (NumberFormatException e) {
            throw invalidValue(option, requirement, text, example);
        }
        // Check the magnitude first: expanding 1e999999999 would exhaust memory.
        boolean hasSafeMagnitude =
                value.signum() > 0 && (long) value.precision() - value.scale() <= 10 && value.scale() <= MAX_DECIMALS;
        if (!hasSafeMagnitude
                || value.compareTo(BigDecimal.valueOf(min)) < 0
                || value.compareTo(BigDecimal.valueOf(max)) > 0) {
            throw invalidValue(option, requirement, text, example);
        }
        return value;
    }

    private static CliException invalidValue(String option, String requirement, String text, String example) {
        return new CliException(option + " must be " + requirement + " (was \"" + text + "\"): for example " + example);
    }
}
