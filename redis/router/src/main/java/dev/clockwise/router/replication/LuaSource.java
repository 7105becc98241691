package dev.clockwise.router.replication;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;

/** Loads the Lua resources of this package. Stateless. */
public final class LuaSource {
    private LuaSource() {}

    /** Returns a resource without its comment lines and indentation, because {@code EVAL} sends the whole text. */
    static String load(String name) {
        try (InputStream in = Objects.requireNonNull(LuaSource.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^ *(--.*)?\\R|^ +", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the name by which a server caches a script. */
    public static String sha1(byte[] script) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(script));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java offers no SHA-1", e);
        }
    }
}
