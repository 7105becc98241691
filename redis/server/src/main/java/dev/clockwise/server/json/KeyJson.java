package dev.clockwise.server.json;

import dev.clockwise.topology.internal.text.Formatting;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** A key as the field {@code key}, or as {@code keyBase64} if it is not valid UTF-8. */
public record KeyJson(
        @OmitIfNull @Nullable String key,
        @OmitIfNull @Nullable String keyBase64) {

    /** The field {@code key} with the value null, for a lookup by position. */
    public static final Record NONE = new NoKey(null);

    private record NoKey(@Nullable String key) {}

    public static KeyJson of(byte[] key) {
        return of(key, 0, key.length);
    }

    public static KeyJson of(byte[] bytes, int offset, int length) {
        String text = Formatting.decodeUtf8OrNull(bytes, offset, length);
        return text != null
                ? new KeyJson(text, null)
                : new KeyJson(
                        null, Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, offset, offset + length)));
    }
}
