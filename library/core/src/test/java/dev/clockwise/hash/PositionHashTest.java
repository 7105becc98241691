package dev.clockwise.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.hash.DigestCut.Order;
import dev.clockwise.testkit.Property;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks against BigInteger how a cut (a byte range of a digest) is reduced to a position in each kind of space. */
class PositionHashTest {

    private static final Space[] SPACES = {
        Space.modulus(1),
        Space.modulus(2),
        Space.modulus(100),
        Space.bits(8),
        Space.bits(16),
        Space.bits(31),
        Space.bits(32),
        Space.parse("4294967291"),
        Space.bits(63),
        Space.parse("18446744073709551557"),
        Space.bits(64),
        Space.parse("18446744073709551617"),
        Space.bits(65),
        Space.parse("100000000000000000000000000007"),
        Space.bits(127),
        Space.bits(128)
    };

    @ParameterizedTest
    @MethodSource("dev.clockwise.hash.HashFunction#standard")
    void aPositionIsTheCutModuloTheSpace(HashFunction function) {
        Property.check("a position is the cut modulo the space: " + function, 300, random -> {
            DigestCut cut = randomCut(random, function, 1);
            Space space = SPACES[random.nextInt(SPACES.length)];
            PositionHash hash = PositionHash.of(function, cut, space);
            byte[] key = new byte[random.nextInt(20)];
            random.nextBytes(key);
            BigInteger expected = referenceCutValue(function, key, cut, 0).mod(space.size());

            assertThat(hash.position(key, 0, key.length).toBigInteger()).isEqualTo(expected);
            assertThat(hash.positionAsLong(key, 0, key.length)).isEqualTo(expected.longValue());
        });
    }

    @ParameterizedTest
    @MethodSource("dev.clockwise.hash.HashFunction#standard")
    void consecutiveCutsGiveSeveralPositions(HashFunction function) {
        Property.check("consecutive cuts give several positions: " + function, 200, random -> {
            int count = 1 + random.nextInt(Math.min(4, function.digestBytes()));
            DigestCut cut = randomCut(random, function, count);
            Space space = SPACES[random.nextInt(SPACES.length)];
            byte[] label = new byte[random.nextInt(20)];
            random.nextBytes(label);
            List<Position> points = new ArrayList<>();
            PositionHash.of(function, cut, space).positions(label, 0, label.length, count, points::add);

            for (int i = 0; i < count; i++) {
                Position position = points.get(i);
                assertThat(position.toBigInteger())
                        .isEqualTo(referenceCutValue(function, label, cut, i).mod(space.size()));
            }
            assertThat(points).hasSize(count);
        });
    }

    private static DigestCut randomCut(SplittableRandom random, HashFunction function, int pieces) {
        int bytes = 1 + random.nextInt(function.digestBytes() / pieces);
        int offset = random.nextInt(function.digestBytes() - pieces * bytes + 1);
        return new DigestCut(offset, bytes, random.nextBoolean() ? Order.BIG : Order.LITTLE);
    }

    private static BigInteger referenceCutValue(HashFunction function, byte[] key, DigestCut cut, int piece) {
        byte[] digest = function.digest(key, 0, key.length);
        BigInteger number = BigInteger.ZERO;
        for (int i = 0; i < cut.bytes(); i++) {
            int at = cut.offset() + piece * cut.bytes() + (cut.order() == Order.BIG ? i : cut.bytes() - 1 - i);
            number = number.shiftLeft(8).add(BigInteger.valueOf(Byte.toUnsignedInt(digest[at])));
        }
        return number;
    }

    @Test
    void rangeDependsOnCutWidth() {
        assertThat(PositionHash.NATIVE.range()).isEqualTo(BigInteger.ONE.shiftLeft(64));
        assertThat(PositionHash.of(HashFunction.MD5, DigestCut.first(2), Space.bits(32))
                        .range())
                .isEqualTo(65_536);
    }

    /** A whole big-endian digest of 15 bits has 2^15 values, and its first byte 2^7. */
    @Test
    void theRangeLeavesUnusedBitsOut() {
        assertThat(range(zeroHashOfBits(15), 0, 2, Order.BIG)).isEqualTo(1 << 15);
        assertThat(range(zeroHashOfBits(15), 0, 1, Order.BIG)).isEqualTo(1 << 7);
        assertThat(range(zeroHashOfBits(15), 1, 1, Order.BIG)).isEqualTo(1 << 8);
        assertThat(range(zeroHashOfBits(15), 0, 2, Order.LITTLE)).isEqualTo(1 << 16);
        assertThat(range(zeroHashOfBits(28), 0, 4, Order.BIG)).isEqualTo(1 << 28);
        assertThat(range(zeroHashOfBits(127), 0, 16, Order.BIG)).isEqualTo(BigInteger.ONE.shiftLeft(127));
        assertThat(range(HashFunction.MD5, 0, 16, Order.BIG)).isEqualTo(BigInteger.ONE.shiftLeft(128));
    }

    private static BigInteger range(HashFunction function, int offset, int bytes, Order order) {
        return PositionHash.of(function, new DigestCut(offset, bytes, order), Space.bits(32))
                .range();
    }

