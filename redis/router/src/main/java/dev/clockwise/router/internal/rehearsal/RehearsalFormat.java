package dev.clockwise.router.internal.rehearsal;

import dev.clockwise.ShardPrefix;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord.Outcome;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord.Subject;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a {@link RehearsalState} to and from the fields of its hash, as in specs/formats/rehearsal-v1.md. */
public final class RehearsalFormat {
    static final String PERIOD = "period";

    private static final String CLEARED = "cleared";
    private static final String NO_PREFIXES = "-";

    private RehearsalFormat() {}

    /** Reads the fields of the hash. The client must use database 0. */
    public static CompletableFuture<Map<String, String>> readFields(NodeClient client) {
        return client.execute("HGETALL", ReservedKeys.REHEARSAL).thenApply(reply -> {
            Map<String, String> fields = new LinkedHashMap<>();
            RespConversions.mapOf(RespConversions.listOf(reply))
                    .forEach((field, value) -> fields.put(field, value.toString()));
            return fields;
        });
    }

    /** Parses the fields of the hash. If one is malformed, the state has the valid records, but no period. */
    public static RehearsalState parse(Map<String, String> fields) {
        CheckedPeriod period = null;
        boolean damaged = false;
        Map<Subject, RehearsalRecord> records = new LinkedHashMap<>();
        for (Map.Entry<String, String> field : fields.entrySet()) {
            try {
                if (field.getKey().equals(PERIOD)) {
                    period = parsePeriod(field.getValue());
                } else if (!field.getKey().equals(CLEARED)) {
                    RehearsalRecord record = parseRecord(field.getKey(), field.getValue());
                    records.put(record.subject(), record);
                }
            } catch (IllegalArgumentException malformed) {
                damaged = true;
            }
        }
        return new RehearsalState(damaged ? null : period, fields.getOrDefault(CLEARED, ""), records);
    }

    private static CheckedPeriod parsePeriod(String value) {
        String[] words = split(value, 5);
        return new CheckedPeriod(
                parseTime(words[0]),
                CheckedPeriod.Cause.valueOf(words[1].toUpperCase(Locale.ROOT)),
                words[2],
                new RehearsalSettings(words[3], parsePrefixes(words[4])));
    }

    private static RehearsalRecord parseRecord(String field, String value) {
        String[] name = split(field, 3);
        String[] words = split(value, 3);
        return new RehearsalRecord(
                new Subject(
                        Outcome.valueOf(name[0].toUpperCase(Locale.ROOT)),
                        Formatting.escape(name[1]),
                        parsePrefixes(name[2])),
                Long.parseLong(words[0]),
                parseTime(words[1]),
                Formatting.escape(words[2]));
    }

    private static String[] split(String text, int count) {
        String[] words = text.split(" ", count);
        if (words.length < count) {
            throw new IllegalArgumentException("expected " + count + " words");
        }
        return words;
    }

    private static Instant parseTime(String millis) {
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }

    private static List<ShardPrefix> parsePrefixes(String list) {
        return list.equals(NO_PREFIXES)
                ? List.of()
                : Stream.of(list.split(",", -1)).map(ShardPrefix::parseHex).toList();
    }

    /** Returns the fields of the hash for a state. */
    public static Map<String, String> format(RehearsalState state) {
        Map<String, String> fields = new LinkedHashMap<>();
        CheckedPeriod period = state.period();
        if (period != null) {
            fields.put(
                    PERIOD,
                    String.join(
                            " ",
                            Long.toString(period.since().toEpochMilli()),
                            period.cause().label(),
                            period.runId(),
                            period.settings().digest(),
                            formatPrefixes(period.settings().prefixes())));
        }
        if (!state.clearToken().isEmpty()) {
            fields.put(CLEARED, state.clearToken());
        }
        state.records()
                .forEach((subject, record) -> fields.put(
                        subject.outcome().label() + " " + subject.command() + " " + formatPrefixes(subject.prefixes()),
                        record.count() + " " + record.last().toEpochMilli() + " " + record.example()));
        return fields;
    }

    static String formatPrefixes(List<ShardPrefix> prefixes) {
        return prefixes.isEmpty()
                ? NO_PREFIXES
                : prefixes.stream().map(ShardPrefix::hex).collect(Collectors.joining(","));
    }
}
