package dev.clockwise.router.replication;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
}
