package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import dev.clockwise.wire.internal.reply.MonitorLine;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the keys among the lines of a text file: it skips blank lines and a header row with its titles, and passes a
 * MONITOR log to {@link MonitorLogFilter}. Thread-safe, but the first batch must be the start of the input.
 */
final class KeyLineFilter {

    /** The number of lines that are searched for a header row or a MONITOR command. */
    static final int HEAD_LINES = 10;

    private static final Pattern HEADER =
            Pattern.compile("(?i) *[\"']?((cache|redis)[ _-]?)?(keys?|key[ _-]?name)[\"']? *");

    private final KeySyntaxWarning syntaxWarning = new KeySyntaxWarning();
    private final MonitorLogFilter monitorLog = new MonitorLogFilter();
    private final List<String> head = new ArrayList<>();
    private int skippedLines;
    private boolean isMonitorLog;

    /** Passes the keys in a batch of lines to {@code sink}. */
    void filter(KeyBatch lines, KeyReader.BatchSink sink) {
        lines.retain(i -> !isBlank(lines, i));
        int headerLines = readHead(lines);
        if (isMonitorLog()) {
            monitorLog.filter(lines, sink);
            return;
        }
        if (headerLines > 0) {
            lines.retain(i -> i >= headerLines);
        }
        syntaxWarning.inspectEnds(lines);
        sink.acceptBatch(lines);
    }

    private static boolean isBlank(KeyBatch lines, int index) {
        return lines.length(index) == 0
                || (lines.bytes()[lines.offset(index)] <= ' '
                        && lines.bytes()[lines.offset(index) + lines.length(index) - 1] <= ' '
                        && Whitespace.strip(text(lines, index)).isEmpty());
    }

    private static String text(KeyBatch lines, int index) {
        return new String(lines.bytes(), lines.offset(index), lines.length(index), UTF_8);
    }

    /** Records the first lines of the input, and returns how many lines of this batch to skip. */
    private synchronized int readHead(KeyBatch lines) {
        boolean isFirstBatch = head.isEmpty();
        for (int i = 0; i < lines.count() && head.size() < HEAD_LINES; i++) {
            head.add(text(lines, i));
            isMonitorLog |= MonitorLine.hasPrefix(text(lines, i).strip());
        }
        if (!isFirstBatch) {
            return 0;
        }
        // A header that is the last line so far is a key, because an interactive caller may be waiting for its owner.
        for (int i = 0; i < head.size() && i + 1 < lines.count(); i++) {
            if (HEADER.matcher(head.get(i)).matches()) {
                skippedLines = i + 1;
                break;
            }
            if (!isTitle(head.get(i))) {
                break;
            }
        }
        return skippedLines;
    }

    private synchronized boolean isMonitorLog() {
        return isMonitorLog;
    }

    /** Returns whether a line has several words, or is an empty row as a spreadsheet saves it. */
    private static boolean isTitle(String line) {
        return line.strip().contains(" ") || line.equals("\"\"");
    }

    /** Returns the warnings about the lines that have been read. */
    synchronized List<String> warnings() {
        if (isMonitorLog) {
            return monitorLog.warnings();
        }
        List<String> keys = head.subList(skippedLines, head.size());
        keys.forEach(syntaxWarning::inspectLine);
        for (int i = 0; i + 1 < keys.size(); i++) {
            if (HEADER.matcher(keys.get(i)).matches()
                    || (i == 0 && isTitle(keys.get(0)) && !isTitle(keys.get(keys.size() - 1)))) {
                syntaxWarning.warn(keys.get(i), "looks like a title or header row, but is read as a key: remove it");
            }
        }
        List<String> warnings = new ArrayList<>();
        if (skippedLines > 0) {
            warnings.add(describeHeader(head.subList(0, skippedLines)));
        }
        syntaxWarning.text().ifPresent(warnings::add);
        return warnings;
    }

    /** Returns the warning for a header row, which is the last of the given lines. */
    static String describeHeader(List<String> skipped) {
        return "skipped " + Formatting.quoted(skipped.get(skipped.size() - 1)) + " as a header row"
                + (skipped.size() == 1 ? ": remove that line" : ", and the lines above it: remove them")
                + KeySyntaxWarning.RAW_HINT;
    }
}
