package dev.clockwise.router.internal.script;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Loads Lua resources. Stateless. */
public final class LuaSource {
    private static final Pattern INCLUDE = Pattern.compile("(?m)^ *-- @include (\\S+)$");

    private LuaSource() {}

    /**
     * Returns a resource of a class, in which each line {@code -- @include FILE} is replaced with that file. Comment lines and
     * indentation are removed, because {@code EVAL} sends the whole text.
     */
    public static String load(Class<?> owner, String name) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(name), name)) {
            return INCLUDE.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .replaceAll(include -> Matcher.quoteReplacement(load(owner, include.group(1))))
                    .replaceAll("(?m)^ *(--.*)?\\R|^ +", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
