package dev.clockwise.dialect.internal;

import dev.clockwise.dialect.Dialect;
import dev.clockwise.hash.HashFunction;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A value of the {@value #PARAMETER} parameter of dialects whose system hashes numbers and UUIDs in binary. Such keys
 * reach a placement as text, so the key hash parses that text and hashes the value's binary form.
 *
 * <p>Any other key is taken as already serialized if it has the length of the binary form. Otherwise, it is replaced by a
 * value made from its XXH3 hash. That keeps lookups total, and lets
 * sample keys such as {@code user:1} stand for random values when placements are compared. Specified in
 * {@code specs/formats/topology-v1.md}. Thread-safe.
 */
public enum KeyType {
    /** Any bytes, which are hashed as they are. */
    TEXT(0),
    /** A decimal signed 32-bit integer. */
    INT(Integer.BYTES),
    /** A decimal signed 64-bit integer. */
    LONG(Long.BYTES),
    /** 32 hexadecimal digits, in groups of 8, 4, 4, 4 and 12. */
    UUID(2 * Long.BYTES);

    /** The name of the dialect parameter. */
    public static final String PARAMETER = "keyType";

    private static final int UUID_TEXT_LENGTH = 36;

    /** The results of {@link #wrap} by name, because hash functions are compared by identity. */
    private static final Map<String, HashFunction> FUNCTIONS = Collections.synchronizedMap(new HashMap<>());

    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(() -> ByteBuffer.allocate(UUID.size));

    /** The length of the binary form in bytes. */
    private final int size;

    KeyType(int size) {
        this.size = size;
    }

    /** Returns a dialect's {@value #PARAMETER} parameter, or empty if its system's keys are always text. */
    public static Optional<Dialect.Parameter> parameterOf(Dialect dialect) {
        return dialect.parameters().stream()
                .filter(parameter -> parameter.name().equals(PARAMETER))
                .findFirst();
    }

    /** Returns the type that a dialect's parameter values name, if any. */
    public static Optional<KeyType> of(Map<String, String> parameters) {
        return Stream.of(values())
                .filter(type -> type.toString().equals(parameters.get(PARAMETER)))
                .findFirst();
    }

    /** Returns whether keys are hashed in another form than their text. */
    public boolean isBinary() {
        return this != TEXT;
    }

    /** Returns whether a key is the text of a value of this type. */
    public boolean matches(byte[] key, int offset, int length) {
        return parse(key, offset, length, BUFFER.get());
    }

    /**
     * Returns a function that applies {@code function} to a key's binary form in the given byte order. It allocates only
     * if {@code function} does.
     */
    public HashFunction wrap(HashFunction function, ByteOrder order) {
        if (!isBinary()) {
            return function;
        }
        return FUNCTIONS.computeIfAbsent(
                function + "_" + this + (order.equals(ByteOrder.BIG_ENDIAN) ? "_be" : "_le"),
                name -> function.isNumeric()
                        ? HashFunction.ofNumber(
                                name,
                                function.bits(),
                                (key, offset, length) -> function.number(encode(key, offset, length, order), 0, size))
                        : HashFunction.ofDigest(
                                name,
                                function.bits(),
                                (key, offset, length) -> function.digest(encode(key, offset, length, order), 0, size)));
    }

    /** Returns an array that starts with a key's binary form. It is valid until the thread's next call. */
    @SuppressWarnings("ByteBufferBackingArray") // the buffer comes from ByteBuffer.allocate
    private byte[] encode(byte[] key, int offset, int length, ByteOrder order) {
        ByteBuffer target = BUFFER.get().order(order);
        if (parse(key, offset, length, target)) {
            return target.array();
        }
        if (length == size) {
            target.put(0, key, offset, length);
        } else {
            long substitute = HashFunction.XXH3_64.number(key, offset, length);
            write(substitute, substitute, target);
        }
        return target.array();
    }

    /** Writes a key's binary form to the start of {@code target}, or returns false if the key is not of this type. */
    private boolean parse(byte[] key, int offset, int length, ByteBuffer target) {
        return switch (this) {
            case TEXT -> true;
            case INT -> parseInteger(key, offset, offset + length, Integer.MIN_VALUE, target);
            case LONG -> parseInteger(key, offset, offset + length, Long.MIN_VALUE, target);
            case UUID -> length == UUID_TEXT_LENGTH && parseUuid(key, offset, target);
        };
    }

    private boolean parseInteger(byte[] key, int offset, int end, long min, ByteBuffer target) {
        boolean isNegative = offset < end && key[offset] == '-';
        int start = isNegative || (offset < end && key[offset] == '+') ? offset + 1 : offset;
        long limit = isNegative ? min : min + 1;
        long lastPrefix = limit / 10;
        long negated = 0; // the minimum has no positive counterpart
        for (int i = start; i < end; i++) {
            int digit = key[i] - '0';
            if (digit < 0 || digit > 9 || negated < lastPrefix || negated * 10 < limit + digit) {
                return false;
            }
            negated = negated * 10 - digit;
        }
        write(isNegative ? negated : -negated, 0, target);
        return start < end;
    }

    private boolean parseUuid(byte[] key, int offset, ByteBuffer target) {
        long high = 0;
        long low = 0;
        for (int i = 0; i < UUID_TEXT_LENGTH; i++) {
            byte character = key[offset + i];
            boolean isSeparator = i == 8 || i == 13 || i == 18 || i == 23;
            if (isSeparator ? character != '-' : !HexFormat.isHexDigit(character)) {
                return false;
            }
            if (!isSeparator) {
                high = (high << 4) | (low >>> 60);
                low = (low << 4) | HexFormat.fromHexDigit(character);
            }
        }
        write(high, low, target);
        return true;
    }

    /** Writes a value. Only a UUID uses the second word. */
    private void write(long first, long second, ByteBuffer target) {
        if (this == INT) {
            target.putInt(0, (int) first);
        } else {
            target.putLong(0, first).putLong(Long.BYTES, second);
        }
    }

    /** Returns the name used in topology documents. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
