package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Takes the keys out of the lines of a saved key list, and hands them on. It drops CRs at the end of a line, byte order
 * marks at its start, blank lines and a header row. Each thread has one of its own.
 */
final class SavedLines implements KeyLines.BatchSink {

    private static final String TITLE = "[\"']?((cache|redis)[ _-]?)?(keys?|key[ _-]?name)[\"']?";
    private static final Pattern HEADER = Pattern.compile("(?i)" + TITLE);
    private static final Pattern COLUMNS = Pattern.compile("(?is)" + TITLE + "[,;].*|sep=.|[^,]+,+|[^\t]+\t[^\t].*");

    private final KeyLines.BatchSink sink;
    private final Doubts doubts = new Doubts();
    private boolean begun;
    private long carriageReturns;
    private long unended;
    private long escaped;
    private long coloured;
    private boolean titleKept;

    SavedLines(KeyLines.BatchSink sink) {
        this.sink = sink;
    }

    /** The doubts of all threads together. */
    static Doubts doubts(List<SavedLines> threads) {
        Doubts all = new Doubts();
        threads.forEach(each -> all.addAll(each.doubts));
        long carriageReturns =
                threads.stream().mapToLong(each -> each.carriageReturns).sum();
        long unended = threads.stream().mapToLong(each -> each.unended).sum();
        if (carriageReturns > 0 && carriageReturns + unended < all.keys()) {
            all.add(all.ofAll(carriageReturns)
                    + " lines end with CR, which was read as a line end: use one kind of line end");
        }
        long escaped = threads.stream().mapToLong(each -> each.escaped).sum();
        if (escaped > 0) {
            all.add(all.ofAll(escaped)
                    + " keys have an escape such as \\x09, which counts as four characters: write the byte itself");
        }
        long coloured = threads.stream().mapToLong(each -> each.coloured).sum();
        if (coloured > 0) {
            all.add(all.ofAll(coloured)
                    + " keys have the colour codes of a terminal, which count as part of a key: turn colours off");
        }
        if (all.keys() > 1 && threads.stream().anyMatch(each -> each.titleKept)) {
            all.add("its first line looks like a header row, but arrived alone and counts as a key: remove that line");
        }
        return all;
    }

    @Override
    public void keys(KeyBatch batch) {
        int lines = batch.count();
        int kept = 0;
        byte[] bytes = batch.bytes();
        for (int i = 0; i < lines; i++) {
            int end = batch.offset(i) + batch.length(i);
            int from = start(bytes, batch.offset(i), end);
            int to = end(bytes, from, end);
            if (isBlank(bytes, from, to)) {
                continue;
            }
            if (!begun) {
                begun = true;
                if (batch.block() == 0 && skipsFirst(new String(bytes, from, to - from, UTF_8), i + 1 < lines)) {
                    continue;
                }
            }
            doubts.key(bytes, from, to);
            countEscapes(bytes, from, to);
            carriageReturns += to < end ? 1 : 0;
            unended += to == end && batch.isUnended(i) ? 1 : 0;
            batch.set(kept++, from, to);
        }
        batch.cut(kept);
        sink.keys(batch);
    }

    private void countEscapes(byte[] bytes, int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes[at] == '\\' && Fields.isEscape(bytes, at, to)) {
                escaped++;
                return;
            }
            if (bytes[at] == 0x1b && at + 2 < to && bytes[at + 1] == '[' && bytes[at + 2] == '0') {
                coloured++;
                return;
            }
        }
    }

    /** A title is a header row only if more lines came with it. A program may be waiting for the owner of that word. */
    private boolean skipsFirst(String line, boolean more) {
        boolean title = HEADER.matcher(line).matches();
        titleKept = title && !more;
        if (title && more) {
            doubts.add("skipped " + Wording.quoted(line) + " as a header row: remove that line");
            return true;
        }
        if (COLUMNS.matcher(line).matches()) {
            doubts.add("it seems to have several columns (" + Wording.quoted(line)
                    + "), but a whole line is one key: keep only the column of keys");
        } else if (line.indexOf('\r') >= 0) {
            doubts.add("it has a CR within its first key, which counts as part of the key: use one kind of line end");
        }
        return false;
    }

    /** Where the text of a line starts. Files that were joined have byte order marks in the middle. */
    static int start(byte[] bytes, int from, int to) {
        boolean mark = to - from >= 3
                && bytes[from] == (byte) 0xef
                && bytes[from + 1] == (byte) 0xbb
                && bytes[from + 2] == (byte) 0xbf;
        return mark ? from + 3 : from;
    }

    /** Where the text of a line ends. */
    static int end(byte[] bytes, int from, int to) {
        int end = to;
        while (end > from && bytes[end - 1] == '\r') {
            end--;
        }
        return end;
    }

    static boolean isBlank(byte[] bytes, int from, int to) {
        return from == to
                || (bytes[from] <= ' '
                        && bytes[to - 1] <= ' '
                        && Blanks.strip(new String(bytes, from, to - from, UTF_8))
                                .isEmpty());
    }
}
