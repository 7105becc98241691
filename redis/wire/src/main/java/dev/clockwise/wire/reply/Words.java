package dev.clockwise.wire.reply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds commands, and takes replies apart. */
public final class Words {
    /** An argument that supplies its own bytes. */
    public interface Binary {
        byte[] bytes();
    }

    private Words() {}

    /** Encodes each part as a {@link #word}. A list contributes one word for each element. */
    public static byte[][] command(Object... parts) {
        List<byte[]> words = new ArrayList<>();
        for (Object part : parts) {
            if (part instanceof List<?> many) {
                for (Object each : many) {
                    words.add(word(each));
                }
            } else {
                words.add(word(part));
            }
        }
        return words.toArray(new byte[0][]);
    }

    /** Returns the bytes of a binary argument unchanged, and the text of any other in UTF-8. */
    public static byte[] word(Object part) {
        if (part instanceof byte[] bytes) {
            return bytes;
        }
        if (part instanceof Binary binary) {
            return binary.bytes();
        }
        return part instanceof Value.Text text ? text.bytes() : part.toString().getBytes(UTF_8);
    }

    public static byte[] bytesOf(Value value) {
        return ((Value.Text) value).bytes();
    }

    public static long numberOf(Value value) {
        return value instanceof Value.Number number ? number.number() : Long.parseLong(value.toString());
    }

    public static List<Value> listOf(Value value) {
        return value instanceof Value.Nothing ? List.of() : ((Value.Values) value).values();
    }

    /** Looks up names in a reply of names and values. A missing name has {@link Value.Nothing}. */
    public static Function<String, Value> fieldsOf(Value value) {
        Map<String, Value> fields = mapOf(listOf(value));
        return name -> fields.getOrDefault(name, new Value.Nothing());
    }

    /** Returns alternating names and values as a map. */
    public static Map<String, Value> mapOf(List<Value> flat) {
        Map<String, Value> fields = new HashMap<>();
        for (int i = 0; i + 1 < flat.size(); i += 2) {
            fields.put(flat.get(i).toString(), flat.get(i + 1));
        }
        return fields;
    }
}
