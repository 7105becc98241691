package dev.clockwise.topology.internal.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations, for documents, addresses, options and messages. */
public final class Durations {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?(ms|s|m|h)");

    private Durations() {}

    /**
     * Parses a number followed by the unit {@code ms}, {@code s}, {@code m} or {@code h}. The result is empty if the text
     * has another form, or if the duration is less than {@code min} or greater than {@code max}.
     */
    public static Optional<Duration> parse(String text, Duration min, Duration max) {
        Matcher time = DURATION.matcher(text);
        if (!time.matches()) {
            return Optional.empty();
        }
        Duration unit = switch (time.group(2)) {
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            default -> Duration.ofHours(1);
        };
        long thousandths = new BigDecimal(time.group(1)).movePointRight(3).longValueExact();
        Duration duration = unit.dividedBy(1000).multipliedBy(thousandths);
        return duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0 ? Optional.of(duration) : Optional.empty();
    }

    /** Formats whole milliseconds as {@link #parse} reads them: {@code 100ms}, {@code 90s}, {@code 1h}. */
    public static String format(Duration duration) {
        if (duration.toMillis() % 1000 != 0) {
            return duration.toMillis() + "ms";
        }
        long seconds = duration.toSeconds();
        return seconds > 0 && seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds + "s";
    }

    /** Describes a measured duration: {@code 12 ms}, {@code 2.5 s}, {@code 4 min}. */
    public static String describe(Duration duration) {
        long millis = duration.plusNanos(999_999).toMillis();
        return millis < 1000
                ? millis + " ms"
                : millis < 120_000 ? String.format(Locale.ROOT, "%.1f s", millis / 1e3) : describeRoughly(duration);
    }

    /** Describes an estimate: {@code 3 s to 12 s}, {@code about 4 min}. */
    public static String describeRange(Duration min, Duration max) {
        return describeRoughly(min).equals(describeRoughly(max))
                ? "about " + describeRoughly(max)
                : describeRoughly(min) + " to " + describeRoughly(max);
    }

    private static String describeRoughly(Duration duration) {
        return duration.toMinutes() < 2
                ? (duration.toSeconds() + 1) + " s"
                : Formatting.count(duration.plusSeconds(30).toMinutes()) + " min";
    }
}
