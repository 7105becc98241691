package dev.clockwise.cli.move;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** {@code --throttle}: how much a move may disturb the servers. */
final class ThrottleOption {

    private static final Pattern LIMIT = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?(ms|keys/s|MB/s)");

    @Option(
            names = "--throttle",
            paramLabel = "LIMITS",
            description =
                    "Limits, separated by commas: 5000keys/s, 20MB/s, or how long a client may wait behind a batch of the move (default 0.25ms). ")
    private List<String> limits = List.of();

    Throttle throttle() {
        Duration delay = Throttle.DEFAULT.delay();
        long keys = 0;
        long bytes = 0;
        for (String limit :
                limits.stream().flatMap(each -> Stream.of(each.split(",", -1))).toList()) {
            Matcher parts = LIMIT.matcher(limit.strip());
            double number = parts.matches() ? Double.parseDouble(parts.group(1)) : 0;
            if (number == 0) {
                throw new Fault("--throttle must be a number above 0 with its unit (was " + Wording.quoted(limit)
                        + "): write 5000keys/s, 20MB/s or 0.2ms; nothing was changed");
            }
            switch (parts.group(2)) {
                case "ms" -> delay = Duration.ofNanos(Math.round(number * 1e6));
                case "MB/s" -> bytes = Math.round(number * 1e6);
                default -> keys = (long) Math.ceil(number);
            }
        }
        return new Throttle(delay, keys, bytes);
    }
}
