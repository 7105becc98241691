package dev.clockwise.mover.value;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Builds the RESTORE payload of a string. Unlike DUMP, that costs the source nothing, and every server version accepts it. */
public final class StringDump {
    private static final byte STRING_TYPE = 0;
    private static final byte LENGTH_OF_32_BITS = (byte) 0x80;

    /** The format of Redis 5.0 to 6.2. */
    private static final short RDB_VERSION = 9;

    /** The reflected polynomial of CRC-64/Jones. */
    private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

    private static final long[] CRC_TABLE = new long[256];

    static {
        for (int i = 0; i < CRC_TABLE.length; i++) {
            long crc = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc >>> 1) ^ ((crc & 1) * POLYNOMIAL);
            }
            CRC_TABLE[i] = crc;
        }
    }

    private StringDump() {}

    public static byte[] of(byte[] value) {
        ByteBuffer payload = ByteBuffer.allocate(2 + Integer.BYTES + value.length + Short.BYTES + Long.BYTES);
        payload.put(STRING_TYPE).put(LENGTH_OF_32_BITS).putInt(value.length).put(value);
        payload.order(ByteOrder.LITTLE_ENDIAN).putShort(RDB_VERSION);
        long crc = 0;
        for (int i = 0; i < payload.position(); i++) {
            crc = CRC_TABLE[(int) (crc ^ payload.get(i)) & 0xff] ^ (crc >>> Byte.SIZE);
        }
        return payload.putLong(crc).array();
    }
}
