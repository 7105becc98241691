package dev.clockwise.inspect;

import dev.clockwise.wire.reply.ClientEntry;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How far a mover has come. It is the name of one of its connections, so {@code CLIENT LIST} shows it, and it goes when the mover
 * goes.
 *
 * @param step one word
 * @param done how many keys, or slots of a cluster, that step has handled
 * @param total about how many there are; 0 if that is unknown
 * @param flows the slots that go from node to node, if no document names them
 */
public record MoveReport(String step, long done, long total, List<Slots> flows) {

    private static final String PREFIX = "clockwise:progress:";
    private static final int MOST_FLOWS = 32;
    private static final Pattern NAME = Pattern.compile(PREFIX + "([a-z_]{1,20}),(\\d{1,18}),(\\d{1,18})(\\S*)");
    private static final Pattern FLOW = Pattern.compile(";([^;>]{1,300})>([^;>=]{1,300})=(\\d{1,5})");

    /** So many slots go from one server to another. */
    public record Slots(String from, String to, int count) {}

    /** The report in a reply to {@code CLIENT LIST}. */
    public static Optional<MoveReport> in(List<ClientEntry> clients) {
        return clients.stream()
                .map(client -> NAME.matcher(client.name().toString()))
                .filter(Matcher::matches)
                .findFirst()
                .map(MoveReport::parse);
    }

    private static MoveReport parse(Matcher name) {
        List<Slots> flows = FLOW.matcher(name.group(4))
                .results()
                .limit(MOST_FLOWS)
                .map(flow -> new Slots(flow.group(1), flow.group(2), Integer.parseInt(flow.group(3))))
                .toList();
        return new MoveReport(name.group(1), Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), flows);
    }

    String name() {
        return PREFIX + step + "," + done + "," + total
                + flows.stream()
                        .limit(MOST_FLOWS)
                        .map(flow -> ";" + flow.from() + ">" + flow.to() + "=" + flow.count())
                        .collect(Collectors.joining());
    }
}
