package dev.clockwise.jdbc;

import dev.clockwise.hash.HashFunction;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/** Maps a key to its slot, in Java and in SQL. It never changes once databases have been adopted. */
record SlotFunction(Kind kind, int slotCount, KeyType keyType) {

    /** The number of slots of {@link Kind#MD5}, and the upper limit for {@link Kind#MODULO}. */
    static final int MAX_SLOTS = 4096;

    enum Kind {
        /** The first 12 bits of the MD5 digest of the key's text in UTF-8. */
        MD5,
        /** The non-negative remainder of an integer key. */
        MODULO
    }

    int slotOf(Object key) throws ShardingException {
        String text = keyType.canonicalText(key);
        if (kind == Kind.MODULO) {
            return new BigInteger(text).mod(BigInteger.valueOf(slotCount)).intValue();
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        byte[] digest = HashFunction.MD5.digest(bytes, 0, bytes.length);
        return (digest[0] & 0xff) << 4 | (digest[1] & 0xff) >>> 4;
    }

    /** Returns the SQL expression for the slot of a key column. */
    String expression(Dialect dialect, String column) {
        String key = dialect.quote(column);
        return kind == Kind.MD5
                ? dialect.hashExpression(key)
                : "(" + key + " % " + slotCount + " + " + slotCount + ") % " + slotCount;
    }

    @Override
    public String toString() {
        return kind + " of " + keyType + " keys with " + slotCount + " slots";
    }
}
