package dev.clockwise.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract tests for all hash functions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class HashFunctionContract {

    /** The functions to test. */
    protected abstract List<HashFunction> functions();

    /** Returns an independent reference implementation of the function. */
    protected abstract UnaryOperator<byte[]> oracle(HashFunction function);

    /** Each length has its own code path in some function: XXH3 alone changes at 4, 9, 17, 129, 241 and 1025 bytes. */
    @ParameterizedTest
    @MethodSource("functions")
    public void matchesOracleForEveryLengthAtAnOffset(HashFunction function) {
        SplittableRandom random = new SplittableRandom(function.digestBytes());
        UnaryOperator<byte[]> oracle = oracle(function);
        IntStream lengths =
                IntStream.concat(IntStream.rangeClosed(0, 300), IntStream.of(1023, 1024, 1025, 5000, 65536));
        lengths.forEach(length -> {
            int offset = random.nextInt(20);
            byte[] frame = new byte[offset + length + random.nextInt(5)];
            random.nextBytes(frame);
            byte[] expected = oracle.apply(Arrays.copyOfRange(frame, offset, offset + length));
            assertThat(function.digest(frame, offset, length))
                    .as("%s of %d bytes", function, length)
                    .isEqualTo(expected)
                    .hasSize(function.digestBytes());
            if (function.isNumeric()) {
                assertThat(BigInteger.valueOf(function.number(frame, offset, length))
                                .mod(BigInteger.ONE.shiftLeft(8 * function.digestBytes())))
                        .isEqualTo(new BigInteger(1, expected));
            }
        });
    }

    /** Every bit within the declared width must be used, and no bit above it. */
    @ParameterizedTest
    @MethodSource("functions")
    public void digestsUseTheirBits(HashFunction function) {
        BigInteger used = BigInteger.ZERO;
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 200; i++) {
            byte[] key = new byte[20];
            random.nextBytes(key);
            used = used.or(new BigInteger(1, function.digest(key, 0, key.length)));
            if (function.isNumeric() && function.digestBytes() < 8) {
                assertThat(function.number(key, 0, key.length)).isNotNegative();
            }
        }
        assertThat(used).isEqualTo(BigInteger.ONE.shiftLeft(function.bits()).subtract(BigInteger.ONE));
        assertThat(function.digestBytes()).isEqualTo((function.bits() + 7) / 8);
        assertThat(function.isNumeric()).isEqualTo(function.digestBytes() <= 8);
    }

    @ParameterizedTest
    @MethodSource("functions")
    public void isThreadSafe(HashFunction function) {
        byte[] bytes = "user:42".getBytes(StandardCharsets.UTF_8);
        byte[] digest = function.digest(bytes, 0, bytes.length);
        assertThat(IntStream.range(0, 2_000).parallel().mapToObj(i -> function.digest(bytes, 0, bytes.length)))
                .allMatch(each -> Arrays.equals(each, digest));
    }

    @Test
    public void longDigestsAreNotNumbers() {
        assertThat(functions())
                .filteredOn(function -> function.bits() > 64)
                .isNotEmpty()
                .allSatisfy(function -> assertThatIllegalStateException()
                        .isThrownBy(() -> function.number(new byte[1], 0, 1))
                        .withMessage(
                                "%s produces a %d-byte digest, not a number: call digest() instead",
                                function, function.digestBytes()));
    }
}
