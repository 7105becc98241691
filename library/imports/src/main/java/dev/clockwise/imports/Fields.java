package dev.clockwise.imports;

import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds optional fields of Envoy and mcrouter. A name may be spelled {@code like_this} or {@code likeThis}. */
final class Fields {

    private static final Set<String> TRUE = Set.of("true", "yes", "y", "on");
    private static final Set<String> FALSE = Set.of("false", "no", "n", "off", "null", "~", "");

    private Fields() {}

    /** The name as {@code likeThis}. */
    static String camel(String name) {
        StringBuilder camel = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '_' && i + 1 < name.length()) {
                camel.append(Character.toUpperCase(name.charAt(++i)));
            } else {
                camel.append(c);
            }
        }
        return camel.toString();
    }

    /** The names of the fields that are not among {@code read}, which are spelled {@code likeThis}. */
    static List<Word> unread(@Nullable Mapping mapping, Set<String> read) {
        return mapping == null
                ? List.of()
                : mapping.fields().entrySet().stream()
                        .filter(field -> !read.contains(camel(field.getKey())))
                        .map(field -> new Word(field.getKey(), field.getValue().name()))
                        .toList();
    }

    /** The value of a field in either spelling; null where there is none. */
    static @Nullable Value find(Mapping mapping, String name) {
        Value found = mapping.find(name);
        return found == null ? mapping.find(camel(name)) : found;
    }

    /** The mapping in a field; null where there is none. */
    static @Nullable Mapping mapping(@Nullable Mapping mapping, String name) {
        Value found = mapping == null ? null : find(mapping, name);
        return found == null ? null : found.mapping(name);
    }

    /** The word in a field; null where there is none. */
    static @Nullable Word word(@Nullable Mapping mapping, String name) {
        Value found = mapping == null ? null : find(mapping, name);
        return found == null ? null : Word.of(found, name);
    }

    /** Whether a field is there and says true, in a spelling of YAML 1.1. */
    static boolean isTrue(@Nullable Mapping mapping, String name) {
        Word found = word(mapping, name);
        String text = found == null ? "false" : found.text().toLowerCase(Locale.ROOT);
        if (found != null && !TRUE.contains(text) && !FALSE.contains(text)) {
            throw found.isNot(name, "true or false");
        }
        return TRUE.contains(text);
    }

    /**
     * The value of an enum of protobuf, in upper case; null where there is none. Envoy takes any case, and the number.
     *
     * @param byNumber the names, in the order of their numbers
     */
    static @Nullable Word choice(@Nullable Mapping mapping, String name, List<String> byNumber) {
        Word found = word(mapping, name);
        if (found == null) {
            return null;
        }
        String text = found.text().toUpperCase(Locale.ROOT);
        boolean number = text.matches("\\d") && Integer.parseInt(text) < byNumber.size();
        return new Word(number ? byNumber.get(Integer.parseInt(text)) : text, found.place());
    }

    /** Returns the items of a repeated field, or none if it is absent. As in Envoy, a mapping is a list of one. */
    static List<Value> items(@Nullable Mapping mapping, String name) {
        Value found = mapping == null ? null : find(mapping, name);
        if (found instanceof Mapping) {
            return List.of(found);
        }
        return found == null ? List.of() : found.sequence(name).items();
    }
}
