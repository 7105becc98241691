package dev.clockwise.bench.contender;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.hash.Utf8;

/** Base class for algorithms that take a hash rather than a key. Uses Clockwise's default key hash. */
abstract class HashBasedContender implements Contender {

    @Override
    public Object owner(String key) {
        Utf8 bytes = Utf8.of(key);
        return ownerOfHash(PositionHash.NATIVE.positionAsLong(bytes.bytes(), 0, bytes.length()));
    }

    @Override
    public final Object owner(byte[] key) {
        return ownerOfHash(PositionHash.NATIVE.positionAsLong(key, 0, key.length));
    }

    @Override
    public abstract Object ownerOfHash(long hash);
}
