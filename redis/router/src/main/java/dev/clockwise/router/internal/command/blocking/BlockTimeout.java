package dev.clockwise.router.internal.command.blocking;

import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Reads and rewrites the timeout argument of a blocking command. */
final class BlockTimeout {
    /** Keeps a shortened timeout above 0, because Redis rounds down and 0 means no timeout. */
    private static final long MIN_TIMEOUT_MILLIS = 5;

    private BlockTimeout() {}

    /** Returns the timeout in milliseconds, or 0 if there is none or the command's syntax is unknown. */
    static long millis(CommandSpec command, byte[][] arguments) {
        int index = timeoutIndex(command, arguments);
        return index < 0 ? 0 : (long) Math.max(0, parseNumber(arguments[index]) * (isInSeconds(command) ? 1000 : 1));
    }

    /** Returns the arguments with the time already waited subtracted from the timeout. */
    static byte[][] withRemainingTimeout(CommandSpec command, byte[][] arguments, long waitedMillis) {
        byte[][] shortened = arguments.clone();
        long millis = millis(command, arguments);
        if (millis > 0) {
            long remainingMillis = Math.max(MIN_TIMEOUT_MILLIS, millis - waitedMillis);
            shortened[timeoutIndex(command, arguments)] = RespConversions.toArgument(
                    isInSeconds(command)
                            ? String.format(Locale.ROOT, "%.3f", remainingMillis / 1000.0)
                            : Long.toString(remainingMillis));
        }
        return shortened;
    }

    private static boolean isInSeconds(CommandSpec command) {
        return !command.has(CommandTrait.TIMEOUT_IS_BLOCK_OPTION);
    }

    private static int timeoutIndex(CommandSpec command, byte[][] arguments) {
        if (command.has(CommandTrait.TIMEOUT_IS_LAST)) {
            return arguments.length - 1;
        }
        if (command.has(CommandTrait.TIMEOUT_IS_FIRST)) {
            return 1;
        }
        return command.has(CommandTrait.TIMEOUT_IS_BLOCK_OPTION) ? indexAfterBlockOption(arguments) : -1;
    }

    private static int indexAfterBlockOption(byte[][] arguments) {
        int index = 1;
        while (index + 1 < arguments.length) {
            String argument = new String(arguments[index], StandardCharsets.US_ASCII);
            if (argument.equalsIgnoreCase("block")) {
                return index + 1;
            }
            index += argument.equalsIgnoreCase("group") ? 3 : 1;
        }
        return -1;
    }

    private static double parseNumber(byte[] argument) {
        try {
            return Double.parseDouble(new String(argument, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
