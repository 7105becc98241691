package dev.clockwise.cli.move;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Sizes;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The {@code --throttle} option, which limits the load that a move puts on the servers. */
final class ThrottleOption {

    private static final Pattern KEY_RATE = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?keys/s");

    @Option(
            names = "--throttle",
            paramLabel = "LIMITS",
            description = "Comma-separated limits: a key rate (5000keys/s), a byte rate (20MB/s), or the"
                    + " time for which one batch may block a server (default 0.25ms).")
    private List<String> limits = List.of();

    Throttle throttle() {
        Duration delay = Throttle.DEFAULT.delay();
        long keysPerSecond = 0;
        long bytesPerSecond = 0;
        for (String limit :
                limits.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList()) {
            String text = limit.strip();
            Matcher keyRate = KEY_RATE.matcher(text);
            if (keyRate.matches() && Double.parseDouble(keyRate.group(1)) > 0) {
                keysPerSecond = (long) Math.ceil(Double.parseDouble(keyRate.group(1)));
            } else if (text.endsWith("B/s")) {
                bytesPerSecond = Sizes.parse(text.replaceFirst("/s$", ""), 1, Long.MAX_VALUE)
                        .orElseThrow(() -> invalid(limit));
            } else {
                delay = Durations.parse(text, Duration.ofNanos(1), ChronoUnit.FOREVER.getDuration())
                        .filter(time -> text.endsWith("ms"))
                        .orElseThrow(() -> invalid(limit));
            }
        }
        return new Throttle(delay, keysPerSecond, bytesPerSecond);
    }

    private static CliException invalid(String limit) {
        return new CliException("--throttle must be a positive number with a unit of keys/s, MB/s or ms (was "
                + Formatting.quoted(limit) + "): for example 5000keys/s, 20MB/s or 0.2ms; nothing was changed");
    }
}
