package dev.clockwise.mover.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds commands, and takes replies apart. */
final class Words {
    private Words() {}

    /** A command of keys, values of replies, bytes, texts, numbers, and lists of these. */
    static byte[][] command(Object... parts) {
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

    static byte[] word(Object part) {
        if (part instanceof byte[] bytes) {
            return bytes;
        }
        if (part instanceof Key key) {
            return key.bytes();
        }
        return part instanceof Value.Text text ? text.bytes() : part.toString().getBytes(UTF_8);
    }

    static byte[] bytesOf(Value value) {
        return ((Value.Text) value).bytes();
    }

    static long numberOf(Value value) {
        return value instanceof Value.Number number ? number.number() : Long.parseLong(value.toString());
    }

    static List<Value> listOf(Value value) {
        return value instanceof Value.Nothing ? List.of() : ((Value.Values) value).values();
    }

    /** Looks up names in a reply of names and values. A missing name has {@link Value.Nothing}. */
    static Function<String, Value> fieldsOf(Value value) {
        List<Value> flat = listOf(value);
        Map<String, Value> fields = new HashMap<>();
        for (int i = 0; i < flat.size(); i += 2) {
            fields.put(flat.get(i).toString(), flat.get(i + 1));
        }
        return name -> fields.getOrDefault(name, new Value.Nothing());
    }
}
