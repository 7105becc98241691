package dev.clockwise.router.command.blocking;

import dev.clockwise.wire.reply.Words;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The timeout among the words of a blocking command. */
final class BlockTimeout {
    /** Redis rounds down, and 0 means for ever. */
    private static final long LEAST_MILLIS = 5;

    private BlockTimeout() {}

    /** The timeout in milliseconds. It is 0 if there is none, and for a command of a module, whose form is unknown. */
    static long millis(String command, byte[][] words) {
        int at = place(command, words);
        return at < 0 ? 0 : (long) Math.max(0, number(words[at]) * (isInSeconds(command) ? 1000 : 1));
    }

    /** The same command with the time that is left. */
    static byte[][] shortened(String command, byte[][] words, long waitedMillis) {
        byte[][] shortened = words.clone();
        long millis = millis(command, words);
        if (millis > 0) {
            long left = Math.max(LEAST_MILLIS, millis - waitedMillis);
            shortened[place(command, words)] = Words.word(
                    isInSeconds(command) ? String.format(Locale.ROOT, "%.3f", left / 1000.0) : Long.toString(left));
        }
        return shortened;
    }

    private static boolean isInSeconds(String command) {
        return !command.startsWith("xread");
    }

    private static int place(String command, byte[][] words) {
        return switch (command) {
            case "blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax" -> words.length - 1;
            case "blmpop", "bzmpop" -> 1;
            case "xread", "xreadgroup" -> afterBlock(words);
            default -> -1;
        };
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
