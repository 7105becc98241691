package dev.clockwise;

import java.util.List;
import java.util.Map;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads the published test vectors. */
public final class Json {

    private Json() {}

    /** Parses a JSON object into strings, longs, lists and maps. */
    public static Map<String, Object> object(String text) {
        return JsonMapper.builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build()
                .readValue(text, new TypeReference<>() {});
    }

    /** Returns a required member of the given type. */
    public static <T> T member(Object object, String name, Class<T> type) {
        Object value = ((Map<?, ?>) object).get(name);
        if (value == null) {
            throw new AssertionError("no " + name + " in " + object);
        }
        return type.cast(value);
    }

    /** Returns a required array member. */
    public static List<?> list(Object object, String name) {
        return member(object, name, List.class);
    }

    /** Returns a required string member. */
    public static String text(Object object, String name) {
        return member(object, name, String.class);
    }
}
