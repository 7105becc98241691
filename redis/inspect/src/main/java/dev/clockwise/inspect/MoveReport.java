package dev.clockwise.inspect;

import dev.clockwise.wire.internal.reply.ClientEntry;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The progress of a running move. It is encoded in the name of one of the mover's connections, so it can be read with
 * {@code CLIENT LIST} and disappears when the mover exits.
 *
 * @param step the name of the current step
 * @param done the number of keys (or slots, for Redis Cluster) copied so far; during the cleanup, those deleted
 * @param total the estimated total, which {@code done} may exceed, or 0 if unknown
 * @param flows the slot transfers of a Redis Cluster move; otherwise empty
 */
public record MoveReport(String step, long done, long total, List<SlotFlow> flows) {

    private static final String PREFIX = "clockwise:progress:";
    private static final int MAX_FLOWS = 32;

    /** A mover reports several times a second. The connection of a suspended one, or of a dead machine, stays open. */
    private static final int MAX_IDLE_SECONDS = 5;

    private static final Pattern NAME = Pattern.compile(PREFIX + "([a-z_]{1,20}),(\\d{1,18}),(\\d{1,18})(\\S*)");
    private static final Pattern FLOW = Pattern.compile(";([^;>]{1,300})>([^;>=]{1,300})=(\\d{1,5})");

    /** The number of slots that move from one server to another. */
    public record SlotFlow(String from, String to, int count) {}

    /** Finds the report of a live mover in a {@code CLIENT LIST} reply. */
    public static Optional<MoveReport> findIn(List<ClientEntry> clients) {
        return clients.stream()
                .filter(client -> client.number("idle") <= MAX_IDLE_SECONDS)
                .map(client -> NAME.matcher(client.name().toString()))
                .filter(Matcher::matches)
                .findFirst()
                .map(MoveReport::parse);
    }

    private static MoveReport parse(Matcher name) {
        List<SlotFlow> flows = FLOW.matcher(name.group(4))
                .results()
                .limit(MAX_FLOWS)
                .map(flow -> new SlotFlow(flow.group(1), flow.group(2), Integer.parseInt(flow.group(3))))
                .toList();
        return new MoveReport(name.group(1), Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), flows);
    }

    String toClientName() {
        return PREFIX + step + "," + done + "," + total
                + flows.stream()
                        .limit(MAX_FLOWS)
                        .map(flow -> ";" + flow.from() + ">" + flow.to() + "=" + flow.count())
                        .collect(Collectors.joining());
    }
}
