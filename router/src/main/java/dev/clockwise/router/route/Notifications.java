package dev.clockwise.router.route;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The channels of keyspace notifications. Names are strings with one character for each byte. */
public final class Notifications {

    /**
     * A mover publishes the version of its hold here, at each source and target, just before the switch. That separates
     * the notifications of the copy from those after the switch.
     */
    public static final String SWITCH_CHANNEL = "clockwise:switch";

    private static final String KEYSPACE = "__keyspace@0__:";
    private static final String KEYEVENT = "__keyevent@0__:";

    private Notifications() {}

    /** Whether each server publishes on this channel by itself, about its own keys. */
    public static boolean isChannel(String channel) {
        return channel.startsWith("__keyspace@") || channel.startsWith("__keyevent@");
    }

    /** The key that a message is about; null if it is no notification of database 0. */
    public static byte @Nullable [] keyOf(String channel, Supplier<byte[]> payload) {
        if (channel.startsWith(KEYSPACE)) {
            return channel.substring(KEYSPACE.length()).getBytes(StandardCharsets.ISO_8859_1);
        }
        return channel.startsWith(KEYEVENT) ? payload.get() : null;
    }
}
