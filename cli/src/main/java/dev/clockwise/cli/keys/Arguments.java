package dev.clockwise.cli.keys;

import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.cli.terminal.Fault;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Keys and positions that are given as arguments. */
public final class Arguments {

    private Arguments() {}

    /**
     * Gives each argument's UTF-8 bytes to {@code sink}. Java decodes arguments before we see them; where it could not,
     * the key's bytes are lost, and guessing would name a wrong owner.
     */
    public static void forEach(List<String> arguments, KeyLines.Sink sink) {
        for (String argument : arguments) {
            byte[] bytes = bytes(argument);
            sink.key(bytes, 0, bytes.length);
        }
    }

    public static byte[] bytes(String argument) {
        return text("key", argument).getBytes(StandardCharsets.UTF_8);
    }

    /** The position that an argument of {@code --at} names. */
    public static Position position(Placement placement, String argument) {
        if (!placement.hasPositions()) {
            throw new Fault("keys have no positions in a placement by "
                    + placement.topology().rule().type() + ", where the whole key decides: ask with a key");
        }
        Position position;
        try {
            position = Position.parse(argument);
        } catch (IllegalArgumentException e) {
            throw new Fault(e.getMessage() + ": write one such as 42 or 0x2a", e);
        }
        Space space = placement.keyHash().space();
        if (!space.contains(position)) {
            throw new Fault("position must be below the size of the space, " + space + " (was " + argument
                    + "): take it modulo that size");
        }
        return position;
    }

    /** An argument as it was given, where Java could decode it. */
    public static String text(String what, String argument) {
        boolean ascii = argument.chars().allMatch(c -> c < 128);
        boolean decoded =
                Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")).equals(StandardCharsets.UTF_8);
        if (!ascii && (!decoded || argument.indexOf('\ufffd') >= 0)) {
            throw new Fault(what + " \"" + argument
                    + "\" did not arrive as UTF-8, so its bytes are not known: give it in a"
                    + " file or on standard input, or set LC_ALL=C.UTF-8");
        }
        return argument;
    }
}
