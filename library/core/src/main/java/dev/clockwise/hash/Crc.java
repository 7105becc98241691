package dev.clockwise.hash;

import java.util.zip.CRC32;

/** Cyclic redundancy checks. Thread-safe. */
final class Crc {

    private static final int POLYNOMIAL_16 = 0x1021;

    /** The byte-wise lookup table for CRC-16. */
    private static final char[] TABLE_16 = table16();

    /** Reused per thread to avoid allocating a {@link CRC32} for each key. */
    private static final ThreadLocal<CRC32> THREAD_CRC32 = ThreadLocal.withInitial(CRC32::new);

    private Crc() {}

    /** CRC-16/XMODEM: polynomial 0x1021, initial value 0, neither reflected nor inverted. */
    static int crc16(byte[] bytes, int offset, int length) {
        int crc = 0;
        for (int i = offset; i < offset + length; i++) {
            crc = (crc << 8) ^ TABLE_16[((crc >>> 8) ^ bytes[i]) & 0xff];
        }
        return crc & 0xffff;
    }

    static int crc32(byte[] bytes, int offset, int length) {
        CRC32 crc = THREAD_CRC32.get();
        crc.reset();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    private static char[] table16() {
        char[] table = new char[256];
        for (int value = 0; value < table.length; value++) {
            int register = value << 8;
            for (int bit = 0; bit < 8; bit++) {
                boolean topBitSet = (register & 0x8000) != 0;
                register = (register << 1) ^ (topBitSet ? POLYNOMIAL_16 : 0);
            }
            table[value] = (char) register;
        }
        return table;
    }
}
