package dev.clockwise.wire.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decoded Redis reply. Replies that are only forwarded are never decoded into this form. Thread-safe, and immutable
 * except for exposed byte arrays.
 */
@SuppressWarnings("JavaLangClash") // nested types are always qualified, as in Value.Error
public sealed interface Value {

    /** A simple, bulk or verbatim string. A verbatim string's format prefix is removed. */
    @SuppressWarnings("ArrayRecordComponent") // equals() and hashCode() compare the array's content
    record Text(byte[] bytes) implements Value {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Text text && Arrays.equals(bytes, text.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /** An error reply. The first word of the text is the error code. */
    record Error(String text) implements Value {
        @Override
        public String toString() {
            return text;
        }
    }

    /** An integer reply. */
    record Number(long number) implements Value {
        @Override
        public String toString() {
            return Long.toString(number);
        }
    }

    /** A double or big number, as unvalidated text. */
    record Decimal(String number) implements Value {
        @Override
        public String toString() {
            return number;
        }
    }

    /** A boolean reply. */
    record Truth(boolean value) implements Value {
        @Override
        public String toString() {
            return Boolean.toString(value);
        }
    }

    /** A null reply. */
    record Nothing() implements Value {
        @Override
        public String toString() {
            return "nil";
        }
    }

    /**
     * An array, set, push message or map. A map is stored as alternating keys and values.
     *
     * @param type the RESP type byte: {@code *}, {@code ~}, {@code >} or {@code %}
     */
    record Values(byte type, List<Value> values) implements Value {
        @Override
        public String toString() {
            StringBuilder text = new StringBuilder();
            flatten().forEach(part -> text.append(part instanceof Byte ? "[" : part));
            return text.toString();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Values aggregate && flatten().equals(aggregate.flatten());
        }

        @Override
        public int hashCode() {
            return flatten().hashCode();
        }

        /**
         * Flattens the tree into type bytes, scalars and punctuation. Iterative, because a script can return 8,000
         * levels of nesting.
         */
        private List<Object> flatten() {
            List<Object> flat = new ArrayList<>();
            Deque<Object> stack = new ArrayDeque<>(List.of(this));
            while (!stack.isEmpty()) {
                Object next = stack.pop();
                if (next instanceof Values aggregate) {
                    flat.add(aggregate.type);
                    stack.push("]");
                    for (int i = aggregate.values.size() - 1; i >= 0; i--) {
                        stack.push(aggregate.values.get(i));
                        stack.push(i > 0 ? ", " : "");
                    }
                } else {
                    flat.add(next);
                }
            }
            return flat;
        }
    }
}
