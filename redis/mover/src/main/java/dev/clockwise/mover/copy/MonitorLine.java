package dev.clockwise.mover.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Parses a line of MONITOR output, such as {@code 1700000000.000001 [0 lua] "HSET" "key" "\xff" "1"}. */
final class MonitorLine {
    private final String text;
    private final int nameStart;
    private final int nameEnd;

    MonitorLine(byte[] line) {
        this.text = new String(line, ISO_8859_1);
        this.nameStart = text.indexOf("] \"") + 3;
        this.nameEnd = text.indexOf('"', nameStart);
    }

    /** Returns the command name in lower case. */
    String command() {
        return text.substring(nameStart, nameEnd).toLowerCase(Locale.ROOT);
    }

    /** Returns the client's address, or {@code lua} for a command in a script. */
    String client() {
        return text.substring(text.indexOf(' ', text.indexOf('[')) + 1, nameStart - 3);
    }

    /** Returns whether the command runs the script of {@link KeySnapshot}. */
    boolean isSnapshotScript() {
        return text.startsWith("EVAL\" \"-- clockwise:read", nameStart);
    }

    /** Returns the unescaped arguments that follow the command name. */
    List<Key> arguments() {
        List<Key> arguments = new ArrayList<>();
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
            arguments.add(new Key(Arrays.copyOf(buffer, length)));
        }
        return arguments;
    }
}