    @Test
    void exposesComponentsAndCanonicalText() {
        PositionHash hash = PositionHash.of(HashFunction.SHA1, new DigestCut(3, 4, Order.LITTLE), Space.modulus(100));
        assertThat(hash.function()).isSameAs(HashFunction.SHA1);
        assertThat(hash.cut()).isEqualTo(new DigestCut(3, 4, Order.BIG).littleEndian());
        assertThat(hash.space()).isEqualTo(Space.modulus(100));
        assertThat(hash).hasToString("sha1[3:4:little] mod 100");
        assertThat(PositionHash.NATIVE).hasToString("xxh3_64[0:8:big] mod 2^64");
    }

    /** Covers numeric and byte digests, narrow and wide spaces, and hash tags. Labels are not prefixed. */
    @ParameterizedTest
    @MethodSource("dev.clockwise.hash.HashFunction#standard")
    void aPrefixIsHashedBeforeEachKey(HashFunction function) {
        byte[] key = "xx{tag}yy".getBytes(StandardCharsets.UTF_8);
        byte[] prefixedKey = "ns:é{tag}".getBytes(StandardCharsets.UTF_8);
        byte[] prefixedTag = "ns:étag".getBytes(StandardCharsets.UTF_8);
        for (Space space : SPACES) {
            PositionHash baseHash = PositionHash.of(function, space);
            PositionHash prefixedHash = baseHash.withPrefix("ns:é");
            // Offset 2 and length 5 select "{tag}".
            assertThat(prefixedHash.position(key, 2, 5))
                    .isEqualTo(baseHash.position(prefixedKey, 0, prefixedKey.length));
            assertThat(prefixedHash.positionAsLong(key, 2, 5))
                    .isEqualTo(baseHash.positionAsLong(prefixedKey, 0, prefixedKey.length));
            assertThat(prefixedHash.digest(key, 2, 5)).isEqualTo(baseHash.digest(prefixedKey, 0, prefixedKey.length));
            PositionHash taggedHash = prefixedHash.withTag(HashTag.BRACES);
            assertThat(taggedHash.position(key, 0, key.length))
                    .isEqualTo(baseHash.position(prefixedTag, 0, prefixedTag.length));
            List<Position> points = new ArrayList<>();
            baseHash.positions(key, 0, key.length, 1, points::add);
            prefixedHash.positions(key, 0, key.length, 1, points::add);
            assertThat(points.get(1)).isEqualTo(points.get(0));
            assertThat(prefixedHash)
                    .isNotEqualTo(baseHash)
                    .isEqualTo(baseHash.withPrefix("ns:é"))
                    .hasToString(baseHash + " prefix ns:é");
            assertThat(prefixedHash.withPrefix("")).isEqualTo(baseHash);
        }
    }

    @Test
    void equalityCoversAllComponents() {
        PositionHash hash = PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(32));
        assertThat(hash)
                .isEqualTo(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.modulus(1L << 32)))
                .hasSameHashCodeAs(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(32)))
                .isNotEqualTo(PositionHash.of(HashFunction.SHA1, DigestCut.first(4), Space.bits(32)))
                .isNotEqualTo(
                        PositionHash.of(HashFunction.MD5, DigestCut.first(4).littleEndian(), Space.bits(32)))
                .isNotEqualTo(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(31)))
                .isNotEqualTo("md5");
        assertThat(PositionHash.of(HashFunction.XXH3_64, Space.BITS_64)).isEqualTo(PositionHash.NATIVE);
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PositionHash.of(HashFunction.CRC32, new DigestCut(1, 4, Order.BIG), Space.bits(32)))
                .withMessage("digest cut must lie within the 4 bytes of crc32 (was offset 1, bytes 4)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PositionHash.of(
                        HashFunction.CRC32, new DigestCut(Integer.MAX_VALUE, 4, Order.BIG), Space.bits(32)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DigestCut(-1, 4, Order.BIG))
                .withMessage(
                        "digest cut must start at byte 0 or later and use 1 byte or more (was offset -1, bytes 4)");
        assertThatIllegalArgumentException().isThrownBy(() -> DigestCut.first(0));
    }

    private static HashFunction zeroHashOfBits(int bits) {
        return HashFunction.ofDigest("zero", bits, (bytes, offset, length) -> new byte[(bits + 7) / 8]);
    }

    @Test
    void signedPositionsStartAtMinimumValue() {
        PositionHash baseHash = PositionHash.of(HashFunction.CRC16, Space.bits(16));
        PositionHash signedHash = baseHash.withSigned(true);
        assertThat(signedHash.isSigned()).isTrue();
        assertThat(signedHash).isNotEqualTo(baseHash).hasToString(baseHash + " signed");
        assertThat(signedHash.position(new byte[0], 0, 0)).isEqualTo(Position.of(32_768));
        assertThat(signedHash.position(BigInteger.valueOf(-32_768))).isEqualTo(Position.of(0));
        assertThat(signedHash.number(Position.of(32_767))).isEqualTo(-1);
        assertThat(baseHash.number(Position.of(32_767))).isEqualTo(32_767);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> signedHash.position(BigInteger.valueOf(32_768)))
                .withMessage("a hash value must be from -32768 to 32767 (was 32768)");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        PositionHash.of(HashFunction.CRC16, Space.modulus(100)).withSigned(true))
                .withMessage("signed positions need a space whose size is a power of two and at least 2 (was 100)");
    }
}
