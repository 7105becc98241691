package dev.clockwise.router.route;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The channels of keyspace notifications. Names are strings with one character for each byte. */
public final class Notifications {

    /**
     * A mover publishes the version of its hold here, at each source and target, just before the switch. That separates
     * the notifications of the copy from those after the switch.
     */
    public static final String SWITCH_CHANNEL = "clockwise:switch";

    /** The last four kinds are those of Redis 8.8 for the fields of hashes. The groups are the kind and the database. */
    private static final Pattern CHANNEL =
            Pattern.compile("__(keyspace|keyevent|subkeyspace|subkeyevent|subkeyspaceitem|subkeyspaceevent)@(\\d+)__:");

    private static final Pattern LENGTH = Pattern.compile("(\\d{1,9}):");

    private Notifications() {}

    /** Whether each server publishes on this channel by itself, about its own keys. */
    public static boolean isChannel(String channel) {
        return channel.startsWith("__") && CHANNEL.matcher(channel).lookingAt();
    }

    /** The key that a message is about; null if it is no notification of database 0. */
    public static byte @Nullable [] keyOf(String channel, Supplier<byte[]> payload) {
        if (!channel.startsWith("__")) {
            return null;
        }
        Matcher prefix = CHANNEL.matcher(channel);
        if (!prefix.lookingAt() || !prefix.group(2).equals("0")) {
            return null;
        }
        String rest = channel.substring(prefix.end());
        return switch (prefix.group(1)) {
            case "keyevent" -> payload.get();
            case "subkeyevent" -> behindItsLength(payload.get());
            case "subkeyspaceitem" -> rest.split("\n", 2)[0].getBytes(StandardCharsets.ISO_8859_1);
            case "subkeyspaceevent" -> rest.substring(rest.indexOf('|') + 1).getBytes(StandardCharsets.ISO_8859_1);
            default -> rest.getBytes(StandardCharsets.ISO_8859_1);
        };
    }

    /** From {@code LENGTH:KEY|FIELDS}. */
    private static byte[] behindItsLength(byte[] payload) {
        Matcher length = LENGTH.matcher(new String(payload, StandardCharsets.ISO_8859_1));
        return length.lookingAt()
                ? Arrays.copyOfRange(
                        payload,
                        length.end(),
                        Math.min(payload.length, length.end() + Integer.parseInt(length.group(1))))
                : payload;
    }
}
