package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reads lines of KEY, a tab and OWNER, as {@code owner} prints them or a spreadsheet saves them. For one use. */
public final class OwnerLines {

    public static final String KIND = "owners file";

    private static final Pattern HEADER = Pattern.compile("(?i)" + title("key|name|keyname|id") + "\t *"
            + title("owner|node|server|host|hostname|shard|backend|address|instance"));

    private final KeySource source;
    private final Predicate<String> isId;
    private final BiConsumer<byte[], String> sink;
    private final Doubts doubts = new Doubts();
    private long line;
    private long wide;
    private boolean begun;

    private OwnerLines(KeySource source, Predicate<String> isId, BiConsumer<byte[], String> sink) {
        this.source = source;
        this.isId = isId;
        this.sink = sink;
    }

    /** A column title of words, one of which is among the given ones. */
    private static String title(String words) {
        return "\"?([a-z]+[ _-])*(" + words + ")s?([ _-][a-z]+)*\"?";
    }

    /**
     * Gives each key and its first owner to {@code sink}.
     *
     * @param isId whether a text is the id of a node; such an id is taken as it stands
     */
    public static void read(
            KeySource source, Terminal terminal, Predicate<String> isId, BiConsumer<byte[], String> sink) {
        OwnerLines lines = new OwnerLines(source, isId, sink);
        KeyLines.readLines(source, source.name(KIND), terminal, lines::line);
        if (lines.wide > 0) {
            lines.doubts.add(lines.doubts.ofAll(lines.wide) + " lines have more than two columns, and all but the last"
                    + " count as the key: keep only KEY and OWNER");
        }

        lines.doubts.report(source.name(KIND), terminal);
    }

    private void line(byte[] bytes, int offset, int length) {
        line++;
        boolean raw = source.raw();
        int from = raw ? offset : SavedLines.start(bytes, offset, offset + length);
        int to = raw ? offset + length : SavedLines.end(bytes, from, offset + length);
        if (!raw && SavedLines.isBlank(bytes, from, to)) {
            return;
        }
        while (!raw && bytes[to - 1] == '\t') {
            to--; // empty columns of a spreadsheet
        }
        int tab = lastTab(bytes, from, to);
        String field = tab < from ? "" : Blanks.strip(new String(bytes, tab + 1, to - tab - 1, UTF_8));
        if (field.isEmpty()) {
            throw new Fault(source.name(KIND) + ", line " + line + ": a line must be KEY, a tab and OWNER (was \""
                    + Wording.cut(Wording.key(bytes, from, Math.min(offset + length - from, 400)), 60)
                    + "\"): write one key a line, as clockwise owner prints it");
        }
        String exact = new String(bytes, tab + 1, to - tab - 1, UTF_8);
        String owner = owner(exact, field);
        boolean first = !begun;
        begun = true;
        if (raw) {
            sink.accept(Arrays.copyOfRange(bytes, from, tab), owner);
        } else if (!first
                || isId.test(owner)
                || !HEADER.matcher(new String(bytes, from, Math.min(to - from, 200), UTF_8))
                        .matches()) {
            byte[] key = key(bytes, from, tab, isQuoted(field));
            if (doubts.keys() == 1 && !isId.test(owner) && isId.test(new String(key, UTF_8))) {
                doubts.add("its first key is a node, and its first owner is none: put KEY before OWNER");
            }
            sink.accept(key, owner);
        } else {
            doubts.add("skipped " + Wording.quoted(new String(bytes, from, to - from, UTF_8))
                    + " as a header row: remove that line");
        }
    }

    private static int lastTab(byte[] bytes, int from, int to) {
        int tab = to - 1;
        while (tab >= from && bytes[tab] != '\t') {
            tab--;
        }
        return tab;
    }

    /** Quotes around both fields come from a spreadsheet. Quotes around the key alone may be its own. */
    private byte[] key(byte[] bytes, int from, int to, boolean quotedOwner) {
        byte[] field = Arrays.copyOfRange(bytes, from, to);
        if (quotedOwner) {
            field = unquoted(new String(field, ISO_8859_1)).getBytes(ISO_8859_1);
        }
        doubts.key(field, 0, field.length);
        wide += lastTab(field, 0, field.length) >= 0 ? 1 : 0;
        return Fields.value(field, 0, field.length);
    }

    /** The first of a list of owners. Another program may not escape a comma or a blank in an id. */
    private String owner(String exact, String stripped) {
        String list = unquoted(stripped);
        int comma = list.indexOf(',');
        byte[] field = Blanks.strip(comma > 0 ? list.substring(0, comma) : list).getBytes(UTF_8);
        String first = new String(Fields.value(field, 0, field.length), UTF_8);
        boolean asItStands = isId.test(exact) && (!isId.test(first) || (comma < 0 && Blanks.isPadded(exact)));
        return asItStands || first.isEmpty() ? exact : first;
    }

    private static boolean isQuoted(String field) {
        return field.length() > 1 && field.startsWith("\"") && field.endsWith("\"");
    }

    private static String unquoted(String field) {
        return isQuoted(field) ? field.substring(1, field.length() - 1).replace("\"\"", "\"") : field;
    }
}
