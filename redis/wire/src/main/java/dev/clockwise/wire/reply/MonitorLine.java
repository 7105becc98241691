package dev.clockwise.wire.reply;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Parses a line of MONITOR output, such as {@code 1700000000.000001 [0 lua] "HSET" "key" "\xff" "1"}. */
public final class MonitorLine {
    private static final Pattern PREFIX = Pattern.compile("\\+?\\d+\\.\\d{6} \\[\\d+ [^\"]*](?= \")");

    // Possessive quantifiers match long lines without recursion.
    private static final Pattern COMPLETE = Pattern.compile(
            PREFIX.pattern() + " \"[^\"\\\\]++\"(?: \"(?:[^\"\\\\]++|\\\\[nrtab\"\\\\]|\\\\x\\p{XDigit}{2})*+\")*+");

    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private final String text;
    private final int nameStart;
    private final int nameEnd;

    /** Wraps a line received from a server, without validating it. */
    public MonitorLine(byte[] line) {
        this(new String(line, ISO_8859_1));
    }

    private MonitorLine(String text) {
        this.text = text;
        this.nameStart = text.indexOf("] \"") + 3;
        this.nameEnd = text.indexOf('"', nameStart);
    }

    /** Parses a saved line with one character per byte. Returns null if it is malformed or ends inside an argument. */
    public static @Nullable MonitorLine parse(String text) {
        return COMPLETE.matcher(text).matches() ? new MonitorLine(text) : null;
    }

    /** Returns whether the text starts with the time, database and client of a MONITOR line. */
    public static boolean hasPrefix(String text) {
        return PREFIX.matcher(text).lookingAt();
    }

    /** Returns the command name in lower case. */
    public String command() {
        return text.substring(nameStart, nameEnd).toLowerCase(Locale.ROOT);
    }

    /** Returns the client's address, or {@code lua} for a command in a script. */
    public String client() {
        return text.substring(text.indexOf(' ', text.indexOf('[')) + 1, nameStart - 3);
    }

    /** Returns whether the command is an EVAL of a script that starts with the given text. */
    public boolean runsScript(String start) {
        return text.startsWith("EVAL\" \"" + start, nameStart);
    }

    /** Returns the unescaped arguments that follow the command name. */
    public List<byte[]> arguments() {
        List<byte[]> arguments = new ArrayList<>();
        byte[] buffer = new byte[text.length()];
        for (int i = nameEnd + 3; i < text.length(); i += 3) {
            int length = 0;
            while (text.charAt(i) != '"') {
                int next = text.charAt(i++);
                if (next == '\\' && text.charAt(i) == 'x') {
                    next = HexFormat.fromHexDigits(text, i + 1, i + 3);
                    i += 3;
                } else if (next == '\\') {
                    next = "\n\r\t\007\b\"\\".charAt("nrtab\"\\".indexOf(text.charAt(i++)));
                }
                buffer[length++] = (byte) next;
            }
            arguments.add(Arrays.copyOf(buffer, length));
        }
        return arguments;
    }

    /** Returns the command's keys, or null if the built-in command table cannot locate them. */
    public @Nullable List<byte[]> keys() {
        List<byte[]> words = arguments();
        words.add(0, command().getBytes(ISO_8859_1));
        Request request = RequestReader.encodeRequest(HEAP, words.toArray(byte[][]::new));
        try {
            CommandSpec spec = CommandTable.redis7().find(request);
            // Extra arguments are accepted, because newer servers add options.
            if (spec == null || words.size() < Math.abs(spec.arity())) {
                return null;
            }
            KeyPositions positions = new KeyPositions();
            int count = spec.kind() == CommandKind.KEYLESS ? 0 : spec.findKeys(request, positions);
            return count == CommandSpec.REFUSED
                    ? null
                    : IntStream.range(0, count)
                            .mapToObj(i -> words.get(positions.argumentIndex(i)))
                            .toList();
        } finally {
            request.release();
        }
    }
}
