package dev.clockwise;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShareTest {

    @Test
    void toDoubleReturnsTheNearestDoubleForNumbersOfAnySize() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            int shift = random.nextBoolean() ? random.nextInt(20) : 1000;
            BigInteger numerator = new BigInteger(1 + random.nextInt(70), random).shiftLeft(shift);
            BigInteger denominator = new BigInteger(random.nextInt(70), random)
                    .add(BigInteger.ONE)
                    .shiftLeft(shift + random.nextInt(20));
            BigDecimal quotient = new BigDecimal(numerator).divide(new BigDecimal(denominator), new MathContext(200));
            assertThat(Share.of(numerator, denominator).toDouble())
                    .as("%s / %s", numerator, denominator)
                    .isEqualTo(quotient.doubleValue());
        }
    }
}
