package dev.clockwise.router.fence;

import dev.clockwise.wire.reply.Words;
import java.util.Arrays;
import java.util.List;

/** The keys that Clockwise keeps for itself at each server. Clients neither see them nor use them. Stateless. */
public final class ReservedKeys {

    /** The state of replication. The other keys of replication begin with this name. */
    public static final String REPLICATION = "clockwise:replication";

    /** All of them. */
    public static final List<String> ALL = List.of(
            Fence.KEY,
            REPLICATION,
            REPLICATION + ":hints",
            REPLICATION + ":guards",
            REPLICATION + ":floors",
            REPLICATION + ":scratch");

    private static final byte[][] NAMES = ALL.stream().map(Words::word).toArray(byte[][]::new);

    private ReservedKeys() {}

    /** Whether a key is reserved. */
    public static boolean has(byte[] key) {
        return has(key, key.length);
    }

    /** The same for a key that is the first {@code length} bytes of an array. */
    public static boolean has(byte[] key, int length) {
        if (length < NAMES[0].length || key[0] != 'c') {
            return false;
        }
        for (byte[] name : NAMES) {
            if (Arrays.equals(key, 0, length, name, 0, name.length)) {
                return true;
            }
        }
        return false;
    }
}
