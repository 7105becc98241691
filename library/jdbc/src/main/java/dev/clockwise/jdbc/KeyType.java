package dev.clockwise.jdbc;

import java.math.BigInteger;
import java.util.List;
import java.util.UUID;

/** The type of the key columns. It decides which text is hashed, so that Java and SQL agree on a key's slot. */
enum KeyType {
    INTEGER,
    UUID,
    TEXT;

    /** Returns keys with which to compare a table's slot expression with Java's. */
    List<String> samples() {
        return switch (this) {
            case INTEGER -> List.of("42", "-7", "1234567890123");
            case UUID -> List.of("0b6f1c1e-7d0a-4c59-9a55-3f2e8d41c7aa", "f47ac10b-58cc-4372-a567-0e02b2c3d479");
            case TEXT -> List.of("42", "caf\u00e9", "Ada ");
        };
    }

    /** Returns the text that the database makes of a key in a column of this type. */
    String canonicalText(Object key) throws ShardingException {
        boolean isInteger = key instanceof Long
                || key instanceof Integer
                || key instanceof Short
                || key instanceof Byte
                || key instanceof BigInteger;
        if (!isInteger && !(key instanceof String) && !(key instanceof java.util.UUID)) {
            throw new ShardingException("a key must be an integer, a UUID or a String (was a "
                    + key.getClass().getName() + "): pass the value of the key column");
        }
        String text = key.toString();
        try {
            return switch (this) {
                case INTEGER -> isInteger ? text : new BigInteger(text).toString();
                case UUID -> java.util.UUID.fromString(text).toString();
                case TEXT -> text;
            };
        } catch (IllegalArgumentException e) {
            throw new ShardingException("the key columns have the type " + this + ", but this "
                    + key.getClass().getSimpleName() + " is not such a value: pass the value of the key column");
        }
    }
}
