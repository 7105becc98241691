package dev.clockwise.router.redis;

import dev.clockwise.router.protocol.Ask;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The timeout among the words of a blocking command. */
final class BlockTimeout {
    /** Redis rounds down, and 0 means for ever. */
    private static final long LEAST_MILLIS = 5;

    private BlockTimeout() {}

    /** The same command with the time that is left. A command of a module keeps its whole time: its form is unknown. */
    static byte[][] shortened(String command, byte[][] words, long waitedMillis) {
        int at = switch (command) {
            case "blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax" -> words.length - 1;
            case "blmpop", "bzmpop" -> 1;
            case "xread", "xreadgroup" -> afterBlock(words);
            default -> -1;
        };
        boolean seconds = !command.startsWith("xread");
        double millis = at < 0 ? 0 : number(words[at]) * (seconds ? 1000 : 1);
        byte[][] shortened = words.clone();
        if (millis > 0) {
            long left = Math.max(LEAST_MILLIS, (long) millis - waitedMillis);
            shortened[at] = Ask.bytes(seconds ? String.format(Locale.ROOT, "%.3f", left / 1000.0) : Long.toString(left));
        }
        return shortened;
    }

    private static int afterBlock(byte[][] words) {
        int at = 1;
        while (at + 1 < words.length) {
            String word = new String(words[at], StandardCharsets.US_ASCII);
            if (word.equalsIgnoreCase("block")) {
                return at + 1;
            }
            at += word.equalsIgnoreCase("group") ? 3 : 1;
        }
        return -1;
    }

    private static double number(byte[] word) {
        try {
            return Double.parseDouble(new String(word, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
