package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.MonitorLine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Extracts the keys of the commands in a MONITOR log. Thread-safe. */
final class MonitorLogFilter {

    /** The prefix of the keys that routers use for fencing, replication and probes. */
    private static final String INTERNAL_KEY_PREFIX = "clockwise:";

    private final AtomicLong invalidLines = new AtomicLong();
    private final AtomicLong unknownCommands = new AtomicLong();
    private volatile String firstUnknownCommand = "";

    /** Passes the keys in a batch of lines to {@code sink}. */
    void filter(KeyBatch lines, KeyReader.BatchSink sink) {
        KeyBatch output = new KeyBatch();
        for (int i = 0; i < lines.count(); i++) {
            String text = new String(lines.bytes(), lines.offset(i), lines.length(i), ISO_8859_1).strip();
            MonitorLine line = MonitorLine.parse(text.getBytes(ISO_8859_1));
            List<byte[]> keys = line == null ? null : line.keys();
            if (keys != null) {
                for (byte[] key : keys) {
                    if (!new String(key, ISO_8859_1).startsWith(INTERNAL_KEY_PREFIX)) {
                        output.fill(key, lines.blockNumber());
                        sink.acceptBatch(output);
                    }
                }
            } else if (line == null || lines.isUnterminated(i)) {
                invalidLines.addAndGet(text.equals("OK") || text.equals("+OK") ? 0 : 1);
            } else if (unknownCommands.getAndIncrement() == 0) {
                firstUnknownCommand = line.command();
            }
        }
    }

    /** Returns the warnings about skipped lines. They quote no arguments, which may be confidential. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (invalidLines.get() > 0) {
            warnings.add("skipped " + Formatting.plural(invalidLines.get(), "line")
                    + " of the MONITOR log with a truncated command or other text: keep only complete commands");
        }
        if (unknownCommands.get() > 0) {
            warnings.add("skipped " + Formatting.plural(unknownCommands.get(), "command")
                    + " of the MONITOR log with unknown key positions, such as "
                    + Formatting.quoted(firstUnknownCommand)
                    + ": to count those keys, convert the log to one key per line");
        }
        return warnings;
    }
}
