package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a table of keys and owners, as printed by {@code clockwise owner} or saved by a spreadsheet. */
public final class OwnerFileReader {

    public static final String INPUT_KIND = "owners file";

    private static final Pattern HEADER = Pattern.compile("(?i)" + columnTitleRegex("key|name|keyname|id") + "[\t,;]"
            + columnTitleRegex("owner|node|server|host|hostname|shard|backend|address|instance") + "[\t,; ]*");

    private static final int MAX_HEADER_LENGTH = 200;

    private final KeySource source;
    private final Predicate<String> isNodeId;
    private final BiConsumer<byte[], String> sink;
    private final KeySyntaxWarning syntaxWarning = new KeySyntaxWarning();
    private final List<String> warnings = new ArrayList<>();

    /** The first lines, which are held back until the header row and the separator are known. */
    private final List<String> head = new ArrayList<>();

    private @Nullable OwnerRowFormat format;
    private long lineNumber;

    private OwnerFileReader(KeySource source, Predicate<String> isNodeId, BiConsumer<byte[], String> sink) {
        this.source = source;
        this.isNodeId = isNodeId;
        this.sink = sink;
    }

    /** Returns a regex for a column title that contains one of the given words. */
    private static String columnTitleRegex(String alternatives) {
        return " *\"?([a-z]+[ _-])*(" + alternatives + ")s?([ _-][a-z]+)*\"? *";
    }

    /**
     * Passes each key and its first owner to {@code sink}.
     *
     * @param isNodeId tests whether a string is a node id; such a string is used without unescaping
     */
    public static void read(
            KeySource source, Terminal terminal, Predicate<String> isNodeId, BiConsumer<byte[], String> sink) {
        String name = source.name(INPUT_KIND);
        OwnerFileReader reader = new OwnerFileReader(source, isNodeId, sink);
        KeyReader.readLines(source, name, terminal, reader::acceptLine);
        if (reader.format == null) {
            reader.parseHead();
        }
        reader.syntaxWarning.text().ifPresent(reader.warnings::add);
        KeyReader.warn(name, terminal, reader.warnings);
    }

    /** Takes a line with one character for each byte, because a raw key need not be UTF-8. */
    private void acceptLine(byte[] bytes, int offset, int length) {
        String line = new String(bytes, offset, length, ISO_8859_1);
        if (format != null) {
            parseRow(line, format);
            return;
        }
        head.add(line);
        if (head.size() == KeyLineFilter.HEAD_LINES) {
            parseHead();
        }
    }

    private void parseHead() {
        OwnerRowFormat detected = source.raw() ? OwnerRowFormat.TSV : OwnerRowFormat.of(head);
        format = detected;
        int start = 0;
        for (int i = 0; i < head.size() && !source.raw(); i++) {
            if (namesNode(head.get(i), detected)) {
                break;
            }
            if (head.get(i).length() <= MAX_HEADER_LENGTH
                    && HEADER.matcher(head.get(i)).matches()) {
                start = i + 1;
                warnings.add(KeyLineFilter.describeHeader(head.subList(0, start)));
                break;
            }
        }
        lineNumber = start;
        List<String> rows = head.subList(start, head.size());
        rows.forEach(line -> parseRow(line, detected));
        if (start == 0
                && !source.raw()
                && rows.size() > 2
                && !rows.get(0).isBlank()
                && !namesNode(rows.get(0), detected)
                && rows.stream().skip(1).allMatch(line -> namesNode(line, detected))) {
            syntaxWarning.warn(decode(rows.get(0)), "names no node, and may be a header row: remove it");
        }
    }

    private boolean namesNode(String line, OwnerRowFormat rowFormat) {
        List<String> cells = rowFormat.split(line);
        return cells.size() == 2 && isNodeId.test(parseOwner(cells.get(1)));
    }

    private void parseRow(String line, OwnerRowFormat rowFormat) {
        lineNumber++;
        List<String> cells = source.raw() ? OwnerRowFormat.splitAtLastTab(line) : rowFormat.split(line);
        if (!source.raw()
                && cells.stream()
                        .allMatch(cell -> Whitespace.strip(decode(cell)).isEmpty())) {
            return;
        }
        if (cells.size() != 2 || Whitespace.strip(decode(cells.get(1))).isEmpty()) {
            byte[] start = line.substring(0, Math.min(line.length(), 400)).getBytes(ISO_8859_1);
            throw new CliException(source.name(INPUT_KIND) + ", line " + lineNumber + ": expected KEY, " + rowFormat
                    + " and OWNER (was \"" + Formatting.truncate(Formatting.key(start, 0, start.length), 60)
                    + "\"): keep only these two columns, and remove any other rows");
        }
        byte[] key = cells.get(0).getBytes(ISO_8859_1);
        String owner = parseOwner(cells.get(1));
        if (source.raw()) {
            sink.accept(key, owner);
            return;
        }
        if (lineNumber <= KeyLineFilter.HEAD_LINES && !isNodeId.test(owner) && isNodeId.test(decode(cells.get(0)))) {
            syntaxWarning.warn(
                    decode(cells.get(0)), "is a node, so the columns appear to be swapped: put KEY before OWNER");
        }
        if (cells.get(0).contains("\t")) {
            syntaxWarning.warn(
                    decode(cells.get(0)), "has several columns, but is read as one key: keep only KEY and OWNER");
        }
        syntaxWarning.inspectEnds(key, 0, key.length);
        sink.accept(TsvEscaping.unescape(key, 0, key.length), owner);
    }

    private static String decode(String cell) {
        return new String(cell.getBytes(ISO_8859_1), UTF_8);
    }

    /**
     * Returns the first owner in a comma-separated list. Also accepts node ids with unescaped commas or whitespace,
     * which other programs may write.
     */
    private String parseOwner(String cell) {
        String verbatim = decode(cell);
        int comma = verbatim.indexOf(',');
        if (comma < 0 && Whitespace.isPadded(verbatim) && isNodeId.test(verbatim)) {
            return verbatim; // the padding is part of the id
        }
        byte[] field = Whitespace.strip(comma > 0 ? verbatim.substring(0, comma) : verbatim)
                .getBytes(UTF_8);
        String first = new String(TsvEscaping.unescape(field, 0, field.length), UTF_8);
        boolean isUnescapedId = isNodeId.test(verbatim) && !isNodeId.test(first);
        return isUnescapedId || first.isEmpty() ? verbatim : first;
    }
}
